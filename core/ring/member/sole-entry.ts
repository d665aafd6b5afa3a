/** The fields of a journal entry for a ticket that is, or could be, held without a quorum (R22). Earlier releases ignore them. */
import { memberIdOf, type MemberId } from '../../base/address.ts';
import type { JsonValue } from '../../base/log-event.ts';
import type { DurableTicket } from '../ticket/state.ts';
import { fieldsOf, numberOf } from './entry-values.ts';
import type { JournalEntry } from './ports.ts';

type Fields = Pick<DurableTicket, 'sole' | 'servedEpochMs'>;

export const writeSole = ({ sole, servedEpochMs }: Fields): JournalEntry => ({
  ...(sole === undefined ? {} : { sole: { ...sole } }),
  ...(servedEpochMs === undefined ? {} : { servedEpochMs }),
});

/** A damaged holding counts as none, so the service stops. */
export function readSole(entry: JournalEntry): Fields {
  const { sinceEpochMs, token, generation, wasBehind, isRevoked, cleared, rivals } =
    fieldsOf(entry['sole']) ?? {};
  const servedEpochMs = numberOf(entry['servedEpochMs']);
  const served = servedEpochMs === null ? {} : { servedEpochMs };
  if (typeof sinceEpochMs !== 'number' || typeof token !== 'number') return served;
  return {
    ...served,
    sole: {
      sinceEpochMs,
      token,
      generation: numberOf(generation),
      wasBehind: wasBehind === true,
      isRevoked: isRevoked !== false,
      cleared: idsIn(cleared),
      rivals: idsIn(rivals),
    },
  };
}

const idsIn = (value: JsonValue | undefined): readonly MemberId[] =>
  Array.isArray(value)
    ? value.flatMap((id: JsonValue) => (typeof id === 'number' ? memberIdOf(id) : []))
    : [];
