// Builds a ring from a written booth.conf, which is the only way if a member may run Debian's booth. ring.ts builds the others.
import { printConfiguration } from '../support/ring-daemon.ts';
import type { CommandOutcome } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import { readTicketAttributes } from './cluster-shim.ts';
import { createLab, type HostPlan, type Lab } from './lab.ts';
import {
  type ClientProgram,
  type ListedTicket,
  type Member,
  type MemberPlan,
  type ProgramKind,
  readList,
  runClient,
  startMember,
  waitUntilServing,
} from './members.ts';
import { withClusterShim } from './plain-host.ts';

export const addressOf = { site1: '10.77.0.1', site2: '10.77.0.2', arbitrator: '10.77.0.3' };
export type HostName = keyof typeof addressOf;
export const hostNames = Object.keys(addressOf) as HostName[];
export const standardHosts: readonly HostPlan[] = hostNames.map((name) => ({
  name,
  address: addressOf[name],
}));

/** Whole seconds, because a fraction would change the unit on the wire. */
export interface RingTimings {
  readonly expireSeconds: number;
  readonly timeoutSeconds: number;
  readonly retries: number;
  /** The default is half of `expireSeconds`. */
  readonly renewalSeconds?: number;
}

/** booth requires that timeout × (retries + 1) is less than half of expire. */
export const shortLease: RingTimings = { expireSeconds: 10, timeoutSeconds: 1, retries: 3 };

export const timingLines = (timings: RingTimings): string[] => [
  `expire = ${timings.expireSeconds}`,
  ...(timings.renewalSeconds === undefined ? [] : [`renewal-freq = ${timings.renewalSeconds}`]),
  `timeout = ${timings.timeoutSeconds}`,
  `retries = ${timings.retries}`,
];

export const ticketLines = (names: readonly string[], timings = shortLease): string[] => [
  'ticket = "__defaults__"',
  ...timingLines(timings),
  ...names.map((name) => `ticket = "${name}"`),
];

/** The default members are the standard hosts. */
export interface RingFile {
  readonly sites?: readonly string[];
  readonly arbitrators?: readonly string[];
  /** The content of the authfile. Without it, the ring has no authentication. */
  readonly key?: string | Uint8Array;
  /** What follows the members. */
  readonly lines: readonly string[];
}

/** Writes NAME.conf and NAME.key on all hosts, and returns the text of the first. */
export async function writeRing(lab: Lab, file: RingFile, name = 'booth'): Promise<string> {
  const { sites = [addressOf.site1, addressOf.site2], arbitrators = [addressOf.arbitrator] } = file;
  const text = printConfiguration({
    authfile: file.key === undefined ? null : `/etc/booth/${name}.key`,
    members: [
      ...sites.map((address) => ['site', address] as const),
      ...arbitrators.map((address) => ['arbitrator', address] as const),
    ],
    tickets: file.lines,
  });
  for (const host of lab.hosts) {
    await host.writeConfiguration(`${name}.conf`, text);
    if (file.key !== undefined) await host.writeConfiguration(`${name}.key`, file.key, 0o600);
  }
  return text;
}

export interface BoothRing {
  readonly lab: Lab;
  /** The text of booth.conf. */
  readonly configuration: string;
  readonly tickets: readonly string[];
  planOf(host: string, kind: ProgramKind): MemberPlan;
  /** Starts a daemon on each named host, and waits until all of them serve. */
  start(kinds: Readonly<Record<string, ProgramKind>>): Promise<void>;
  /** The daemon that was started last on the host. */
  member(this: void, host: string): Member;
  /** booth votes at once. Beside it, a new geobooth member abstains for one lease. */
  untilVoting(): Promise<void>;
  run(
    client: ProgramKind,
    host: string,
    command: readonly [ClientProgram, ...string[]],
  ): Promise<CommandOutcome>;
  /** Asks the member with booth's client, which starts ten times as fast as ours. */
  list(host: string): Promise<readonly ListedTicket[]>;
  /** Waits until the members on these hosts, or on all, list that leader. */
  untilLeader(ticket: string, leader: string, options?: Wait & { at?: string[] }): Promise<void>;
  /** These three read the cluster shim of a site. */
  attribute(site: string, ticket: string, name: string): Promise<string | undefined>;
  isGranted(site: string, ticket: string): Promise<boolean>;
  untilGranted(site: string, ticket: string, isGranted: boolean, options?: Wait): Promise<void>;
  /** The end of each member's log. */
  describe(): string;
}

interface Wait {
  readonly timeoutMs?: number;
}
const patience = { timeoutMs: 120_000, everyMs: 100 };

/** Whether a log of geobooth shows that the member votes on all of these tickets. */
export const isVoting = (log: string, tickets: readonly unknown[]): boolean =>
  log.split('abstention-ended').length > tickets.length;

/** Configures the hosts of the lab, and starts no daemon. The host named `arbitrator` has no cluster. */
export async function boothRingOn(lab: Lab, file: RingFile): Promise<BoothRing> {
  const configuration = await writeRing(lab, file);
  const tickets = file.lines.flatMap((line) => /^ticket = "(?!__)(.*)"/.exec(line)?.[1] ?? []);
  const members = new Map<string, Member>();
  const ring: BoothRing = {
    lab,
    configuration,
    tickets,
    planOf: (name, kind) => ({
      kind,
      host: lab.host(name),
      configuration: '/etc/booth/booth.conf',
      role: name === 'arbitrator' ? name : 'site',
    }),
    start: async (kinds) => {
      const starts = Object.entries(kinds).map(async ([name, kind]) => {
        members.set(name, await startMember(ring.planOf(name, kind)));
        await waitUntilServing(ring.member(name));
      });
      await Promise.all(starts);
    },
    member: (name) => {
      const found = members.get(name);
      if (found === undefined) throw new Error(`no daemon was started on ${name}`);
      return found;
    },
    untilVoting: async () => {
      for (const [name, { kind, log }] of members)
        await waitUntil(
          `${name} to vote`,
          () => kind === 'c' || isVoting(log(), tickets),
          patience,
        );
    },
    run: (client, name, command) => runClient(client, lab.host(name), command),
    list: async (name) =>
      readList(
        await lab.say(name, `/usr/sbin/booth list -s ${lab.host(name).address} 2>/dev/null`),
      ),
    untilLeader: async (ticket, leader, { at = [...members.keys()], ...wait } = {}) => {
      const waits = at.map(async (name) => {
        const isListed = async (): Promise<true> => {
          const seen = (await ring.list(name)).find((one) => one.ticket === ticket);
          if (seen?.leader === leader) return true;
          throw new Error(seen?.leader);
        };
        const options = { ...patience, everyMs: 300, ...wait };
        await waitUntil(`${name} to list ${leader} for ${ticket}`, isListed, options);
      });
      await Promise.all(waits);
    },
    attribute: async (site, ticket, name) =>
      (await readTicketAttributes(lab.host(site), ticket))?.get(name),
    isGranted: async (site, ticket) => (await ring.attribute(site, ticket, 'granted')) === 'true',
    untilGranted: async (site, ticket, isGranted, wait) => {
      const what = `the cluster of ${site} to have ${ticket} ${isGranted ? 'granted' : 'revoked'}`;
      const isSo = async () => (await ring.isGranted(site, ticket)) === isGranted;
      await waitUntil(what, isSo, { ...patience, ...wait });
    },
    describe: () =>
      [...members].map(([name, one]) => `== ${name}\n${one.log().slice(-3000)}`).join('\n'),
  };
  return ring;
}

/** The default hosts are the standard ones, and the default boot has the cluster shim. */
export interface BoothRingPlan extends RingFile {
  readonly hosts?: readonly HostPlan[];
}

/** The caller must call `lab.dispose()`. */
export const createBoothRing = async (plan: BoothRingPlan): Promise<BoothRing> =>
  boothRingOn(await createLab({ boot: withClusterShim, hosts: plan.hosts ?? standardHosts }), plan);

/** Gives `use` a ring of its own, and adds the logs of the members to what it throws. */
export async function onBoothRing<T>(
  plan: BoothRingPlan,
  use: (ring: BoothRing) => Promise<T>,
): Promise<T> {
  const ring = await createBoothRing(plan);
  try {
    return await use(ring);
  } catch (error) {
    throw new Error(`${String(error)}\n${ring.describe()}`, { cause: error });
  } finally {
    await ring.lab.dispose();
  }
}
