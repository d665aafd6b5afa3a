// What Node, the disk and the system take by themselves: no daemon in Node can do with less.
import { execFile, spawnSync } from 'node:child_process';
import { fdatasyncSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import { median } from './measure.ts';
import type { PartContext } from './part.ts';
import { mibIn } from './process-usage.ts';
import { timeCommands } from './time-commands.ts';

/** Rings with so many tickets are measured. */
export const counts = [1, 100, 1000] as const;
export type Count = (typeof counts)[number];
export const RENEWAL_SECONDS = 10;

export interface Floor {
  /** From start to end of a Node that does nothing. */
  readonly nodeStartMs: number;
  /** Private memory of a Node that has loaded its own modules for networks and keys. */
  readonly nodePrivateMib: number;
  readonly processStartMs: number;
  readonly flushMs: number;
  /** Processor time of a Node that does nothing but exchange the messages of so many tickets, in seconds a minute. */
  readonly messagesCpu: ReadonlyMap<Count, number>;
}

const STATUS_WITH_MODULES =
  'require("dgram"), require("https"), fs.readFileSync("/proc/self/status", "utf8")';

/**
 * A renewal sends two datagrams, and two acks arrive; each is authenticated. A holder of any ticket looks at the clock twice a
 * second, as its host may have been suspended. Arguments: renewals a second, seconds to measure.
 */
const MESSAGES = `
const { createHmac } = require('node:crypto');
const authenticate = (bytes) => createHmac('sha1', 'key').update(bytes).digest();
const socket = require('node:dgram').createSocket('udp4', authenticate);
socket.bind(0, '127.0.0.1', () => {
  const send = () => {
    const bytes = Buffer.alloc(150);
    authenticate(bytes);
    socket.send(bytes, socket.address().port, '127.0.0.1');
  };
  const [perSecond, seconds] = process.argv.slice(1).map(Number);
  setInterval(() => (send(), send()), 1000 / perSecond);
  setInterval(() => process.uptime(), 500);
  setTimeout(() => {
    const before = process.cpuUsage();
    setTimeout(() => {
      const { user, system } = process.cpuUsage(before);
      console.log((60 * (user + system)) / 1e6 / seconds);
      process.exit();
    }, 1000 * seconds);
  }, 1000);
});`;

const messagesCpu = async (count: Count, seconds: number): Promise<number> => {
  const args = ['-e', MESSAGES, String(count / RENEWAL_SECONDS), String(seconds)];
  return Number((await promisify(execFile)(process.execPath, args)).stdout);
};

export async function measureFloor(context: PartContext): Promise<Floor> {
  const commands = [
    { name: 'node', argv: [process.execPath, '-e', '0'] },
    { name: 'true', argv: ['/bin/true'] },
  ];
  const { node = [], true: process_ = [] } = await timeCommands(commands, ROUNDS);
  const { stdout } = spawnSync(process.execPath, ['-p', STATUS_WITH_MODULES]);
  const folder = await makeTemporaryDirectory('bench-floor');
  context.onEnd(() => folder.remove());
  const file = openSync(join(folder.path, 'file'), 'w');
  const flushes = Array.from({ length: ROUNDS }, () => {
    const beganAt = performance.now();
    writeSync(file, 'a vote');
    fdatasyncSync(file);
    return performance.now() - beganAt;
  });
  const seconds = context.isQuick ? 5 : 20;
  const messages = counts.map(async (count) => [count, await messagesCpu(count, seconds)] as const);
  return {
    nodeStartMs: median(node),
    nodePrivateMib: mibIn(String(stdout), 'RssAnon'),
    processStartMs: median(process_),
    flushMs: median(flushes),
    messagesCpu: new Map(await Promise.all(messages)),
  };
}

const ROUNDS = 15;
