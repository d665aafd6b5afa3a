// One directed scenario on a ring of two sites and an arbitrator, judged by the same checker as the drawn schedules.
import { expect } from 'vitest';
import type { HistoryRecord } from '../../../core/ring/history/record.ts';
import type { ExceptionName } from '../../simulation/exceptions.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {
  RESOURCES,
  startChaosRing,
  TICKET,
  type ChaosMember,
  type ChaosRing,
  type RingPlan,
} from './chaos-ring.ts';
import { findOverlaps, findViolations } from './checker.ts';
import type { SiteEvidence } from './evidence.ts';
import { firstGrant } from './run-schedule.ts';
import { runsOf } from './tenure.ts';
import { printTimeline } from './timeline.ts';

/** What a scene needs of the machine. */
export const needs = ['linux', 'root', 'namespaces', 'tap', 'geobooth-build'] as const;
/** For what must happen in the end, on a machine of any speed. */
export const PATIENT = { timeoutMs: 60_000, everyMs: 200 };
export const LIMIT_MS = 240_000;

const quickStop = { takesMs: 100, timeoutMs: 2000 };
const usualPlan: RingPlan = {
  seed: 20_261_127,
  siteCount: 2,
  arbitratorCount: 1,
  expireMs: 2500,
  timeoutMs: 200,
  acquireAfterMs: null,
  stops: [quickStop, quickStop],
  hasKey: true,
  hasSteppedClocks: false,
};

export interface Cast {
  readonly ring: ChaosRing;
  /** site1, which has the ticket and runs its resources when the scene begins. */
  readonly holder: ChaosMember;
  readonly other: ChaosMember;
  readonly arbitrator: ChaosMember;
}

/** Plays a scene, and fails with the timeline if it or the checker fails. `excused`: the exceptions that must apply. */
export const play = async (
  scene: (cast: Cast) => Promise<void>,
  more: Partial<RingPlan> = {},
  excused: readonly ExceptionName[] = [],
): Promise<void> => {
  const ring = await startChaosRing({ ...usualPlan, ...more });
  try {
    const [holder, other, arbitrator] = [
      ring.member('site1'),
      ring.member('site2'),
      ring.member('arbitrator1'),
    ];
    const failures: string[] = [];
    try {
      expect(await firstGrant(ring, holder.name)).toBeNull();
      await waitForLeader(ring, holder.name, ring.members);
      await untilRunning(ring, holder);
      await scene({ ring, holder, other, arbitrator });
    } catch (error) {
      failures.push(error instanceof Error ? (error.stack ?? error.message) : String(error));
    }
    const evidence = await ring.evidence();
    const problems = [...findViolations(evidence), ...failures];
    const timeline = printTimeline(evidence, ring.members).join('\n');
    if (problems.length > 0) throw new Error([...problems, timeline].join('\n'));
    const applied = new Set(findOverlaps(evidence).map(({ exception }) => exception));
    expect([...applied], timeline).toEqual(excused);
  } finally {
    await ring.dispose();
  }
};

/** Waits until the ledger of the site shows all its resources running. */
export const untilRunning = (ring: ChaosRing, { name }: ChaosMember): Promise<boolean> =>
  waitUntil(
    `the resources to run at ${name}`,
    async () => {
      const runs = runsOf(await evidenceOf(ring, name));
      return runs.filter(({ toMs }) => toMs === Infinity).length === RESOURCES.length;
    },
    PATIENT,
  );

export const waitForLeader = (
  ring: ChaosRing,
  site: string,
  witnesses: readonly ChaosMember[],
): Promise<boolean> => {
  const { address } = ring.member(site).host;
  return waitUntil(
    `${site} to lead in the eyes of ${witnesses.map(({ name }) => name).join(', ')}`,
    async () => {
      for (const one of witnesses) {
        const leader = await ring.leaderAt(one);
        if (leader !== address) throw new Error(`${one.name} names ${String(leader)}`);
      }
      return true;
    },
    PATIENT,
  );
};

export const evidenceOf = async (ring: ChaosRing, site: string): Promise<SiteEvidence> => {
  const found = (await ring.evidence()).sites.find((one) => one.site === site);
  if (found === undefined) throw new Error(`no site "${site}"`);
  return found;
};

/** How many starts began after an instant. */
export const startsIn = ({ ledger }: SiteEvidence, sinceMs: number): number =>
  ledger.filter(
    ({ action, edge, atMs }) => action === 'start' && edge === 'begin' && atMs > sinceMs,
  ).length;

/** Waits until the ledger of the site shows nothing running. */
export const untilStopped = (ring: ChaosRing, { name }: ChaosMember): Promise<boolean> =>
  waitUntil(
    `the resources of ${name} to be stopped`,
    async () => runsOf(await evidenceOf(ring, name)).every(({ toMs }) => toMs !== Infinity),
    PATIENT,
  );

/** Waits until the site has stored so many more renewals in its cluster. */
export const untilRenewed = async (
  ring: ChaosRing,
  { name }: ChaosMember,
  count = 2,
): Promise<void> => {
  const grants = async (): Promise<number> =>
    (await evidenceOf(ring, name)).stored.filter(({ isGranted }) => isGranted).length;
  const before = await grants();
  await waitUntil(`${name} to renew`, async () => (await grants()) >= before + count, PATIENT);
};

/** Runs `geo` at a member, expects it to succeed, and returns what it printed. */
export const geoAt = async (member: ChaosMember, ...words: readonly string[]): Promise<string> => {
  const { code, stdout, stderr } = await member.geo(...words);
  expect(code, `geo ${words.join(' ')} at ${member.name}: ${stdout}${stderr}`).toBe(0);
  return stdout;
};

/** The fencing token, as a service at the holder would ask for it. */
export const tokenAt = async (holder: ChaosMember): Promise<number> => {
  const printed = await geoAt(holder, 'booth', 'ticket', 'term', TICKET);
  expect(printed).toMatch(/^\d+\n$/);
  return Number(printed);
};

/** The first grant is all that has happened: no resource has stopped or started since, and no history has a failover. */
export const expectUndisturbed = async ({ ring, holder, other }: Cast): Promise<void> => {
  const { ledger } = await evidenceOf(ring, holder.name);
  const begun = ledger.filter(({ edge }) => edge === 'begin').map(({ action }) => action);
  expect(begun).toEqual(RESOURCES.map(() => 'start'));
  expect((await evidenceOf(ring, other.name)).ledger).toEqual([]);
  for (const member of ring.members) {
    const printed = await geoAt(member, 'booth', 'history', TICKET, '--output-format', 'json');
    const { events } = JSON.parse(printed) as { readonly events: readonly HistoryRecord[] };
    expect(
      events.map(({ event }) => event),
      member.name,
    ).toContain('grant');
    expect(
      events.filter(({ by }) => by === 'failover'),
      member.name,
    ).toEqual([]);
  }
};
