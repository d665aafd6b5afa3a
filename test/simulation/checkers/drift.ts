/** The clocks by which members count differ from true time, by as much as the plan says. */
import type { Plan } from '../../../site/simulation/plan.ts';

const LEAST = 0.01;

/** By which part a span that a member has counted may be shorter or longer in true time. */
export function driftOf({ hosts, items }: Plan): number {
  const slewed = items.flatMap((item) => (item.kind === 'slew' ? item.rate : []));
  const rates = [...hosts.map(({ clockRate }) => clockRate), ...slewed];
  return Math.max(LEAST, ...rates.map((rate) => Math.abs(1 / rate - 1)));
}
