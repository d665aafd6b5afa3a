/** Starts, stops and enables the daemon of this host through systemd or, without systemd, directly. */
import { resolve } from 'node:path';
import { problem, warning, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { runUnitJob, unitOf, type UnitJob } from '../../../client/service/booth-unit.ts';
import { whileWaiting } from '../../terminal/progress.ts';
import { tellErrors, tell, type Terminal } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import {
  END_MS,
  startOwnDaemon,
  stopOwnDaemon,
  runningDaemon,
} from '../../../client/service/start-without-systemd.ts';
import type { Here } from '../../../client/here/here.ts';
import { configNameOf } from '../../../ring/config/config-name.ts';

/** Prints the outcome and resolves with the exit code. */
export async function runJob(what: UnitJob, here: Here, terminal: Terminal): Promise<ExitCode> {
  const unit = unitOf(configNameOf(here.configPath));
  if (!unit.ok) return tellErrors(terminal, [unit.error]);
  const byUnit = runUnitJob(what, unit.value);
  const done =
    byUnit === null
      ? await withoutSystemd(what, here, terminal)
      : byUnit.ok
        ? ok(`${unit.value}: ${doneWords[what]}`)
        : byUnit;
  if (!done.ok) return tellErrors(terminal, [done.error]);
  const left = what === 'stop' ? await stopTheRest(here, terminal) : null;
  if (left !== null) return tellErrors(terminal, [left]);
  const doubt = byUnit?.ok === true ? byUnit.value.doubt : null;
  if (doubt !== null) tellErrors(terminal, [warning('service-of-booth', doubt)]);
  tell(terminal, 'info', done.value);
  terminal.account?.changes.push({ kind: 'service', name: unit.value, state: doneWords[what] });
  return exitCode.success;
}

/** The unit stops only what it has started. Returns why a daemon still runs; null: none does. */
async function stopTheRest(here: Here, terminal: Terminal): Promise<Problem | null> {
  if ((await runningDaemon(here)) === null) return null;
  const stopped = await withoutSystemd('stop', here, terminal);
  if (stopped.ok) tell(terminal, 'info', stopped.value);
  return stopped.ok ? null : stopped.error;
}

const doneWords = {
  start: 'started',
  stop: 'stopped',
  restart: 'restarted',
  enable: 'enabled',
  disable: 'disabled',
} as const satisfies Readonly<Record<UnitJob, string>>;

/** What the init system of a host without systemd has to run. */
export const bootLine = ({ configPath }: Here): string =>
  `boothd daemon -S -c ${resolve(configPath)}`;

async function withoutSystemd(
  what: UnitJob,
  here: Here,
  terminal: Terminal,
): Promise<Result<string, Problem>> {
  const end = { what: 'the daemon to exit', leftMs: END_MS };
  const stop = () => whileWaiting(terminal, end, () => stopOwnDaemon(here));
  if (what === 'start') return startOwnDaemon(here);
  if (what === 'stop') return stop();
  if (what === 'restart') {
    const stopped = await stop();
    return stopped.ok ? startOwnDaemon(here) : stopped;
  }
  const instead =
    what === 'enable'
      ? `let its init system run: ${bootLine(here)}`
      : 'remove the daemon from the configuration of its init system';
  const message = `cannot ${what} the daemon, because this host does not run systemd: ${instead}`;
  return err(problem('init-system-does-not-support-service-instances', message));
}
