// geo shows the current state of the cluster even while cib.xml cannot be written.
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { readClusterState } from '../../../core/cli/geo/ring-queries/cluster-state.ts';
import { ok } from '../../../core/base/problem.ts';
import { localSocketIn } from '../../../core/client/here/member-and-key.ts';
import { listenPrivately } from '../../../core/host/private-socket.ts';
import { formatXml } from '../../../core/cluster/xml/element.ts';
import { reportOf } from '../../../site/embedded/report.ts';
import { answerRequest, type Changeable } from '../../../site/io/cib/cib-changes.ts';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { boot, commit, type Host } from '../embedded/host.ts';
import { serveCluster } from './serve-cluster.ts';
import { folderForEachTest } from '../../support/test-folder.ts';
import { runGeo } from '../../core/cli/geo/run-geo.ts';

const document = cibDocument({
  resources: '<primitive id="web" class="ocf" provider="geobooth" type="dummy"/>',
  constraints: '<rsc_ticket id="c" ticket="T" rsc="web" loss-policy="stop"/>',
});

const folder = folderForEachTest('living-cib');
let close: (() => unknown) | null = null;
afterEach(async () => {
  await close?.();
  close = null;
});

/** A site whose disk was full when it lost its ticket, so that cib.xml still says granted. */
function cutOff(): Host {
  const host = boot(document);
  commit(host, 'T', true);
  writeFileSync(join(folder.path, 'cib.xml'), formatXml(host.state.document));
  host.diskFailure = true;
  commit(host, 'T', false);
  return host;
}

const shown = () => runGeo(['cluster', 'cib', '--state-dir', folder.path]);
const resources = async () => {
  const read = await readClusterState(folder.path);
  return read.ok ? read.value : expect.unreachable(read.error.message);
};

test('the daemon is asked, not the file that it cannot write', async () => {
  const { state } = cutOff();
  const cluster: Changeable = {
    document: () => state.document,
    documentNow: () => state.document,
    documentInForce: () => state.document,
    holdingBack: () => [],
    nextConfiguration: () => Promise.resolve(),
    report: () => reportOf(state),
    resources: () => new Set(),
    ticketUse: () => 'free',
    nowEpochMs: () => 0,
    pending: () => [],
    give: () => undefined,
    write: () => Promise.resolve(ok(null)),
  };
  close = await serveCluster(folder.path, (request) => answerRequest(cluster, request));
  expect(await shown()).toMatchObject({
    out: expect.stringMatching(/<ticket_state id="T" granted="false"/),
    err: '',
  });
  expect(await resources()).toMatchObject({
    resources: [{ id: 'web', state: 'stopped' }],
    drains: [{ ticket: 'T', waitingFor: [] }],
  });
});

test('a daemon that does not tell leaves a doubt, which is told; without one there is none', async () => {
  cutOff();
  const granted = expect.stringMatching(/<ticket_state id="T" granted="true"/);
  expect(await shown()).toEqual({ code: 0, out: granted, err: '' });
  const hanging = createServer((socket) => socket.destroy());
  close = () => hanging.close();
  expect(await listenPrivately(hanging, localSocketIn(folder.path))).toBeNull();
  const doubt = /^Warning: .*shown from cib\.xml, which may be out of date: no answer/;
  expect(await shown()).toEqual({ code: 0, out: granted, err: expect.stringMatching(doubt) });
  expect((await resources())?.doubts).toHaveLength(1);
});
