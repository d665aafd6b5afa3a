/**
 * Queues requests for this member's report, so that many requests cost only a few reports a second.
 * A report is never older than its request; requests that arrive meanwhile share the next report.
 */
import type { OwnReport } from '../../ring/member/ports.ts';

export interface ReportQueue extends OwnReport {
  /** Sets the function that makes reports; requests before this get none. */
  readonly open: (make: () => Promise<ReportText>) => void;
}

/** The text of one report, with the part of the history that the request asked for. */
export type ReportText = (historyFrom: number | null) => string;

/** At most five reports a second, however many members request one. */
const REPORT_GAP_MS = 200;

/** `gapMs`: least time between the starts of two reports. */
export function reportQueue(gapMs: number = REPORT_GAP_MS): ReportQueue {
  let make: (() => Promise<ReportText>) | null = null;
  let waiting: ((text: ReportText | null) => void)[] = [];
  let isBusy = false;
  const serve = (): void => {
    const { length } = waiting;
    if (length === 0 || make === null) {
      isBusy = false;
      return;
    }
    const served = waiting;
    waiting = [];
    const settle = (text: ReportText | null): void => {
      for (const done of served) done(text);
    };
    const gap = new Promise<void>((resolve) => {
      setTimeout(resolve, gapMs).unref();
    });
    const made = make().then(settle, () => {
      settle(null);
    });
    void Promise.all([made, gap]).then(serve);
  };
  return {
    open: (maker) => {
      make = maker;
    },
    ask: (done, historyFrom) => {
      if (make === null) {
        setImmediate(done, null);
        return;
      }
      waiting.push((text) => {
        done(text === null ? null : text(historyFrom));
      });
      if (isBusy) return;
      isBusy = true;
      serve();
    },
  };
}
