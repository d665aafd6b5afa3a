/** Moves, drills, failbacks and moves on failure, most of them with a fault in the middle. */
import type { Random } from '../../../core/base/random.ts';
import { between, chance, pick, skewed } from '../../../site/simulation/engine/streams.ts';
import { HOLDER, type PlanItem } from '../../../site/simulation/plan.ts';
import { sitesOf } from '../draw-acts.ts';
import type { DrawnPlan, Hazard } from './hazard.ts';
import { drawEpisodes, drawLossOfHolder } from './loss-of-holder.ts';

export const moves: Hazard = {
  name: 'moves',
  share: 1,
  draw: (random, plan) => [
    ...drawEpisodes(random, plan, (atMs, spanMs) => drawMove(random, plan, atMs, spanMs)),
    ...(chance(random, 0.25) ? drawAutomation(random, plan) : []),
  ],
};

function drawMove(random: Random, plan: DrawnPlan, atMs: number, spanMs: number): PlanItem[] {
  const hosts = plan.hosts.filter(({ isWitness }) => isWitness !== true);
  const [host, to] = [pick(random, hosts).name, pick(random, sitesOf(plan))];
  const ticket = pick(random, plan.tickets).name;
  const wanted = {
    atMs,
    host,
    ticket,
    to,
    ...(chance(random, 0.2) ? { cancelAfterMs: skewed(random, 1, spanMs) } : {}),
  };
  const move: PlanItem = chance(random, 0.25)
    ? { ...wanted, kind: 'drill', stayMs: skewed(random, 100, spanMs) }
    : { ...wanted, kind: 'move' };
  const during = { atMs: atMs + skewed(random, 1, spanMs), forMs: skewed(random, 100, 3 * spanMs) };
  const victim = pick(random, [host, to, HOLDER]);
  const fault = pick<PlanItem>(random, [
    { ...during, kind: 'kill', host: victim, tornRate: 1 },
    { ...during, kind: 'pause', host: victim },
    { ...during, kind: 'cut', from: [host], to: [pick(random, [to, HOLDER])], isOneWay: false },
    { ...during, atMs, kind: 'broken-service', host: to },
  ]);
  return chance(random, 0.6) ? [move, fault] : [move];
}

/** Only for the last leases of the plan, because regular reports make a run slow. */
function drawAutomation(random: Random, plan: DrawnPlan): PlanItem[] {
  const { name: ticket, expireMs } = pick(random, plan.tickets);
  const atMs = Math.max(0, plan.untilMs - 12 * expireMs - 60_000);
  const anyTime = () => Math.round(between(random, atMs, plan.untilMs));
  return [
    {
      atMs,
      kind: 'automate',
      host: pick(random, sitesOf(plan)),
      ticket,
      stableMs: skewed(random, 1000, 3 * expireMs),
    },
    drawLossOfHolder(random, plan, anyTime()),
    { atMs: anyTime(), kind: 'broken-service', host: HOLDER, forMs: skewed(random, 1000, 60_000) },
  ];
}
