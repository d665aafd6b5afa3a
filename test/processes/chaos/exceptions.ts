// The exceptions to the guarantee that can apply to these rings. No other overlap is excused.
import type { ExceptionName } from '../../simulation/exceptions.ts';
import type { Evidence } from './evidence.ts';
import { LAUNCH_MS, tenuresOf, toleranceOf, type ResourceRun, type Tenure } from './tenure.ts';

/** The exception under which `later` could start while `earlier` still ran at another site; null: there is none. */
export const exceptionFor = (
  evidence: Evidence,
  earlier: ResourceRun,
  later: ResourceRun,
): ExceptionName | null => {
  const tenures = evidence.sites.flatMap(tenuresOf);
  const lost = lastTenure(tenures, earlier.site, later.fromMs);
  const won = lastTenure(tenures, later.site, later.fromMs + LAUNCH_MS);
  if (lost === undefined || won === undefined) return null;
  // The first start can come before the grant is on disk.
  const grant = { site: won.site, fromMs: Math.min(won.fromMs, later.fromMs) };
  if (earlier.fromMs < grant.fromMs && wasForced(evidence, grant)) return 'forced-grant';
  return isAcquireAfterTooShort(evidence, earlier, lost, grant) ? 'short-acquire-after' : null;
};

type Grant = Pick<Tenure, 'site' | 'fromMs'>;

/** Whether an operator's forced grant to the site was under way at that instant. */
export const wasForced = ({ requests }: Evidence, { site, fromMs }: Grant): boolean =>
  requests.some(
    (request) =>
      request.verb === 'grant' &&
      request.isForced &&
      request.outcome !== 'refused' &&
      request.site === site &&
      request.beganAtMs <= fromMs &&
      fromMs <= request.endedAtMs + LAUNCH_MS,
  );

/** The successor waited for all of acquire-after, the old site was silent, and its stops kept to their timeouts. */
const isAcquireAfterTooShort = (
  evidence: Evidence,
  run: ResourceRun,
  lost: Tenure,
  grant: Grant,
): boolean => {
  const { acquireAfterMs, timeoutMs } = evidence.timings;
  if (acquireAfterMs === null) return false;
  const hasWaited = grant.fromMs - lost.toMs >= acquireAfterMs - toleranceOf(lost);
  const isStopInTime = run.toMs - lost.toMs <= (evidence.longestStopMs[lost.site] ?? 0);
  // A site that is stopping says so once per timeout, so the successor has heard it soon after an outage.
  const heardAfterMs = timeoutMs + LAUNCH_MS;
  const wasSilent = evidence.outages.some(
    ({ from, to, fromMs, toMs }) =>
      from === lost.site &&
      to === grant.site &&
      fromMs <= grant.fromMs &&
      grant.fromMs <= toMs + heardAfterMs,
  );
  return hasWaited && isStopInTime && wasSilent;
};

const lastTenure = (tenures: readonly Tenure[], site: string, atMs: number): Tenure | undefined =>
  tenures.findLast((tenure) => tenure.site === site && tenure.fromMs <= atMs);
