/**
 * Opens the HTTP interface of a daemon, its reports and its moves, once the member runs. Reports what cannot
 * be opened and continues without it: the member still votes and renews.
 */
import { join } from 'node:path';
import { problem, type Problem } from '../base/problem.ts';
import { nodeFiles } from '../host/node-files.ts';
import type { Log } from '../ring/member/ports.ts';
import type { Tally } from '../ring/metrics/tally.ts';
import { reportText } from '../ring/view/own-report.ts';
import { ringChanges } from './grant/grant-and-revoke.ts';
import { historyReader } from './history/read-history.ts';
import { askToLeave } from './http/host-claim.ts';
import type { EventFeed } from './http/event-feed.ts';
import type { ApiWorld, Moves } from './http/world.ts';
import { reportedMove } from './move/describe-move.ts';
import { lateReports } from './reports/lazy-reports.ts';
import { liveSettings } from './live-settings.ts';
import { programFolder } from './process/program.ts';
import type { Reloading } from './reload/reload.ts';
import type { ReportQueue } from './reports/report-queue.ts';
import type { RingReports, RingReportsOptions } from './reports/ring-reports.ts';
import { serveHttp } from './http/serve-http.ts';
import type { DaemonSettings } from './settings.ts';
import { startMoves } from './move/start-moves.ts';

export interface ControlPlane {
  readonly close: () => Promise<void>;
}

export interface ControlPlaneOptions extends Omit<
  RingReportsOptions,
  'settings' | 'config' | 'moves' | 'local'
> {
  readonly settings: DaemonSettings;
  readonly reloading: Reloading;
  readonly log: Log;
  readonly events: EventFeed;
  readonly tally: Tally;
  /** Queue for requests of other members for this member's report. */
  readonly reportRequests: ReportQueue;
  readonly onFinding: (found: Problem) => void;
}

/** Never rejects because something cannot be opened. */
export async function openControlPlane(options: ControlPlaneOptions): Promise<ControlPlane> {
  const { settings, reloading, member, events, clock, log, onFinding } = options;
  const { stateDir, self } = settings;
  let underWay: Moves['underWay'] = () => [];
  const reports = openReports(options, () =>
    underWay().map((move) => reportedMove(move, clock.epochMs())),
  );
  const live = liveSettings(settings, member, clock);
  const started = await startMoves({ settings: live, member, clock, log, reloading, reports });
  const { moves, drills } = started;
  ({ underWay } = moves);
  const claim = await askToLeave(stateDir);
  const epochMs = (): number => clock.epochMs();
  const server = self.address.text;
  const { apiListen, trustedProxies } = settings.local;
  const served = await serveHttp(
    { stateDir, server, place: httpsPlace(settings), trustedProxies, epochMs, log, onFinding },
    (own): ApiWorld => ({
      ...own,
      member,
      moment: () => ({ now: clock.now(), epochMs: clock.epochMs() }),
      changes: ringChanges(live, log, epochMs),
      reports: reports.all,
      config: reloading.files,
      reloading,
      moves,
      drills,
      events,
      tally: options.tally,
      history: historyReader(nodeFiles, stateDir),
      place: apiListen === null ? null : { ...apiListen, address: apiListen.address ?? server },
      pageFolder: join(programFolder(), 'page'),
      cluster: options.cluster?.answer,
    }),
  );
  return {
    close: async () => {
      started.close();
      events.close();
      reports.close();
      await served.close();
      claim.release();
    },
  };
}

/** Also answers other members' requests for the report of this one. */
function openReports(
  options: ControlPlaneOptions,
  moves: RingReportsOptions['moves'],
): RingReports {
  const { reloading, reportRequests, askers, onFinding } = options;
  const reports = lateReports(
    { ...options, config: reloading.files, local: reloading.local, moves },
    (thrown) => {
      const message = `this member cannot report its state, so status and explain lack it: ${String(thrown)}`;
      onFinding(problem('reports-not-loaded', message));
    },
  );
  reportRequests.open(async () => {
    const report = await reports.own();
    return (from) => reportText(report, from === null ? [] : askers.from(from));
  });
  return reports;
}

function httpsPlace({ local: { apiListen }, listenAddress }: DaemonSettings) {
  if (apiListen === null) return null;
  return { address: apiListen.address ?? listenAddress, port: apiListen.port };
}
