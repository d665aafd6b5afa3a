// The daemon of a two-node site moves, crashes and restarts. By the service's own record, that neither stops it nor
// lets it run twice.
import { expect } from 'vitest';
import { testWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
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
  logOf,
  onPacemakerRing,
  type PacemakerRing,
  type RingSite,
  type TiedTicket,
  WAIT,
} from './pacemaker-ring.ts';

/** Its stop timeout of 60 s fits into the lease, and leaves 3 minutes for moves without a renewal. */
const ticket: TiedTicket = {
  name: 'db',
  expireSeconds: 300,
  acquireAfterSeconds: 0,
  resources: ['web'],
  stopSeconds: 15,
};

/** Kills the daemon, and has Pacemaker recover it on the other node. */
async function crash(ring: PacemakerRing, site: RingSite): Promise<void> {
  const node = await untilServing(ring, site);
  await node.say(`crm_resource --meta -r ${SERVICE} -p migration-threshold -v 1`);
  await killDaemon(node);
  const isElsewhere = async (): Promise<boolean> => (await untilServing(ring, site)) !== node;
  await waitUntil('the daemon to start on the other node', isElsewhere, WAIT);
  await node.say(`crm_resource --cleanup -r ${SERVICE}`);
}

const abstentions = ({ nodes }: RingSite): number =>
  nodes.flatMap((node) => logOf(node).match(/"abstaining"/g) ?? []).length;

/** The node without the daemon learns its site from the CIB, and asks the daemon on the other node. */
async function askPassiveNode(ring: PacemakerRing): Promise<void> {
  const active = await untilServing(ring, ring.one);
  const passive = otherNode(ring.one, active);
  await passive.say('geo booth ticket held db');
  expect(await passive.say('geo history')).toContain('db: granted');
  const { stdout } = await passive.run('geo doctor');
  expect(stdout).toMatch(new RegExp(`is running on ${active.name}(?![.\\w])`));
  expect(stdout).not.toMatch(/^ERROR +(?:member|daemon)/m);
  expect((await passive.run('geo booth health')).code).toBe(7);
  expect(await passive.say('geo node standby --dry-run')).toContain(`"${passive.name}"`);
}

const stopArbitrator = (ring: PacemakerRing) => ring.member('arbitrator').process.stop();

async function keepServing(ring: PacemakerRing): Promise<void> {
  const { one, two, arbitrator } = ring;
  await arbitrator.say(`booth grant -w -C -s ${one.address} db`);
  const place = await ring.untilRunning(one, ticket);
  await askPassiveNode(ring);
  const observe = async (): Promise<unknown> => ({
    runs: await ring.runs(ticket),
    token: await place.say('crm_ticket -t db -G term'),
    abstentions: [one, two].map(abstentions),
  });
  const before = await observe();
  const costsNothing = async (step: Promise<void>): Promise<void> => {
    await step;
    await untilRenewed(ring, one, 'db');
    expect(await observe()).toEqual(before);
  };
  await stopArbitrator(ring);
  await costsNothing(moveDaemon(ring, one));
  await costsNothing(crash(ring, one));
  // The holder's quorum depends on this site.
  await costsNothing(moveDaemon(ring, two));
  await ring.start({ arbitrator: 'c' });
  await costsNothing(moveDaemon(ring, one));
  await stopArbitrator(ring);
  await ring.start({ arbitrator: 'geobooth' });
}

/** Pacemaker starts nothing during the stop, so the agent of the daemon is called directly. */
async function restartDuringStop(ring: PacemakerRing): Promise<void> {
  const { one, two, arbitrator } = ring;
  const node = await untilServing(ring, one);
  await node.say(`crm_resource --meta -r ${SERVICE} -p is-managed -v false`);
  await arbitrator.say(`booth revoke -w -s ${one.address} db`);
  const granted = arbitrator.say(`booth grant -w -C -s ${two.address} db`);
  for (const verb of ['stop', 'start', 'stop', 'start'])
    await node.say(`crm_resource --force-${verb} -r ${SERVICE} --force`);
  await granted;
  await ring.untilRunning(two, ticket);
  await ring.untilStopped(one, ticket);
  await ring.expectApart(ticket);
}

/** Without a quorum nothing is renewed, and the other members count on the date that the cluster has. */
async function moveWithoutQuorum(ring: PacemakerRing): Promise<void> {
  const { one, two } = ring;
  await untilRenewed(ring, two, 'db');
  await stopArbitrator(ring);
  await (await untilServing(ring, one)).say(`crm_resource --force-stop -r ${SERVICE} --force`);
  const dateMs = async (): Promise<number> => {
    const cib = await (await untilServing(ring, two)).say('cibadmin --query');
    return Date.parse(/geobooth-lease-db-until-end"[^>]* end="([^"]*)"/.exec(cib)?.[1] ?? '');
  };
  const firstMs = await dateMs();
  for (const step of [crash, moveDaemon]) {
    await step(ring, two);
    expect(await dateMs()).toBeLessThanOrEqual(firstMs);
    expect(await dateMs()).toBeGreaterThan(firstMs - 5000);
  }
}

async function play(ring: PacemakerRing): Promise<void> {
  await startBoothGroups(ring);
  await keepServing(ring);
  await restartDuringStop(ring);
  await moveWithoutQuorum(ring);
}

testWith(
  ['linux', 'root', 'namespaces', 'pacemaker', 'debian-booth', 'booth-agents', 'geobooth-build'],
  'the daemon of a site of two nodes moves and restarts without stopping or doubling the service',
  () => onPacemakerRing([ticket], play, 2),
);
