// Programs for tests of the guard: the guard itself, and a daemon that can be killed.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BackgroundProcess } from '../../support/background-process.ts';
import { bundle, bundleGuard } from '../io/bundle.ts';
import { linesOf } from '../io/embedded-site.ts';

/** A lease whose end a test can wait for, and which a daemon still renews in time on a busy machine. */
export const SHORT_LEASE_MS = 4000;

export interface GuardPrograms {
  readonly guardProgram: string;
  /**
   * Takes ticket T, prints `all started`, and renews the lease until it is killed. Arguments: folder, program of the guard,
   * length of the lease in ms, and further options of the site as JSON.
   */
  readonly daemonProgram: string;
}

/** Builds both into the folder. */
export const buildGuardPrograms = async (folder: string): Promise<GuardPrograms> => ({
  guardProgram: await bundleGuard(folder),
  daemonProgram: await bundle(
    folder,
    'daemon-program',
    `import { commit, grantOf, open, roles } from '../io/embedded-site.ts';
     const [folder, guardProgram, leaseMs, more] = process.argv.slice(2);
     void (async () => {
       const cluster = await open({ folder, guardProgram, ...JSON.parse(more) });
       cluster.onChange(() => {
         if (roles(cluster).every((one) => one.endsWith('started'))) console.log('all started');
       });
       for (;;) {
         await commit(cluster, grantOf('T', Number(leaseMs)));
         await new Promise((resolve) => setTimeout(resolve, 500));
       }
     })();`,
  ),
});

/** Kills only the daemon; its guard and resources keep running. */
export const killAlone = (started: BackgroundProcess): Promise<unknown> => {
  started.signal('SIGKILL');
  return started.ended;
};

/** The pid of the newest guard of a site, from its log. */
export function newestGuardOf(folder: string): number | null {
  const greeting = linesOf(join(folder, 'state/guard.log')).findLast((line) =>
    line.includes(' listens on '),
  );
  return greeting === undefined ? null : Number(/process ([0-9]+) /.exec(greeting)?.[1]);
}

export const isGuard = (pid: number): boolean => {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').startsWith('geobooth-guard');
  } catch {
    return false;
  }
};
