// One ring under test: two sites and an arbitrator, each run by C's or by geobooth's daemon, with both kinds of
// clients at hand, and the questions that the scenario asks of it.
import { randomBytes } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { readTicketAttributes } from '../lab/cluster-shim.ts';
import type { Host } from '../lab/host.ts';
import { createLab, type Lab } from '../lab/lab.ts';
import {
  readList,
  runClient,
  startMember,
  type ClientProgram,
  type ListedTicket,
  type Member,
  type ProgramKind,
} from '../lab/members.ts';
import { withClusterShim } from '../lab/plain-host.ts';
import type { RingTimings } from '../lab/ring-configuration.ts';
import {
  addressOf,
  configureRing,
  type HostName,
  hostNames,
  memberPlan,
  standardHosts,
  startMembers,
} from '../lab/standard-ring.ts';
import type { CommandOutcome } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';

/** The content of the authfile: nothing, text with a line end (not part of the key), or bytes (all part of it). */
export type KeyKind = 'none' | 'text' | 'binary';

/** Who runs what in a ring, and which clients talk to it. */
export interface Mix {
  readonly title: string;
  readonly site1: ProgramKind;
  readonly site2: ProgramKind;
  readonly arbitrator: ProgramKind;
  readonly clients: readonly ProgramKind[];
  readonly key: KeyKind;
}

/** Names of the hosts that hold tickets. */
export type SiteName = Exclude<HostName, 'arbitrator'>;

export const siteNames: readonly SiteName[] = ['site1', 'site2'];

/** timeout × (retries + 1) must stay below half of expire: 4 s < 5 s. */
export const timings: RingTimings = { expireSeconds: 10, timeoutSeconds: 1, retries: 3 };
export const expireMs = timings.expireSeconds * 1000;
export const timeoutMs = timings.timeoutSeconds * 1000;

/** Site that does not have the given name. */
export const otherSite = (site: SiteName): SiteName => (site === 'site1' ? 'site2' : 'site1');

/** Id of a member as it appears in the cluster's `owner`: CRC-32 of the binary address without its highest bit. */
export const memberIdOf = (host: HostName): string =>
  String(crc32(Uint8Array.from(addressOf[host].split('.').map(Number))) & 0x7fffffff);

/** A ticket that lives for the whole scenario at a site, moves when the site is cut off, and is revoked at the end. */
export const longLived = (site: SiteName): string => `long-lived-${site}`;
/** A ticket that a certain client grants at a certain site. */
export const grantedBy = (client: ProgramKind, site: SiteName): string => `${site}-by-${client}`;
/** A ticket that nobody grants. */
export const neverGranted = 'never-granted';

/** A ring that runs. */
export interface MixedRing {
  readonly mix: Mix;
  readonly lab: Lab;
  readonly tickets: readonly string[];
  address(host: HostName): string;
  member(host: HostName): Member;
  host(name: HostName): Host;
  /** Kills the daemon of a host with SIGKILL and starts it again with what it left on disk. */
  crashAndRestart(name: HostName): Promise<Member>;
  /** Runs a client at a host. */
  run(
    client: ProgramKind,
    at: HostName,
    command: readonly [ClientProgram, ...string[]],
  ): Promise<CommandOutcome>;
  /** What the member at `at` says of all tickets. Asked often, so by booth's client: it is there ten times as fast. */
  list(at: HostName): Promise<readonly ListedTicket[]>;
  /** Leader of one ticket as the member at `at` sees it: an address, `none` or `NONE`. */
  leader(at: HostName, ticket: string): Promise<string>;
  /** True when the site's cluster has the ticket granted. */
  isGranted(site: SiteName, ticket: string): Promise<boolean>;
  /** Attribute of the ticket in the site's cluster. */
  attribute(site: SiteName, ticket: string, name: string): Promise<string | undefined>;
  /** End of each member's log, for the report of a failure. */
  describe(): string;
  dispose(): Promise<void>;
}

const clientLimitMs = 20_000;

const ticketsOf = (mix: Mix): readonly string[] => [
  ...siteNames.map(longLived),
  ...siteNames.flatMap((site) => mix.clients.map((client) => grantedBy(client, site))),
  neverGranted,
];

const keyOf = (kind: KeyKind): string | Uint8Array | null => {
  if (kind === 'none') return null;
  // A key that begins with NUL switches C booth's authentication off, so the first byte is fixed.
  return kind === 'text'
    ? ` ${randomBytes(24).toString('base64')}\n`
    : Uint8Array.from([0x8f, ...randomBytes(62), 0x0a]);
};

const indent = (text: string): string => text.replaceAll(/^/gm, '    ');

const makeRing = (
  mix: Mix,
  lab: Lab,
  members: Record<HostName, Member>,
  tickets: readonly string[],
): MixedRing => {
  const host = (name: HostName): Host => lab.host(name);
  const member = (name: HostName): Member => members[name];
  const run: MixedRing['run'] = (client, at, command) =>
    runClient(client, host(at), command, { timeoutMs: clientLimitMs });
  const list = async (at: HostName): Promise<readonly ListedTicket[]> => {
    const outcome = await run('c', at, ['booth', 'list', '-s', addressOf[at]]);
    if (outcome.code !== 0) throw new Error(`booth list at ${at}: ${outcome.stderr}`);
    return readList(outcome.stdout);
  };
  const attribute: MixedRing['attribute'] = async (site, ticket, name) =>
    (await readTicketAttributes(host(site), ticket))?.get(name);
  return {
    mix,
    lab,
    tickets,
    address: (name) => addressOf[name],
    member,
    host,
    crashAndRestart: async (name) => {
      await member(name).process.kill();
      members[name] = await startMember(memberPlan(lab, name, mix[name]));
      return members[name];
    },
    run,
    list,
    leader: async (at, ticket) => {
      const found = (await list(at)).find((each) => each.ticket === ticket);
      if (found === undefined) throw new Error(`${at} does not list ${ticket}`);
      return found.leader;
    },
    isGranted: async (site, ticket) => (await attribute(site, ticket, 'granted')) === 'true',
    attribute,
    describe: () =>
      hostNames
        .map((name) => {
          const { kind, log } = member(name);
          return `  ${name} (${kind}):\n${indent(log().slice(-3000))}`;
        })
        .join('\n'),
    dispose: () => lab.dispose(),
  };
};

/** Makes the hosts, writes the configuration, starts the three daemons. */
export const startRing = async (mix: Mix, lease = timings): Promise<MixedRing> => {
  const lab = await createLab({ boot: withClusterShim, hosts: standardHosts });
  try {
    const tickets = ticketsOf(mix);
    await configureRing(lab, { tickets, timings: lease }, keyOf(mix.key));
    return makeRing(mix, lab, await startMembers(lab, (name) => mix[name]), tickets);
  } catch (error) {
    await lab.dispose();
    throw error;
  }
};

/** Waits until every member lists the leader of a ticket as given. */
export const waitForLeader = async (
  ring: MixedRing,
  ticket: string,
  leader: string,
  {
    at = hostNames,
    timeoutMs: limitMs = 5_000,
  }: { at?: readonly HostName[]; timeoutMs?: number } = {},
): Promise<void> => {
  await Promise.all(
    at.map((name) =>
      waitUntil(
        `${name} to list ${leader} as leader of ${ticket}`,
        async () => {
          const seen = await ring.leader(name, ticket);
          if (seen !== leader) throw new Error(seen);
          return true;
        },
        { timeoutMs: limitMs, everyMs: 300 },
      ),
    ),
  );
};

/** Waits until the site's cluster has the ticket granted, or not. */
export const waitForGranted = async (
  ring: MixedRing,
  site: SiteName,
  ticket: string,
  { isGranted, timeoutMs: limitMs }: { readonly isGranted: boolean; readonly timeoutMs: number },
): Promise<void> => {
  await waitUntil(
    `the cluster of ${site} to have ${ticket} ${isGranted ? 'granted' : 'revoked'}`,
    async () => (await ring.isGranted(site, ticket)) === isGranted,
    { timeoutMs: limitMs, everyMs: 25 },
  );
};
