/** Which member and cluster this host is, the key it shares with the ring, and where a daemon keeps its files. */
import { existsSync, statSync } from 'node:fs';
import { type Problem, err, ok, type Result, problem, warning } from '../../base/problem.ts';
import type { RingConfig, RingMember, LocalConfig } from '../../ring/config/model.ts';
import {
  describeSearch,
  findMember,
  findSelf,
  membersNear,
  type LocalAddress,
} from '../../ring/config/own-member.ts';
import { readAuthFile } from './config-file.ts';
import { localAddresses, allLocalAddresses } from '../../host/local-address.ts';
import type { AuthKey } from '../../ring/wire/authentication.ts';
import type { LocalSettings } from '../../ring/config/local-config.ts';
import { errnoCode } from '../../host/errno.ts';
import { isSameAddress } from '../../base/address.ts';
import { isPacemakerNode, PACEMAKER_CIB } from './pacemaker-node.ts';
import { stateName, statePath } from '../../host/state-files.ts';

/** null: the configuration names no key. */
export async function readKey(
  config: Pick<RingConfig, 'authFile'>,
): Promise<Result<AuthKey | null, Problem>> {
  if (config.authFile === null) return ok(null);
  const bytes = await readAuthFile(config.authFile);
  const { loadKey } = await import('../../ring/wire/authentication.ts');
  return bytes.ok ? loadKey(bytes.value, config.authFile) : bytes;
}

/** Finds the member on this host: `told`, else the member with one of this host's addresses. */
export const whoAmI = (config: RingConfig, told: string | null): Result<RingMember, Problem> =>
  told === null ? search(config, false) : findMember(config.members, told, null);

/** The member that booth's client would ask: that of this host, else one in the same network. It may be another site. */
export const nearestMember = (config: RingConfig): Result<RingMember, Problem> =>
  search(config, true);

/** The only member in the networks of this host. With several, a guess could change the wrong site. */
export function onlyMemberNear(config: RingConfig): Result<RingMember, Problem> {
  const near = membersNear(config.members, localAddresses());
  if (near.length <= 1) return nearestMember(config);
  const names = near.map(({ address }) => address.text).join(', ');
  const message = `it is unknown to which member this host belongs, because ${names} are all in its network; name the member with --self ADDRESS`;
  return err(problem('self-not-found', message));
}

function search({ members }: RingConfig, mayMatchPrefix: boolean): Result<RingMember, Problem> {
  const addresses = localAddresses();
  const found = findSelf(members, addresses, { mayMatchPrefix });
  if (found !== null) return ok(found);
  const quiet = allLocalAddresses();
  const quietFound = findSelf(members, quiet, { mayMatchPrefix });
  if (quietFound !== null) return ok(quietFound);
  // Only the first list has the lengths of the prefixes.
  const isListed = ({ address }: LocalAddress): boolean =>
    addresses.some((one) => isSameAddress(one.address, address));
  const all = [...addresses, ...quiet.filter((one) => !isListed(one))];
  return err(describeSearch(members, all, { mayMatchPrefix }));
}

/**
 * The configured cluster. Default on a Pacemaker node: `pacemaker`, so that geobooth can replace booth without
 * changes, unless the embedded cluster was used last: Pacemaker may be installed only for its tools.
 */
export const clusterOf = (
  { cluster }: Pick<LocalSettings, 'cluster'>,
  stateDir: string,
): LocalConfig['cluster'] =>
  cluster ?? (isPacemakerNode() && !hasOwnCib(stateDir) ? 'pacemaker' : 'embedded');

/**
 * Reports that this host has both clusters, and that only NAME.local.conf can decide. It is an error for a daemon that
 * Pacemaker has started: it would probably start the resources of an old embedded cluster.
 */
export function doubtOf(
  { cluster }: Pick<LocalSettings, 'cluster'>,
  stateDir: string,
  isStartedByPacemaker = false,
): readonly Problem[] {
  if (cluster !== undefined || !isPacemakerNode() || !hasOwnCib(stateDir)) return [];
  const own = statePath(stateDir, 'cib.xml');
  const remedy = 'write "cluster = pacemaker" or "cluster = embedded" into NAME.local.conf';
  const code = 'cluster-doubtful';
  return isStartedByPacemaker
    ? [
        problem(
          code,
          `Pacemaker has started this daemon, but this site also has an embedded cluster (${own}): ${remedy}`,
        ),
      ]
    : [
        warning(
          code,
          `this site uses its embedded cluster (${own}), but this host is also a node of a Pacemaker cluster: ${remedy}`,
        ),
      ];
}

/** The problem that this user may not see whether this host is a Pacemaker node; null: the cluster is known. */
export function hiddenCluster(
  { cluster }: Pick<LocalSettings, 'cluster'>,
  stateDir: string,
): Problem | null {
  if (cluster !== undefined || hasOwnCib(stateDir) || !isHidden(PACEMAKER_CIB)) return null;
  const message = `unknown whether this host is a node of a Pacemaker cluster, because this user may not read ${PACEMAKER_CIB}: use root or a member of the group haclient, or write "cluster = pacemaker" or "cluster = embedded" into NAME.local.conf`;
  return problem('cluster-hidden', message);
}

function isHidden(path: string): boolean {
  try {
    statSync(path);
    return false;
  } catch (thrown) {
    return errnoCode(thrown) === 'EACCES';
  }
}

/** Ignores an old embedded cluster: a daemon on a Pacemaker cluster writes `seat`, which is then newer than cib.xml. */
function hasOwnCib(stateDir: string): boolean {
  const [own, seat] = [statePath(stateDir, 'cib.xml'), statePath(stateDir, 'seat')];
  return existsSync(own) && !(existsSync(seat) && statSync(seat).mtimeMs > statSync(own).mtimeMs);
}

/** The lock file, at the path that booth uses. */
export const lockPathOf = (ring: string): string => `/var/run/booth/${ring}.pid`;

/**
 * Copies of the key that a daemon keeps: the active key, the one before, and the key to return to if a new
 * configuration is not confirmed.
 */
export const keptKeysIn = (stateDir: string) => ({
  inUse: statePath(stateDir, 'key-in-use'),
  former: statePath(stateDir, 'former-key'),
  probation: statePath(stateDir, 'probation'),
});

/** The socket on which a daemon answers HTTP requests of its own host. */
export const localSocketIn = (stateDir: string): string => `${stateDir}/${stateName('api.sock')}`;
