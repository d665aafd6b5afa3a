/** Runs the self-fence command, the last resort if resources of a lost ticket cannot be stopped (R14). */
import { spawn } from 'node:child_process';
import { errnoText } from '../../../core/host/errno.ts';
import type { AgentFolders } from '../../../core/host/agent-folders.ts';

export interface Fencing {
  readonly ticket: string;
  /** Program and arguments; null: none is configured. */
  readonly selfFence: readonly string[] | null;
  readonly folders: Pick<AgentFolders, 'path'>;
  readonly log: (message: string) => void;
}

export interface SelfFence {
  readonly isStarted: boolean;
  /** Why the host still runs; null: the command reported success, or none is configured. */
  readonly failure: Promise<string | null>;
}

/** Starts the configured command, which is expected to take the host down. */
export function runSelfFence(work: Fencing, failed: readonly string[]): SelfFence {
  const [program, ...args] = work.selfFence ?? [];
  const left = failed.join(', ');
  if (program === undefined) {
    work.log(
      `${left} may still run although ticket ${work.ticket} is lost, and no self-fence command is configured; stop ${left} by hand`,
    );
    return { isStarted: false, failure: Promise.resolve(null) };
  }
  work.log(
    `${left} may still run although ticket ${work.ticket} is lost; running the self-fence command ${program}`,
  );
  let isStarted = false;
  const failure = new Promise<string | null>((resolve) => {
    const notRun = (thrown: unknown): void => {
      const why = errnoText(thrown);
      work.log(`the self-fence command cannot be run: ${why}; stop ${left} by hand`);
      resolve(`${program} cannot be run: ${why}`);
    };
    try {
      const child = spawn(program, args, {
        cwd: '/',
        detached: true,
        stdio: 'ignore',
        env: { PATH: work.folders.path, GEOBOOTH_TICKET: work.ticket, GEOBOOTH_RESOURCES: left },
      });
      isStarted = child.pid !== undefined;
      child.on('error', notRun);
      child.on('exit', (code, signal) => {
        if (code === 0) return resolve(null);
        const how = signal ?? `exit code ${String(code)}`;
        work.log(`the self-fence command failed (${how}); stop ${left} by hand`);
        resolve(`${program} failed: ${how}`);
      });
    } catch (thrown) {
      notRun(thrown);
    }
  });
  return { isStarted, failure };
}
