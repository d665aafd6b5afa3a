/**
 * Finds out to which member this host belongs, and where commands reach the daemon of that member. The host need not have
 * the member's address: it may be behind address translation, or be the passive node of a Pacemaker site.
 */
import { isSameAddress, parseAddress, type IpAddress } from '../../base/address.ts';
import { type Problem, ok, type Result } from '../../base/problem.ts';
import { anyAddress, canListenAt } from '../../host/local-address.ts';
import type { RingConfig, RingMember } from '../../ring/config/model.ts';
import { nearestMember, onlyMemberNear, whoAmI } from './member-and-key.ts';

export interface OwnPlace {
  /** The member that this host belongs to, or the reason why there is none. */
  readonly self: Result<RingMember, Problem>;
  /** For changes: `self`, else the only member in the networks of this host. */
  readonly likely: Result<RingMember, Problem>;
  /** For questions that any member can answer: `self`, else a member in the same network. */
  readonly nearest: Result<RingMember, Problem>;
  /** Where the daemon of `self` listens; null: at the address in booth.conf. */
  readonly daemonAt: IpAddress | null;
  /** Pacemaker runs the daemon of this site, but not on this node. */
  readonly isPassiveNode: boolean;
}

export interface HostFacts {
  readonly configPath: string;
  /** `--self`, else `self` in NAME.local.conf. */
  readonly told: string | null;
  /** `listen` in NAME.local.conf. */
  readonly listen: string | null;
  readonly isPacemakerNode: boolean;
  readonly stateDir: string;
  readonly hasDaemon: () => Promise<boolean>;
}

export async function findOwnPlace(config: RingConfig, host: HostFacts): Promise<OwnPlace> {
  const known = whoAmI(config, host.told);
  const hasAddress = known.ok && (host.told === null || (await isHere(known.value.address)));
  const group = hasAddress || !host.isPacemakerNode ? null : await groupOf(host.configPath);
  const self = known.ok || host.told !== null ? known : (siteAmong(config, group ?? []) ?? known);
  if (self.ok) {
    const daemon = await daemonOf(self.value, host, { hasAddress, group });
    return { self, likely: self, nearest: self, ...daemon };
  }
  const [likely, nearest] =
    host.told === null ? [onlyMemberNear(config), nearestMember(config)] : [self, self];
  return { self, likely, nearest, daemonAt: null, isPassiveNode: false };
}

/** `group`: the addresses that Pacemaker brings up for the daemon; null: it does not run one. */
async function daemonOf(
  { address, role }: RingMember,
  host: HostFacts,
  { hasAddress, group }: { hasAddress: boolean; group: readonly IpAddress[] | null },
): Promise<Pick<OwnPlace, 'daemonAt' | 'isPassiveNode'>> {
  const listen = parseAddress(host.listen ?? '');
  const fixed = listen === null || listen.text === anyAddress(listen) ? null : listen;
  if (hasAddress) return { daemonAt: fixed, isPassiveNode: false };
  if (await host.hasDaemon())
    return { daemonAt: fixed ?? loopbackOf(listen ?? address), isPassiveNode: false };
  if (group === null || role !== 'site') return { daemonAt: null, isPassiveNode: false };
  return { daemonAt: fixed ?? innerAddress(group, address), isPassiveNode: true };
}

/** Behind address translation, the cluster brings up another address than that in booth.conf. */
function innerAddress([only, other]: readonly IpAddress[], outer: IpAddress): IpAddress | null {
  return only === undefined || other !== undefined || isSameAddress(only, outer) ? null : only;
}

const isHere = ({ text }: IpAddress): Promise<boolean> => canListenAt(text);

const loopbackOf = ({ family }: IpAddress): IpAddress | null =>
  parseAddress(family === 6 ? '::1' : '127.0.0.1');

/** Loaded late, because most commands never read a CIB. */
const groupOf = async (configPath: string): Promise<readonly IpAddress[] | null> =>
  (await import('./booth-group.ts')).boothGroupAddresses(configPath);

/** null: none of the addresses is that of a site, or several are. */
function siteAmong(
  { members }: RingConfig,
  addresses: readonly IpAddress[],
): Result<RingMember, Problem> | null {
  const [site, other] = members.filter(
    ({ role, address }) => role === 'site' && addresses.some((one) => isSameAddress(one, address)),
  );
  return site === undefined || other !== undefined ? null : ok(site);
}
