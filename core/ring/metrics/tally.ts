/** Counts what happens while the daemon runs: changes of tickets, lost elections, moves, and how long work takes. */
import type { LogEvent } from '../../base/log-event.ts';
import { isHeldAfter, type HistoryDraft } from '../history/record.ts';
import type { Histogram, Series } from './families.ts';

export interface Tally {
  /** Takes every event of the log, also those that are not written. */
  readonly onEvent: (event: LogEvent) => void;
  /** Takes every new record of the history. */
  readonly onDrafts: (drafts: readonly HistoryDraft[]) => void;
  readonly onFlush: (tookMs: number) => void;
  readonly renewals: () => Histogram;
  readonly flushes: () => Histogram;
  readonly moves: () => readonly Series[];
  readonly electionsFailed: (ticket: string) => Series;
  readonly downSeconds: (ticket: string) => Series;
  readonly runsWithoutTicket: (ticket: string) => Series;
  readonly changes: (ticket: string) => readonly Series[];
}

/** These begin at 0, because Prometheus does not see the first increase of a new series. */
const usualChanges = [
  ['grant', 'operator'],
  ['grant', 'failover'],
  ['grant', 'ring'],
  ['revoke', 'operator'],
  ['release', 'step-down'],
  ['loss', 'expiry'],
] as const;
const moveOutcomes = ['succeeded', 'stayed', 'returned', 'elsewhere', 'nowhere', 'unclear'];

export function newTally(): Tally {
  const renewals = stopwatch();
  const flushes = stopwatch();
  const moves = new Map(moveOutcomes.map((outcome) => [outcome, 0]));
  const elections = new Map<string, number>();
  const outagesMs = new Map<string, number>();
  const strayRuns = new Map<string, number>();
  /** By ticket, then by task and cause. */
  const changes = new Map<string, Map<string, number>>();
  const changesOf = (ticket: string): Map<string, number> => {
    const known = changes.get(ticket);
    if (known !== undefined) return known;
    const fresh = new Map(usualChanges.map((change) => [change.join(' '), 0]));
    changes.set(ticket, fresh);
    return fresh;
  };
  return {
    onEvent: ({ event, fields: { ticket, tookMs, outcome, downMs } }) => {
      if (event === 'renewed') renewals.add(Number(tookMs));
      else if (event === 'election-lost') count(elections, String(ticket));
      else if (event === 'service-up') count(outagesMs, String(ticket), Number(downMs ?? 0));
      else if (event === 'ran-without-ticket') count(strayRuns, String(ticket));
      else if (event === 'move-ended') count(moves, String(outcome));
    },
    onDrafts: (drafts) => {
      for (const draft of drafts) {
        if (draft.ticket === null || isHeldAfter(draft) === null) continue;
        count(changesOf(draft.ticket), `${draft.event} ${causeOf(draft)}`);
      }
    },
    onFlush: flushes.add,
    renewals: renewals.read,
    flushes: flushes.read,
    moves: () => [...moves].map(([outcome, value]) => [{ outcome }, value]),
    downSeconds: (ticket) => [{ ticket }, (outagesMs.get(ticket) ?? 0) / 1000],
    runsWithoutTicket: (ticket) => [{ ticket }, strayRuns.get(ticket) ?? 0],
    electionsFailed: (ticket) => [{ ticket }, elections.get(ticket) ?? 0],
    changes: (ticket) =>
      [...changesOf(ticket)].map(([change, value]) => {
        const [task = '', by = ''] = change.split(' ');
        return [{ ticket, task, by }, value];
      }),
  };
}

const count = (counts: Map<string, number>, name: string, more = 1): void =>
  void counts.set(name, (counts.get(name) ?? 0) + more);

/** Users and addresses are not named: `operator` stands for all of them, and for a move whose user is not known yet. */
const causeOf = ({ by }: HistoryDraft): string =>
  /^[a-z-]+$/.test(by) && by !== 'move' ? by : 'operator';

/** In seconds: from a fast disk or network to one that costs leases. */
const bounds = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

function stopwatch(): { readonly add: (ms: number) => void; readonly read: () => Histogram } {
  const counts = bounds.map(() => 0);
  let [total, sumMs] = [0, 0];
  return {
    add: (ms) => {
      const at = bounds.findIndex((bound) => ms <= bound * 1000);
      if (at >= 0) counts[at] = (counts[at] ?? 0) + 1;
      total += 1;
      sumMs += ms;
    },
    read: () => ({ bounds, counts, count: total, sum: sumMs / 1000 }),
  };
}
