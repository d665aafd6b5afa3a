/** What is said of resources when the daemon is dead: its CIB is older than what it may have started since. */
import { writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readClusterState } from '../../../../../core/cli/geo/ring-queries/cluster-state.ts';
import { guardReportPath, guardSocketPath } from '../../../../../core/host/guard-paths.ts';
import { encodeEntries, encodeHeader } from '../../../../../core/daemon/journal/journal-format.ts';
import { writeXml } from '../../../../../core/cluster/xml/element.ts';
import { cibDocument } from '../../../cluster/cib/cib-text.ts';
import { historyText, resourceText } from '../../../cluster/scheduler/site.ts';
import { folderForEachTest } from '../../../../support/test-folder.ts';
import { geoText } from '../run-geo.ts';

const folder = folderForEachTest('cluster-in-cib');
let guard: Server | null = null;
beforeEach(() => {
  const meta = { off: 'target-role=Stopped' };
  const document = cibDocument({
    nodes: '<node id="1" uname="alpha"/>',
    resources: ['web', 'off'].map((id) => resourceText(id, { meta })).join(''),
    constraints: ['web', 'off']
      .map((id) => `<rsc_ticket id="t-${id}" ticket="T" rsc="${id}"/>`)
      .join(''),
    status: `<node_state id="1" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1"><lrm_resources>${historyText(['web', 'probe=7'])}${historyText(['off', 'probe=7'])}</lrm_resources></lrm></node_state>`,
  });
  writeFileSync(join(folder.path, 'cib.xml'), writeXml(document));
});
afterEach(async () => {
  if (guard !== null) await new Promise((resolve) => guard?.close(resolve));
  guard = null;
});

async function greet(stopsAt: Readonly<Record<string, number>>): Promise<void> {
  const server = createServer((socket) => socket.end(`${JSON.stringify({ stopsAt })}\n`));
  guard = server;
  await new Promise<void>((resolve) => server.listen(guardSocketPath(folder.path), resolve));
}

async function states(): Promise<readonly string[]> {
  const found = await readClusterState(folder.path);
  const resources = found.ok ? (found.value?.resources ?? []) : [];
  return resources.map(({ id, state }) => `${id} ${state}`);
}

test('where the guard still has to stop it, it is unknown whether a resource was started', async () => {
  await greet({ T: Date.now() + 20_000 });
  expect(await states()).toEqual(['web unknown', 'off stopped']);
});

test('where the ticket was not held, it is stopped', async () => {
  await greet({});
  expect(await states()).toEqual(['web stopped', 'off stopped']);
});

test('a guard that could neither stop it nor fence the host is believed', async () => {
  const act = { ticket: 'T', atEpochMs: Date.now() + 1000, stopped: [], failed: ['web'] };
  writeFileSync(
    guardReportPath(folder.path),
    JSON.stringify([{ ...act, fenceFailure: 'pdu failed' }]),
  );
  expect(await states()).toEqual(['web failed', 'off stopped']);
  const found = await readClusterState(folder.path);
  expect(found).toMatchObject({ value: { guard: { acts: [{ fenceFailure: 'pdu failed' }] } } });
});

test.each([
  ['has a lease', [null, {}], 'web unknown'],
  ['has lost its lease', [{}, null], 'web stopped'],
])('without a guard, the journal shows that the ticket %s', async (_, leases, state) => {
  const entries = leases.map((lease) => ({ kind: 'ticket', ticket: 'T', lease }));
  const frames = [encodeHeader({ isComplete: true }), encodeEntries(1, entries)];
  writeFileSync(join(folder.path, 'journal'), Buffer.concat(frames));
  expect(await states()).toEqual([state, 'off stopped']);
});

test('geo resource status warns that no daemon has confirmed the states', async () => {
  const { text } = await geoText(['resource', 'status', '--state-dir', folder.path]);
  expect(text).toContain('[cluster-not-running]');
});
