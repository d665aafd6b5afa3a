// The steps of the demo. Each step waits until its claim is true, and fails after a timeout with what was
// expected and what was seen.
import { mkdir, rm } from 'node:fs/promises';
import { readClusterState } from '../../core/cli/geo/ring-queries/cluster-state.ts';
import type { TicketDocument } from '../../core/ring/report/ring-documents.ts';
import { waitUntil } from '../support/wait-until.ts';
import { timesLogged } from './log-lines.ts';
import { promiseEndsAt, type Members } from './members.ts';
import { seconds, type Narrator } from './narrator.ts';
import { describeAll, isAlive } from './own-processes.ts';
import type { PageWatch } from './page-watch.ts';
import { pageUrl, ticket, timings, type DemoRing, type MemberKey, type SiteKey } from './plan.ts';

export interface Scene {
  readonly ring: DemoRing;
  readonly members: Members;
  readonly pages: PageWatch;
  readonly narrator: Narrator;
  /** Milliseconds, by name. */
  readonly measured: Record<string, number>;
  /** Passes new log lines of the members to the narrator. */
  readonly tellNews: () => void;
  /** When the lease of the killed site 1 expires, on the clock of performance.now(); NaN before the kill. */
  leaseEndsAt: number;
}

export interface Step {
  readonly name: string;
  readonly title: string;
  readonly why: string;
  /** Resolves with what was seen. */
  readonly run: (scene: Scene) => Promise<string>;
}

export interface StepResult {
  readonly name: string;
  readonly ok: boolean;
  readonly ms: number;
  readonly detail: string;
}

const expire = `${String(timings.expireSecs)} s`;
/** A member without state does not vote until any promise it may have forgotten has expired. */
const VOTING_MS = timings.expireSecs * 1010 + 10_000;
const PAGE_MS = 10_000;
/** A guard with nothing left to stop ends by itself, shortly after its daemon. */
const LEFTOVER_MS = 3_000;
/** Limit from the expired lease to the page at the other site: election, commit, start of the group. */
const FAILOVER_MS = 10_000;

export const steps: readonly Step[] = [
  {
    name: 'start',
    title: 'Start two sites and an arbitrator',
    why: 'A member without saved state does not vote at first, because it may have promised the ticket to a site before. It votes once all others have answered, or once any such promise has expired.',
    run: startRing,
  },
  {
    name: 'grant',
    title: `Grant ${ticket} at site 1`,
    why: `The first grant is made by an operator, and two of the three members must agree. They promise to support no other site for ${expire}, and site 1 renews the ticket every ${String(timings.renewalSecs)} s.`,
    run: grantAtSite1,
  },
  {
    name: 'page-at-site-1',
    title: 'Site 1 starts the web page',
    why: 'An rsc_ticket constraint in cib.xml ties the web page to the ticket: only the site that holds the ticket starts it.',
    run: showPageAtSite1,
  },
  {
    name: 'kill-site-1',
    title: 'Kill site 1',
    why: 'Its daemon, its guard and its web server get kill -9 at once, as in a power failure. Site 1 cannot give the ticket back.',
    run: killSite1,
  },
  {
    name: 'failover',
    title: 'Site 2 takes over',
    why: 'The other members cannot know whether site 1 is dead or only unreachable. They wait until their promises have ended: by then, a running site 1 would have stopped its web page.',
    run: failOver,
  },
  {
    name: 'rejoin',
    title: 'Site 1 comes back',
    why: 'Its cib.xml still says that site 1 holds the ticket, but the lease has expired. So site 1 first revokes the ticket in its own cluster, then asks the ring, and follows site 2.',
    run: rejoin,
  },
  {
    name: 'move',
    title: 'Move the ticket back to site 1',
    why: 'The ticket is revoked at site 2 and granted at site 1. No lease has to expire first, because site 2 confirms that it has given up the ticket.',
    run: moveHome,
  },
];

/** With `--stay` this step runs only after Ctrl-C. */
export const lastStep: Step = {
  name: 'stop',
  title: 'Stop everything',
  why: 'The ticket is revoked, so the web page stops. Then each daemon gets SIGTERM. No process may remain.',
  run: stopRing,
};

/** Runs one step; never rejects: an error becomes the result. */
export async function runStep(step: Step, scene: Scene): Promise<StepResult> {
  const startedAt = performance.now();
  let outcome: { readonly ok: boolean; readonly detail: string };
  try {
    const detail = await step.run(scene);
    const violation = scene.pages.violation();
    outcome = violation === null ? { ok: true, detail } : { ok: false, detail: violation };
  } catch (thrown) {
    outcome = { ok: false, detail: thrown instanceof Error ? thrown.message : String(thrown) };
  }
  scene.tellNews();
  scene.members.note();
  return { name: step.name, ms: elapsed(startedAt), ...outcome };
}

async function startRing(scene: Scene): Promise<string> {
  const { ring, members, narrator } = scene;
  const startedAt = performance.now();
  const keys = Object.values(ring.members).map(({ key }) => key);
  narrator.waitFor(() => 'waiting until all three members answer');
  await Promise.all(keys.map((key) => members.start(key)));
  narrator.waitFor(() => 'waiting until all three members vote');
  for (const member of Object.values(ring.members)) {
    await waitUntil(
      `${member.title} to log abstention-ended`,
      () => timesLogged(member, 'abstention-ended') > 0,
      { timeoutMs: VOTING_MS },
    );
  }
  scene.measured['startMs'] = elapsed(startedAt);
  return 'all three members answer and vote';
}

async function grantAtSite1(scene: Scene): Promise<string> {
  scene.measured['grantMs'] = await change(scene, 'grant', 'site-1');
  await untilHeldBy(scene, 'site-1', ['site-1', 'site-2', 'arbitrator']);
  return `granted after ${seconds(scene.measured['grantMs'])}; all three members say that site 1 holds the ticket`;
}

async function showPageAtSite1(scene: Scene): Promise<string> {
  await untilPage(scene, 'site-1', true);
  if (scene.pages.isUp('site-2')) throw new Error('site 2 answers with the page too');
  await showStatus(scene, 'site-1');
  return `site 1 serves the page at ${pageUrl(scene.ring, scene.ring.members['site-1'])}, site 2 does not`;
}

/** Prints what an operator reads first on this site. */
async function showStatus({ ring, narrator }: Scene, site: SiteKey): Promise<void> {
  const { title, number } = ring.members[site];
  const stdout = await ring.ring.say(number, 'status');
  const [verdict = ''] = stdout.split('\n\n');
  narrator.line(`  geo status at ${title}:`);
  for (const line of verdict.trimEnd().split('\n')) narrator.line(`    ${line}`);
}

async function killSite1(scene: Scene): Promise<string> {
  const { members, narrator, ring } = scene;
  const killed = await members.cutPower('site-1');
  const left = killed.filter(isAlive);
  if (killed.length === 0 || left.length > 0) throw new Error(`still alive: ${describeAll(left)}`);
  for (const { pid, commandLine } of killed)
    narrator.news('site 1', `killed ${String(pid)}: ${commandLine}`);
  await untilPage(scene, 'site-1', false);
  // All processes of site 1 are dead, so no later renewal can extend this promise.
  scene.leaseEndsAt = promiseEndsAt(ring.members['site-2']);
  const leftMs = Math.round(scene.leaseEndsAt - performance.now());
  scene.measured['leaseLeftAtKillMs'] = leftMs;
  return `killed ${String(killed.length)} processes, the page is down; the promises to site 1 end in ${seconds(leftMs)}`;
}

async function failOver(scene: Scene): Promise<string> {
  const { pages, narrator, leaseEndsAt, measured } = scene;
  const leftMs = (): number => leaseEndsAt - performance.now();
  narrator.waitFor(() =>
    leftMs() > 0
      ? `no site may take the ticket yet: the promises to site 1 end in ${seconds(leftMs())}`
      : 'the promises have ended, site 2 asks for votes',
  );
  const timeoutMs = Math.max(0, leftMs()) + FAILOVER_MS;
  await waitUntil('the page of site 2', () => pages.isUp('site-2'), { timeoutMs, everyMs: 10 });
  const upAt = pages.upSince('site-2') ?? performance.now();
  const beyondMs = Math.round(upAt - leaseEndsAt);
  measured['failoverBeyondLeaseMs'] = beyondMs;
  measured['outageMs'] = Math.round(upAt - (pages.downSince('site-1') ?? upAt));
  if (beyondMs < 0) {
    throw new Error(`site 2 served the page ${String(-beyondMs)} ms before the promises ended`);
  }
  await untilHeldBy(scene, 'site-2', ['site-2', 'arbitrator']);
  await showStatus(scene, 'site-2');
  return `site 2 serves the page, ${seconds(beyondMs)} after the promises ended`;
}

async function rejoin(scene: Scene): Promise<string> {
  const { ring, members, narrator, measured } = scene;
  const startedAt = performance.now();
  const { runDirectory } = ring.members['site-1'];
  // A power failure empties /run, but not the state directory.
  await rm(runDirectory, { recursive: true, force: true });
  await mkdir(runDirectory);
  narrator.waitFor(() => 'waiting for site 1 to answer and to follow site 2');
  await members.start('site-1');
  await untilHeldBy(scene, 'site-2', ['site-1', 'site-2', 'arbitrator']);
  await untilStopped(scene, 'site-1');
  measured['rejoinMs'] = elapsed(startedAt);
  await showStatus(scene, 'site-1');
  if (!scene.pages.isUp('site-2')) throw new Error('the page of site 2 went away meanwhile');
  return 'site 1 follows site 2 and starts nothing; site 2 still serves the page';
}

async function moveHome(scene: Scene): Promise<string> {
  const { pages, measured, ring } = scene;
  const old = ring.members['site-2'];
  const drainsBefore = timesLogged(old, 'ticket-drained');
  const startedAt = performance.now();
  measured['revokeMs'] = await change(scene, 'revoke', 'site-2');
  await untilPage(scene, 'site-2', false);
  // The log shows it sooner than cib.xml, which is written up to a second later.
  await waitUntil(
    `${old.title} to have stopped its group`,
    () => timesLogged(old, 'ticket-drained') > drainsBefore,
    { everyMs: 10 },
  );
  measured['grantHomeMs'] = await change(scene, 'grant', 'site-1');
  await untilPage(scene, 'site-1', true);
  const upAt = pages.upSince('site-1') ?? performance.now();
  measured['moveMs'] = Math.round(upAt - startedAt);
  measured['moveOutageMs'] = Math.round(upAt - (pages.downSince('site-2') ?? upAt));
  await untilHeldBy(scene, 'site-1', ['site-1', 'site-2', 'arbitrator']);
  return `site 1 serves the page again, ${seconds(measured['moveMs'])} after the revoke began`;
}

async function stopRing(scene: Scene): Promise<string> {
  const { ring, members, narrator, measured } = scene;
  const startedAt = performance.now();
  await change(scene, 'revoke', 'site-1');
  // With --stay the ticket may be at either site by now; the revoke works for both.
  for (const site of ['site-1', 'site-2'] as const) {
    await untilPage(scene, site, false);
    await untilStopped(scene, site);
  }
  for (const key of ['site-1', 'site-2', 'arbitrator'] as const) {
    narrator.waitFor(() => `stopping ${ring.members[key].title}`);
    await members.stop(key);
  }
  narrator.waitFor(() => 'looking for anything that still runs');
  await waitUntil(
    'every process of the ring to end',
    () => {
      const left = members.leftovers();
      if (left.length === 0) return true;
      throw new Error(describeAll(left));
    },
    { timeoutMs: LEFTOVER_MS },
  );
  measured['stopMs'] = elapsed(startedAt);
  return 'all daemons ended with exit code 0, and no process remains';
}

/** Returns the milliseconds until `booth` succeeded. */
async function change(
  { ring, narrator }: Scene,
  verb: 'grant' | 'revoke',
  site: SiteKey,
): Promise<number> {
  const { address, number } = ring.members[site];
  const line = `booth ${verb} -w -s ${address} ${ticket}`;
  narrator.waitFor(() => line);
  const { code, stderr, elapsedMs } = await ring.ring.booth(number, `${verb} -w ${ticket}`);
  if (code !== 0) throw new Error(`${line}: ${stderr.trim()}`);
  return Math.round(elapsedMs);
}

async function untilHeldBy(
  { ring }: Scene,
  site: SiteKey,
  at: readonly MemberKey[],
): Promise<void> {
  const isHeld = ({ leader }: TicketDocument) => leader === ring.members[site].address;
  for (const key of at)
    await ring.ring.until(ring.members[key].number, `/tickets/${ticket}`, isHeld);
}

async function untilPage(
  { ring, pages, narrator }: Scene,
  site: SiteKey,
  isUp: boolean,
): Promise<void> {
  const url = pageUrl(ring, ring.members[site]);
  narrator.waitFor(() => `waiting for ${url} to ${isUp ? 'answer' : 'stop answering'}`);
  await waitUntil(
    `${url} to ${isUp ? 'answer with the page' : 'stop answering'} of ${ring.members[site].title}`,
    () => pages.isUp(site) === isUp,
    { timeoutMs: PAGE_MS, everyMs: 10 },
  );
}

/** Waits until cib.xml records every resource of the site as stopped. */
async function untilStopped({ ring, narrator }: Scene, site: SiteKey): Promise<void> {
  const { stateDirectory, title } = ring.members[site];
  narrator.waitFor(() => `waiting for the group of ${title} to be stopped`);
  await waitUntil(
    `every resource of ${title} to be stopped`,
    async () => {
      const read = await readClusterState(stateDirectory);
      const resources = read.ok ? (read.value?.resources ?? []) : [];
      if (resources.length > 0 && resources.every(({ state }) => state === 'stopped')) return true;
      throw new Error(resources.map(({ id, state }) => `${id} ${state}`).join(', '));
    },
    { everyMs: 20 },
  );
}

const elapsed = (since: number): number => Math.round(performance.now() - since);
