/**
 * Clocks that are being corrected, as chrony does it: for some time they run up to 8.33 % faster or slower.
 * Often the holder's is the slow one, and the holder is cut off meanwhile.
 */
import type { Random } from '../../../core/base/random.ts';
import { between, chance, pick } from '../../../site/simulation/engine/streams.ts';
import { HOLDER, OTHERS, type PlanItem } from '../../../site/simulation/plan.ts';
import type { Hazard } from './hazard.ts';

/** What chrony allows itself by default (`maxslewrate`). */
const SLEW_MAX = 1 / 12;

export const slews: Hazard = {
  name: 'slews',
  share: 0.2,
  draw: (random, { hosts, tickets, untilMs }) =>
    Array.from({ length: 1 + Math.floor(random.next() * 5) }).flatMap((): PlanItem[] => {
      const { expireMs } = pick(random, tickets);
      const startMs = between(random, 0, untilMs);
      const slew = (host: string, low: number, high: number): PlanItem => ({
        atMs: Math.round(startMs + expireMs * random.next()),
        kind: 'slew',
        host,
        rate: drawRate(random, low, high),
        forMs: Math.round(expireMs * between(random, 0.5, 4)),
      });
      if (chance(random, 0.4))
        return hosts.filter(() => chance(random, 0.6)).map(({ name }) => slew(name, -1, 1));
      return [
        ...hosts.map(({ name }) => slew(name, 0, 1)),
        { ...slew(HOLDER, -1, 0), atMs: Math.round(startMs + expireMs) },
        {
          atMs: Math.round(startMs + expireMs * between(random, 1, 2)),
          kind: 'cut',
          from: [HOLDER],
          to: [OTHERS],
          isOneWay: false,
          forMs: Math.round(expireMs * between(random, 1, 2.5)),
        },
      ];
    }),
};

/** Mostly as far from the true rate as can be. */
function drawRate(random: Random, low: number, high: number): number {
  const share = chance(random, 0.6) ? pick(random, [low, high]) : between(random, low, high);
  return 1 + share * SLEW_MAX;
}
