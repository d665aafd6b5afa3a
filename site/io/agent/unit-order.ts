/**
 * Has systemd stop the units that this cluster runs only after this daemon, so that the daemon can stop them in the order
 * of the cluster when the host shuts down. Without that, systemd stops all units at once.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const FILE = '50-geobooth.conf';

/** Each unit is ordered once. */
const ordered = new Set<string>();

/**
 * `folder`: where systemd reads units. True if it must read them again. Never rejects: without the order, only a shutdown
 * is less orderly.
 */
export async function orderAfterDaemon(
  unit: string,
  folder: string,
  cgroups = '/proc/self/cgroup',
): Promise<boolean> {
  if (ordered.has(unit)) return false;
  ordered.add(unit);
  try {
    const own = unitIn(await readFile(cgroups, 'utf8'));
    if (own === null) return false;
    const place = join(folder, `${unit}.d`);
    const text = `# Written by geobooth: its daemon stops this unit when the host shuts down.\n[Unit]\nBefore=${own}\n`;
    const before = await readFile(join(place, FILE), 'utf8').catch(() => '');
    if (before === text) return false;
    await mkdir(place, { recursive: true });
    await writeFile(join(place, FILE), text);
    return true;
  } catch {
    return false;
  }
}

let isHostStopping = false;

/** Call it when the host shuts down, before resources are stopped. */
export const noteHostShutdown = (): void => {
  isHostStopping = true;
};

/** During a shutdown systemd has ordered the stop of each unit already, and would let it wait for the end of this daemon. */
export const stopWords = (): readonly string[] =>
  isHostStopping ? ['stop', '--job-mode=ignore-dependencies'] : ['stop'];

/** The systemd service of a process, from its control groups; null: it runs in none. */
const unitIn = (cgroups: string): string | null =>
  /^\d+:(?:name=systemd)?:.*?\/([^/\n]+\.service)$/m.exec(cgroups)?.[1] ?? null;
