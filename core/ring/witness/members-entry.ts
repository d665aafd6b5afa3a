/** What a witness remembers about the members of its ring (R18), as a part of its object. */
import { memberIdOf, type MemberId } from '../../base/address.ts';
import { instantOf } from '../../base/instant.ts';
import type { JsonValue } from '../../base/log-event.ts';
import { fieldsOf, numberOf } from '../member/entry-values.ts';
import { readLists, writeLists, readIds } from '../member/member-list-entry.ts';
import type { ListProgress, MemberLists, ToldTicket } from '../member/member-list.ts';
import type { JournalEntry } from '../member/ports.ts';

export type StoredProgress = Omit<ListProgress, 'askAt'>;

export interface WitnessMembers {
  readonly lists: MemberLists;
  /** An arbitrator keeps this in its process. A witness stores it, because each site brings only its own answers. */
  readonly progress: StoredProgress | null;
  /** By site: the digest of the list that it had when it last brought a change. */
  readonly brought: ReadonlyMap<MemberId, number>;
}

export const writeMembers = ({ lists, progress, brought }: WitnessMembers): JournalEntry => ({
  lists: writeLists(lists),
  progress: progress === null ? null : writeProgress(progress),
  brought: [...brought],
});

const writeProgress = ({ boundUntil, nonce, follow, told }: StoredProgress): JsonValue => ({
  boundUntil,
  nonce,
  follow: [...follow].map(([id, tickets]) => [id, ...tickets]),
  told: [...told].map(([ticket, one]) => [ticket, one.highestTerm, one.revokedTerm, ...one.unsure]),
});

/** null: damaged. */
export function readMembers(entry: JournalEntry): WitnessMembers | null {
  const lists = readLists(entry['lists']);
  const progress = entry['progress'] === null ? null : readProgress(entry['progress']);
  const brought = readRows(entry['brought'], ([id, digest]): [MemberId, number] | null =>
    typeof id === 'number' && typeof digest === 'number' ? [memberIdOf(id), digest] : null,
  );
  if (lists === null || progress === undefined || brought === null) return null;
  return { lists, progress, brought };
}

/** undefined: damaged. */
function readProgress(value: JsonValue | undefined): StoredProgress | undefined {
  const { boundUntil, nonce, follow: followRows, told: toldRows } = fieldsOf(value) ?? {};
  const follow = readRows(followRows, ([id, ...tickets]): [MemberId, Set<string>] | null =>
    typeof id === 'number'
      ? [memberIdOf(id), new Set(tickets.filter((one) => typeof one === 'string'))]
      : null,
  );
  const told = readRows(
    toldRows,
    ([ticket, highestTerm, revoked, ...unsure]): [string, ToldTicket] | null =>
      typeof ticket === 'string' && typeof highestTerm === 'number'
        ? [ticket, { highestTerm, unsure: readIds(unsure), revokedTerm: numberOf(revoked) }]
        : null,
  );
  if (typeof nonce !== 'number' || follow === null || told === null) return undefined;
  if (boundUntil !== null && typeof boundUntil !== 'number') return undefined;
  return { boundUntil: boundUntil === null ? null : instantOf(boundUntil), nonce, follow, told };
}

function readRows<Key, Value>(
  value: JsonValue | undefined,
  read: (row: readonly JsonValue[]) => [Key, Value] | null,
): ReadonlyMap<Key, Value> | null {
  if (!Array.isArray(value)) return null;
  const rows = value.map((row: JsonValue) => (Array.isArray(row) ? read(row) : null));
  return rows.every((row) => row !== null) ? new Map(rows) : null;
}
