/** A database does everything slow before a move stops it, while its clients still write. */
import type { KeeperSummary } from '../member/keeper-report.ts';
import type { SiteReadiness } from '../readiness/site-readiness.ts';
import type { SiteTicketReport } from '../report/member-report.ts';
import { isNeeded, isUp } from '../report/resource-report.ts';
import type { MoveFacts, MoveOrder, MoveState, Side } from './model.ts';

/** A primary whose commits only wait for its standbys still runs, and a move must treat it so. */
export const runsAt = (
  { keeper }: SiteTicketReport,
  resource: SiteTicketReport['resources'][number],
): boolean => isUp(resource) || (keeper?.awaitsCatchUp === true && resource.state === 'started');

/** A service that is down has nothing to gain from waiting, unless it is starting: no cluster interrupts that. */
export function hasFailedAt(report: SiteTicketReport): boolean {
  const needed = report.resources.filter(isNeeded);
  const isDown = needed.some((one) => !runsAt(report, one) && one.isSwitchedOff !== true);
  return isDown && needed.every(({ state }) => state !== 'starting');
}

/** The keepers that have to prepare, by the address of their site. */
export function preparingKeepers(
  order: MoveOrder,
  facts: Pick<MoveFacts, Side>,
): readonly (readonly [string, KeeperSummary])[] {
  const { from } = facts;
  if (order.isForced || order.purpose === 'move-on-failure' || from.kind !== 'report') return [];
  if (hasFailedAt(from.ticket)) return [];
  return (['from', 'to'] as const).flatMap((side) => {
    const seen = facts[side];
    return seen.kind === 'report' && seen.ticket.keeper !== undefined
      ? [[order[side], seen.ticket.keeper] as const]
      : [];
  });
}

export const mustHomePrepare = (order: MoveOrder, facts: Pick<MoveFacts, Side>): boolean =>
  preparingKeepers(order, facts).some(([site]) => site === order.from);

/** If the service fails or its keeper falls silent meanwhile, the move ends. Its target may lag far behind, and a failover chooses a site that does not. */
export function preparationOf(
  { order, isPreparing }: MoveState,
  facts: Pick<MoveFacts, Side>,
): SiteReadiness {
  if (isPreparing === true && !mustHomePrepare(order, facts)) {
    const message = `the service at ${order.from} has failed or its keeper does not report, so the move cannot be prepared; see geo status ${order.ticket}, and repeat the move if it is still needed`;
    return { obstacles: [{ code: 'move-not-prepared', message }], waits: [] };
  }
  const all = preparingKeepers(order, facts).map(([site, { preparation }]) => {
    const { state, text } =
      preparation?.move === order.id
        ? preparation
        : { state: 'busy', text: 'prepares its database' };
    return { state, message: `${site} ${text}` };
  });
  return {
    obstacles: all.flatMap(({ state, message }) =>
      state === 'failed' ? { code: 'move-not-prepared', message } : [],
    ),
    waits: all.flatMap(({ state, message }) => (state === 'busy' ? message : [])),
  };
}

/** What the holder says that a move would lose. */
export const lossesOfMove = (report: SiteTicketReport | undefined): readonly string[] => [
  ...(report?.warnings ?? []).flatMap(({ code, message }) =>
    ['lost-in-move', 'slot-not-synced', 'pooler-failing'].includes(code) ? message : [],
  ),
  ...(report?.obstacles ?? []).flatMap(({ code, message }) =>
    code === 'database-misconfigured'
      ? `the present holder will not be ready to take the ticket back: ${message}`
      : [],
  ),
];
