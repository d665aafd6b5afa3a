// What a service lives through at sites of two nodes each, by its own record: the daemon killed, moved to the other
// node, and dead for good; a drain by an operator; a node without power, and a whole site.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { stateDirectoryOf } from '../../lab/members.ts';
import { cutPower } from '../../lab/pacemaker-site.ts';
import { describeWith, distDirectory } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { onClusterRing, SERVICE, type ClusterRing, type TiedTicket } from './cluster-ring.ts';
import { fencing, moveUnfenced } from './unfenced-move.ts';

/**
 * Its lease outlives whatever happens inside its site, so that nothing there may take it away. Its loss would leave
 * running what is tied to it; a move stops that all the same.
 */
const lasting: TiedTicket = {
  lossPolicy: 'freeze',
  name: 'lasting',
  expireSeconds: 240,
  acquireAfterSeconds: 2,
  resources: ['first', 'second'],
};
/** It is lost soon where nobody renews it. */
const brief: TiedTicket = {
  name: 'brief',
  expireSeconds: 15,
  acquireAfterSeconds: 3,
  resources: ['third'],
};
const booth = join(distDirectory, 'booth');
const geo = join(distDirectory, 'geo');

/** The ticket stays and is renewed, and nothing under it was started or stopped. */
async function staysThrough(ring: ClusterRing, step: () => Promise<unknown>): Promise<void> {
  const before = await ring.runs(lasting);
  await step();
  await ring.untilServing(ring.one);
  await ring.untilRenewed(ring.one, lasting);
  expect(await ring.runs(lasting)).toEqual(before);
}

const killDaemon = (ring: ClusterRing, node: Host): Promise<unknown> =>
  ring.say(node, 'pkill', '-KILL', '-f', 'boothd.*/etc/booth/booth.conf');

async function surviveInside(ring: ClusterRing): Promise<void> {
  const { one, say, arbitrator } = ring;
  await say(arbitrator, booth, 'grant', '-w', '-C', '-s', one.address, lasting.name);
  const place = await ring.untilRunning(one, lasting);
  const other = one.nodes.find((node) => node !== place) ?? place;
  const first = await ring.untilServing(one);
  await staysThrough(ring, () => killDaemon(ring, first));
  await staysThrough(ring, () => ring.moveDaemon(one, first === place ? other : place));

  await cutPower(place);
  expect((await ring.untilRunning(one, lasting)).name).toBe(other.name);
  await staysThrough(ring, () => Promise.resolve());
}

/** Whoever asks at the arbitrator hears what runs at both clusters. */
async function drain(ring: ClusterRing): Promise<void> {
  const { one, two, say, arbitrator } = ring;
  const ask = (...words: readonly string[]): Promise<string> =>
    say(arbitrator, geo, 'booth', ...words, '--state-dir', stateDirectoryOf(arbitrator));
  await ask('site', 'drain', one.address);
  // Nobody waits: it has stopped there and runs here when the command ends.
  const running = (await ring.runs(lasting)).filter(({ toMs }) => toMs === Infinity);
  expect(running.map(({ resource }) => resource).toSorted()).toEqual(lasting.resources);
  const { name } = await ring.untilRunning(two, lasting);
  expect(running.map(({ site }) => site)).toEqual(lasting.resources.map(() => name));

  const left = await ring.untilServing(one);
  await say(left, 'crm_resource', '--ban', '-r', `under-${lasting.name}`, '--node', left.name);
  // Members tell each other once a heartbeat.
  const told = await waitUntil(
    'the ban to be told',
    async () => {
      const text = await ask('ticket', 'explain', lasting.name);
      if (text.includes('  site1: first cannot run')) return text;
      throw new Error(text);
    },
    { timeoutMs: 60_000, everyMs: 1000 },
  );
  expect(told).toContain(`${lasting.name} is held by site2`);
  expect(told).not.toContain('  site2: first cannot run');
}

/** R14: nobody renews any more, and the cluster itself stops what ran before the other site starts it. */
async function loseDaemon(ring: ClusterRing): Promise<void> {
  const { one, two, say, arbitrator } = ring;
  await say(arbitrator, booth, 'grant', '-w', '-C', '-s', one.address, brief.name);
  await ring.untilRunning(one, brief);
  const node = await ring.untilServing(one);
  const service = ['crm_resource', '--meta', '-r', SERVICE] as const;
  await say(node, ...service, '-p', 'is-managed', '-v', 'false');
  await killDaemon(ring, node);
  const started = await node.exec(geo, ['booth', 'start']);
  expect([started.code, started.stderr]).toEqual([
    1,
    expect.stringContaining('Pacemaker runs the daemon'),
  ]);
  const { stdout, stderr } = await node.exec(geo, ['status']);
  expect(stdout + stderr).not.toContain('geo booth start');
  await ring.untilRunning(two, brief);
  await ring.untilStopped(one, brief);
  const expiresS = Number(await say(node, 'crm_ticket', '-t', brief.name, '-G', 'expires'));
  const names = one.nodes.map(({ name }) => name);
  const ends = (await ring.runs(brief)).flatMap(({ site, toMs }) =>
    names.includes(site) ? toMs : [],
  );
  expect(Math.max(...ends), 'stopped by the end of the lease').toBeLessThanOrEqual(expiresS * 1000);
  await say(node, ...service, '-d', 'is-managed');
  await ring.untilServing(one);
}

describeWith(
  ['linux', 'root', 'namespaces', 'pacemaker', 'booth-agents', 'geobooth-build'],
  'two sites of two nodes',
  () => {
    test('run a service at one place at a time, whatever is lost', { timeout: 900_000 }, () =>
      onClusterRing([lasting, brief, fencing], async (ring) => {
        const { one, two, say, arbitrator } = ring;
        await moveUnfenced(ring);
        await surviveInside(ring);
        await drain(ring);
        await loseDaemon(ring);
        await Promise.all(two.nodes.map(cutPower));
        await ring.untilRunning(one, brief);
        await say(arbitrator, booth, 'revoke', '-w', '-s', one.address, brief.name);
        await ring.untilStopped(one, brief);
        await ring.expectApart(lasting);
        await ring.expectApart(brief);
      }),
    );
  },
);
