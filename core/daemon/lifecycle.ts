/** Runs a daemon from its start to its end: handles signals, notifies systemd, and gives the exit code. */
import { promisify } from 'node:util';
import { problem } from '../base/problem.ts';
import { showAsDaemon } from '../host/process-line.ts';
import { systemdService } from '../host/systemd-notify.ts';
import { installShutdown, processSignals, runSteps, type ShutdownStep } from '../host/shutdown.ts';
import { keepRotating, rotateLog } from '../host/rotate-log.ts';
import { backgroundLogPath } from './process/background.ts';
import { daemonEvents } from './daemon-events.ts';
import { logStart, logTickets } from './daemon-log.ts';
import { limitHeapGrowth } from './process/heap.ts';
import { heedHangUps } from './process/sighup.ts';
import { leaveStep } from './process/leave-host.ts';
import {
  refuseToStart,
  type DaemonRole,
  type Origin,
  lineOf,
  type DaemonSettings,
} from './settings.ts';
import { startDaemon, STEP_MS } from './start-daemon.ts';

/** Makes this process the daemon; resolves with its exit code. */
export async function serve(
  settings: DaemonSettings,
  role: DaemonRole,
  { report, standIn }: Origin,
): Promise<number> {
  showAsDaemon(lineOf(settings));
  limitHeapGrowth();
  const events = daemonEvents(settings, report !== null);
  const { log } = events;
  const messages = standIn?.messages ?? null;
  const service = systemdService({ environment: process.env, log, messages });
  const steps: ShutdownStep[] = [{ name: 'log', boundMs: STEP_MS, run: events.close }];
  const reloadWith = heedHangUps(log);
  const stopped = new Promise<number>((resolve) => {
    const { signals = processSignals } = standIn ?? {};
    installShutdown({ steps: () => steps.toReversed(), log, signals, exit: resolve });
  });
  // The daemon can be stopped even while its start waits for a disk or a cluster that hangs.
  const started = await Promise.race([startDaemon({ settings, role, events, steps }), stopped]);
  if (typeof started === 'number') return refuseToStart(report, [stoppedEarly]);
  if (!started.ok) {
    await runSteps({ steps: () => steps.toReversed(), log });
    return refuseToStart(report, [started.error]);
  }
  const { running, cluster, reloads } = started.value;
  const { member } = running;
  keepRotating(() => rotateLog(backgroundLogPath(settings.stateDir)));
  steps.push({ name: 'leases', boundMs: STEP_MS, run: () => promisify(running.prepareExit)() });
  steps.push(leaveStep({ cluster, member, service }), {
    name: 'systemd',
    boundMs: STEP_MS,
    run: () => {
      service.stopping();
      return service.flush();
    },
  });
  process.on('SIGUSR1', () => {
    logTickets(member, log);
  });
  reloadWith(reloads);
  const name = `${settings.self.role} ${settings.self.address.text}`;
  logStart(log, name, settings);
  service.ready(name);
  service.startWatchdog(() => member.journalFailure === null);
  report?.ready();
  return stopped;
}

const stoppedEarly = problem('stopped-early', 'the daemon was stopped before it was ready');
