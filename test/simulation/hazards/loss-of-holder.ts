/** The ways in which a holder comes to stop its service; hazards of stops add one to make themselves felt. */
import type { Random } from '../../../core/base/random.ts';
import { sitesOf } from '../draw-acts.ts';
import { between, pick } from '../../../site/simulation/engine/streams.ts';
import { HOLDER, OTHERS, type PlanItem } from '../../../site/simulation/plan.ts';
import type { DrawnPlan } from './hazard.ts';

/** The holder is cut off, its daemon dies or hangs, or an operator moves the ticket. */
export function drawLossOfHolder(random: Random, plan: DrawnPlan, startMs: number): PlanItem {
  const { name: ticket, expireMs } = pick(random, plan.tickets);
  const atMs = Math.round(startMs);
  const forMs = Math.round(expireMs * between(random, 1, 4));
  const [host, to] = [pick(random, sitesOf(plan)), pick(random, sitesOf(plan))];
  return pick<PlanItem>(random, [
    { atMs, forMs, kind: 'cut', from: [HOLDER], to: [OTHERS], isOneWay: false },
    { atMs, forMs, kind: 'cut', from: [OTHERS], to: [HOLDER], isOneWay: true },
    { atMs, forMs, kind: 'kill', host: HOLDER, tornRate: 1 },
    { atMs, forMs, kind: 'pause', host: HOLDER },
    { atMs, kind: 'revoke-and-grant', host, ticket, to },
  ]);
}

/** One to three episodes at random times; `spanMs` is the lease of one of the tickets. */
export const drawEpisodes = (
  random: Random,
  { tickets, untilMs }: DrawnPlan,
  episode: (atMs: number, spanMs: number) => readonly PlanItem[],
): PlanItem[] =>
  Array.from({ length: 1 + Math.floor(random.next() * 3) }).flatMap(() =>
    episode(Math.round(between(random, 0, untilMs)), pick(random, tickets).expireMs),
  );
