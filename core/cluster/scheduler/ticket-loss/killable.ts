/** Decides which resources may be killed when their lease ends, so that a failover need not wait for their timeouts. */
import { err, ok, type Result } from '../../../base/problem.ts';
import type { Cib } from '../../cib/model.ts';
import { isTrueWord } from '../../cib/value.ts';
import {
  dataKillTarget,
  KILL_META,
  KILLABLE,
  KILL_REFUSED,
  killAttribute,
  launcherIn,
  type KillTarget,
} from '../../../base/kill-target.ts';
import { metaOf, parametersOfMember, type Member } from '../host-primitives.ts';

/** What the ring counts for a kill. */
export const KILL_MS = 250;
/** The agent of a killed resource gets this time to clean up, before other resources of its list are stopped without waiting for it. */
export const CLEANUP_MS = 2000;

export const asksForKill = (cib: Cib, member: Member): boolean =>
  isTrueWord(metaOf(cib, member, KILL_META));

/** The error says why it cannot be killed; null: it does not ask for that, or its first probe has not ended. */
export function killVerdict(cib: Cib, member: Member): Result<KillTarget, string> | null {
  if (!asksForKill(cib, member)) return null;
  if (cib.isOneHost !== true) return err('a Pacemaker site has no guard');
  const { id, class: standard, provider, type } = member.primitive;
  if (standard === 'systemd') {
    const [found] = cib.nodeStates.flatMap(
      ({ attributes }) => attributes.get(killAttribute(id)) ?? [],
    );
    if (found === undefined) return null;
    return found.startsWith(KILL_REFUSED)
      ? err(found.slice(KILL_REFUSED.length))
      : ok({ kind: 'unit', unit: found });
  }
  const parameters = parametersOfMember(member);
  const own = provider === 'geobooth' ? type : '';
  const data = dataKillTarget(own, parameters);
  if (data !== null) return ok(data);
  if (own !== 'command') return err(`only ${KILLABLE} can be killed`);
  const launcher = launcherIn(parameters.get('command') ?? '');
  return launcher === undefined
    ? ok({ kind: 'command', instance: id })
    : err(`what ${launcher} starts would keep running`);
}

export const isKillable = (cib: Cib, member: Member): boolean =>
  killVerdict(cib, member)?.ok === true;
