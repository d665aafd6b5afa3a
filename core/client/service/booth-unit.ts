/** Controls the systemd unit of a ring's daemon, `booth@NAME`. */
import { closeSync, openSync, readSync } from 'node:fs';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { excerpt } from '../../ring/config/excerpt.ts';
import { askTool, awaitTool, type ToolAnswer } from '../../host/system-tool.ts';
import { readBounded } from '../../host/owned-files.ts';
import { LONGEST_START_MS } from '../../host/systemd-notify.ts';

/** systemd ends a job that hangs. This is longer than its 90 s for a stop, plus all the time that a slow start asks for. */
const JOB_MS = 120_000 + LONGEST_START_MS;
const LOOK_MS = 10_000;

export type UnitJob = 'start' | 'stop' | 'restart' | 'enable' | 'disable';

/** The name of the unit; fails if systemd does not allow the name. */
export function unitOf(name: string): Result<string, Problem> {
  if (name === 'booth' && isArbitratorUnitUsed()) return ok(ARBITRATOR_UNIT);
  if (/^[A-Za-z0-9:_.-]{1,200}$/.test(name)) return ok(`booth@${name}.service`);
  const message = `systemd cannot run a ring named ${excerpt(name)}: use only letters, digits, ":", "_", "." and "-"`;
  return err(problem('booth-unit', message));
}

/** The RPM has this unit too, for hosts on which booth ran under it. */
const ARBITRATOR_UNIT = 'booth-arbitrator.service';

function isArbitratorUnitUsed(): boolean {
  const file = readBounded(`/usr/lib/systemd/system/${ARBITRATOR_UNIT}`, { bytesMax: 1 << 16 });
  if (!file.ok || !Buffer.from(file.value).includes('geobooth')) return false;
  const { isActive, isEnabled } = unitState(ARBITRATOR_UNIT);
  return isActive || isEnabled;
}

const QUIET = ['--no-pager', '--no-ask-password'];

/** null: this host does not run systemd. */
const ofSystemd = (answer: ToolAnswer): ToolAnswer | null =>
  !answer.isInstalled || answer.said.includes('has not been booted with systemd') ? null : answer;

const systemctl = (args: readonly string[], timeoutMs: number): ToolAnswer | null =>
  ofSystemd(askTool('systemctl', [...QUIET, ...args], { timeoutMs }));

const awaitSystemctl = async (args: readonly string[]): Promise<ToolAnswer | null> =>
  ofSystemd(await awaitTool('systemctl', [...QUIET, ...args], { timeoutMs: JOB_MS }));

const CLUSTER = 'pacemaker.service';

/** True if starting the unit would stop a running Pacemaker: booth's own unit file conflicts with it. */
function wouldStopCluster(unit: string): boolean {
  const conflicts = systemctl(['show', '--property=Conflicts', '--value', '--', unit], LOOK_MS);
  return conflicts?.stdout.split(/\s+/).includes(CLUSTER) === true && unitState(CLUSTER).isActive;
}

/**
 * The program of a unit that belongs to booth; null: the unit is ours, or unknown. Booth's daemon is machine code, that of
 * geobooth a script.
 */
function programOfBooth(unit: string): string | null {
  const shown = systemctl(['show', '--property=ExecStart', '--value', '--', unit], LOOK_MS);
  const path = /path=(\S+)/.exec(shown?.stdout ?? '')?.[1];
  if (path === undefined) return null;
  const start = Buffer.alloc(4);
  try {
    const file = openSync(path, 'r');
    readSync(file, start);
    closeSync(file);
  } catch {
    return null;
  }
  return start.toString('latin1') === '\u007fELF' ? path : null;
}

const installOurs = 'install the deb or rpm package of geobooth, which includes its own unit';

/** The unit file of Debian's booth has an invalid alias, so `enable` fails; `add-wants` has the same effect. */
async function systemctlJob(job: UnitJob, unit: string): Promise<ToolAnswer | null> {
  const answer = await awaitSystemctl([job, '--', unit]);
  if (job !== 'enable' || answer === null || !/cannot alias/i.test(answer.said)) return answer;
  return awaitSystemctl(['add-wants', 'multi-user.target', '--', unit]);
}

export interface UnitDone {
  /** Whose daemon this is, if it is not ours. */
  readonly doubt: string | null;
}

/** Starts, stops, restarts, enables or disables the unit; null: this host does not run systemd. */
export async function runUnitJob(
  job: UnitJob,
  unit: string,
): Promise<Result<UnitDone, Problem> | null> {
  const isStarted = job === 'start' || job === 'restart';
  const foreign = isStarted || job === 'enable' ? programOfBooth(unit) : null;
  const owner = `${unit} belongs to booth, not to geobooth: it runs ${foreign ?? ''}`;
  if (foreign !== null && job === 'enable') {
    const message = `not enabled, because ${owner}; ${installOurs}`;
    return err(problem('service-action-failed', message));
  }
  if (isStarted && wouldStopCluster(unit)) {
    const message = `not started, because ${unit} conflicts with ${CLUSTER}: systemd would stop the cluster and all its resources. Let the cluster run the daemon: geo booth create ip ADDRESS`;
    return err(problem('service-action-failed', message));
  }
  const answer = await systemctlJob(job, unit);
  if (answer === null) return null;
  if (answer.code === 0) return ok({ doubt: foreign === null ? null : owner });
  const isUnknown = /not found|does not exist|not loaded|could not be found/i.test(answer.said);
  const hint = isUnknown
    ? '; install the package of geobooth, which has the unit booth@.service'
    : '';
  const message = `systemctl ${job} ${unit}: ${answer.said}${hint}`;
  return err(problem('service-action-failed', message));
}

export interface UnitState {
  readonly isActive: boolean;
  readonly isEnabled: boolean;
}

/** The exit code of `is-enabled` is 0 for a static unit too. */
export const startsAtBoot = (unit: string): boolean =>
  systemctl(['is-enabled', '--', unit], LOOK_MS)?.stdout.trim() === 'enabled';

/** Without systemd the unit is neither active nor enabled. */
export function unitState(unit: string): UnitState {
  const active = systemctl(['is-active', '--', unit], LOOK_MS);
  const isActive =
    active !== null && /^(?:active|activating|deactivating|reloading)$/m.test(active.stdout);
  const enabled = active === null ? null : systemctl(['is-enabled', '--', unit], LOOK_MS);
  return { isActive, isEnabled: enabled?.code === 0 };
}
