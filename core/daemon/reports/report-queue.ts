/**
 * Queues requests for this member's report, so that many requests cost only a few reports a second.
 * A report is never older than its request; requests that arrive meanwhile share the next report.
 */
import type { OwnReport } from '../../ring/member/ports.ts';
import { paced, type Timers } from './paced.ts';

export interface ReportQueue extends OwnReport {
  /** Sets the function that makes reports; requests before this get none. */
  readonly open: (make: () => Promise<ReportText>, serveKeeper?: OwnReport['serveKeeper']) => void;
}

/** The text of one report, with the part of the history that the request asked for. */
export type ReportText = (historyFrom: number | null) => string;

/** An expensive report is made at most five times a second, however many members request one. */
const PERIOD_MS = 200;
/** A move needs several reports in a row, while the service is down. */
const BURST_MS = 400;

export function reportQueue(timing: Timers): ReportQueue {
  let make: (() => Promise<ReportText>) | null = null;
  let desk: OwnReport['serveKeeper'] | undefined;
  const waiting: ((text: ReportText | null) => void)[] = [];
  const serve = paced(
    timing,
    PERIOD_MS,
    async () => {
      const served = waiting.splice(0);
      const text = (await make?.().catch(() => null)) ?? null;
      for (const done of served) done(text);
    },
    BURST_MS,
  );
  return {
    open: (maker, serveKeeper) => {
      [make, desk] = [maker, serveKeeper];
    },
    serveKeeper: (request, client, done) =>
      desk === undefined ? done(null) : desk(request, client, done),
    ask: (done, historyFrom) => {
      waiting.push((text) => done(text === null ? null : text(historyFrom)));
      serve();
    },
  };
}
