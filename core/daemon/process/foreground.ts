/** Runs the daemon in the foreground although another process must be its parent. */
import { standInFor } from './stand-in.ts';
import type { StartDaemon } from './daemon-process.ts';

/** Resolves with the exit code of the daemon. `line`: its line in the process table. */
export const runInForeground = (start: StartDaemon, line: string): Promise<number> =>
  standInFor({ command: process.argv.slice(1), name: line, environment: process.env }, start);
