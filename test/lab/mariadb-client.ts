// Commits to MariaDB at several addresses all the time, so it also hears what a server that is cut off acknowledges.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Host } from './host.ts';
import { ledgerOf, type Ledger, type Write } from './writes.ts';

export interface ClientPlan {
  /** Where the client runs. It must keep its power. */
  readonly host: Host;
  readonly addresses: readonly string[];
  /** Between two commits. */
  readonly pauseMs: number;
  /** A connection is given up after so long without an answer, because a host without power closes none. */
  readonly answerMs: number;
  /** How long `nextCommit` waits. */
  readonly timeoutMs: number;
}

export interface MariadbClient extends Ledger {
  /** The acknowledged commits that the server at this address lacks. */
  lostAt(address: string): Promise<readonly Write[]>;
  stop(this: void): Promise<void>;
}

const RECONNECT_MS = 1000;
const TABLE = `create database if not exists shop;
create table if not exists shop.orders (id varchar(64) primary key);\n`;

const clientOf = (address: string): string[] => [
  ...'mariadb --no-defaults --batch --unbuffered --skip-column-names --skip-reconnect'.split(' '),
  ...['--user=client', `--host=${address}`],
];

/** MariaDB has no timelines, so each connection counts as a new one from its first commit. */
export function startMariadbClient(plan: ClientPlan): MariadbClient {
  const writes: Write[] = [];
  const stopping = new AbortController();
  let [timelines, ids] = [0, 0];

  async function converse(address: string): Promise<void> {
    // Only the network is that of the host, so that a signal reaches the client itself.
    const network = `--net=/proc/${String(plan.host.running().pid)}/ns/net`;
    const child = spawn('nsenter', [network, ...clientOf(address)], {
      stdio: ['pipe', 'pipe', 'ignore'],
      signal: stopping.signal,
      killSignal: 'SIGKILL',
    });
    for (const emitter of [child, child.stdin]) emitter.on('error', () => undefined);
    const answers = createInterface(child.stdout)[Symbol.asyncIterator]();
    child.stdin.write(TABLE);
    for (let timeline = 0; ; await sleep(plan.pauseMs)) {
      const [id, startMs] = [String((ids += 1)), Date.now()];
      const limit = setTimeout(() => child.kill('SIGKILL'), plan.answerMs);
      child.stdin.write(`insert into shop.orders values ('${id}'); select '${id}';\n`);
      const { value } = await answers.next();
      clearTimeout(limit);
      if (value !== id) return;
      timeline ||= timelines += 1;
      writes.push({ kind: 'commit', address, id, timeline, startMs, endMs: Date.now() });
    }
  }

  const loops = plan.addresses.map(async (address) => {
    while (!stopping.signal.aborted) await converse(address).then(() => sleep(RECONNECT_MS));
  });
  const ledger = ledgerOf(() => writes, plan.timeoutMs);
  return {
    ...ledger,
    lostAt: (address) =>
      ledger.lost(() => plan.host.say(clientOf(address).join(' '), 'select id from shop.orders')),
    stop: async () => {
      stopping.abort();
      await Promise.all(loops);
    },
  };
}
