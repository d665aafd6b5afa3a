// What Node, the disk and the system take by themselves: no daemon in Node can do with less.
import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import { timeBareRing } from './bare-ring.ts';
import { median } from './measure.ts';
import type { PartContext } from './part.ts';
import { mibIn } from './process-usage.ts';
import { timeCommands } from './time-commands.ts';

/** Rings with so many tickets are measured. */
export const counts = [1, 100, 1000] as const;
export type Count = (typeof counts)[number];
export const RENEWAL_SECONDS = 10;
/** Processor time and memory are measured when each ticket has been renewed twice. */
export const SETTLING_MS = 2000 * RENEWAL_SECONDS + 1000;

export interface Floor {
  /** From start to end of a Node that does nothing. */
  readonly nodeStartMs: number;
  /** Private memory of a Node that has loaded its own modules for networks and keys. */
  readonly nodePrivateMib: number;
  /** Of `bare-ring.ts`. */
  readonly changeMs: Readonly<Record<'grant' | 'revoke', number>>;
  /** Processor time of a Node that does nothing but exchange and store the messages of the tickets, in seconds a minute. */
  readonly messagesCpu: number;
}

const STATUS_WITH_MODULES =
  'require("dgram"), require("net"), require("crypto"), fs.readFileSync("/proc/self/status", "utf8")';

/**
 * A renewal sends two datagrams, and two acks arrive; each is authenticated. Those of one moment share a flush before and one
 * after. A holder looks at the clock twice a second, as its host may have been suspended. Every 10 s it asks its
 * cluster, and exchanges reports with two members. Arguments: renewals
 * at one moment, milliseconds between moments, seconds to measure, file.
 */
const MESSAGES = `
const { spawn } = require('node:child_process');
const { createHmac } = require('node:crypto');
const net = require('node:net');
const { json } = require('node:stream/consumers');
const authenticate = (bytes) => createHmac('sha1', 'key').update(bytes).digest();
const socket = require('node:dgram').createSocket('udp4', authenticate);
socket.bind(0, '127.0.0.1', async () => {
  const send = () => {
    const bytes = Buffer.alloc(150);
    authenticate(bytes);
    socket.send(bytes, socket.address().port, '127.0.0.1');
  };
  const [together, everyMs, seconds] = process.argv.slice(1).map(Number);
  const journal = await require('node:fs/promises').open(process.argv[4], 'w');
  const flush = () => journal.write('a promise'.repeat(together)).then(() => journal.datasync());
  setInterval(async () => {
    await flush();
    for (let sent = 0; sent < 2 * together; sent += 1) send();
    await flush();
  }, everyMs);
  setInterval(() => process.uptime(), 500);
  const tickets = Array.from({ length: (together * 10000) / everyMs }, (_, ticket) => ({ ticket, resources: [] }));
  const server = net.createServer((peer) => peer.end(JSON.stringify(tickets))).listen(0, '127.0.0.1');
  const shell = spawn('/bin/sh', ['-c', 'while read -r line; do echo "$line"; done']);
  shell.stdout.resume();
  setInterval(() => {
    shell.stdin.write('tickets\\n');
    for (const peer of [1, 2]) json(net.connect(server.address().port, '127.0.0.1'));
  }, 10000);
  setTimeout(() => {
    const before = process.cpuUsage();
    setTimeout(() => {
      const { user, system } = process.cpuUsage(before);
      console.log((60 * (user + system)) / 1e6 / seconds);
      process.exit();
    }, 1000 * seconds);
  }, ${String(SETTLING_MS)});
});`;

const messagesCpu = async (count: Count, seconds: number, folder: string): Promise<number> => {
  // Tickets that were granted together are renewed together.
  const moments = Math.ceil(count / 50);
  const words = [count / moments, (1000 * RENEWAL_SECONDS) / moments, seconds].map(String);
  const args = ['-e', MESSAGES, ...words, join(folder, 'journal')];
  return Number((await promisify(execFile)(process.execPath, args)).stdout);
};

export async function measureFloor(context: PartContext, count: Count): Promise<Floor> {
  const commands = [{ name: 'node', argv: [process.execPath, '-e', '0'] }];
  const { node = [] } = await timeCommands(commands, ROUNDS);
  const { stdout } = spawnSync(process.execPath, ['-p', STATUS_WITH_MODULES]);
  const folder = await makeTemporaryDirectory('bench-floor');
  context.onEnd(() => folder.remove());
  return {
    nodeStartMs: median(node),
    nodePrivateMib: mibIn(String(stdout), 'RssAnon'),
    changeMs: await timeBareRing(folder.path, ROUNDS),
    messagesCpu: await messagesCpu(count, context.isQuick ? 10 : 30, folder.path),
  };
}

const ROUNDS = 15;
