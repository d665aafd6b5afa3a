// Commits to MariaDB at both sites all the time, over a network that is never cut. So it also hears what a cut-off holder acknowledges.
import { spawn, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { runOrThrow } from '../support/run-command.ts';
import type { MachineLab } from './lab.ts';
import type { Machine } from './machine.ts';

export interface Commit {
  readonly id: string;
  readonly site: Machine;
  /** Counts the connections. */
  readonly session: number;
  readonly atMs: number;
}

const [PAUSE_MS, RECONNECT_MS] = [500, 3000];

export type Client = ReturnType<typeof startClient>;

export function startClient({ hub, sites }: MachineLab) {
  const commits: Commit[] = [];
  const running = new Map<Machine, ChildProcess>();
  let [sessions, isStopped] = [0, false];
  const lineFor = ({ address }: Machine) => [
    `--net=/proc/${String(hub.pid)}/ns/net`,
    ...'mariadb --no-defaults --batch --unbuffered --skip-column-names --skip-reconnect'.split(' '),
    ...['--connect-timeout=20', '--user=client', `--host=${address}`, 'shop'],
  ];
  const converse = async (site: Machine): Promise<void> => {
    const session = (sessions += 1);
    const child = spawn('nsenter', lineFor(site), { stdio: ['pipe', 'pipe', 'ignore'] });
    running.set(site, child);
    child.stdin.on('error', () => undefined);
    const insert = (): void => {
      const id = `${site.name}-${String(session)}-${String(commits.length)}`;
      child.stdin.write(`INSERT INTO orders VALUES ('${id}'); SELECT '${id}';\n`);
    };
    insert();
    for await (const id of createInterface(child.stdout)) {
      commits.push({ id, site, session, atMs: performance.now() });
      await sleep(PAUSE_MS);
      insert();
    }
  };
  const loops = sites.map(async (site) => {
    while (!isStopped) await converse(site).then(() => sleep(RECONNECT_MS));
  });
  /** A host that is reset closes no connection. */
  const reconnect = (site: Machine) => void running.get(site)?.kill('SIGKILL');
  return {
    commits,
    reconnect,
    /** The acknowledged commits that the database of this site lacks. */
    lostAt: async (site: Machine): Promise<string[]> => {
      const acknowledged = commits.map(({ id }) => id);
      const query = { input: 'SELECT id FROM orders;', timeoutMs: 120_000 };
      const stored = new Set(
        (await runOrThrow('nsenter', lineFor(site), query)).stdout.split('\n'),
      );
      return acknowledged.filter((id) => !stored.has(id));
    },
    /** The commits that a connection has made after a later one at the other site had begun to commit. */
    overlaps: (): string[] =>
      commits.flatMap(({ id, site, session }, index) => {
        const first = commits.findIndex((one) => one.session === session);
        return commits.slice(first, index).some((one) => one.site !== site) ? id : [];
      }),
    stop: async () => {
      isStopped = true;
      sites.forEach(reconnect);
      await Promise.all(loops);
    },
  };
}
