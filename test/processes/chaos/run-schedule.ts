// Runs a schedule: a healthy ring, its first grant, the faults, healing, and then the verdict on the evidence.
import { setTimeout as sleep } from 'node:timers/promises';
import { waitUntil } from '../../support/wait-until.ts';
import { startChaosRing, type ChaosRing } from './chaos-ring.ts';
import { findOverlaps, findViolations, type Overlap } from './checker.ts';
import type { Outage } from './evidence.ts';
import { describeSchedule, type Fault, type Schedule } from './schedule.ts';
import { runsOf } from './tenure.ts';
import { printTimeline } from './timeline.ts';

/** After healing a ticket has a holder within its lease and the wait for stops; this is what the machine may add. */
const MACHINE_MS = 60_000;

/** The default of `maxtimeskew`. */
const MAX_TIME_SKEW_SECS = 600;

/** Runs it to the end and returns the excused overlaps. Rejects with the schedule, all violations and the timeline when anything is not as promised. */
export const runSchedule = async (schedule: Schedule): Promise<readonly Overlap[]> => {
  const ring = await startChaosRing(schedule.ring);
  const problems: string[] = [];
  const outages: Outage[] = [];
  try {
    const first = await firstGrant(ring, schedule.firstHolder);
    if (first !== null) problems.push(first);
    await doAll(ring, schedule, outages);
    await healAll(ring);
    problems.push(...(await findDeadness(ring)));
    await waitForStops(ring);
  } catch (error) {
    problems.push(error instanceof Error ? error.message : String(error));
  }
  try {
    const evidence = { ...(await ring.evidence()), outages };
    problems.unshift(...findViolations(evidence));
    if (problems.length === 0) return findOverlaps(evidence);
    const timeline = printTimeline(evidence, ring.members);
    throw new Error([...problems, describeSchedule(schedule), ...timeline].join('\n'));
  } finally {
    await ring.dispose();
  }
};

/** On a busy machine a ring with timeouts of a tenth of a second may need more than one attempt. */
const FIRST_GRANTS_MAX = 4;

/** Grants the ticket of a ring that nothing has been done to; returns what went wrong, or null. */
export const firstGrant = async (ring: ChaosRing, site: string): Promise<string | null> => {
  let said = '';
  for (let attempt = 1; attempt <= FIRST_GRANTS_MAX; attempt += 1) {
    const { outcome, text } = await ring.ask('grant', site);
    if (outcome === 'done') return null;
    said = `a healthy ring did not grant: ${outcome}, ${text}`;
    // A grant that found no quorum in time may have left the ticket with this site or another one.
    const holder = await waitForAgreement(ring, true);
    if (holder.startsWith('10.')) return null;
  }
  return said;
};

/** Does everything at its time, and resolves when the last of it is over. */
const doAll = async (
  ring: ChaosRing,
  { planned, untilMs }: Schedule,
  outages: Outage[],
): Promise<void> => {
  const end = new AbortController();
  const timer = setTimeout(() => end.abort(), untilMs);
  await Promise.all(
    planned.map(async ({ atMs, fault }) => {
      await sleep(atMs);
      const fromMs = Date.now();
      await doFault(ring, fault, end.signal);
      const toMs = Date.now();
      outages.push(...silencedBy(ring, fault).map(([from, to]) => ({ from, to, fromMs, toMs })));
    }),
  );
  clearTimeout(timer);
};

type Direction = readonly [from: string, to: string];

const directionsBetween = (
  senders: readonly string[],
  receivers: readonly string[],
): readonly Direction[] => senders.flatMap((from) => receivers.map((to) => [from, to] as const));

/** The directions in which messages may be lost, late or refused while the fault lasts. */
const silencedBy = ({ members, plan }: ChaosRing, fault: Fault): readonly Direction[] => {
  const all = members.map(({ name }) => name);
  const around = (member: string): readonly Direction[] => [
    ...directionsBetween([member], all),
    ...directionsBetween(all, [member]),
  ];
  switch (fault.kind) {
    case 'kill':
    case 'pause':
      return around(fault.member);
    case 'clock':
      return plan.hasKey && Math.abs(fault.offsetSecs) > MAX_TIME_SKEW_SECS
        ? around(fault.member)
        : [];
    case 'cut':
      return [
        ...directionsBetween(fault.from, fault.to),
        ...(fault.isBothWays ? directionsBetween(fault.to, fault.from) : []),
      ];
    case 'weather': {
      const { lossShare = 0, holdShare = 0, delayMs = [0, 0] } = fault.conditions;
      return lossShare + holdShare + delayMs[1] > 0 ? directionsBetween(all, all) : [];
    }
    case 'grant':
    case 'revoke':
      return [];
  }
};

const doFault = async (ring: ChaosRing, fault: Fault, end: AbortSignal): Promise<void> => {
  const lasting = (): Promise<unknown> =>
    sleep(fault.forMs, undefined, { signal: end }).catch(() => undefined);
  switch (fault.kind) {
    case 'kill':
      await ring.member(fault.member).killDaemon();
      await lasting();
      await ring.member(fault.member).start();
      return ring.member(fault.member).untilServing();
    case 'pause':
      ring.member(fault.member).stop();
      await lasting();
      return ring.member(fault.member).resume();
    case 'cut': {
      const { network } = ring.lab;
      const repair = await (fault.isBothWays
        ? network.cut(fault.from, fault.to)
        : network.cutOneWay(fault.from, fault.to));
      await lasting();
      return repair();
    }
    case 'weather': {
      const all = ring.members.map(({ name }) => name);
      const repair = await ring.lab.network.disturb(all, all, fault.conditions);
      await lasting();
      return repair();
    }
    case 'clock':
      await ring.member(fault.member).setClockOffset(fault.offsetSecs);
      await lasting();
      return ring.member(fault.member).setClockOffset(0);
    case 'grant':
    case 'revoke':
      await ring.ask(fault.kind, fault.site, { limitMs: fault.forMs });
  }
};

const healAll = async (ring: ChaosRing): Promise<void> => {
  await ring.lab.network.heal();
  for (const member of ring.members) {
    member.resume();
    await member.setClockOffset(0);
    await member.start();
  }
};

/**
 * A healed ring agrees on a holder, or that there is none, and stays so; a ticket that no operator may have revoked
 * has one; and one that has none is granted when an operator asks.
 */
const findDeadness = async (ring: ChaosRing): Promise<readonly string[]> => {
  const { requests } = await ring.evidence();
  // Requests that nobody was told the end of may still come into effect, in either direction.
  const lastDone = requests.findLast(({ outcome }) => outcome === 'done');
  const mayBeRevoked = requests.some(
    ({ verb, outcome, endedAtMs }) =>
      verb === 'revoke' &&
      outcome !== 'refused' &&
      endedAtMs >= (lastDone?.verb === 'grant' ? lastDone.beganAtMs : 0),
  );
  const agreed = await waitForAgreement(ring, mayBeRevoked);
  if (agreed.startsWith('10.')) return [];
  const [site] = ring.sites;
  if (site === undefined) return [];
  const { outcome, text } = await ring.ask('grant', site.name, { limitMs: MACHINE_MS });
  if (outcome !== 'done') return [`a healed ring did not grant: ${outcome}, ${text}`];
  await waitForAgreement(ring, false);
  return [];
};

/** Only the end of a stop shows whether it kept to its timeout, and so whether an exception covers its overlap. */
const waitForStops = (ring: ChaosRing): Promise<unknown> =>
  waitUntil(
    'resources to run at one site at most',
    async () => {
      const { sites } = await ring.evidence();
      return sites.filter((site) => runsOf(site).some(({ toMs }) => toMs === Infinity)).length <= 1;
    },
    { timeoutMs: MACHINE_MS, everyMs: 400 },
  );

const waitForAgreement = (ring: ChaosRing, mayBeNowhere: boolean): Promise<string> =>
  waitUntil(
    mayBeNowhere ? 'all members to agree' : 'a holder, in the eyes of all members',
    async () => {
      // Most looks come too early: one client tells so, where one at each member would take half of the processor.
      const [one, ...others] = ring.members;
      const first = one === undefined ? null : await ring.leaderAt(one);
      const isHeld = first?.startsWith('10.') === true;
      if (first === null || (!isHeld && !mayBeNowhere)) throw new Error(String(first));
      const shown = await Promise.all(others.map((other) => ring.leaderAt(other)));
      if (shown.every((other) => other?.toLowerCase() === first.toLowerCase())) return first;
      throw new Error([first, ...shown].join(', '));
    },
    { timeoutMs: MACHINE_MS, everyMs: 400 },
  );
