/** Runs `geobooth-arbitrator --rings FOLDER` from its start to its end, always in the foreground. */
import { join, resolve } from 'node:path';
import { problem, type Problem } from '../../core/base/problem.ts';
import { commit, version } from '../../core/base/version.ts';
import { STATE_ROOT } from '../../core/client/here/state-dir.ts';
import { logProblem, logTickets, logWarning } from '../../core/daemon/daemon-log.ts';
import { type DaemonArguments, localFlags, refuseToStart } from '../../core/daemon/settings.ts';
import { makeFolder } from '../../core/host/atomic-file.ts';
import { errnoText } from '../../core/host/errno.ts';
import { createLogger } from '../../core/host/logger.ts';
import { installShutdown, runSteps, type ShutdownStep } from '../../core/host/shutdown.ts';
import { systemdService } from '../../core/host/systemd-notify.ts';
import { mergeLocalConfig } from '../../core/ring/config/local-config.ts';
import type { Log } from '../../core/ring/member/ports.ts';
import { type RingFolder, ringFolder } from './ring-folder.ts';
import { serveMetrics } from './ring-metrics.ts';
import { ringLog } from './served-ring.ts';

const STEP_MS = 30_000;
/** No ring has a name that begins with a dot. */
const OWN_STATE = '.rings';
/** The metrics need no token, and name every ring. */
const METRICS_ADDRESS = '127.0.0.1';

/** Resolves with the exit code. */
export async function serveRings(path: string, flags: DaemonArguments): Promise<number> {
  const { settings, problems } = localFlags(flags);
  const ownState = join(flags.stateDir ?? STATE_ROOT, OWN_STATE);
  const obstacles = problems.length > 0 ? problems : await makeOwnState(ownState);
  if (obstacles.length > 0) return refuseToStart(null, obstacles);
  // Each ring filters its own debug events.
  const log = createLogger({ format: flags.logFormat ?? 'auto', level: 'debug', member: 'rings' });
  const service = systemdService({ environment: process.env, log });
  const folder = ringFolder(resolve(path), flags, log);
  const steps: ShutdownStep[] = [
    { name: 'rings', boundMs: STEP_MS, run: folder.close },
    { name: 'log', boundMs: STEP_MS, run: log.close },
  ];
  const stopped = new Promise<number>((exit) => installShutdown({ steps: () => steps, log, exit }));
  const first = folder.read();
  readAgainOnHangUp(folder, first, log);
  // Without a listener, this signal would open Node's debugger.
  process.on('SIGUSR1', () => {
    for (const [name, { running }] of folder.rings) logTickets(running.member, ringLog(log, name));
  });
  // A folder without rings must not end the process.
  setInterval(() => undefined, STEP_MS);
  const read = await Promise.race([first, stopped]);
  if (typeof read === 'number') return read;
  if (!read.ok || (folder.rings.size === 0 && folder.refused.size > 0)) {
    await runSteps({ steps: () => steps, log });
    return refuseToStart(null, [read.ok ? noRing(path) : read.error]);
  }
  const { apiListen } = mergeLocalConfig(settings, {});
  if (apiListen !== null) {
    const place = { address: apiListen.address ?? METRICS_ADDRESS, port: apiListen.port };
    const served = await serveMetrics(folder, place, ownState);
    if (served.ok) steps.unshift({ name: 'api', boundMs: STEP_MS, run: served.value.close });
    else logWarning(log, served.error);
  }
  const message = `the arbitrator has started: geobooth ${version}, ${countsOf(folder)}`;
  log.write({ level: 'info', event: 'started', message, fields: { version, commit } });
  service.ready(countsOf(folder));
  service.startWatchdog(() => true);
  return stopped;
}

const makeOwnState = (path: string): Promise<readonly Problem[]> =>
  makeFolder(path, 0o700).then(
    () => [],
    (thrown: unknown) => [
      problem(
        'state-directory-unusable',
        `cannot create ${path}: ${errnoText(thrown)}; choose a folder that this user can write with --state-dir`,
      ),
    ],
  );

const noRing = (path: string): Problem =>
  problem('daemon-not-started', `none of the rings in ${path} can be served; the log says why`);

const countsOf = ({ rings, refused }: RingFolder): string =>
  `rings served: ${String(rings.size)}, files refused: ${String(refused.size)}`;

/** Signals that arrive during a reading cause one more. */
function readAgainOnHangUp(folder: RingFolder, first: Promise<unknown>, log: Log): void {
  let last = first;
  let isWaiting = false;
  process.on('SIGHUP', () => {
    if (isWaiting) return;
    isWaiting = true;
    last = last.then(async () => {
      isWaiting = false;
      const read = await folder.read();
      if (!read.ok) return logProblem(log, read.error);
      const message = `the folder was read again; ${countsOf(folder)}`;
      log.write({ level: 'info', event: 'rings-reloaded', message, fields: {} });
    });
  });
}
