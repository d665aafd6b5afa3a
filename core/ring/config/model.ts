/** The types of a configuration that was read, with all defaults filled in. */
import type { IpAddress, MemberId } from '../../base/address.ts';
import type { MemberRole } from '../../base/role.ts';
import type { DrillDate } from './drill-date.ts';
import type { TicketSites } from './failover-sites.ts';
import type { HealthCheck } from './health-check.ts';
import type { TicketPreference } from './preferred-site.ts';

export interface RingConfig {
  /** Configuration name: the `name` key, else the file's name without folder and extension. */
  readonly name: string;
  /** The path as it was given. Handlers get it as BOOTH_CONF_PATH. */
  readonly path: string;
  readonly transport: 'UDP';
  /** The last `port` of the file. Each member has a port of its own. */
  readonly port: number;
  /** null: no authentication. A relative path starts at the working directory. */
  readonly authFile: string | null;
  readonly maxTimeSkewSecs: number;
  readonly debugLevel: number;
  /** In the order of the file: 1 to 16. */
  readonly members: readonly RingMember[];
  /** In the order of the file, with the values of `__defaults__`. */
  readonly tickets: readonly TicketConfig[];
  /**
   * The unit of `validFor` on the wire: milliseconds if any duration in the file is not a whole number of
   * seconds.
   */
  readonly leaseUnit: 's' | 'ms';
}

export interface RingMember {
  readonly id: MemberId;
  readonly role: MemberRole;
  readonly address: IpAddress;
  /** UDP and TCP. */
  readonly port: number;
  /** Absent: it is in a location of its own. */
  readonly location?: string;
}

export interface TicketConfig {
  /** 1…63 characters: letters, digits, `-`, `/`. */
  readonly name: string;
  /** `expire`: how long a promise lasts. The lease is shorter (R1). */
  readonly expireMs: number;
  /** `short-lease`: takes the place of `expire` while a failover is possible (R24). */
  readonly shortLeaseMs?: number | undefined;
  /** `short-renewal`: takes the place of `renewal-freq`, which booth requires to be longer than all retries. */
  readonly shortRenewalMs?: number | undefined;
  /** How long to wait for answers, and how long an election lasts while a member is missing. */
  readonly timeoutMs: number;
  readonly retries: number;
  readonly renewalMs: number;
  /** Extra wait after a lease has expired, before another site may take the ticket. */
  readonly acquireAfterMs: number;
  /** Otherwise a failover waits for as long as stops need beyond the lease (R19). */
  readonly isAcquireAfterSet: boolean;
  readonly mode: 'automatic' | 'manual';
  readonly handler: TicketHandler | null;
  readonly prerequisites: readonly AttributePrerequisite[];
  /** booth reads these and ignores them. */
  readonly weights: readonly number[];
  /** From NAME.local.conf: the sites that take the ticket after a failure, the first choice first; absent: all. */
  readonly failoverSites?: readonly MemberId[];
}

/** A program, or a folder of programs, that runs before the ticket is acquired or renewed. */
export interface TicketHandler {
  readonly path: string;
  /** At most 14. */
  readonly args: readonly string[];
}

export interface AttributePrerequisite {
  /** `auto`: for automatic failover; `manual`: for a grant by an operator. */
  readonly grantType: 'auto' | 'manual';
  readonly attribute: string;
  readonly operator: 'eq' | 'ne';
  readonly value: string;
}

export interface ApiPlace {
  /** null: the address that the member listens on. */
  readonly address: string | null;
  /** 1 to 65535. */
  readonly port: number;
}

export interface EventAgent {
  readonly program: string;
  readonly recipient: string | null;
}

/** geobooth's own settings of one host, from `NAME.local.conf` or flags. */
export interface LocalConfig {
  /** The address of this member, as in booth.conf; null: found from the addresses of this host. */
  readonly self: string | null;
  /** null: the host name, or the cluster name at a Pacemaker site. */
  readonly memberName: string | null;
  readonly cluster: 'embedded' | 'pacemaker' | 'none';
  /** null: /var/lib/geobooth/NAME. */
  readonly stateDir: string | null;
  /** Address to listen on, for address translation; null: the member's own. */
  readonly listen: string | null;
  /** null: no HTTPS. */
  readonly apiListen: ApiPlace | null;
  /** The plain HTTP port for load balancers; null: none. */
  readonly checkListen: ApiPlace | null;
  /** null: on if another member has it on. */
  readonly movesOnFailure: boolean | null;
  /** Addresses of reverse proxies that are believed when they tell the address of their client. */
  readonly trustedProxies: readonly string[];
  /** The file with the certificate that HTTPS shows to all clients but `geo`; null: that of geobooth. */
  readonly apiCertificate: string | null;
  /** The file with its private key; null: the same file. */
  readonly apiCertificateKey: string | null;
  /** Watchdog device that resets the host when the guard stops feeding it; null: none. */
  readonly watchdog: string | null;
  /** Program and arguments that fence this host when resources do not stop; null: none. */
  readonly selfFence: readonly string[] | null;
  /** A Pacemaker cluster itself stops the resources of a ticket when its lease expires (R14). */
  readonly isLeaseEnforced: boolean;
  /** At most one for each ticket. */
  readonly prefer: readonly TicketPreference[];
  readonly drills: readonly DrillDate[];
  /** At most one for each ticket. */
  readonly failoverSites: readonly TicketSites[];
  /** The site takes no ticket by itself unless at least half of their points pass. */
  readonly healthChecks: readonly HealthCheck[];
  /** Tickets whose handler is safe to run at any time; `all`: every ticket. */
  readonly triedHandlers: readonly string[];
  /** Program that runs for every event of a ticket; null: none. */
  readonly eventAgent: EventAgent | null;
  /** Address that events are posted to; null: none. It may hold a secret, so it is never logged. */
  readonly webhook: string | null;
  /** File with the secret that signs webhook requests; null: they are not signed. */
  readonly webhookSecret: string | null;
  /** File with certificates of private authorities for the webhook; null: none. */
  readonly webhookCa: string | null;
}

export interface CertificateFiles {
  readonly certificate: string;
  readonly key: string;
}

export const certificateFilesOf = ({
  apiCertificate: certificate,
  apiCertificateKey: key,
}: LocalConfig): CertificateFiles | null =>
  certificate === null ? null : { certificate, key: key ?? certificate };
