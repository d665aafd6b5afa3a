// Runs a schedule: a healthy ring, its first grant, the faults, healing, and then the verdict on the evidence.
import { setTimeout as sleep } from 'node:timers/promises';
import { waitUntil } from '../../support/wait-until.ts';
import { PATIENT, waitForStart } from '../member-process.ts';
import { namesOf } from '../ring.ts';
import { makeServiceRing, type ServiceRing } from '../service-ring.ts';
import { setClockOffset } from '../wall-clock.ts';
import { findOverlaps, findViolations, type Overlap } from './checker.ts';
import type { Outage } from './evidence.ts';
import { describeSchedule, type Fault, type Schedule } from './schedule.ts';

/** The default of `maxtimeskew`. */
const MAX_TIME_SKEW_SECS = 600;

/** Returns the excused overlaps. Rejects with all violations, the command that repeats the run, and the timeline. */
export const runSchedule = async (schedule: Schedule): Promise<readonly Overlap[]> => {
  const ring = await makeServiceRing(schedule.ring);
  const problems: string[] = [];
  const outages: Outage[] = [];
  try {
    for (const { fault } of schedule.planned)
      if (fault.kind === 'clock') setClockOffset(ring, numberOf(ring, fault.member), 0);
    await ring.startDaemons();
    await firstGrant(ring, numberOf(ring, schedule.firstHolder));
    await doAll(ring, schedule, outages);
    await untilAllServe(ring);
    await expectRecovery(ring);
    await waitForStops(ring);
  } catch (error) {
    problems.push(error instanceof Error ? error.message : String(error));
  }
  try {
    const evidence = { ...ring.evidence(), outages };
    problems.unshift(...findViolations(evidence));
    if (problems.length === 0) return findOverlaps(evidence);
    const faults = schedule.planned.map(({ number }) => number).join(';');
    const command = `To repeat it: GEOBOOTH_SEED=${schedule.seed} GEOBOOTH_FAULTS="${faults}" npx vitest run --project chaos schedules`;
    throw new Error([...problems, command, describeSchedule(schedule), ring.timeline()].join('\n'));
  } finally {
    await ring.close();
  }
};

const numberOf = (ring: ServiceRing, name: string): number => namesOf(ring.plan).indexOf(name) + 1;

/** On a busy machine a ring with timeouts of a tenth of a second may need more than one attempt. */
const FIRST_GRANTS_MAX = 4;

const firstGrant = async (ring: ServiceRing, site: number): Promise<void> => {
  for (let attempt = 1; ; attempt += 1) {
    const { outcome, text } = await ring.operate('grant', site);
    // A grant that found no quorum in time may have left the ticket with this site or another one.
    if (outcome === 'done' || (await waitForAgreement(ring, true))) return;
    if (attempt === FIRST_GRANTS_MAX)
      throw new Error(`a healthy ring did not grant: ${outcome}, ${text}`);
  }
};

/** Does everything at its time, and resolves when the last of it is over. */
const doAll = async (
  ring: ServiceRing,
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
const silencedBy = ({ plan }: ServiceRing, fault: Fault): readonly Direction[] => {
  const all = namesOf(plan);
  const around = (member: string): readonly Direction[] => [
    ...directionsBetween([member], all),
    ...directionsBetween(all, [member]),
  ];
  switch (fault.kind) {
    case 'kill':
    case 'pause':
      return around(fault.member);
    case 'clock':
      return plan.key !== null && Math.abs(fault.offsetSecs) > MAX_TIME_SKEW_SECS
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

const doFault = async (ring: ServiceRing, fault: Fault, end: AbortSignal): Promise<void> => {
  const lasting = (): Promise<unknown> =>
    sleep(fault.forMs, undefined, { signal: end }).catch(() => undefined);
  const { network } = ring.lab;
  const member = 'member' in fault ? numberOf(ring, fault.member) : 0;
  switch (fault.kind) {
    case 'kill': {
      await ring.killDaemon(member);
      await lasting();
      await ring.launchDaemon(member);
      // Another fault may kill this daemon before it serves.
      const { output, end: ending } = ring.member(member);
      const isOver = () => ending() !== undefined || output().includes('"event":"started"');
      return void (await waitUntil(`${fault.member} to serve`, isOver, PATIENT));
    }
    case 'pause':
      ring.pause(member);
      await lasting();
      return ring.resume(member);
    case 'cut': {
      const repair = await network[fault.isBothWays ? 'cut' : 'cutOneWay'](fault.from, fault.to);
      return lasting().then(repair);
    }
    case 'weather': {
      const repair = await network.disturb(
        namesOf(ring.plan),
        namesOf(ring.plan),
        fault.conditions,
      );
      return lasting().then(repair);
    }
    case 'clock':
      setClockOffset(ring, member, fault.offsetSecs);
      await lasting();
      return setClockOffset(ring, member, 0);
    case 'grant':
    case 'revoke':
      await ring.operate(fault.kind, numberOf(ring, fault.site), { limitMs: fault.forMs });
  }
};

/** Each fault has ended itself. A daemon that has ended without a fault is a failure. */
const untilAllServe = (ring: ServiceRing): Promise<unknown> =>
  Promise.all(ring.members.map((member) => waitForStart(ring.member(member))));

/**
 * A healed ring agrees on a holder, or that there is none, and stays so; a ticket that no operator may have revoked
 * has one; and one that has none is granted when an operator asks.
 */
const expectRecovery = async (ring: ServiceRing): Promise<void> => {
  const { requests } = ring.evidence();
  // Requests that nobody was told the end of may still come into effect, in either direction.
  const lastDone = requests.findLast(({ outcome }) => outcome === 'done');
  const mayBeRevoked = requests.some(
    ({ verb, outcome, endedAtMs }) =>
      verb === 'revoke' &&
      outcome !== 'refused' &&
      endedAtMs >= (lastDone?.verb === 'grant' ? lastDone.beganAtMs : 0),
  );
  if (await waitForAgreement(ring, mayBeRevoked)) return;
  const { outcome, text } = await ring.operate('grant', 1);
  if (outcome !== 'done') throw new Error(`a healed ring did not grant: ${outcome}, ${text}`);
  await waitForAgreement(ring, false);
};

/** Only the end of a stop shows whether it kept to its timeout, and so whether an exception covers its overlap. */
const waitForStops = (ring: ServiceRing): Promise<unknown> =>
  waitUntil(
    'resources to run at one site at most',
    () =>
      ring.members.slice(0, ring.plan.sites).filter((site) => !ring.isStoppedAt(site)).length <= 1,
    PATIENT,
  );

/** Returns whether the ticket has a holder. */
const waitForAgreement = async (ring: ServiceRing, mayBeNowhere: boolean): Promise<boolean> => {
  const { leader } = await waitUntil(
    mayBeNowhere ? 'all members to agree' : 'a holder, in the eyes of all members',
    async () => {
      const shown = await Promise.all(ring.members.map((member) => ring.ticketAt(member)));
      const leaders = shown.map((ticket) => ticket.leader);
      if (new Set(leaders).size === 1 && (mayBeNowhere || leaders[0] !== null)) return shown[0];
      throw new Error(JSON.stringify(leaders));
    },
    { timeoutMs: 60_000, everyMs: 400 },
  );
  return leader !== null;
};
