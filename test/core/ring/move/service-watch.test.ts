import { expect, test } from 'vitest';
import { serviceFailure, watchService } from '../../../../core/ring/move/service-watch.ts';
import { withKeeper } from '../../../../core/ring/report/with-keeper.ts';

test.each([
  ['moves the ticket if it may be stalled by the disk of the service', {}, 'data'],
  ['is only reported if the service works without it', { servesWithoutKeeper: true }, undefined],
])('a silent keeper %s', (_, said, failed) => {
  const cluster = { resources: [{ id: 'data', state: 'promoted' }], obstacles: [] };
  const slot = { keeper: { at: 0, report: { resource: 'data', ...said } } };
  const seen = withKeeper(cluster, { servesSince: 0 }, slot, { now: 20_000 });
  const report = { ...seen, isHeldHere: true };
  let watch;
  for (const nowMs of [20_000, 30_000, 70_000]) watch = watchService(watch, report, nowMs);
  expect(report.obstacles).toMatchObject([{ code: 'keeper-silent' }]);
  expect(serviceFailure(watch, report)?.resource).toBe(failed);
});
