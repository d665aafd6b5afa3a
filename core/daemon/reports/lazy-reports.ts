/**
 * Loads `daemon-reports.ts` half a second after the start, or at the first request, so that the start of
 * the daemon does not wait for it.
 */
import type { DaemonReportsOptions } from './daemon-reports.ts';
import type { RingReports } from './ring-reports.ts';

const LOADED_AFTER_MS = 500;

/** As `daemonReports`; `onFailure` is called once if the module cannot be loaded. */
export function lateReports(
  options: DaemonReportsOptions,
  onFailure: (reason: unknown) => void,
): RingReports {
  let loading: Promise<RingReports> | null = null;
  let isClosed = false;
  const loaded = (): Promise<RingReports> =>
    (loading ??= import('./daemon-reports.ts').then(({ daemonReports }) => {
      const reports = daemonReports(options);
      if (isClosed) reports.close();
      return reports;
    }));
  const timer = setTimeout(() => {
    loaded().catch(onFailure);
  }, LOADED_AFTER_MS).unref();
  return {
    own: async () => (await loaded()).own(),
    all: async () => (await loaded()).all(),
    ask: async (...question) => (await loaded()).ask(...question),
    serveKeeper: (request, client, done) =>
      void loaded().then(
        (reports) => reports.serveKeeper(request, client, done),
        () => done(null),
      ),
    close: () => {
      isClosed = true;
      clearTimeout(timer);
      loading?.then(
        (reports) => {
          reports.close();
        },
        () => undefined,
      );
    },
  };
}
