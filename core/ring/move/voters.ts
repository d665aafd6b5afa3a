/**
 * Finds out whether the ring could grant a ticket to the target of a move right now. If it could not, the move waits
 * while the service still runs.
 */
import type { ReportedObstacle } from '../report/member-report.ts';
import { waitCause } from '../report/wait-cause.ts';
import type { MoveOrder, MoveFacts, SiteObservation } from './model.ts';

/** Obstacles that a member overcomes without an operator, soon after its start. */
const TEMPORARY: readonly string[] = ['abstaining', 'cluster-unread'];
/** Obstacles with which a member does not vote. */
const NOT_VOTING: readonly string[] = ['abstaining', 'journal-unusable', 'ticket-frozen'];

type Seen = Pick<MoveFacts, 'from' | 'to' | 'others' | 'quorum'>;

/** What the move has to wait for before it stops anything; empty: nothing. */
export function waitsOf(order: MoveOrder, seen: Seen): readonly string[] {
  const { from, to, others, quorum } = seen;
  const startWait = to.kind === 'report' ? to.ticket.startWait : undefined;
  const atTarget = [
    ...reasonsIn(to, TEMPORARY).map((reason) => `${order.to} is not ready: ${reason}`),
    ...(startWait === undefined ? [] : [waitCause(startWait)]),
  ];
  // A site that does not answer is an obstacle, not a reason to wait.
  if (atTarget.length > 0 || to.kind === 'silent' || from.kind === 'silent') return atTarget;
  const members = [{ address: order.from, seen: from }, ...others];
  const absent = members.filter((one) => !canVote(one.seen));
  const voters = 1 + members.length - absent.length;
  if (voters >= quorum) return [];
  const reasons = absent.map((one) => `${one.address}: ${absenceOf(one.seen)}`).join('; ');
  return [
    `only ${String(voters)} members can vote for ${order.to}, ${String(quorum)} are needed (${reasons})`,
  ];
}

/** Whether the move waits for the end of this obstacle. A cluster that has only just started may fail to answer. */
export const isTemporary = (
  { code }: ReportedObstacle,
  all: readonly ReportedObstacle[],
): boolean =>
  TEMPORARY.includes(code) ||
  (['cluster-unseen', 'cluster-slow'].includes(code) &&
    all.some((one) => one.code === 'cluster-unread'));

/** A booth daemon that answers also votes. */
export const canVote = (seen: SiteObservation): boolean =>
  seen.kind !== 'silent' && reasonsIn(seen, NOT_VOTING).length === 0;

const absenceOf = (seen: SiteObservation): string =>
  seen.kind === 'silent' ? seen.reason : reasonsIn(seen, NOT_VOTING).join(', ');

const reasonsIn = (seen: SiteObservation, codes: readonly string[]): readonly string[] =>
  seen.kind === 'report'
    ? seen.ticket.obstacles.filter(({ code }) => codes.includes(code)).map(({ message }) => message)
    : [];
