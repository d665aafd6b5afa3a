// What the part `load` is to reach, and what of a missed goal Node, the disk and the system need by themselves.
import type { Count, Floor } from './floor.ts';
import { ratioOf, type Measure } from './measure.ts';
import type { BenchRingPlan } from './ring.ts';

export type RowName =
  | 'grant'
  | 'revoke'
  | 'start'
  | 'held'
  | 'site1Cpu'
  | 'site1Programs'
  | 'site1Memory'
  | 'arbitratorMemory';

export interface Load extends Pick<BenchRingPlan, 'cluster'> {
  readonly count: Count;
}

interface Shared {
  /** How much of Node's program and the system's libraries the measured daemon has in memory. */
  readonly sharedMib: number;
}

/** In the row's unit, what a daemon in Node cannot avoid. */
type Bound = (floor: Floor & Shared) => readonly [what: string, value: number];

interface Goal {
  /** At most so many times the reference, or so many of the row's unit. */
  readonly limit: '×' | 'unit';
  readonly by: Readonly<Record<Count, number>> & { readonly pacemaker?: number };
  readonly bound: Bound;
}

const bareRing =
  (change: keyof Floor['changeMs']): Bound =>
  ({ changeMs }) => ['Nodes with only its messages, flushes and programs', changeMs[change]];
const nodeMemory: Bound = ({ nodePrivateMib, sharedMib }) => [
  'Node alone',
  nodePrivateMib + sharedMib,
];

const goals: Readonly<Record<Exclude<RowName, 'held' | 'site1Programs'>, Goal>> = {
  grant: { limit: '×', by: { 1: 2, 100: 2, 1000: 2 }, bound: bareRing('grant') },
  revoke: { limit: '×', by: { 1: 2, 100: 2, 1000: 2 }, bound: bareRing('revoke') },
  start: {
    limit: 'unit',
    by: { 1: 250, 100: 400, 1000: 1500 },
    bound: ({ nodeStartMs }) => ['Node alone', nodeStartMs],
  },
  site1Cpu: {
    limit: '×',
    by: { 1: 3, 100: 3, 1000: 2, pacemaker: 2 },
    bound: ({ messagesCpu }) => ['a Node with only its messages, flushes and reports', messagesCpu],
  },
  site1Memory: { limit: 'unit', by: { 1: 60, 100: 65, 1000: 80 }, bound: nodeMemory },
  arbitratorMemory: { limit: 'unit', by: { 1: 50, 100: 60, 1000: 60 }, bound: nodeMemory },
};

/** The goal of a row, whether it is met, and if not, what bounds it; empty for a row without one. */
export function goalNote(
  row: RowName,
  { count, cluster }: Load,
  { measure, floor }: { readonly measure: Measure; readonly floor: Floor & Shared },
): string {
  if (row === 'held') return measure.geobooth < count ? 'goal all: missed' : 'goal all';
  if (row === 'site1Programs') return '';
  const { limit, by, bound } = goals[row];
  const goal = by[cluster === 'pacemaker' ? cluster : count];
  if (goal === undefined) return '';
  const reached = limit === '×' ? ratioOf(measure) : measure.geobooth;
  const text = `goal ${String(goal)} ${limit === '×' ? '×' : measure.unit}`;
  if (reached === null) return `${text}: not measured`;
  if (reached <= goal) return text;
  const [what, value] = bound(floor);
  const share = Math.round((100 * value) / measure.geobooth);
  const own = limit === '×' ? ` = ${((reached * value) / measure.geobooth).toFixed(1)} ×` : '';
  return `${text}: missed; ${what} ${value.toFixed(value < 10 ? 2 : 0)} ${measure.unit}${own}, ${String(share)} %`;
}
