import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type ClusterReport, emptyReport } from '../../../../core/cluster/cib/cluster-report.ts';
import { readClusterReport, reportKeeper } from '../../../../core/client/here/status-files.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';

const folder = folderForEachTest('cluster-report');

const report = (tookMs: number | null): ClusterReport => ({
  drains: [
    {
      ticket: 'T',
      lostEpochMs: 5,
      tookMs,
      waitingFor: [{ resource: 'web', reason: 'it hangs', isBlocked: false }],
    },
  ],
  fencing: { reason: 'ticket T', sinceEpochMs: 6, phase: 'fencing', detail: '' },
});

it('the newest of several reports is kept, and read again', async () => {
  const keeper = reportKeeper(folder.path);
  for (let tookMs = 0; tookMs < 50; tookMs += 1) keeper.keep(report(tookMs));
  await keeper.idle();
  expect(readClusterReport(folder.path)).toEqual(report(49));
  expect(readdirSync(folder.path)).toEqual(['cluster-report.json']);
  await keeper.idle();
});

it('there is nothing to tell where there is no report', () => {
  expect(readClusterReport(folder.path)).toEqual(emptyReport);
});

it.each([
  ['no JSON', '{"drains":', emptyReport],
  ['another value', '[1]', emptyReport],
  ['parts of other kinds', '{"drains":[7,{"ticket":1}],"fencing":"x"}', emptyReport],
  [
    'one good part',
    `{"drains":[{}, ${JSON.stringify(report(1).drains[0])}]}`,
    { ...report(1), fencing: null },
  ],
])('a file with %s does no harm', (_, text, expected) => {
  writeFileSync(join(folder.path, 'cluster-report.json'), text);
  expect(readClusterReport(folder.path)).toEqual(expected);
});

it('a folder that cannot be written to does no harm', async () => {
  const keeper = reportKeeper(join(folder.path, 'missing'));
  keeper.keep(report(1));
  await keeper.idle();
  expect(readdirSync(folder.path)).toEqual([]);
});
