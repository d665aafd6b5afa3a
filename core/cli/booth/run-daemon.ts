/** Runs `boothd daemon`: this process becomes the daemon, or starts it in another process. */
import { ok } from '../../base/problem.ts';
import type { MemberRole } from '../../base/role.ts';
import { takeReadyReport } from '../../daemon/process/daemonize.ts';
import { takeStandIn } from '../../daemon/process/stand-in.ts';
import type { StartDaemon } from '../../daemon/process/daemon-process.ts';
import { commandHelp } from '../terminal/command-tree.ts';
import { boothdProgram } from './booth-commands.ts';
import { readDaemonLine, readSettings } from './daemon-arguments.ts';
import { commit, versionLine } from '../../base/version.ts';
import { runInBackground } from '../../daemon/process/background.ts';
import { runInForeground } from '../../daemon/process/foreground.ts';
import {
  refuseToStart,
  type DaemonRole,
  lineOf,
  type DaemonSettings,
} from '../../daemon/settings.ts';

/**
 * Resolves with the exit code: when the daemon ends or, for a daemon in the background, when it is ready. `known`: what
 * `boothd` has read already for these arguments.
 */
export async function runDaemon(
  argv: readonly string[],
  role: DaemonRole,
  known?: DaemonSettings,
): Promise<number> {
  const report = takeReadyReport(process.env);
  const standIn = takeStandIn(process.env);
  const request = readDaemonLine(argv);
  if (request.ok && typeof request.value === 'string') {
    process.stdout.write(textAsked(request.value, role.role));
    return 0;
  }
  const settings = known === undefined ? await readSettings(argv, role.role) : ok(known);
  if (!settings.ok) return refuseToStart(report, settings.error);
  if (report === null && standIn === null) {
    const start = (await role.findStarter?.(settings.value)) ?? null;
    if (!settings.value.flags.isForeground) return beginInBackground(settings.value, start);
    if (start !== null) return runInForeground(start, lineOf(settings.value));
  }
  // Loaded late, so that a process that only starts the daemon stays small.
  const { serve } = await import('../../daemon/lifecycle.ts');
  return serve(settings.value, role, { report, standIn });
}

async function beginInBackground(
  settings: DaemonSettings,
  start: StartDaemon | null,
): Promise<number> {
  const begun = await runInBackground(settings, start);
  if (begun.ok) return 0;
  // The message is the child's output: it is printed without another prefix.
  if (begun.error.code !== 'daemon-failed') return refuseToStart(null, [begun.error]);
  process.stderr.write(`${begun.error.message}\n`);
  return 1;
}

function textAsked(asked: 'help' | 'version', role: MemberRole): string {
  if (asked === 'version') return versionLine(`geobooth-${role}`, commit);
  const more = role === 'arbitrator' ? (['--rings'] as const) : [];
  return boothdProgram.commands
    .filter(({ name }) => name.startsWith('daemon|'))
    .map((command) => ({ ...command, flags: [...command.flags, ...more] }))
    .map((command) => commandHelp(boothdProgram, command))
    .join('');
}
