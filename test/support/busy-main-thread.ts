// Blocks the main thread of a real daemon, as a long computation or an endless loop would.

/**
 * A module for `--require` in NODE_OPTIONS. SIGWINCH blocks the main thread for as long as the file with the suffix `.busy` exists beside it.
 * The file `.blocked` shows that this has begun.
 */
export const BUSY_MODULE = `
const { existsSync, rmSync, writeFileSync } = require('node:fs');
if (require('node:worker_threads').isMainThread)
  process.on('SIGWINCH', () => {
    writeFileSync(__filename + '.blocked', '');
    while (existsSync(__filename + '.busy')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
    rmSync(__filename + '.blocked');
  });
`;

const MODULE = '/run/busy.cjs';

/** A line for a host of a lab, with `BUSY_MODULE` as its input. `command` starts the daemon. */
export const blockable = (command: string): string =>
  `cat >${MODULE} && NODE_OPTIONS=--require=${MODULE} ${command}`;

/** A line for such a host. It fails unless the thread was still blocked at the end. */
export const blockFor = (seconds: number): string =>
  `touch ${MODULE}.busy && eval "$(booth status)" && kill -WINCH "$booth_pid" && sleep ${String(seconds)} && test -e ${MODULE}.blocked && rm ${MODULE}.busy`;
