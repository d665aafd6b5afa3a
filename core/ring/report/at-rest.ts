/** Decides which reports need not be requested once a heartbeat, because their member will announce whatever matters. */
import type { MemberReport } from './member-report.ts';

/** A notice may be lost, and a request is the only test of the path over TCP. */
export const AT_REST_MS = 5000;

/** Something moves, starts or stops, which may end at any time. */
export const isUnsettled = ({ moves = [], tickets }: MemberReport): boolean =>
  moves.length > 0 ||
  tickets.some(({ resources }) =>
    resources.some(({ state }) => state === 'starting' || state === 'stopping'),
  );

/**
 * The report of a holder is never at rest: it is the evidence that the service is up, and so limits the length of an outage.
 * Pacemaker shows some changes only when it is asked.
 */
export const isAtRest = (report: MemberReport): boolean =>
  report.announcesChanges === true &&
  report.cluster !== 'pacemaker' &&
  !isUnsettled(report) &&
  report.tickets.every(({ isHeldHere }) => !isHeldHere) &&
  report.heard.every(({ isAnswering }) => isAnswering !== false);
