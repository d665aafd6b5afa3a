/**
 * Loads `ring-reports.ts` half a second after the start, or at the first request, so that the start of
 * the daemon does not wait for it.
 */
import type { RingReports, RingReportsOptions } from './ring-reports.ts';

const LOADED_AFTER_MS = 500;

/** As `ringReports`; `onFailure` is called once if the module cannot be loaded. */
export function lateReports(
  options: RingReportsOptions,
  onFailure: (reason: unknown) => void,
): RingReports {
  let loading: Promise<RingReports> | null = null;
  let isClosed = false;
  const loaded = (): Promise<RingReports> =>
    (loading ??= import('./ring-reports.ts').then(({ ringReports }) => {
      const reports = ringReports(options);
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
