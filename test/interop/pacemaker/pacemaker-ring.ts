// Two sites with real Pacemaker clusters, and an arbitrator. Groups of ledger agents are tied to the tickets, so the ledgers and
// the records of the power switches show what ran where, by the clock that all hosts share.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import {
  addressOf,
  type BoothRing,
  isVoting,
  onBoothRing,
  standardHosts,
  timingLines,
} from '../../lab/booth-ring.ts';
import type { Host } from '../../lab/host.ts';
import { installGeobooth, stateDirectoryOf } from '../../lab/members.ts';
import { type PacemakerSite, powerChanges, startPacemakerSite } from '../../lab/pacemaker-site.ts';
import { withBooth } from '../../lab/plain-host.ts';
import { readLedger } from '../../processes/chaos/evidence.ts';
import { type ResourceRun, runsOf } from '../../processes/chaos/tenure.ts';
import { type OperationTimes, printPrimitive } from '../../support/primitive-xml.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** `address` is that of the site in booth.conf. */
export interface RingSite extends PacemakerSite {
  readonly address: string;
}

/** A ticket, and the resources of the group that depends on it. */
export interface TiedTicket {
  readonly name: string;
  readonly resources: readonly string[];
  readonly expireSeconds: number;
  readonly acquireAfterSeconds: number;
  readonly renewalSeconds?: number;
  readonly retries?: number;
  readonly lossPolicy?: 'stop' | 'freeze' | 'fence';
  readonly operations?: OperationTimes;
  /** How long each resource takes to stop. */
  readonly stopSeconds?: number;
}

/** The ticket of the tests that need only one, without its lease. */
export const soleTicket = {
  name: 'T',
  resources: ['first', 'second'],
  operations: { interval: '2s', timeout: '20s' },
};

export interface PacemakerRing extends BoothRing {
  readonly one: RingSite;
  readonly two: RingSite;
  readonly arbitrator: Host;
  /** All runs of the resources under a ticket, at one site or at both. */
  runs(ticket: TiedTicket, site?: RingSite): Promise<readonly ResourceRun[]>;
  /** Returns the node on which the whole group runs. */
  untilRunning(site: RingSite, ticket: TiedTicket): Promise<Host>;
  untilStopped(site: RingSite, ticket: TiedTicket): Promise<unknown>;
  /** No resource has ever run on two hosts at once. */
  expectApart(ticket: TiedTicket): Promise<void>;
}

export const WAIT = { timeoutMs: 120_000, everyMs: 250 };
/** Each host has its own. */
const PLACE = '/run/resource-agents';
const secondNodes = [
  { name: 'site1b', address: '10.77.0.11' },
  { name: 'site2b', address: '10.77.0.12' },
];

/**
 * The clusters run, but no daemon of the ring. A site of one node has the address of that node, and a site of two nodes has
 * another one. The error of a failed test shows what the clusters and the daemons did.
 */
export function onPacemakerRing(
  tickets: readonly TiedTicket[],
  test: (ring: PacemakerRing) => Promise<void>,
  nodesPerSite: 1 | 2 = 1,
): Promise<void> {
  const sites =
    nodesPerSite === 1 ? [addressOf.site1, addressOf.site2] : ['10.77.0.101', '10.77.0.102'];
  const hosts = [...standardHosts, ...(nodesPerSite === 1 ? [] : secondNodes)].map((host) =>
    host.name === 'arbitrator' ? host : { ...host, boot: withBooth },
  );
  return onBoothRing({ hosts, sites, lines: tickets.flatMap(linesOf) }, async (ring) => {
    const { lab } = ring;
    for (const host of lab.hosts)
      await host.writeConfiguration('booth.local.conf', `state-dir = ${stateDirectoryOf(host)}\n`);
    const starts = ['site1', 'site2'].map(async (name, index) => {
      const nodes = lab.hosts.filter((host) => host.name.startsWith(name));
      const site = await startPacemakerSite(name, nodes);
      await lab.say(name, 'cibadmin --modify --xml-pipe', configurationOf(tickets));
      return { ...site, address: sites[index] };
    });
    const [one, two] = await Promise.all(starts);
    await test(withLedgers(ring, one, two)).catch(async (error: unknown) => {
      const evidence = await Promise.all(lab.hosts.map(evidenceAt));
      throw new Error([String(error), ...evidence].join('\n'), { cause: error });
    });
  });
}

/** Installs geobooth at sites of one node and at the arbitrator, and starts its daemons beside the clusters. */
export async function startDaemons({ lab, tickets }: PacemakerRing): Promise<void> {
  for (const host of lab.hosts) {
    await installGeobooth(host);
    await host.say('booth daemon');
  }
  const isReady = () => lab.hosts.every((host) => isVoting(logOf(host), tickets));
  await waitUntil('all members to vote', isReady, WAIT);
}

export const killDaemon = (host: Host): Promise<string> =>
  host.say(`kill -KILL $(booth status | grep -oP 'booth_pid=\\K\\d+')`);

const textOf = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');

/** It is empty if no daemon has run in the background there. */
export const logOf = (host: Host): string => textOf(join(stateDirectoryOf(host), 'daemon.log'));

const linesOf = ({ name, acquireAfterSeconds, ...lease }: TiedTicket): string[] => [
  `ticket = "${name}"`,
  ...timingLines({ timeoutSeconds: 1, retries: 3, renewalSeconds: 5, ...lease }),
  `acquire-after = ${acquireAfterSeconds}`,
];

function groupOf({ name, resources, operations, stopSeconds = 0 }: TiedTicket): string {
  const parameters = { ledger: `${PLACE}/ledger.log`, stop_seconds: String(stopSeconds) };
  const times = operations ?? { interval: '10s', timeout: '60s' };
  const members = resources.map((id) =>
    printPrimitive(id, 'test:ledger', { ...parameters, state: `${PLACE}/${id}.state` }, times),
  );
  return `<group id="under-${name}">${members.join('')}</group>`;
}

const tieOf = ({ name, lossPolicy = 'stop' }: TiedTicket): string =>
  `<rsc_ticket id="tie-${name}" ticket="${name}" rsc="under-${name}" loss-policy="${lossPolicy}"/>`;

/** Without stickiness, Pacemaker would move resources back to balance its nodes. */
const configurationOf = (tickets: readonly TiedTicket[]): string => `<configuration>
<resources>${tickets.map(groupOf).join('')}</resources><constraints>${tickets.map(tieOf).join('')}</constraints>
<rsc_defaults><meta_attributes id="defaults"><nvpair id="stay" name="resource-stickiness" value="100"/></meta_attributes></rsc_defaults>
</configuration>`;

/** A power cut ends what runs, and only the switch records that. */
async function runsAt(host: Host): Promise<readonly ResourceRun[]> {
  const ledger = readLedger(textOf(host.pathOf(`${PLACE}/ledger.log`)));
  const changes = await powerChanges(host);
  return changes.flatMap(({ atMs, power }, index) => {
    if (power === 'off') return [];
    const cutAtMs = changes[index + 1]?.atMs ?? Infinity;
    const lines = ledger.filter((line) => line.atMs >= atMs && line.atMs < cutAtMs);
    const runs = runsOf({ site: host.name, ledger: lines, stored: [], life: [] });
    return runs.map((run) => ({ ...run, toMs: Math.min(run.toMs, cutAtMs) }));
  });
}

function withLedgers(ring: BoothRing, one: RingSite, two: RingSite): PacemakerRing {
  const runs: PacemakerRing['runs'] = async ({ resources }, site) => {
    const all = await Promise.all((site?.nodes ?? [...one.nodes, ...two.nodes]).map(runsAt));
    return all.flat().filter(({ resource }) => resources.includes(resource));
  };
  /** The node of each resource that runs. */
  const placesAt = async (site: RingSite, ticket: TiedTicket): Promise<string[]> =>
    (await runs(ticket, site)).filter(({ toMs }) => toMs === Infinity).map((run) => run.site);
  return {
    ...ring,
    one,
    two,
    arbitrator: ring.lab.host('arbitrator'),
    runs,
    untilRunning: (site, ticket) => {
      const nodeOfAll = async () => {
        const places = await placesAt(site, ticket);
        const isWhole = places.length === ticket.resources.length && new Set(places).size === 1;
        return isWhole && ring.lab.host(places[0]);
      };
      return waitUntil(`the group of ${ticket.name} to run at ${site.name}`, nodeOfAll, WAIT);
    },
    untilStopped: (site, ticket) => {
      const isStopped = async () => (await placesAt(site, ticket)).length === 0;
      return waitUntil(`the group of ${ticket.name} to stop at ${site.name}`, isStopped, WAIT);
    },
    expectApart: async (ticket) => {
      const all = await runs(ticket);
      const overlaps = all.flatMap((here) =>
        all
          .filter((there) => there.site !== here.site && there.resource === here.resource)
          .filter((there) => here.toMs > there.fromMs && there.toMs > here.fromMs),
      );
      expect(overlaps).toEqual([]);
    },
  };
}

async function evidenceAt(host: Host): Promise<string> {
  const { stdout } = await host.run(`crm_mon -1 -r; cibadmin --query --xpath //tickets
grep -E 'notice: .*(Result of st|terminated|Actions: )' /var/log/pacemaker/pacemaker.log | cut -c 1-160 | tail -n 40
tail -n 40 ${stateDirectoryOf(host)}/daemon.log /run/booth/unit.log`);
  return `== ${host.name}\n${stdout}`;
}
