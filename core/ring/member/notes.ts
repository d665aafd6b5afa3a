/** What the rest of the daemon tells the member. No ticket takes a step because of it. */
import type { Instant } from '../../base/instant.ts';
import { isReplicaState } from '../wire/replica-states.ts';
import type { KeeperReport } from './keeper-report.ts';
import { endFormerKey } from './key-rotation.ts';
import type { FormerKey, Member } from './model.ts';
import { siteAt } from './serve-extended.ts';

export type MemberNote =
  | { readonly kind: 'keeper-report'; readonly ticket: string; readonly report: KeeperReport }
  /** A keeper of a release before 0.9.0 has sent a request. */
  | { readonly kind: 'earlier-keeper'; readonly ticket: string; readonly address: string }
  /** Accepts this key too, unless the member has a former key already. */
  | { readonly kind: 'former-key'; readonly former: FormerKey }
  /** Stops accepting the former key, unless a member still needs it. */
  | { readonly kind: 'end-former-key' };

export function takeNote(member: Member, at: Instant, note: MemberNote): void {
  if (note.kind === 'end-former-key') return void endFormerKey(member);
  if (note.kind === 'former-key') return void (member.formerKey ??= note.former);
  const slot = member.tickets.get(note.ticket);
  if (slot === undefined) return;
  if (note.kind === 'earlier-keeper')
    return void (slot.earlierKeeper = { address: note.address, at });
  const { report } = note;
  slot.keeper = { report, at };
  if (report.summary.database.role === 'primary') delete slot.waivedTerm;
  slot.replicas.clear();
  for (const { site, state, lagBytes } of report.replicas) {
    const id = siteAt(member, site);
    if (id !== undefined && isReplicaState(state)) slot.replicas.set(id, { state, lagBytes, at });
  }
}
