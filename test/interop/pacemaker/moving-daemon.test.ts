// The daemon of a two-node site moves, crashes and restarts. By the service's own record, that neither stops it nor
// lets it run twice.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { describeWith, distDirectory } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {
  logOf,
  onClusterRing,
  SERVICE,
  type ClusterRing,
  type RingSite,
  type TiedTicket,
} from './cluster-ring.ts';

/** Its stop timeout of 60 s fits into the lease, and leaves 3 minutes for moves without a renewal. */
const ticket: TiedTicket = {
  name: 'db',
  expireSeconds: 300,
  acquireAfterSeconds: 0,
  resources: ['web'],
  stopSeconds: 15,
};
const booth = join(distDirectory, 'booth');
const geo = join(distDirectory, 'geo');

const otherNode = ({ nodes }: RingSite, node: Host): Host =>
  nodes.find((one) => one !== node) ?? node;

async function move(ring: ClusterRing, site: RingSite): Promise<void> {
  await ring.moveDaemon(site, otherNode(site, await ring.untilServing(site)));
}

/** Kills the daemon, and has Pacemaker recover it on the other node. */
async function crash(ring: ClusterRing, site: RingSite): Promise<void> {
  const node = await ring.untilServing(site);
  const meta = ['crm_resource', '--meta', '-r', SERVICE] as const;
  await ring.say(node, ...meta, '-p', 'migration-threshold', '-v', '1');
  const [, pid = ''] = /booth_pid=(\d+)/.exec(await ring.say(node, booth, 'status')) ?? [];
  await ring.say(node, 'kill', '-KILL', pid);
  const isElsewhere = async (): Promise<boolean> => (await ring.untilServing(site)) !== node;
  await waitUntil('the daemon to start on the other node', isElsewhere, { timeoutMs: 60_000 });
  await ring.say(node, 'crm_resource', '--cleanup', '-r', SERVICE);
}

const abstentions = ({ nodes }: RingSite): number =>
  nodes.flatMap((node) => logOf(node).match(/"abstaining"/g) ?? []).length;

/** The node without the daemon learns its site from the CIB, and asks the daemon on the other node. */
async function askPassiveNode(ring: ClusterRing): Promise<void> {
  const active = await ring.untilServing(ring.one);
  const passive = otherNode(ring.one, active);
  await ring.say(passive, geo, 'booth', 'ticket', 'held', ticket.name);
  expect(await ring.say(passive, geo, 'history')).toContain(`${ticket.name}: granted`);
  const { stdout } = await passive.exec(geo, ['doctor']);
  expect(stdout).toMatch(new RegExp(`is running on ${active.name}(?![.\\w])`));
  expect(stdout).not.toMatch(/^ERROR +(?:member|daemon)/m);
  expect((await passive.exec(geo, ['booth', 'health'])).code).toBe(7);
  expect(await ring.say(passive, geo, 'node', 'standby', '--dry-run')).toContain(passive.name);
}

async function keepServing(ring: ClusterRing): Promise<void> {
  const { one, two, say, arbitrator } = ring;
  await say(arbitrator, booth, 'grant', '-w', '-C', '-s', one.address, ticket.name);
  const place = await ring.untilRunning(one, ticket);
  await askPassiveNode(ring);
  const observe = async (): Promise<unknown> => ({
    runs: await ring.runs(ticket),
    token: await say(place, 'crm_ticket', '-t', ticket.name, '-G', 'term'),
    abstentions: [one, two].map(abstentions),
  });
  const before = await observe();
  const costsNothing = async (step: Promise<void>): Promise<void> => {
    await step;
    await ring.untilRenewed(one, ticket);
    expect(await observe()).toEqual(before);
  };
  await ring.runArbitrator(null);
  await costsNothing(move(ring, one));
  await costsNothing(crash(ring, one));
  // The holder's quorum depends on this site.
  await costsNothing(move(ring, two));
  await ring.runArbitrator('c');
  await costsNothing(move(ring, one));
  await ring.runArbitrator('geobooth');
}

/** Pacemaker starts nothing during the stop, so the agent of the daemon is called directly. */
async function restartDuringStop(ring: ClusterRing): Promise<void> {
  const { one, two, say, arbitrator } = ring;
  const node = await ring.untilServing(one);
  await say(node, 'crm_resource', '--meta', '-r', SERVICE, '-p', 'is-managed', '-v', 'false');
  await say(arbitrator, booth, 'revoke', '-w', '-s', one.address, ticket.name);
  const granted = say(arbitrator, booth, 'grant', '-w', '-C', '-s', two.address, ticket.name);
  for (const verb of ['stop', 'start', 'stop', 'start'])
    await say(node, 'crm_resource', `--force-${verb}`, '-r', SERVICE, '--force');
  await granted;
  await ring.untilRunning(two, ticket);
  await ring.untilStopped(one, ticket);
  await ring.expectApart(ticket);
}

/** Without a quorum nothing is renewed, and the other members count on the date that the cluster has. */
async function moveWithoutQuorum(ring: ClusterRing): Promise<void> {
  const { one, two, say } = ring;
  await ring.untilRenewed(two, ticket);
  await ring.runArbitrator(null);
  await say(await ring.untilServing(one), 'crm_resource', '--force-stop', '-r', SERVICE, '--force');
  const dateMs = async (): Promise<number> => {
    const cib = await say(await ring.untilServing(two), 'cibadmin', '--query');
    return Date.parse(/geobooth-lease-db-until-end"[^>]* end="([^"]*)"/.exec(cib)?.[1] ?? '');
  };
  const firstMs = await dateMs();
  for (const step of [crash, move]) {
    await step(ring, two);
    expect(await dateMs()).toBeLessThanOrEqual(firstMs);
    expect(await dateMs()).toBeGreaterThan(firstMs - 5000);
  }
}

describeWith(
  ['linux', 'root', 'namespaces', 'pacemaker', 'booth-agents', 'geobooth-build'],
  'the daemon of a site of two nodes',
  () => {
    test('moves and restarts without stopping or doubling the service', { timeout: 600_000 }, () =>
      onClusterRing([ticket], async (ring) => {
        await keepServing(ring);
        await restartDuringStop(ring);
        await moveWithoutQuorum(ring);
      }),
    );
  },
);
