/** Finds in the history since when, and why, a ticket is held or not held. */
import type { Origin } from '../../ring/view/explanation.ts';
import { askerText } from '../../ring/history/record-text.ts';
import { newestTurn, type HistoryRecord } from '../../ring/history/record.ts';
import type { HistoryReader } from './read-history.ts';

/** null: the history has no such record any more, or cannot be read. */
export async function originOf(history: HistoryReader, ticket: string): Promise<Origin | null> {
  const whole = await history();
  return whole.ok ? originIn(whole.value.records, ticket) : null;
}

/** The same for every ticket, from one reading of the history. */
export function originsIn(
  records: readonly HistoryRecord[],
  tickets: readonly string[],
): ReadonlyMap<string, Origin> {
  return new Map(
    tickets.flatMap((ticket) => {
      const origin = originIn(records, ticket);
      return origin === null ? [] : [[ticket, origin] as const];
    }),
  );
}

function originIn(records: readonly HistoryRecord[], ticket: string): Origin | null {
  const turn = newestTurn(records, ticket);
  if (turn === null) return null;
  const { number, timeEpochMs, event, site, by, why } = turn;
  const where = site === null ? '' : ` at ${site}`;
  const reason = why === '' ? '' : `: ${why}`;
  const drill = records.findLast((record) => record.ticket === ticket && record.event === 'drill');
  return {
    eventId: String(number),
    epochMs: timeEpochMs,
    message: `${event}${where} by ${askerText(by)}${reason}`,
    event,
    by,
    site,
    ...(drill === undefined ? {} : { lastDrill: drillOf(drill) }),
  };
}

const drillOf = ({
  timeEpochMs,
  outcome,
  why,
}: HistoryRecord): NonNullable<Origin['lastDrill']> => ({
  epochMs: timeEpochMs,
  isDone: outcome === 'done',
  message: why,
});
