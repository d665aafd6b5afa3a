/** Protects the server from the OOM killer, and Pacemaker from what systemd does after that has killed a backend. */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { unitOf } from '../../../io/kill/find-processes.ts';
import { reasonOf } from '../server/failure.ts';
import { processFile } from '../server/server.ts';

/** The value of Debian's unit for PostgreSQL. */
const OOM_SCORE = '-900';
const RELOAD_MS = 60_000;
const TEXT =
  '# Written by geobooth: PostgreSQL runs in this unit, which must not stop if the kernel kills one backend.\n[Service]\nOOMPolicy=continue\n';

/** Never rejects. */
export async function protectFromOomKiller(say: (text: string) => void): Promise<void> {
  try {
    writeFileSync('/proc/self/oom_score_adj', OOM_SCORE);
  } catch {
    say('this host allows no protection from the OOM killer');
  }
  const unit = unitOf(processFile(process.pid, 'cgroup'), processFile(1, 'cgroup'));
  await keepPacemakerRunning(unit, '/run/systemd/system', () =>
    promisify(execFile)('systemctl', ['daemon-reload'], { timeout: RELOAD_MS }),
  ).catch((thrown: unknown) =>
    say(`cannot set OOMPolicy=continue for ${unit ?? ''}: ${reasonOf(thrown)}`),
  );
}

/** By default, systemd stops a whole unit if the kernel kills one of its processes. The name lets an operator's own drop-in win. */
export async function keepPacemakerRunning(
  unit: string | undefined,
  folder: string,
  reload: () => Promise<unknown>,
): Promise<void> {
  if (unit !== 'pacemaker.service' && unit !== 'pacemaker_remote.service') return;
  const path = join(folder, `${unit}.d`, '00-geobooth-oom.conf');
  if (existsSync(path)) return;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, TEXT);
  await reload().catch((thrown: unknown) => {
    // The next keeper tries again.
    rmSync(path, { force: true });
    throw thrown;
  });
}
