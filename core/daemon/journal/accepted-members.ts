/**
 * An operator's word that this daemon may start with the members of booth.conf although its journal forbids that (R18).
 * It counts for one start, and for these members only.
 */
import { rm } from 'node:fs/promises';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { errnoText } from '../../host/errno.ts';
import type { RingMember } from '../../ring/config/model.ts';
import {
  listDigest,
  listProblem,
  namesOf,
  type MemberLists,
  departedFrom,
} from '../../ring/member/member-list.ts';
import type { Log } from '../../ring/member/ports.ts';
import { statePath } from '../../host/state-files.ts';
import { loadText } from '../../host/owned-files.ts';

const pathIn = (stateDir: string): string => statePath(stateDir, 'accepted-members');

/** Writes the word down for the next start. */
export async function acceptMembers(
  stateDir: string,
  members: readonly RingMember[],
  reason: string,
): Promise<Result<null, Problem>> {
  const path = pathIn(stateDir);
  try {
    await writeFileAtomic(path, `${String(listDigest(members))} ${reason}\n`, 0o644);
    return ok(null);
  } catch (thrown) {
    return err(problem('accepted-members-write', `cannot write ${path}: ${errnoText(thrown)}`));
  }
}

/** Whom the member counted on before this start, or why it must not start. */
export async function listsAtStart(
  known: MemberLists | null,
  { stateDir, members }: { readonly stateDir: string; readonly members: readonly RingMember[] },
  log: Log,
): Promise<Result<MemberLists | null, Problem>> {
  const found = known === null ? null : listProblem(known, members);
  if (known === null || found === null) return ok(known);
  const text = await loadText(pathIn(stateDir)).catch(() => '');
  const [digest, ...reason] = text.trim().split(' ');
  if (digest !== String(listDigest(members))) return err(found);
  await rm(pathIn(stateDir), { force: true });
  const message = `an operator has set the member list of this member to ${namesOf(members)} instead of ${namesOf(known.present)}: ${reason.join(' ')}`;
  const fields = { credential: 'the file accepted-members', address: 'this host' };
  log.write({ level: 'warning', event: 'members-accepted', message, fields });
  return ok({
    present: members,
    former: known.present,
    isChanging: false,
    confirmed: [],
    isAccepted: true,
    ...departedFrom(known),
  });
}
