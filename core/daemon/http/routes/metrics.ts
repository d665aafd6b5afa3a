/** HTTP request for the metrics of this member, as Prometheus scrapes them. */
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { routes } from '../../../api/routes.ts';
import { assert } from '../../../base/assert.ts';
import { keptFor } from '../../../host/timed-cache.ts';
import { memberMetrics } from '../../../ring/metrics/member-metrics.ts';
import { METRICS_TYPE, metricsText } from '../../../ring/metrics/text.ts';
import type { RingKnowledge } from '../../../ring/readiness/reachability.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { ApiWorld } from '../world.ts';

/** `look`: what this member knows of its ring. Requests within `snapshotMs` get the same text. */
export function addMetricsRoute(
  app: RoutedApp,
  { member, moment, tally, certificate }: ApiWorld,
  {
    look,
    snapshotMs,
  }: { readonly look: () => Promise<RingKnowledge>; readonly snapshotMs: number },
): void {
  const eventLoopDelayMs = delayMeter();
  const text = keptFor(snapshotMs, async () => {
    const knowledge = await look();
    const own = knowledge.reports.members.find(
      ({ address }) => address === knowledge.ring.server,
    )?.report;
    assert(own?.ring !== undefined, 'a member reports about itself');
    const certificateEndsEpochMs = certificate()?.endsEpochMs ?? null;
    const process = { certificateEndsEpochMs, eventLoopDelayMs: eventLoopDelayMs() };
    const sources = { member, moment: moment(), knowledge, own, tally, process };
    return metricsText(own.ring, memberMetrics(sources));
  });
  app.route({
    ...optionsOf(routes.metrics),
    handler: async (_, reply) => reply.type(METRICS_TYPE).send(await text()),
  });
}

const STEP_MS = 20;

/** Gives the longest delay since the last call; null: the measurement has just begun, so that nobody else pays for it. */
function delayMeter(): () => number | null {
  const delays = monitorEventLoopDelay({ resolution: STEP_MS });
  return () => {
    delays.enable();
    if (delays.count === 0) return null;
    const longestMs = delays.max / 1e6 - STEP_MS;
    delays.reset();
    return Math.max(0, longestMs);
  };
}
