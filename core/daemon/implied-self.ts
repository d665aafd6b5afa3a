/**
 * An arbitrator in a container has none of the ring's addresses. At its first start it takes itself for the only arbitrator,
 * and it remembers that. Otherwise a replaced arbitrator would start again as its successor, which would then vote twice.
 */
import { problem, type Problem, err, ok, type Result } from '../base/problem.ts';
import { writeFileAtomic } from '../host/atomic-file.ts';
import { errnoCode, errnoText } from '../host/errno.ts';
import type { RingConfig, RingMember } from '../ring/config/model.ts';
import { statePath } from '../host/state-files.ts';
import { readText } from '../host/owned-files.ts';

const pathIn = (stateDir: string): string => statePath(stateDir, 'implied-self');

const unknown = (reason: string): Result<never, Problem> =>
  err(problem('self-not-found', `${reason}; name the member on this host with --self ADDRESS`));

export function impliedSelf(
  { members }: RingConfig,
  stateDir: string,
): Result<RingMember, Problem> {
  const arbitrators = members.filter(({ role }) => role === 'arbitrator');
  try {
    const before = readText(pathIn(stateDir)).trim();
    const same = arbitrators.find(({ address }) => address.text === before);
    if (same !== undefined) return ok(same);
    return unknown(`this host was the arbitrator ${before}, which the ring no longer has`);
  } catch (thrown) {
    if (errnoCode(thrown) !== 'ENOENT')
      return unknown(`cannot read ${pathIn(stateDir)}: ${errnoText(thrown)}`);
  }
  const [only, other] = arbitrators;
  return only !== undefined && other === undefined
    ? ok(only)
    : unknown('this host has no address of the ring, and the ring has not exactly one arbitrator');
}

/** Call it before the member votes. */
export async function rememberSelf(
  stateDir: string,
  { address }: RingMember,
): Promise<Result<null, Problem>> {
  try {
    await writeFileAtomic(pathIn(stateDir), `${address.text}\n`, 0o644);
    return ok(null);
  } catch (thrown) {
    return unknown(`cannot write ${pathIn(stateDir)}: ${errnoText(thrown)}`);
  }
}
