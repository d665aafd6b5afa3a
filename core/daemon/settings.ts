/**
 * Collects everything a daemon needs before it opens anything: arguments, booth.conf, key, its own
 * member, its state directory. Reports all problems at once, so that one attempt shows every mistake.
 */
import {
  hasErrors,
  problem,
  type Problem,
  err,
  ok,
  type Result,
  renderProblem,
} from '../base/problem.ts';
import type { FindOffer } from '../api/postgres-offer.ts';
import type { MemberRole } from '../base/role.ts';
import { mergeLocalConfig, readLocalFlags } from '../ring/config/local-config.ts';
import type { LocalConfig, RingConfig, RingMember } from '../ring/config/model.ts';
import { configPath } from '../base/config-path.ts';
import { readConfigFile, type ConfigFile } from '../client/here/config-file.ts';
import type { CibAnswer, CibRequest } from '../client/here/cib-requests.ts';
import { sentKey, type KeyFile } from '../client/here/ring-files.ts';
import { watchdogDoubts } from '../client/here/watchdog-doubts.ts';
import { processLine } from '../host/process-line.ts';
import { clusterOf, doubtOf, readKey, whoAmI, lockPathOf } from '../client/here/member-and-key.ts';
import type { AuthKey } from '../ring/wire/authentication.ts';
import type { ClusterTicketReport, Obstacle } from '../ring/report/member-report.ts';
import type { ReadyReport } from './process/daemonize.ts';
import type { StandIn } from './process/stand-in.ts';
import type { StartDaemon } from './process/daemon-process.ts';
import type { Clock, ClusterPort, Log } from '../ring/member/ports.ts';
import { impliedSelf } from './implied-self.ts';
import type { SharedMemory } from './site-memory.ts';
import { stateDirOf } from '../client/here/state-dir.ts';
import { anyAddress, canListenAt } from '../host/local-address.ts';
import type { ThreadLine } from '../host/thread-line.ts';
import { untrustedConfig } from '../client/here/untrusted-files.ts';

/** Command line of a daemon; null or false: not given. */
export interface DaemonArguments {
  /** `-c` as typed: a path, a name, or null for /etc/booth/booth.conf. */
  readonly config: string | null;
  /** `-l`; null: /var/run/booth/NAME.pid. */
  readonly lockFile: string | null;
  /** `-S`: stay in the foreground and log to stderr. */
  readonly isForeground: boolean;
  /** How often `-D` was given. */
  readonly debugLevel: number;
  /** `--self` or `-D -s`: address of this member in booth.conf; null: found by this host's addresses. */
  readonly self: string | null;
  /** null: as in NAME.local.conf. */
  readonly cluster: 'embedded' | 'pacemaker' | 'none' | null;
  readonly stateDir: string | null;
  /** Address to bind instead of the member's own. */
  readonly listen: string | null;
  /** Port, address or both for HTTPS, or `off`. */
  readonly apiListen: string | null;
  /** Watchdog device for the guard. */
  readonly watchdog: string | null;
  /** `on` or `off`: whether a Pacemaker cluster enforces the end of leases itself. */
  readonly deadMan: string | null;
  /** null: plain text on a terminal, JSON elsewhere. */
  readonly logFormat: 'json' | 'plain' | null;
  /** Program and arguments that stop this host when resources cannot be stopped; null: none. */
  readonly selfFence: readonly string[] | null;
}

/** The checked configuration, key, identity and paths of a daemon. */
export interface DaemonSettings {
  readonly flags: DaemonArguments;
  readonly config: RingConfig;
  /** Content of booth.conf as read. */
  readonly configBytes: Uint8Array;
  readonly local: LocalConfig;
  readonly self: RingMember;
  /** Neither an address of this host nor a setting says which member it is (`implied-self.ts`). */
  readonly isSelfImplied: boolean;
  /** null: the ring runs without authentication. */
  readonly key: AuthKey | null;
  /** The addresses of the members that booth.conf names by a host name. */
  readonly addresses: Readonly<Record<string, string>>;
  /** Address to bind. */
  readonly listenAddress: string;
  readonly stateDir: string;
  readonly lockPath: string;
  readonly warnings: readonly Problem[];
}

/** Contents that replace those of the files on disk; null: use the file. */
export interface SentFiles {
  readonly text: Uint8Array | null;
  /** The key file that the configuration names. */
  readonly key: KeyFile | null;
}

/** Reads and checks everything for a daemon of that role; null: the role that booth.conf gives this host. */
export async function settingsFor(
  flags: DaemonArguments,
  role: MemberRole | null,
  sent: SentFiles,
): Promise<Result<DaemonSettings, readonly Problem[]>> {
  const path = configPath(flags.config ?? undefined);
  const file = await readConfigFile(path, { text: sent.text, stateDir: flags.stateDir });
  const told = localFlags(flags);
  const problems = [...file.problems, ...told.problems];
  const { config, bytes: configBytes } = file;
  if (config === null || configBytes === null) return err(problems);
  const flagged = { ...told.settings, selfFence: flags.selfFence ?? undefined };
  const local = mergeLocalConfig(flagged, file.local);
  const key = sent.key === null ? await readKey(config) : sentKey(config, sent.key);
  const places = placesOf({ flags, config, local });
  const { self, isSelfImplied } = selfIn(config, local, role, places.stateDir);
  if (!key.ok) problems.push(key.error);
  if (!self.ok) problems.push(self.error);
  else problems.push(...refusalsOf(self.value, role, file));
  if (!key.ok || !self.ok || hasErrors(problems)) return err(problems);
  const ring = { config, configBytes, addresses: file.addresses, self: self.value, key: key.value };
  const cluster = clusterFor(self.value, flagged.cluster ?? file.local.cluster, places.stateDir);
  const warnings = [...problems, ...cluster.findings, ...watchdogDoubts(local, config.tickets)];
  if (hasErrors(warnings)) return err(warnings);
  const own = { ...local, cluster: cluster.kind };
  const listenAddress = await listenAddressOf(self.value, own);
  return ok({ flags, local: own, ...ring, ...places, isSelfImplied, listenAddress, warnings });
}

/** An arbitrator that is told only where to listen need not have an address of the ring. */
function selfIn(
  config: RingConfig,
  { self, listen }: LocalConfig,
  runnable: MemberRole | null,
  stateDir: string,
): { readonly self: Result<RingMember, Problem>; readonly isSelfImplied: boolean } {
  const found = whoAmI(config, self);
  const isSelfImplied = !found.ok && runnable === 'arbitrator' && self === null && listen !== null;
  return { self: isSelfImplied ? impliedSelf(config, stateDir) : found, isSelfImplied };
}

/** `runnable`: the role that this program can run; null: any. */
const refusalsOf = (
  self: RingMember,
  runnable: MemberRole | null,
  { path }: ConfigFile,
): readonly Problem[] => [
  ...(runnable === null || self.role === runnable ? [] : [wrongRole(self, runnable)]),
  // An arbitrator takes the names of programs only from NAME.local.conf.
  ...(self.role === 'site' ? untrustedConfig(path) : []),
];

const isStartedByPacemaker = (): boolean => (process.env['OCF_RESOURCE_INSTANCE'] ?? '') !== '';

/**
 * A host that is told to be a member whose address it does not have is behind address translation. The passive node of a
 * Pacemaker site looks the same, but must not run a second daemon of its site.
 */
async function listenAddressOf({ address, role }: RingMember, local: LocalConfig): Promise<string> {
  // A socket for all addresses must be of the ring's IP version.
  if (local.listen === '0.0.0.0' || local.listen === '::') return anyAddress(address);
  if (local.listen !== null) return local.listen;
  const mayBePassive = role === 'site' && local.cluster === 'pacemaker' && !isStartedByPacemaker();
  const isTranslated = local.self !== null && !mayBePassive && !(await canListenAt(address.text));
  return isTranslated ? anyAddress(address) : address.text;
}

/** An arbitrator uses no cluster, so the cluster of its host is not examined. */
function clusterFor(
  self: RingMember,
  told: LocalConfig['cluster'] | undefined,
  stateDir: string,
): { readonly kind: LocalConfig['cluster']; readonly findings: readonly Problem[] } {
  if (self.role === 'arbitrator') return { kind: told ?? 'embedded', findings: [] };
  return {
    kind: clusterOf({ cluster: told }, stateDir),
    findings: doubtOf({ cluster: told }, stateDir, isStartedByPacemaker()),
  };
}

/** The daemon's line in the process table. */
export const lineOf = ({ config, self }: Pick<DaemonSettings, 'config' | 'self'>): string =>
  processLine({
    configPath: config.path,
    role: self.role,
    address: self.address.text,
    port: self.port,
  });

/** Paths of the daemon's files, with defaults filled in. */
const placesOf = (
  found: Pick<DaemonSettings, 'flags' | 'config' | 'local'>,
): Pick<DaemonSettings, 'stateDir' | 'lockPath'> => ({
  stateDir: found.local.stateDir ?? stateDirOf(found.config.name),
  lockPath: found.flags.lockFile ?? lockPathOf(found.config.name),
});

export const localFlags = (flags: DaemonArguments): ReturnType<typeof readLocalFlags> =>
  readLocalFlags({
    self: flags.self ?? undefined,
    cluster: flags.cluster ?? undefined,
    'state-dir': flags.stateDir ?? undefined,
    listen: flags.listen ?? undefined,
    'api-listen': flags.apiListen ?? undefined,
    watchdog: flags.watchdog ?? undefined,
    'dead-man': flags.deadMan ?? undefined,
  });

const wrongRole = ({ address, role }: RingMember, runnable: MemberRole): Problem =>
  problem(
    'wrong-role',
    `${address.text} is ${role === 'site' ? 'a site' : 'an arbitrator'} in booth.conf, but this ` +
      `program runs only ${runnable}s; start it with "boothd daemon" instead`,
  );

/** What a site or an arbitrator adds to the common daemon. */
export interface DaemonRole {
  readonly role: MemberRole;
  /** The file in the folder of the programs that the lease thread runs. */
  readonly leaseThread: string;
  /** Opens the part of the site's cluster that the main thread has, before `LeaseRole.openCluster`; null: the member has none. */
  readonly openCluster: (
    settings: DaemonSettings,
    world: ClusterWorld,
  ) => Promise<Result<OpenedCluster | null, Problem>>;
  /** Finds the process that must become the daemon's parent; null: any process may start it. */
  readonly findStarter?: (settings: DaemonSettings) => Promise<StartDaemon | null>;
  /** Loads what answers a new standby of a database; absent: the member has no data. */
  readonly loadOffers?: () => Promise<FindOffer>;
}

/** What a site or an arbitrator adds to the lease thread. */
export interface LeaseRole {
  /** null: the member has no cluster. */
  readonly openCluster: (
    settings: DaemonSettings,
    world: ClusterWorld,
  ) => Promise<Result<MemberCluster | null, Problem>>;
}

export interface ClusterWorld {
  readonly clock: Clock;
  readonly log: Log;
  /** To the part of the cluster in the other thread. */
  readonly line: ThreadLine;
}

/** The cluster as the member uses it. */
export interface MemberCluster {
  readonly port: ClusterPort;
  /** Present where the daemon may run on any of several hosts of the cluster. */
  readonly seat?: Seat;
  readonly close: () => void;
}

/** The cluster as reports and commands use it. */
export interface OpenedCluster {
  /** Calls the listener when the cluster's report on a ticket may have changed. */
  readonly onChange?: (listener: () => void) => void;
  /** State of each ticket in this cluster, also of tickets that other sites hold. Never rejects. */
  readonly report: (
    tickets: readonly string[],
  ) => Promise<ReadonlyMap<string, ClusterTicketReport>>;
  /** Answers `geo` on this host; absent: the cluster has tools of its own. */
  readonly answer?: (request: CibRequest) => Promise<CibAnswer>;
  /** Protections that this cluster lacks; absent: none. */
  readonly shortcomings?: () => readonly Obstacle[];
  /** Tickets granted or revoked in the cluster by another program than this daemon; absent: impossible. */
  readonly changedThere?: () => ReadonlyMap<string, Obstacle>;
  readonly close: () => Promise<void>;
  /**
   * Call it when the host shuts down, before `close`: stops all resources, then gives the tickets to other sites. Absent:
   * the cluster does that itself.
   */
  readonly leave?: () => Promise<void>;
}

/** Tells whether this host has the site's latest journal: the host where the daemon ran last (R7). */
export interface Seat extends SharedMemory {
  /** Call when the journal is complete: the next start trusts the journal of this host. Never rejects. */
  readonly keep: () => Promise<void>;
  /** Calls when another host of the site has started the daemon: this one must take part no more. */
  readonly onLost: (call: () => void) => void;
}

/** Connections to the process that the user started; both null: this is that process. */
export interface Origin {
  readonly report: ReadyReport | null;
  readonly standIn: StandIn | null;
}

/** Reports why the daemon does not start, to its parent or on stderr; returns the exit code. */
export function refuseToStart(report: ReadyReport | null, problems: readonly Problem[]): number {
  const text = problems.map((found) => renderProblem(found)).join('\n');
  if (report === null) process.stderr.write(`${text}\n`);
  else report.failed(text);
  return 1;
}
