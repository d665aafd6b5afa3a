/** Says which members can reach each other, from the faults of the plan, and which have answered, from the delivered reports. */
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import type { Observation } from '../../../site/simulation/observation.ts';
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { hostOf } from '../../../site/simulation/strike.ts';

export type Reach = ReturnType<typeof watchReach>;

const [REPORT_EVERY_MS_MAX, REPORT_LATE_MS] = [10_000, 1200];
/** News takes up to 1.5 s to reach a keeper, and its action takes up to a second. */
const NOTICED_MS = 3000;

/** With these, a member still answers. */
const HARMLESS: ReadonlySet<PlanItem['kind']> = new Set([
  'data',
  'maintenance',
  'stop-timeout',
  'failing-stops',
  'broken-service',
  'handler-refuses',
  'handler-hangs',
  'slew',
] as const);

/** The fault may keep the messages of `from` and `to` from each other. */
function separates(item: PlanItem, from: string, to: string): boolean {
  if (item.kind === 'weather') return item.hosts.includes(from) || item.hosts.includes(to);
  if (item.kind !== 'cut' || from === to) return false;
  return (
    (item.from.includes(from) && item.to.includes(to)) ||
    (item.from.includes(to) && item.to.includes(from))
  );
}

const strikes = (item: PlanItem, name: string): boolean => 'host' in item && item.host === name;

export function watchReach(ring: Ring) {
  /** With the end of each. */
  const faults = new Map<PlanItem, number>();
  /** By sender and receiver: the first and the last of the reports that have arrived without a gap. */
  const answers = new Map<string, { readonly firstMs: number; readonly lastMs: number }>();
  const gapMs = (to: string): number => {
    const [ticket] = hostOf(ring, to).configInForce.tickets;
    return Math.min(ticket?.renewalMs ?? 0, REPORT_EVERY_MS_MAX) + REPORT_LATE_MS;
  };
  const noteAnswer = (from: string, to: string): void => {
    const [before, lastMs] = [answers.get(`${from}>${to}`), ring.time.nowMs()];
    const isSteady = before !== undefined && lastMs - before.lastMs <= gapMs(to);
    answers.set(`${from}>${to}`, { firstMs: isSteady ? before.firstMs : lastMs, lastMs });
  };
  let changedMs = 0;
  const since = (agoMs: number): PlanItem[] =>
    [...faults].flatMap(([item, endMs]) => (endMs > ring.time.nowMs() - agoMs ? [item] : []));
  const isUp = (name: string): boolean => {
    const { store, running, paused, downs } = hostOf(ring, name);
    return store === null ? running !== null && paused === null : downs === 0;
  };
  const wasSilent = (name: string, to: string, agoMs: number): boolean =>
    !isUp(name) ||
    since(agoMs).some(
      (item) =>
        separates(item, name, to) ||
        (!HARMLESS.has(item.kind) &&
          // A wall clock that is wrong makes signed messages unacceptable in both directions.
          (strikes(item, name) || (item.kind === 'wall-step' && strikes(item, to)))),
    );
  return {
    observe: (seen: Observation): void => {
      if (seen.kind === 'reported') noteAnswer(seen.from, seen.host);
      if (seen.kind === 'fault') faults.set(seen.item, seen.isOver ? ring.time.nowMs() : Infinity);
      if (seen.kind === 'fault' || seen.kind === 'healed') changedMs = ring.time.nowMs();
    },
    /** When a fault last began or ended. */
    changedMs: () => changedMs,
    disturbedUntilMs: () =>
      Math.max(0, ...[...faults].map(([{ kind }, endMs]) => (kind === 'data' ? 0 : endMs))),
    /** The reports of that member have been arriving at `to`, and early enough for its keeper. */
    isAnswering: (name: string, to: string): boolean => {
      const { firstMs = Infinity, lastMs = 0 } = answers.get(`${name}>${to}`) ?? {};
      return ring.time.nowMs() - firstMs >= NOTICED_MS && ring.time.nowMs() - lastMs <= gapMs(to);
    },
    /** At some moment of the last `agoMs`, that member may not have answered `to`. */
    wasSilent,
    isLinked: (from: string, to: string) => !since(0).some((item) => separates(item, from, to)),
    isAiling: (name: string) =>
      since(0).some(
        (item) => strikes(item, name) && item.kind !== 'data' && item.kind !== 'maintenance',
      ),
    membersAt: (name: string): string[] => {
      const { members } = hostOf(ring, name).configInForce;
      return [...ring.hosts.values()]
        .filter(({ member }) => members.some(({ id }) => id === member.id))
        .map((host) => host.name);
    },
  };
}
