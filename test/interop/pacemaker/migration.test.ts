// A ring of Debian's booth becomes one of geobooth, member by member, and booth's again, by the very lines of the
// manual: the ticket stays where it is, and what runs under it is never stopped. The holder is swapped last, and its
// service is ordered after the daemon.
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { distDirectory, testWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { logOf, onPacemakerRing, type PacemakerRing, soleTicket, WAIT } from './pacemaker-ring.ts';

/** The holder stops its resources once the retries of a renewal are over, so a restart of its daemon has to fit into them. */
const lease = { expireSeconds: 45, renewalSeconds: 15, retries: 12, acquireAfterSeconds: 4 };
const ticket = { ...soleTicket, ...lease };
/** As `pcs booth create ip` makes it, but for the address, which the hosts of the lab have. */
const SERVICE = `<primitive id="booth-booth-service" class="ocf" provider="pacemaker" type="booth-site">
  <instance_attributes id="booth-booth-service-instance_attributes">
    <nvpair id="booth-booth-service-config" name="config" value="/etc/booth/booth.conf"/>
  </instance_attributes>
  <operations><op id="booth-booth-service-monitor" name="monitor" interval="10s" timeout="20s"/></operations>
</primitive>`;

const page = 'docs/booth.md';
const manual = readFileSync(page, 'utf8');

/** The first indented block below a heading of the manual, as root types it. */
function linesBelow(title: string): string {
  const [, rest = ''] = manual.split(`# ${title}\n`);
  const [block = ''] = /(?:^ {4}.*\n)+/m.exec(rest) ?? [];
  if (block === '') throw new Error(`${page} has no lines below "${title}"`);
  return block.replaceAll(/^ {4}/gm, '').replaceAll('sudo ', '');
}

const [, VOTES = 'the manual names no words'] =
  /grep '(.+)'/.exec(linesBelow('Waiting for the member')) ?? [];
const takePlace = linesBelow('Installing in place of booth');

/** Runs lines that start the daemon anew; resolves when the new one answers and votes. */
async function swap(ring: PacemakerRing, host: Host, lines: string): Promise<void> {
  // A line for the clusters says behind it what to type at an arbitrator instead.
  const typed = host === ring.arbitrator ? lines.replaceAll(/^.*# an arbitrator: /gm, '') : lines;
  await host.say(`set -e\n${typed}`);
  // It has no memory of what booth has promised here.
  const isFirstOfOurs = lines.includes(takePlace);
  await waitUntil(
    `the new daemon at ${host.name} to vote`,
    async () => {
      const log =
        host === ring.arbitrator ? await host.say('cat /run/booth/unit.log') : logOf(host);
      if (isFirstOfOurs && !log.includes(VOTES)) return false;
      return (await host.exec('/usr/sbin/booth', ['list', '-s', host.address])).code === 0;
    },
    WAIT,
  );
}

/**
 * Both sites name the first as the holder, it renews, and everything there still runs as it was started once. Whoever
 * swaps daemons waits for this before the next one.
 */
async function expectHeld(ring: PacemakerRing): Promise<void> {
  const { one, two, lab } = ring;
  const before = await lab.say('site1', 'booth list');
  await waitUntil(
    'a renewal that both sites know of',
    async () => {
      const lists = await Promise.all([one, two].map(({ name }) => lab.say(name, 'booth list')));
      const isHeld = lists.every((list) => list.includes(`leader: ${one.address}`));
      if (isHeld && lists[0] !== before) return true;
      throw new Error(lists.join(' / '));
    },
    { ...WAIT, everyMs: 2000 },
  );
  expect((await ring.runs(ticket, one)).map(({ resource, toMs }) => [resource, toMs])).toEqual([
    ['first', Infinity],
    ['second', Infinity],
  ]);
  expect(await ring.runs(ticket, two)).toEqual([]);
}

interface Cost {
  /** Ends of the lease that the holder's cluster was told of. */
  readonly renewals: number;
  /** Changes of the CIB by the tools that daemons use. */
  readonly changes: number;
}

/** All that the log of a cluster tells so far; lines of a change that is not complete yet are left out. */
function costSoFar(host: Host): Cost {
  const path = host.pathOf('/var/log/pacemaker/pacemaker.log');
  const parts = readFileSync(path, 'utf8').split(/Completed cib_(?=\w+ operation )/);
  const told = parts
    .slice(0, -1)
    .join('')
    .matchAll(/ticket_state\[@id='T'\]: .*@expires=(\d+)/g);
  const byTools = /^(?!query).*origin=[^/]+\/(?:crm_ticket|cibadmin)\//;
  return {
    renewals: new Set([...told].map(([, end]) => end)).size,
    changes: parts.slice(1).filter((part) => byTools.test(part)).length,
  };
}

/** What a cluster was asked for while this went on. */
async function costOf(host: Host, step: () => Promise<unknown>): Promise<Cost> {
  const before = costSoFar(host);
  await step();
  const after = costSoFar(host);
  return {
    renewals: after.renewals - before.renewals,
    changes: after.changes - before.changes,
  };
}

async function swapThereAndBack(ring: PacemakerRing): Promise<void> {
  const [one, two, arbitrator] = ring.lab.hosts;
  const hosts = [arbitrator, two, one];
  for (const host of hosts)
    await host.say(`bash ${resolve('test/lab/packaged-booth.bash')} ${distDirectory}`);
  await swap(ring, arbitrator, 'systemctl restart booth@booth');
  const start = `cibadmin --create --scope resources --xml-text '${SERVICE}'`;
  for (const site of [two, one]) await swap(ring, site, start);
  await one.say(`booth grant -w -s ${one.address} T`);
  await ring.untilRunning(ring.one, ticket);
  await one.say('pcs constraint order booth-booth-service then first');
  const doctor = await one.exec('/usr/local/lib/geobooth/geo', ['doctor']);
  expect(doctor.stdout).toMatch(/^WARNING daemon-restart: /m);
  expect(doctor.stdout).not.toMatch(/^(?:ERROR|WARNING ring)/m);
  const restart = linesBelow('From booth to geobooth');
  const toOurs = async (host: Host): Promise<void> => {
    await swap(ring, host, `${takePlace}${restart}`);
    await expectHeld(ring);
  };
  const booth = await costOf(one, () => toOurs(arbitrator));
  await toOurs(two);
  await toOurs(one);
  const renewTwice = async (): Promise<void> => {
    await expectHeld(ring);
    await expectHeld(ring);
  };
  const renewals = costOf(one, renewTwice);
  const elsewhere = await costOf(two, () => renewals);
  // One change for each renewal, as booth; and none where nothing is new, which booth makes as well.
  expect(booth.changes).toBeGreaterThanOrEqual(booth.renewals);
  expect((await renewals).changes).toBe((await renewals).renewals);
  expect(elsewhere.changes).toBe(0);

  await swap(ring, one, linesBelow('Remove the lease constraints on the holder'));
  await expectHeld(ring);
  const status = await one.say('/usr/local/lib/geobooth/geo booth status');
  expect(status).toContain('dead-man = off: if the daemon dies');
  for (const host of hosts) {
    const back = linesBelow('Put booth back on all hosts');
    const byHand = linesBelow('If the service depends on the daemon');
    await swap(ring, host, host === one ? back.replace(/^pcs .*/m, byHand) : back);
    await expectHeld(ring);
  }
  // Nothing of ours is left that would end what booth holds now.
  const constraints = await one.say('cibadmin --query --scope constraints');
  expect(constraints).not.toContain('geobooth');
}

const needs = ['linux', 'root', 'namespaces', 'pacemaker', 'geobooth-build'] as const;
testWith(
  [...needs, 'debian-booth', 'pcs', 'booth-agents'],
  'a rolling swap of the daemons keeps the ticket and what runs under it, there and back',
  () => onPacemakerRing([ticket], swapThereAndBack),
);
