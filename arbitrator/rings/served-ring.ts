/** One ring of an arbitrator that serves many: its member, its journal and its report. It has no history and no HTTP interface. */
import { type Problem, ok, type Result } from '../../core/base/problem.ts';
import { levelOf, logProblem } from '../../core/daemon/daemon-log.ts';
import { configuredHandlers } from '../../core/daemon/handler/configured-handlers.ts';
import { configFiles } from '../../core/daemon/http/config-files.ts';
import { openMemory } from '../../core/daemon/journal/restore-state.ts';
import type { Sockets } from '../../core/daemon/network/sockets.ts';
import { type ActiveConfig, activate } from '../../core/daemon/reload/active-config.ts';
import { reloadObstacles } from '../../core/daemon/reload/compare-settings.ts';
import { openRevisionBook } from '../../core/daemon/reload/revision-book.ts';
import {
  NO_HANDLERS,
  type OwnReportOptions,
  ownReport,
} from '../../core/daemon/reports/own-report.ts';
import { type ReportQueue, reportQueue } from '../../core/daemon/reports/report-queue.ts';
import type { RunningMember } from '../../core/daemon/run-member.ts';
import type { DaemonSettings } from '../../core/daemon/settings.ts';
import { keepAddresses } from '../../core/daemon/start-daemon.ts';
import { startMember } from '../../core/daemon/start-member.ts';
import { bootClock, withOwnAlarm } from '../../core/host/boot-clock.ts';
import { defer } from '../../core/host/defer.ts';
import { formerKey } from '../../core/ring/member/key-rotation.ts';
import type { Log } from '../../core/ring/member/ports.ts';
import { reportText } from '../../core/ring/report/own-report.ts';
import type { RoutedRing } from './router.ts';

export interface ServedRing extends RoutedRing {
  readonly running: RunningMember;
  readonly settings: () => DaemonSettings;
  /** Returns why the ring keeps its previous settings; empty: the new ones are in force. */
  readonly reload: (next: DaemonSettings) => Promise<readonly Problem[]>;
  readonly close: () => Promise<void>;
}

/** Every line names its ring. `isVerbose`: debug events are passed on too. */
export const ringLog = (log: Log, name: string, isVerbose = (): boolean => false): Log => ({
  write: (event) => {
    if (event.level === 'debug' && !isVerbose()) return;
    const fields = { ring: name, ...event.fields };
    log.write({ ...event, message: `ring ${name}: ${event.message}`, fields });
  },
});

const time = bootClock();

export async function startRing(
  name: string,
  settings: DaemonSettings,
  { datagrams, clients }: Sockets,
  shared: Log,
): Promise<Result<ServedRing, Problem>> {
  const active: ActiveConfig = { current: settings, undo: null };
  const log = ringLog(shared, name, () => levelOf(active.current) === 'debug');
  const memory = await openMemory(settings.stateDir, 'arbitrator');
  if (!memory.ok) return memory;
  for (const found of [...settings.warnings, ...memory.value.findings]) logProblem(log, found);
  const clock = withOwnAlarm(time);
  const [report, { handlers }] = [reportQueue({ clock, defer }), configuredHandlers(settings)];
  const ports = { clock, datagrams, clients, handlers, report, log };
  const known = { memory: memory.value, cluster: null, servesSince: clock.now() };
  const started = await startMember({ settings, ...known, ports });
  if (!started.ok) {
    await memory.value.close();
    return started;
  }
  const { running } = started.value;
  const { member } = running;
  const onChange = (next: DaemonSettings): void => void keepAddresses(next, log);
  onChange(settings);
  answerReports(report, active, { member, clock });
  return ok({
    name,
    running,
    settings: () => active.current,
    keys: () => [member.setup.key, formerKey(member, clock.now())].filter((key) => key !== null),
    peers: () => member.peers.keys(),
    tickets: () => member.tickets.size,
    reload: async (next) => {
      const obstacles = reloadObstacles(active.current, next, running);
      return obstacles.length > 0
        ? obstacles
        : activate(next, active, { running, clock, log, onChange });
    },
    close: async () => {
      await started.value.close();
      await memory.value.close();
    },
  });
}

/** The sites need this member's report to say whether a failover would work. */
function answerReports(
  queue: ReportQueue,
  active: ActiveConfig,
  own: Pick<OwnReportOptions, 'member' | 'clock'>,
): void {
  const { config, self, stateDir } = active.current;
  const inForce = (): Uint8Array => active.current.configBytes;
  const options = {
    ...own,
    config: configFiles(config, self, inForce, openRevisionBook(stateDir)),
    local: () => active.current.local,
    cluster: null,
    handlerResults: () => NO_HANDLERS,
    moves: () => [],
    webhookTrouble: () => null,
  };
  queue.open(async () => {
    const report = await ownReport({ ...options, settings: active.current }, []);
    return () => reportText(report);
  });
}
