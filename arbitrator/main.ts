/** The program geobooth-arbitrator: the daemon of a member that has no cluster and only votes. */
import { runDaemon } from '../core/cli/booth/run-daemon.ts';
import { isProgram } from '../core/daemon/process/program.ts';
import type { DaemonSettings } from '../core/daemon/settings.ts';
import { ok } from '../core/base/problem.ts';

/** Runs the arbitrator with the arguments of `boothd daemon`; resolves with the exit code. */
export const main = (argv: readonly string[], known?: DaemonSettings): Promise<number> =>
  runDaemon(argv, { role: 'arbitrator', openCluster: () => Promise.resolve(ok(null)) }, known);

if (isProgram('geobooth-arbitrator')) {
  void main(process.argv.slice(2)).then((code) => {
    process.exit(code);
  });
}
