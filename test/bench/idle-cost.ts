// The processor time that managing an idle database costs, at all members together.
import { setTimeout as sleep } from 'node:timers/promises';
import { hostNames } from '../interop/chapter/hosts.ts';
import type { DatabaseHosts } from '../interop/postgres/database-hosts.ts';

const TICKS_PER_SEC = 100;

/** Of all processes except PostgreSQL's own, together with the programs that they have run. */
async function ticksAt(hosts: DatabaseHosts): Promise<number> {
  const lists = await Promise.all(
    hostNames.map((host) => hosts.say(host, 'cat /proc/[0-9]*/stat 2>/dev/null; true')),
  );
  return lists
    .flatMap((list) => list.split('\n'))
    .filter((line) => !line.includes('(postgres)'))
    .flatMap((line) =>
      line
        .replace(/^.*\) /, '')
        .split(' ')
        .slice(11, 15),
    )
    .reduce((sum, ticks) => sum + Number(ticks), 0);
}

export async function idleSecsPerMinute(hosts: DatabaseHosts, minutes: number): Promise<number> {
  const before = await ticksAt(hosts);
  await sleep(60_000 * minutes);
  return ((await ticksAt(hosts)) - before) / TICKS_PER_SEC / minutes;
}
