/**
 * Reports on the tickets of a Pacemaker cluster. Reading a large CIB and planning with it would block the daemon for
 * too long (R13), so the program `geobooth-look` does that in a process of its own.
 */
import type { ClusterTicketReport } from '../../../core/ring/report/member-report.ts';
import type { ToolExit } from '../../pacemaker/crm-ticket-arguments.ts';
import { clusterUnreadable } from '../../pacemaker/cluster-unreadable.ts';
import { clusterReports, PLAN_KEPT_S, type Report } from '../cluster-report.ts';
import { readPacemakerSnapshot, TOO_LONG } from './snapshot.ts';
import { runTool } from './tool.ts';

/** The daemon reads a smaller CIB itself. This is about 150 resources on two nodes, or 50 ms of work. */
const CHARACTERS_MAX = 256 << 10;
/** Less than the 5 s that other members wait for a report. The version of the CIB gets a tenth of this, before it. */
const LOOK_MS = 4500;
const ANSWER_CHARACTERS_MAX = 16 << 20;
/** After this time the daemon tries again to read the CIB itself, as it may have become smaller. */
const LARGE_FOR_MS = 600_000;

export type Reports = readonly (readonly [string, ClusterTicketReport])[];

/** The first argument is the command of `geobooth-look`. */
export const pacemakerReports = (look: readonly string[], timeoutMs = LOOK_MS): Report =>
  keptWhileUnchanged(freshReports(look, timeoutMs), timeoutMs / 10);

interface Kept {
  readonly question: string;
  readonly untilMs: number;
  readonly reports: Awaited<ReturnType<Report>>;
}

/**
 * Each member asks every 10 s, and a report on 500 resources takes a second. The root of the CIB has its version, which
 * rises with every change. It is read first, so reports are never older than the version that they are kept for.
 */
function keptWhileUnchanged(fresh: Report, timeoutMs: number): Report {
  let kept: Kept | null = null;
  return async (tickets) => {
    const args = ['--query', '--no-children'];
    const root = await runTool({ program: 'cibadmin', args, timeoutMs });
    if (root.code === null) return fresh(tickets);
    if (root.code !== 0) return unseen(tickets, 'cibadmin --query', root);
    const question = [root.stdout, ...tickets].join('\n');
    if (kept?.question === question && performance.now() < kept.untilMs) return kept.reports;
    const untilMs = performance.now() + 1000 * PLAN_KEPT_S;
    const reports = await fresh(tickets);
    const isSeen = [...reports.values()].every(({ longestStopMs }) => longestStopMs !== undefined);
    kept = isSeen ? { question, untilMs, reports } : null;
    return reports;
  };
}

function freshReports([program = '', ...args]: readonly string[], timeoutMs: number): Report {
  let largeUntilMs = 0;
  const look = async (): ReturnType<typeof readPacemakerSnapshot> => {
    const seen = await readPacemakerSnapshot(CHARACTERS_MAX);
    if (!seen.ok && seen.error.code === TOO_LONG) largeUntilMs = performance.now() + LARGE_FOR_MS;
    return seen;
  };
  return async (tickets) => {
    if (performance.now() >= largeUntilMs) {
      // Made anew, as a plan that was kept already would be kept twice as long.
      const reports = await clusterReports(look)(tickets);
      if (performance.now() >= largeUntilMs) return reports;
    }
    const run = { program, args, timeoutMs, input: JSON.stringify(tickets) };
    const exit = await runTool({ ...run, outputCharactersMax: ANSWER_CHARACTERS_MAX });
    return exit.code === 0
      ? readReports(exit.stdout)
      : unseen(tickets, 'reading its large CIB', exit);
  };
}

/** The answer is not checked, as the program belongs to the same release. */
function readReports(text: string): ReadonlyMap<string, ClusterTicketReport> {
  const reports = JSON.parse(text) as Reports;
  return new Map(reports);
}

function unseen(
  tickets: readonly string[],
  what: string,
  exit: ToolExit,
): ReadonlyMap<string, ClusterTicketReport> {
  const { code, message } = clusterUnreadable(what, exit);
  const report = { resources: [], waitingFor: [], obstacles: [{ code, message }] };
  return new Map(tickets.map((ticket) => [ticket, report]));
}
