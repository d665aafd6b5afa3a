/** The program geobooth-arbitrator: the daemon of a member that has no cluster and only votes. */
import { runDaemon } from '../core/cli/booth/run-daemon.ts';
import { isProgram } from '../core/daemon/process/program.ts';
import { type DaemonRole, type DaemonSettings, refuseToStart } from '../core/daemon/settings.ts';
import { ok } from '../core/base/problem.ts';
import { readDaemonLine } from '../core/cli/booth/daemon-arguments.ts';
import type { FlagName } from '../core/cli/terminal/options.ts';
import { readLine } from '../core/cli/terminal/read-line.ts';

const role: DaemonRole = {
  role: 'arbitrator',
  leaseThread: 'arbitrator-leases.cjs',
  openCluster: () => Promise.resolve(ok(null)),
};

const ringsFlags: readonly FlagName[] = [
  '--rings',
  '-S',
  '-D',
  '--self',
  '--state-dir',
  '--listen',
  '--api-listen',
  '--log-format',
];

/** Runs the arbitrator with the arguments of `boothd daemon`, or with `--rings`; resolves with the exit code. */
export async function main(argv: readonly string[], known?: DaemonSettings): Promise<number> {
  const line = readLine(argv);
  const folder = line.ok ? line.value.flags.get('--rings') : undefined;
  if (folder === undefined) return runDaemon(argv, role, known);
  const request = readDaemonLine(argv, ringsFlags);
  if (!request.ok) return refuseToStart(null, [request.error]);
  if (typeof request.value === 'string') return runDaemon(argv, role, known);
  return (await import('./rings/serve-rings.ts')).serveRings(folder, request.value);
}

if (isProgram('geobooth-arbitrator')) {
  void main(process.argv.slice(2)).then((code) => {
    process.exit(code);
  });
}
