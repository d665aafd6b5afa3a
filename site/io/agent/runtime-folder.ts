/** Where a daemon keeps files in the runtime directory of the agents, which several rings share. */
import { createHash } from 'node:crypto';
import { join } from 'node:path';

/** The mode that the package resource-agents gives to that directory. */
export const RUNTIME_MODE = 0o1755;

export const runtimeFolderOf = (stateDir: string, runtime: string): string =>
  join(runtime, `geobooth-${createHash('sha256').update(stateDir).digest('hex').slice(0, 16)}`);
