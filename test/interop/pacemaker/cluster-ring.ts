// Two sites of real clusters whose Pacemaker runs the daemon of the ring too, at an address that moves between the
// nodes, as `booth create ip` sets it up; and an arbitrator. Groups of ledger agents are tied to tickets. What ran
// where is in the ledgers and in the records of the power, by the clock that all hosts share.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { createLab, type Lab } from '../../lab/lab.ts';
import {
  type Member,
  type ProgramKind,
  startMember,
  stateDirectoryOf,
  waitUntilServing,
} from '../../lab/members.ts';
import { powerChanges, startPacemakerSite, type PacemakerSite } from '../../lab/pacemaker-site.ts';
import { withClusterShim, withBooth } from '../../lab/plain-host.ts';
import { printRing } from '../../lab/ring-configuration.ts';
import { readLedger } from '../../processes/chaos/evidence.ts';
import { runsOf, type ResourceRun } from '../../processes/chaos/tenure.ts';
import { distDirectory } from '../../support/machine.ts';
import { printPrimitive } from '../../support/primitive-xml.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** A site: its nodes, and the address of the ring, which one of them has. */
export interface RingSite extends PacemakerSite {
  readonly address: string;
}

/** A ticket of the ring, and the resources that are a group under it, in their order. */
export interface TiedTicket {
  /** Default: `stop`. */
  readonly lossPolicy?: 'stop' | 'freeze' | 'fence';
  readonly name: string;
  readonly expireSeconds: number;
  readonly acquireAfterSeconds: number;
  readonly resources: readonly string[];
  /** How long each of them takes to stop; default: 0. */
  readonly stopSeconds?: number;
}

export interface ClusterRing {
  readonly lab: Lab;
  readonly one: RingSite;
  readonly two: RingSite;
  readonly arbitrator: Host;
  /** Stops the daemon of the arbitrator, and starts one of that kind; null: none. */
  runArbitrator(kind: ProgramKind | null): Promise<void>;
  /** Runs a program at a host; a failure is an error. */
  say(host: Host, ...words: readonly [string, ...string[]]): Promise<string>;
  /** The node of a site where all of the group runs. */
  untilRunning(site: RingSite, ticket: TiedTicket): Promise<Host>;
  untilStopped(site: RingSite, ticket: TiedTicket): Promise<unknown>;
  /** The node of a site whose daemon answers at its address. */
  untilServing(site: RingSite): Promise<Host>;
  /** Has Pacemaker move the booth group of a site to that node. */
  moveDaemon(site: RingSite, to: Host): Promise<void>;
  /** The site holds the ticket, and the end of its lease is moved on. */
  untilRenewed(site: RingSite, ticket: TiedTicket): Promise<void>;
  /** All runs of the resources under a ticket, by host. */
  runs(ticket: TiedTicket): Promise<readonly ResourceRun[]>;
  /** Nothing ever ran on two hosts at once. */
  expectApart(ticket: TiedTicket): Promise<void>;
}

const boothPath = join(distDirectory, 'booth');
const WAIT = { timeoutMs: 120_000, everyMs: 200 };
export const SERVICE = 'booth-booth-service';
export const BOOTH_GROUP = 'booth-booth-group';
/** In every host of its own; seen from outside as a folder of the host. */
const PLACE = '/run/resource-agents';

/** Runs a test on such a ring; what the test throws is followed by what the clusters and daemons did. */
export async function onClusterRing(
  tickets: readonly TiedTicket[],
  test: (ring: ClusterRing) => Promise<void>,
): Promise<void> {
  const names = ['alpha', 'beta', 'delta', 'epsilon'];
  const nodes = names.map((name, index) => ({
    name,
    address: `10.77.4.${String(index + 1)}`,
    boot: withBooth,
  }));
  const lab = await createLab({
    boot: withClusterShim,
    hosts: [...nodes, { name: 'gamma', address: '10.77.4.5' }],
  });
  try {
    const ring = await startRing(lab, tickets);
    try {
      await test(ring);
    } catch (error) {
      throw new Error(`${String(error)}\n${await evidenceOf(ring)}`, { cause: error });
    }
  } finally {
    await lab.dispose();
  }
}

async function startRing(lab: Lab, tickets: readonly TiedTicket[]): Promise<ClusterRing> {
  const hosts = (...names: readonly string[]) => names.map((name) => lab.host(name));
  const [one, two] = await Promise.all([
    startSite('site1', '10.77.4.101', hosts('alpha', 'beta'), tickets),
    startSite('site2', '10.77.4.102', hosts('delta', 'epsilon'), tickets),
  ]);
  const arbitrator = lab.host('gamma');
  const configuration = await arbitrator.writeConfiguration('booth.conf', ringOf(tickets));
  const plan = { kind: 'geobooth', host: arbitrator, configuration, role: 'arbitrator' } as const;
  const member = await startMember(plan);
  await waitUntilServing(member);
  let current: Member | null = member;
  const runArbitrator: ClusterRing['runArbitrator'] = async (kind) => {
    await current?.process.stop();
    current = kind === null ? null : await startMember({ ...plan, kind });
    if (current !== null) await waitUntilServing(current);
  };
  const ring = ringOn({ lab, one, two, arbitrator, runArbitrator });
  // Whoever has no memory yet refuses to vote.
  const logs = [
    () => member.log(),
    ...[await ring.untilServing(one), await ring.untilServing(two)].map(
      (node) => () => logOf(node),
    ),
  ];
  const isVoting = (log: () => string): boolean =>
    log().split('"abstention-ended"').length > tickets.length;
  await waitUntil('all members to vote', () => logs.every(isVoting), WAIT);
  return ring;
}

async function startSite(
  name: string,
  address: string,
  nodes: readonly Host[],
  tickets: readonly TiedTicket[],
): Promise<RingSite> {
  const site = await startPacemakerSite(name, nodes);
  for (const node of nodes) {
    // As at many sites, the name of a node is not its host name.
    expect(await node.exec('hostname', [`${node.name}.example.com`])).toMatchObject({ code: 0 });
    await node.writeConfiguration('booth.conf', ringOf(tickets));
    const own = `cluster = pacemaker\nstate-dir = ${stateDirectoryOf(node)}\n`;
    await node.writeConfiguration('booth.local.conf', own);
    const install = 'ln -sf "$0"/{geo,boothd,booth,geostore} /usr/local/sbin';
    expect(await node.exec('bash', ['-c', install, distDirectory])).toMatchObject({ code: 0 });
  }
  const input = `<configuration><resources>${boothGroup(address)}${tickets.map(tiedGroup).join('')}</resources>
    <constraints>${tickets.map(tie).join('')}</constraints>${staying}</configuration>`;
  const stored = await nodes[0]?.exec('cibadmin', ['-M', '-p'], { input });
  expect(stored?.code, stored?.stderr).toBe(0);
  return { ...site, address };
}

const logPathOf = (node: Host): string => join(stateDirectoryOf(node), 'daemon.log');

/** Empty if the daemon has never run on that node. */
export const logOf = (node: Host): string =>
  existsSync(logPathOf(node)) ? readFileSync(logPathOf(node), 'utf8') : '';

function ringOf(tickets: readonly TiedTicket[]): string {
  const timings = { expireSeconds: 60, timeoutSeconds: 1, retries: 3 };
  const members = { sites: ['10.77.4.101', '10.77.4.102'], arbitrators: ['10.77.4.5'] };
  const text = printRing({ ...members, tickets: [], timings, authfile: null });
  const own = tickets.map(
    ({ name, expireSeconds, acquireAfterSeconds }) =>
      `ticket = "${name}"\n  expire = ${String(expireSeconds)}\n  renewal-freq = 5\n  acquire-after = ${String(acquireAfterSeconds)}\n`,
  );
  return `${text}${own.join('')}`;
}

const primitive = (
  id: string,
  agent: string,
  parameters: Readonly<Record<string, string>>,
  interval: string,
): string => printPrimitive(id, agent, parameters, { interval, timeout: '60s' });

const boothGroup = (address: string): string => {
  const ip = { ip: address, cidr_netmask: '24', nic: 'eth0' };
  const service = { config: '/etc/booth/booth.conf' };
  return `<group id="${BOOTH_GROUP}">${primitive('booth-booth-ip', 'heartbeat:IPaddr2', ip, '10s')}
    ${primitive(SERVICE, 'pacemaker:booth-site', service, '2s')}</group>`;
};

const groupId = ({ name }: TiedTicket): string => `under-${name}`;

const tiedGroup = (ticket: TiedTicket): string => {
  const members = ticket.resources.map((id) => {
    const state = `${PLACE}/${id}.state`;
    const parameters = {
      state,
      ledger: `${PLACE}/ledger.log`,
      stop_seconds: String(ticket.stopSeconds ?? 0),
    };
    return primitive(id, 'test:ledger', parameters, '10s');
  });
  return `<group id="${groupId(ticket)}">${members.join('')}</group>`;
};

/** What has been moved does not go back to even things out. */
const staying =
  '<rsc_defaults><meta_attributes id="defaults"><nvpair id="stay" name="resource-stickiness" value="100"/></meta_attributes></rsc_defaults>';

const tie = (ticket: TiedTicket): string =>
  `<rsc_ticket id="tie-${ticket.name}" ticket="${ticket.name}" rsc="${groupId(ticket)}" loss-policy="${ticket.lossPolicy ?? 'stop'}"/>`;

/** What runs when the power is cut ends with it, and nobody writes that down but the switch. */
async function runsAt(host: Host): Promise<readonly ResourceRun[]> {
  const path = host.pathOf('/run/resource-agents/ledger.log');
  if (!existsSync(path)) return [];
  const ledger = readLedger(readFileSync(path, 'utf8'));
  const changes = await powerChanges(host);
  return changes.flatMap(({ atMs, power }, index) => {
    if (power === 'off') return [];
    const cutAtMs = changes[index + 1]?.atMs ?? Infinity;
    const lines = ledger.filter((line) => line.atMs >= atMs && line.atMs < cutAtMs);
    const runs = runsOf({ site: host.name, ledger: lines, stored: [], life: [] });
    return runs.map((run) => ({ ...run, toMs: Math.min(run.toMs, cutAtMs) }));
  });
}

type RingHosts = Pick<ClusterRing, 'lab' | 'one' | 'two' | 'arbitrator' | 'runArbitrator'>;

function ringOn(hosts: RingHosts): ClusterRing {
  const { one, two } = hosts;
  const runs: ClusterRing['runs'] = async ({ resources }) => {
    const all = await Promise.all([...one.nodes, ...two.nodes].map(runsAt));
    return all.flat().filter(({ resource }) => resources.includes(resource));
  };
  const nowAt = async (site: RingSite, ticket: TiedTicket): Promise<readonly string[]> => {
    const names = site.nodes.map(({ name }) => name);
    const open = (await runs(ticket)).filter(({ toMs }) => toMs === Infinity);
    return open.map((run) => run.site).filter((name) => names.includes(name));
  };
  const hostOf = (site: RingSite, name: string): Host => {
    const found = site.nodes.find((node) => node.name === name);
    if (found === undefined) throw new Error(`${site.name} has no node "${name}"`);
    return found;
  };
  const ring: ClusterRing = {
    ...hosts,
    runs,
    moveDaemon: async (site, to) => {
      await ring.say(to, 'crm_resource', '--move', '-r', BOOTH_GROUP, '--node', to.name);
      await ring.say(to, 'crm_resource', '--wait');
      await ring.say(to, 'crm_resource', '--clear', '-r', BOOTH_GROUP);
      expect((await ring.untilServing(site)).name).toBe(to.name);
    },
    say: async (host, program, ...args) => {
      const { code, stdout, stderr } = await host.exec(program, args, { timeoutMs: 180_000 });
      expect(code, `${program} ${args.join(' ')}: ${stderr}${stdout}`).toBe(0);
      return stdout;
    },
    untilRunning: async (site, ticket) => {
      const name = await waitUntil(
        `${groupId(ticket)} to run at ${site.name}`,
        async () => {
          const [first, ...others] = await nowAt(site, ticket);
          const isWhole = others.length === ticket.resources.length - 1;
          return isWhole && others.every((other) => other === first) ? first : null;
        },
        WAIT,
      );
      return hostOf(site, name);
    },
    untilStopped: (site, ticket) =>
      waitUntil(
        `${groupId(ticket)} to have stopped at ${site.name}`,
        async () => (await nowAt(site, ticket)).length === 0,
        WAIT,
      ),
    untilServing: async (site) => {
      const name = await waitUntil(
        `the daemon of ${site.name} to answer`,
        async () => {
          const asked = await hosts.arbitrator.exec(boothPath, ['list', '-s', site.address]);
          if (asked.code !== 0) throw new Error(asked.stderr);
          for (const node of site.nodes) {
            const { stdout } = await node.exec('ip', ['-4', 'addr', 'show', 'eth0']);
            if (stdout.includes(`${site.address}/`)) return node.name;
          }
          return null;
        },
        WAIT,
      );
      return hostOf(site, name);
    },
    untilRenewed: async (site, { name }) => {
      let first: string | null = null;
      await waitUntil(
        `a renewal of ${name} at ${site.name}`,
        async () => {
          const { stdout } = await hosts.arbitrator.exec(boothPath, ['list', '-s', site.address]);
          const line = stdout.split('\n').find((one) => one.startsWith(`ticket: ${name}, `)) ?? '';
          if (!line.includes(`leader: ${site.address}`)) throw new Error(stdout);
          first ??= line;
          return line !== first;
        },
        WAIT,
      );
    },
    expectApart: async (ticket) => {
      const all = await runs(ticket);
      for (const here of all) {
        for (const there of all) {
          if (here.site === there.site || here.resource !== there.resource) continue;
          const isApart = here.toMs <= there.fromMs || there.toMs <= here.fromMs;
          const told = `promise broken: ${JSON.stringify(here)} beside ${JSON.stringify(there)}`;
          expect(isApart, told).toBe(true);
        }
      }
    },
  };
  return ring;
}

async function evidenceOf({ one, two }: ClusterRing): Promise<string> {
  const script = `crm_mon -1 -r; cibadmin --query --xpath //tickets
grep -E 'notice: .*(Result of st|terminated|Actions: )' /var/log/pacemaker/pacemaker.log | cut -c 1-160 | tail -n 40
tail -n 40 "$0/daemon.log"`;
  const parts = [...one.nodes, ...two.nodes].map(async (node) => {
    const { stdout } = await node.exec('bash', ['-c', script, stateDirectoryOf(node)]);
    return `== ${node.name}\n${stdout}`;
  });
  return (await Promise.all(parts)).join('\n');
}
