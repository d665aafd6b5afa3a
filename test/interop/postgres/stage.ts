// A PostgreSQL database as the subject of an ordeal, and the steps that its faults share.
import { expect } from 'vitest';
import { byCommand, type Role, type Stage, type Step } from '../../lab/faults.ts';
import type { Subject } from '../../lab/ordeal.ts';
import { oneLine, PATIENCE } from '../../lab/until.ts';
import { commitsIn, twoWritersMs } from '../../lab/writes.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {
  addresses,
  lostCommits,
  sites as twoSites,
  untilInSync,
  untilStatus,
  type DatabaseHosts,
  type Name,
} from './database-hosts.ts';
import { ticketAt } from './reported-ticket.ts';

export interface DatabaseStage extends Stage {
  readonly lab: DatabaseHosts;
  readonly sites: readonly Name[];
  readonly holder: Name;
  /** The first of the other sites. */
  readonly standby: Name;
  /** The arbitrator, or the holder if the ring has none. */
  readonly observer: Name;
  /** Waits until the database is healthy again. */
  readonly settle: () => Promise<DatabaseStage>;
}

export type DatabaseStep = Step<DatabaseStage>;

interface Layout {
  readonly sites?: readonly Name[];
  readonly arbitrators?: readonly Name[];
  /** The host of the third vote runs a store, and no daemon. */
  readonly hasWitness?: boolean;
  /** Waits for more than a promised failover. The default is a status that says "ready, in sync". */
  readonly untilHealthy?: (primary: Name) => Promise<unknown>;
  /** How long pg_rewind may run on slow links. The default counts it as part of the wait for its site. */
  readonly rewindMs?: number;
}

const LOGS = `geo status; geo history | tail -n 20; df /var/lib/postgresql; tail -n 25 /var/lib/postgresql/*/*.geobooth/keeper.log
grep -hv 'database system is [nsi]' /var/lib/postgresql/*/*.geobooth/server.log /var/log/postgresql/post*.log | tail -n 25`;

/** The writer of these hosts must be running. */
export function databaseOn(hosts: DatabaseHosts, layout: Layout = {}): Subject<DatabaseStage> {
  const { sites = twoSites, arbitrators = ['arbitrator-node'], hasWitness = false } = layout;
  const { untilHealthy = (primary) => untilInSync(hosts, primary), rewindMs } = layout;
  const { ledger } = hosts;

  /** The site that has acknowledged the latest commit, if it says that it is protected. */
  async function protectedSite(): Promise<Name | undefined> {
    const address = commitsIn(ledger.writes().slice(-200)).at(-1)?.address;
    const site = sites.find((one) => addresses[one] === address);
    if (site === undefined) return undefined;
    const found = await ticketAt(hosts, site);
    if (found.holder === address && found.level === 'protected') return site;
    throw new Error(found.verdict?.text);
  }

  async function untilFollowing(site: Name, commit: string): Promise<void> {
    const hasCommit = async () =>
      (await hosts.sql(site, `select count(*) from commits where id = '${commit}'`)) === '1';
    if (rewindMs !== undefined) {
      const isRewinding = async () => (await hosts.run(site, 'pgrep -x pg_rewind')).code === 0;
      const hasBegun = async () => (await isRewinding()) || hasCommit();
      await waitUntil(`${site} to follow or to rewind`, hasBegun, PATIENCE);
      const limits = { ...PATIENCE, timeoutMs: rewindMs };
      await waitUntil(`the rewind of ${site}`, async () => !(await isRewinding()), limits);
    }
    await waitUntil(`${site} to follow`, hasCommit, PATIENCE);
  }

  async function settle(): Promise<DatabaseStage> {
    const { id } = await ledger.nextCommit();
    for (const site of sites) await untilFollowing(site, id);
    const holder = await waitUntil('a protected primary', protectedSite, PATIENCE);
    await untilHealthy(holder);
    const [standby] = sites.filter((one) => one !== holder);
    const [observer = holder] = hasWitness ? [] : arbitrators;
    return {
      lab: hosts,
      ledger,
      ticket: 'db',
      sites,
      arbitrators,
      holder,
      standby,
      observer,
      settle,
    };
  }

  return {
    settle,
    lost: ({ holder }) => lostCommits(hosts, holder),
    diagnose: async () => {
      const at = async (site: Name) => `${site}:\n${(await hosts.run(site, LOGS)).stdout}`;
      return (await Promise.all(sites.map((site) => at(site).catch(String)))).join('\n');
    },
  };
}

/** For tests outside an ordeal. */
export async function expectNoLoss(hosts: DatabaseHosts, primary: Name): Promise<void> {
  expect(await lostCommits(hosts, primary), 'lost commits').toEqual([]);
  expect(twoWritersMs(hosts.writes()), 'milliseconds with two primaries').toBe(0);
}

export const observer: Role<DatabaseStage> = (stage) => [stage.observer];

/** Waits for the status at the first host of that role. HOLDER and STANDBY in the pattern stand for their names. */
export const statusAt =
  (who: Role<DatabaseStage>, { source }: RegExp): DatabaseStep =>
  (stage) =>
    untilStatus(
      stage.lab,
      who(stage)[0],
      new RegExp(source.replaceAll('HOLDER', stage.holder).replaceAll('STANDBY', stage.standby)),
    );

/** Runs a line that must fail, and returns its errors as one line. */
export async function refusal(hosts: DatabaseHosts, host: Name, line: string): Promise<string> {
  const { code, stderr } = await hosts.run(host, line);
  expect(code, stderr).toBe(1);
  return oneLine(stderr);
}

/** Types lines of the manual as root, and returns all that they print. */
export async function typeLines(
  hosts: DatabaseHosts,
  lines: readonly { host: string; command: string }[] = [],
  adapt = (command: string) => command,
): Promise<string> {
  expect(lines).not.toEqual([]);
  let said = '';
  for (const { host, command } of lines) {
    const asRoot = command
      .replaceAll('sudo -u postgres', 'runuser -u postgres --')
      .replaceAll('sudo ', '');
    said += await hosts.say(host as Name, `cd /; ${adapt(asRoot)}`);
  }
  return said;
}

export const KILL_SERVER = 'kill -9 $(head -qn 1 /var/lib/postgresql/*/main/postmaster.pid)';

export const killedKeeper = (who: Role<DatabaseStage>): DatabaseStep =>
  byCommand(who, 'kill -9 $(cat /run/resource-agents/geobooth-postgres-*.keeper)');
