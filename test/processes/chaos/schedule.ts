// What is done to a ring, when and for how long: drawn from a seed, so that the seed alone says what a run does. How
// the processes of a run interleave is up to the machine; the schedule and the draws of each link are not.
import { seededRandom, type Random } from '../../../core/base/random.ts';
import type { LinkConditions } from '../../lab/line.ts';
import { KEY, namesOf } from '../ring.ts';
import type { ServicePlan, StopPlan } from '../service-ring.ts';

/** One thing that is done; what lasts ends after `forMs`, what is restarted comes back then. */
export type Fault =
  | { readonly kind: 'kill'; readonly member: string; readonly forMs: number }
  | { readonly kind: 'pause'; readonly member: string; readonly forMs: number }
  | {
      readonly kind: 'cut';
      readonly from: readonly string[];
      readonly to: readonly string[];
      readonly isBothWays: boolean;
      readonly forMs: number;
    }
  | {
      readonly kind: 'weather';
      readonly conditions: LinkConditions;
      readonly forMs: number;
    }
  | {
      readonly kind: 'clock';
      readonly member: string;
      readonly offsetSecs: number;
      readonly forMs: number;
    }
  | { readonly kind: 'grant' | 'revoke'; readonly site: string; readonly forMs: number };

/** A fault and when it begins, counted from the first grant. */
export interface Planned {
  /** From 1. It stays the same if other faults are left out. */
  readonly number: number;
  readonly atMs: number;
  readonly fault: Fault;
}

/** A ring, where it is granted first, and what then happens. */
export interface Schedule {
  readonly seed: number;
  readonly ring: ServicePlan;
  readonly firstHolder: string;
  readonly planned: readonly Planned[];
  /** When everything is healed. */
  readonly untilMs: number;
}

const FAULTY_MS = 9000;
/** The slowest stops take longer than the timeouts of the quickest, so a successor must not wait for its own stop time. */
const STOPS: readonly StopPlan[] = [
  { takesMs: 0, timeoutMs: 2000 },
  { takesMs: 150, timeoutMs: 2000 },
  { takesMs: 3000, timeoutMs: 5000 },
];
const kinds = ['kill', 'pause', 'cut', 'weather', 'clock', 'operator'] as const;
type Kind = (typeof kinds)[number];

/** The schedule of a seed. */
export const drawSchedule = (seed: number): Schedule => {
  const random = seededRandom(seed);
  // Which faults exist at all differs from run to run: some only show without the others.
  const enabled = kinds.filter(() => random.next() < 0.6);
  const chosen: readonly Kind[] = enabled.length > 0 ? enabled : ['cut'];
  const ring = drawRing(seed, random);
  const names = namesOf(ring);
  const planned: Planned[] = [];
  for (let atMs = between(random, 0, 1000); atMs < FAULTY_MS;) {
    const fault = drawFault(random, oneOf(random, chosen), names, ring.expireMs);
    planned.push({ number: planned.length + 1, atMs: Math.round(atMs), fault });
    atMs += between(random, 100, 1800);
  }
  const firstHolder = oneOf(random, names.filter(isSite));
  return { seed, ring, firstHolder, planned, untilMs: FAULTY_MS };
};

/** Keeps only the faults with the numbers in a list such as `2,5,6`. An empty list keeps all. */
export function withFaults(schedule: Schedule, list: string): Schedule {
  if (list === '') return schedule;
  const numbers = list.split(';').map(Number);
  const planned = schedule.planned.filter(({ number }) => numbers.includes(number));
  if (planned.length === new Set(numbers).size) return { ...schedule, planned };
  throw new Error(
    `GEOBOOTH_FAULTS must list numbers from 1 to ${schedule.planned.length}, separated by semicolons, not "${list}"`,
  );
}

const isSite = (name: string): boolean => name.startsWith('site');

const drawRing = (seed: number, random: Random): ServicePlan => {
  const size = seed % 5 < 3 ? 3 : 5;
  const arbitratorCount = size === 3 ? oneOf(random, [0, 1, 1, 1]) : oneOf(random, [1, 2, 2, 3]);
  return {
    seed,
    hasHosts: true,
    sites: size - arbitratorCount,
    arbitrators: arbitratorCount,
    expireMs: oneOf(random, [2000, 2500, 3000]),
    timeoutMs: oneOf(random, [120, 200]),
    acquireAfterMs: oneOf(random, [null, null, null, 0, 500, 1000]),
    stops: Array.from({ length: size - arbitratorCount }, () => oneOf(random, STOPS)),
    key: random.next() < 0.75 ? KEY : null,
  };
};

const drawFault = (
  random: Random,
  kind: Kind,
  names: readonly string[],
  expireMs: number,
): Fault => {
  const member = oneOf(random, names);
  switch (kind) {
    case 'kill':
      return { kind, member, forMs: span(random, 0, 1.5 * expireMs) };
    case 'pause':
      return { kind, member, forMs: span(random, 100, 1.6 * expireMs) };
    case 'cut':
      return drawCut(random, names, expireMs);
    case 'weather':
      return drawWeather(random, expireMs);
    case 'clock':
      return {
        kind,
        member,
        // Mostly within what members bear of each other (maxtimeskew), now and then far beyond.
        offsetSecs: oneOf(random, [-250, -40, -3, 3, 40, 250, 250, 7200]),
        forMs: span(random, 500, 2 * expireMs),
      };
    case 'operator':
      return {
        kind: random.next() < 0.6 ? 'grant' : 'revoke',
        site: oneOf(random, names.filter(isSite)),
        forMs: span(random, 200, 2.5 * expireMs),
      };
  }
};

/** One member against all others, or the ring in two; one way or both. */
const drawCut = (random: Random, names: readonly string[], expireMs: number): Fault => {
  const alone = oneOf(random, names);
  const isAlone = random.next() < 0.5;
  const from = isAlone ? [alone] : names.filter(() => random.next() < 0.5);
  const to = names.filter((name) => !from.includes(name));
  const isTurned = random.next() < 0.5;
  return {
    kind: 'cut',
    from: isTurned ? to : from,
    to: isTurned ? from : to,
    isBothWays: random.next() < 0.5,
    forMs: span(random, 300, 1.8 * expireMs),
  };
};

const drawWeather = (random: Random, expireMs: number): Fault => {
  const maybe = (value: number): number => (random.next() < 0.5 ? value : 0);
  const leastMs = maybe(between(random, 0, 100));
  return {
    kind: 'weather',
    conditions: {
      lossShare: maybe(between(random, 0.05, 0.5)),
      duplicateShare: maybe(between(random, 0.05, 0.5)),
      delayMs: [leastMs, leastMs + maybe(between(random, 10, 0.3 * expireMs))],
      holdShare: maybe(between(random, 0.05, 0.4)),
      holdMs: between(random, 0.1, 1.5) * expireMs,
    },
    forMs: span(random, 500, 2 * expireMs),
  };
};

const between = (random: Random, least: number, most: number): number =>
  least + random.next() * (most - least);
const span = (random: Random, least: number, most: number): number =>
  Math.round(between(random, least, most));

const oneOf = <T>(random: Random, choices: readonly T[]): T => {
  const chosen = choices[Math.floor(random.next() * choices.length)];
  if (chosen === undefined) throw new Error('nothing to choose from');
  return chosen;
};

/** The ring, and a numbered line for each fault. */
export const describeSchedule = ({ seed, ring, firstHolder, planned }: Schedule): string =>
  [
    [
      `seed ${seed}: ${ring.sites} sites, ${ring.arbitrators} arbitrators`,
      `expire ${ring.expireMs} ms, timeout ${ring.timeoutMs} ms`,
      `acquire-after ${ring.acquireAfterMs === null ? 'not set' : `${ring.acquireAfterMs} ms`}`,
      `stops ${ring.stops?.map(({ takesMs }) => takesMs).join('/')} ms`,
      `${ring.key === null ? 'without' : 'with'} key, first at ${firstHolder}`,
    ].join(', '),
    ...planned.map(
      ({ number, atMs, fault }) => `fault ${number}: at ${atMs} ms, ${describeFault(fault)}`,
    ),
  ].join('\n');

/** A fault in words. */
const describeFault = (fault: Fault): string => {
  const lasting = `for ${String(fault.forMs)} ms`;
  switch (fault.kind) {
    case 'kill':
      return `kill -9 ${fault.member}, started again after ${String(fault.forMs)} ms`;
    case 'pause':
      return `stop ${fault.member} ${lasting}`;
    case 'cut': {
      const arrow = fault.isBothWays ? '<->' : '->';
      return `cut ${fault.from.join(' ') || 'nobody'} ${arrow} ${fault.to.join(' ') || 'nobody'} ${lasting}`;
    }
    case 'weather':
      return `weather ${JSON.stringify(fault.conditions)} ${lasting}`;
    case 'clock':
      return `wall clock of ${fault.member} ${String(fault.offsetSecs)} s off ${lasting}`;
    case 'grant':
    case 'revoke':
      return `${fault.kind} ${fault.site}, client gives up after ${String(fault.forMs)} ms`;
  }
};
