// What a service lives through at sites of two nodes each, by its own record: the daemon killed, moved to the other
// node, and dead for good; a drain by an operator; a node without power, and a whole site.
import { expect } from 'vitest';
import { cutPower, powerChanges } from '../../lab/pacemaker-site.ts';
import { testWith } from '../../support/requirements.ts';
import {
  moveDaemon,
  otherNode,
  SERVICE,
  startBoothGroups,
  untilRenewed,
  untilServing,
} from './booth-group.ts';
import {
  killDaemon,
  onPacemakerRing,
  type PacemakerRing,
  type TiedTicket,
} from './pacemaker-ring.ts';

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
/** Its loss would fence the node that runs its resources. Its lease outlives the test, so a late renewal fences nobody. */
const fencing: TiedTicket = {
  lossPolicy: 'fence',
  name: 'fencing',
  expireSeconds: 600,
  acquireAfterSeconds: 2,
  resources: ['fourth', 'fifth'],
};

/** A move is not a loss of the ticket. */
async function moveUnfenced(ring: PacemakerRing): Promise<void> {
  const { one, two, arbitrator } = ring;
  await arbitrator.say(`booth grant -w -s ${one.address} fencing`);
  await ring.untilRunning(one, fencing);
  await arbitrator.say(`geo booth ticket move fencing --to ${two.address}`);
  await ring.untilRunning(two, fencing);
  await ring.untilStopped(one, fencing);
  await ring.expectApart(fencing);
  for (const node of [...one.nodes, ...two.nodes])
    expect(await powerChanges(node), node.name).toMatchObject([{ power: 'on' }]);
}

/** The ticket stays and is renewed, and nothing under it was started or stopped. */
async function staysThrough(ring: PacemakerRing, step: () => Promise<unknown>): Promise<void> {
  const before = await ring.runs(lasting);
  await step();
  await untilRenewed(ring, ring.one, 'lasting');
  expect(await ring.runs(lasting)).toEqual(before);
}

async function surviveInside(ring: PacemakerRing): Promise<void> {
  const { one, arbitrator } = ring;
  await arbitrator.say(`booth grant -w -C -s ${one.address} lasting`);
  const place = await ring.untilRunning(one, lasting);
  await staysThrough(ring, async () => killDaemon(await untilServing(ring, one)));
  await staysThrough(ring, () => moveDaemon(ring, one));

  await cutPower(place);
  expect((await ring.untilRunning(one, lasting)).name).toBe(otherNode(one, place).name);
  await staysThrough(ring, () => Promise.resolve());
}

/** Whoever asks at the arbitrator hears what runs at both clusters. */
async function drain(ring: PacemakerRing): Promise<void> {
  const { one, two, arbitrator } = ring;
  await arbitrator.say(`geo booth site drain ${one.address}`);
  // Nobody waits: it has stopped there and runs here when the command ends.
  const running = (await ring.runs(lasting)).filter(({ toMs }) => toMs === Infinity);
  expect(running.map(({ resource }) => resource).toSorted()).toEqual(lasting.resources);
  const { name } = await ring.untilRunning(two, lasting);
  expect(running.map(({ site }) => site)).toEqual(lasting.resources.map(() => name));

  const left = await untilServing(ring, one);
  await left.say(`crm_resource --ban -r under-lasting --node ${left.name}`);
  // Members tell each other once a heartbeat.
  let told = '';
  const explain = async () => (told = await arbitrator.say('geo booth ticket explain lasting'));
  await expect
    .poll(explain, { timeout: 60_000, interval: 2000 })
    .toContain('  site1: first cannot run');
  expect(told).toContain('lasting is held by site2');
  expect(told).not.toContain('  site2: first cannot run');
}

/** R14: nobody renews any more, and the cluster itself stops what ran before the other site starts it. */
async function loseDaemon(ring: PacemakerRing): Promise<void> {
  const { one, two, arbitrator } = ring;
  await arbitrator.say(`booth grant -w -C -s ${one.address} brief`);
  await ring.untilRunning(one, brief);
  const node = await untilServing(ring, one);
  await node.say(`crm_resource --meta -r ${SERVICE} -p is-managed -v false`);
  await killDaemon(node);
  expect(await node.run('geo booth start')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Pacemaker runs the daemon'),
  });
  expect(await node.say('geo status || :')).not.toContain('geo booth start');
  await ring.untilRunning(two, brief);
  await ring.untilStopped(one, brief);
  const expiresS = Number(await node.say('crm_ticket -t brief -G expires'));
  const ends = (await ring.runs(brief, one)).map(({ toMs }) => toMs);
  expect(Math.max(...ends), 'stopped by the end of the lease').toBeLessThanOrEqual(expiresS * 1000);
  await node.say(`crm_resource --meta -r ${SERVICE} -d is-managed`);
  await untilServing(ring, one);
}

async function play(ring: PacemakerRing): Promise<void> {
  const { one, two, arbitrator } = ring;
  await startBoothGroups(ring);
  await moveUnfenced(ring);
  await surviveInside(ring);
  await drain(ring);
  await loseDaemon(ring);
  await Promise.all(two.nodes.map(cutPower));
  await ring.untilRunning(one, brief);
  await arbitrator.say(`booth revoke -w -s ${one.address} brief`);
  await ring.untilStopped(one, brief);
  await ring.expectApart(lasting);
  await ring.expectApart(brief);
}

testWith(
  ['linux', 'root', 'namespaces', 'pacemaker', 'debian-booth', 'booth-agents', 'geobooth-build'],
  'two sites of two nodes run a service at one place at a time, whatever is lost',
  () => onPacemakerRing([lasting, brief, fencing], play, 2),
);
