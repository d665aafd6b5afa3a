/** Reports the state of lost tickets and of fencing for `geo status`, whenever it changes. */
import {
  type ClusterReport,
  type TicketDrain,
  emptyReport,
} from '../../core/cluster/cib/cluster-report.ts';
import { undrained } from './drain-reason.ts';
import { fencingReport } from './fencing.ts';
import type { EmbeddedState, LastReport } from './state.ts';
import { type Turn, emit, log } from './turn.ts';

/** Before the first report. */
export const noReportYet: LastReport = {
  losses: new Map(),
  fencing: null,
  text: JSON.stringify(emptyReport),
  isOpen: false,
  blocked: new Set(),
};

/** Emits a report if it has changed, and logs resources of lost tickets that cannot be stopped. */
export function emitReport(turn: Turn): void {
  const { state } = turn;
  const { lastReport, losses } = state;
  const fencing = fencingReport(state);
  const isOpen = [...state.drains.values()].some(({ wasActive }) => wasActive);
  if (
    !isOpen &&
    !lastReport.isOpen &&
    losses === lastReport.losses &&
    fencing === lastReport.fencing
  )
    return;
  const report = reportOf(state);
  const text = JSON.stringify(report);
  const blocked = logBlocked(turn, report.drains);
  if (text !== lastReport.text) emit(turn, { kind: 'report', report });
  turn.state = { ...state, lastReport: { losses, fencing, text, isOpen, blocked } };
}

/** The report for the current state. */
export function reportOf(state: EmbeddedState): ClusterReport {
  const open = [...state.drains]
    .filter(([, { wasActive }]) => wasActive)
    .map(([ticket, { lostEpochMs, waitingFor }]): TicketDrain => ({
      ticket,
      lostEpochMs,
      tookMs: null,
      waitingFor: undrained(state, waitingFor),
    }));
  const isOpen = new Set(open.map(({ ticket }) => ticket));
  const over = [...state.losses.values()].filter(({ ticket }) => !isOpen.has(ticket));
  return { drains: [...open, ...over], fencing: fencingOf(state) };
}

function fencingOf(state: EmbeddedState): ClusterReport['fencing'] {
  const fencing = fencingReport(state);
  if (fencing === null) return null;
  const { reason, sinceEpochMs, phase, detail } = fencing;
  return { reason, sinceEpochMs, phase, detail };
}

/** Logs each blocked resource once. */
function logBlocked(turn: Turn, drains: readonly TicketDrain[]): ReadonlySet<string> {
  const blocked = new Set<string>();
  for (const { ticket, waitingFor } of drains) {
    for (const { resource, reason, isBlocked } of waitingFor) {
      if (!isBlocked) continue;
      const name = `${ticket} ${resource}`;
      blocked.add(name);
      if (turn.state.lastReport.blocked.has(name)) continue;
      const message = `resource ${resource} may still run although ticket ${ticket} no longer allows that here: ${reason}`;
      log(turn, 'error', 'ticket-not-drained', { message, fields: { ticket, resource } });
    }
  }
  return blocked;
}
