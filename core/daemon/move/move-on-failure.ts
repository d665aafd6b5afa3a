/** Moves a ticket to a ready site if its service cannot be restarted here. Each is an ordinary move by the user "failover". */
import type { Log } from '../../ring/member/ports.ts';
import { type ServiceWatch, deadResource, watchService } from '../../ring/move/dead-service.ts';
import { readiness } from '../../ring/view/explain.ts';
import { membersSeen, type RingKnowledge } from '../../ring/readiness/reachability.ts';
import type { Moves } from '../http/world.ts';

export interface FailureOptions {
  /** The setting of this host; null: it follows the other members. */
  readonly isOn: () => boolean | null;
  readonly moves: Moves;
  readonly nowMs: () => number;
  readonly log: Log;
}

/** Returns the function that is called with each new view of the ring. */
export function moveOnFailure({
  isOn,
  moves,
  nowMs,
  log,
}: FailureOptions): (knowledge: RingKnowledge) => void {
  const watches = new Map<string, ServiceWatch>();
  const planning = new Set<string>();
  const moveAway = async (
    ticket: string,
    resource: string,
    knowledge: RingKnowledge,
  ): Promise<void> => {
    const [site] =
      readiness(knowledge).tickets.find((one) => one.ticket === ticket)?.failover?.sites ?? [];
    if (site === undefined || moves.underWay().some((move) => move.ticket === ticket)) return;
    const plan = await moves.plan({ ticket, site });
    const watch = watches.get(ticket);
    if (!plan.ok || plan.value.obstacles.length > 0 || watch === undefined) return;
    watches.set(ticket, { ...watch, hasTried: true });
    const message = `${ticket}: ${resource} cannot be restarted here, so the ticket moves to ${site}`;
    log.write({
      level: 'warning',
      event: 'moving-on-failure',
      message,
      fields: { ticket, resource, site },
    });
    await moves.begin({ ticket, site, user: 'failover' });
  };
  return (knowledge) => {
    const seen = membersSeen(knowledge);
    if (!(isOn() ?? seen.some(({ report }) => report?.movesOnFailure === true))) return;
    for (const report of seen.find(({ isSelf }) => isSelf)?.report?.tickets ?? []) {
      const { ticket } = report;
      const watch = watchService(watches.get(ticket), report, nowMs());
      watches.set(ticket, watch);
      const resource = deadResource(watch, report);
      if (resource === null || planning.has(ticket)) continue;
      planning.add(ticket);
      void moveAway(ticket, resource, knowledge).finally(() => planning.delete(ticket));
    }
  };
}
