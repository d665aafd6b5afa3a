/** Draws the plan of a ring that runs a database. */
import { between, chance, pick, stream } from '../../../site/simulation/engine/streams.ts';
import { isFault, type Plan, type PlanItem } from '../../../site/simulation/plan.ts';
import { drawPlan, healingMs, type RingShape } from '../draw-plan.ts';
import { drawWitnessPlan } from '../draw-witness.ts';
import { RECOVERY_MS } from './check-recovery.ts';
import { drawDataFault, drawTroubles } from './faults.ts';

export const DATABASE_THEME = 'postgres';

/** Keepers decide several times a second, so these plans are short. */
const FAULTS_MS = 200_000;

const shape: RingShape = {
  sizes: [
    [2, 1],
    [2, 1],
    [3, 0],
    [3, 2],
  ],
  leasesMax: 30,
};

/** They can run the service at two sites, by exceptions that have their own checkers. */
const LEFT_OUT: ReadonlySet<PlanItem['kind']> = new Set([
  'forge',
  'copy',
  'suspend',
  'by-hand',
] as const);

/** Turns on `move-on-failure`, and the exchange of the reports that carry the notes of the keepers. */
export const watchReports = (ticket: string): PlanItem => ({
  atMs: 100,
  kind: 'automate',
  host: 'A',
  ticket,
  stableMs: 86_400_000,
});

export function drawDatabasePlan(seed: number): Plan {
  const random = stream(seed, 'database plan');
  for (;;) {
    const plan =
      seed % 4 === 0 ? drawWitnessPlan(random.nextU32()) : drawPlan(random.nextU32(), shape);
    const [ticket, second] = plan.tickets;
    if (
      ticket?.mode !== 'automatic' ||
      ticket.expireMs > 30_000 ||
      ticket.prerequisite !== null ||
      second !== undefined
    )
      continue;
    // A change of the members must not be cut short.
    const faultsUntilMs = Math.min(plan.faultsUntilMs, FAULTS_MS);
    if (plan.items.some(({ kind, atMs }) => kind === 'members' && atMs >= faultsUntilMs)) continue;
    const mayForce = chance(random, 0.2);
    // In a healthy ring, hardly any loss has an excuse.
    const isRingHealthy = seed % 3 === 1;
    const isKept = (item: PlanItem): boolean =>
      item.atMs < faultsUntilMs && !LEFT_OUT.has(item.kind) && !(isRingHealthy && isFault(item));
    const items = plan.items
      .filter(isKept)
      .map((item) => ('isForced' in item && !mayForce ? { ...item, isForced: false } : item));
    const troubles = drawTroubles(random);
    const everyMs = pick(random, [50_000, 20_000, 8000]);
    const faults = Array.from({ length: Math.ceil(faultsUntilMs / everyMs) }, () =>
      drawDataFault(random, plan.hosts, troubles, between(random, 0, faultsUntilMs)),
    );
    return {
      ...plan,
      seed,
      hasDatabase: true,
      items: [watchReports(ticket.name), ...items, ...faults],
      faultsUntilMs,
      endsAtMs: faultsUntilMs + healingMs(ticket) + RECOVERY_MS,
    };
  }
}
