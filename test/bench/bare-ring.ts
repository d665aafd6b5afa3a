// Three Nodes that do only what a grant and a revoke wait for: messages, flushes and programs. They know no ticket.
// Programs are started as geobooth does it, because Node's own way takes longer.
import { fork, type ChildProcess } from 'node:child_process';
import { createHmac } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { open } from 'node:fs/promises';
import { connect, createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { runTool } from '../../site/io/pacemaker/tool.ts';
import { distDirectory } from '../support/machine.ts';
import { writeInstantCluster } from './instant-cluster.ts';
import { median, timeOf } from './measure.ts';

/** The argument that makes this program such a member. */
export const bareWord = 'bare-member';
const HOST = '127.0.0.1';

/** Medians in milliseconds. */
export async function timeBareRing(
  folder: string,
  rounds: number,
): Promise<Readonly<Record<'grant' | 'revoke', number>>> {
  await writeInstantCluster(join(folder, 'crm_ticket'), folder);
  const members: ChildProcess[] = [];
  const start = async (...words: readonly string[]): Promise<string> => {
    const member = fork(join(distDirectory, 'bench'), [bareWord, folder, ...words]);
    members.push(member);
    const [port]: unknown[] = await once(member, 'message');
    return String(port);
  };
  try {
    const port = await start('site1', await start('site2'), await start('arbitrator'));
    const ask = (request: string): Promise<unknown> =>
      once(connect(Number(port), HOST).end(signed(request)).resume(), 'close');
    const [grant, revoke]: [number[], number[]] = [[], []];
    for (let round = 0; round < rounds; round += 1) {
      grant.push(await timeOf(() => ask('grant')));
      revoke.push(await timeOf(() => ask('revoke').then(() => ask('list'))));
    }
    return { grant: median(grant), revoke: median(revoke) };
  } finally {
    for (const member of members) member.kill();
  }
}

const signed = (text: string): string =>
  `${text} ${createHmac('sha1', 'key').update(text).digest('hex')}`;

const textOf = (bytes: Buffer): string => signed(String(bytes).split(' ')[0] ?? '').slice(0, -41);

/** A site has its cluster store a change, and asks what it has stored. */
async function commitAt(folder: string, site: string): Promise<void> {
  const program = join(folder, 'crm_ticket');
  for (const verb of ['--force', '-q']) {
    const args = ['-t', `ticket-of-${site}`, verb];
    const { code, detail } = await runTool({ program, args, timeoutMs: 5000 });
    if (code !== 0) throw new Error(`${program} ${verb}: ${detail}`);
  }
}

/** Tells its parent its port, and ends with it. */
export async function bareMain([folder = '', name = '', ...peers]: readonly string[]): Promise<0> {
  const journal = await open(join(folder, name), 'w');
  const flush = (): Promise<void> => journal.write('a promise').then(() => journal.datasync());
  const commit = (): Promise<void> => commitAt(folder, name);
  const socket = createSocket('udp4').bind(0, HOST);
  await once(socket, 'listening');
  let count = 0;
  /** Nothing is announced before it is on disk, here and at the first member that answers (R3). */
  const round = async (kind: string): Promise<void> => {
    const text = `${kind}-${String((count += 1))}`;
    await flush();
    for (const port of peers) socket.send(signed(text), Number(port), HOST);
    await once(socket, text);
  };
  const steps: Readonly<Record<string, () => Promise<void>>> = {
    grant: () =>
      round('vote')
        .then(() => round('change'))
        .then(commit),
    revoke: () => commit().then(() => round('change')),
  };
  const follow = async (text: string, port: number): Promise<void> => {
    await flush();
    socket.send(signed(text), port, HOST);
    if (name === 'site2' && text.startsWith('change')) await commit();
  };
  socket.on('message', (bytes, { port }) => {
    if (peers.length > 0) socket.emit(textOf(bytes));
    else void follow(textOf(bytes), port);
  });
  const server = createServer({ allowHalfOpen: true }, (client) => {
    client.once('data', (bytes) => {
      void Promise.resolve(steps[textOf(bytes)]?.()).then(() => client.end(signed('done')));
    });
  }).listen(0, HOST);
  await once(server, 'listening');
  process.send?.((peers.length > 0 ? (server.address() as AddressInfo) : socket.address()).port);
  await once(process, 'disconnect');
  return 0;
}
