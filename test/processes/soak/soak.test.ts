/**
 * Runs a ring with two embedded sites through rounds of ticket moves, client requests and invalid packets. Memory use and the
 * number of file descriptors must not grow. GEOBOOTH_SOAK_ROUNDS sets a longer run, and GEOBOOTH_SEED other inputs.
 */
import { readdirSync, statSync } from 'node:fs';
import { expect, test } from 'vitest';
import { seededRandom } from '../../../core/base/random.ts';
import type { ClientRequest } from '../../../core/ring/wire/message.ts';
import { describeWith } from '../../support/requirements.ts';
import { TICKET } from '../member-process.ts';
import { residentMbOf } from '../process-size.ts';
import {
  ask,
  grantAt,
  listAt,
  openConnection,
  openPeer,
  requestBytes,
  resultOf,
  revokeOf,
  type RawPeer,
} from '../raw-client.ts';
import type { Ring } from '../ring.ts';
import { play, type ServiceRing } from '../service-ring.ts';
import { installHeapProbe, keptKbOf } from './kept-memory.ts';

const ROUNDS = Number(process.env['GEOBOOTH_SOAK_ROUNDS'] || 5);
const SEED = Number(process.env['GEOBOOTH_SEED'] || 20_261_127);
/** In these, modules are loaded and caches are filled. */
const WARM_UP_ROUNDS = 2;
const IN_A_ROUND = { moves: 6, requests: 1500, hangUps: 600, datagrams: 3000 };

/** In five rounds, about 500 bytes for each request to a member reach the first limit. Connections come and go. */
const GROWTH_MAX = { keptKb: 1024, residentMb: 16, descriptors: 24 };
const JOURNAL_BYTES_MAX = 8 << 20;

const random = seededRandom(SEED);
const below = (limit: number): number => Math.floor(random.next() * limit);
const placeOf = (ring: Ring, member: number) => ({
  address: ring.addressOf(member),
  port: ring.port,
});

/** Does the work `count` times, one after the other, and passes the members in turn. */
async function repeat(count: number, work: (member: number, index: number) => Promise<unknown>) {
  for (let index = 0; index < count; index += 1) await work(1 + (index % 3), index);
}

async function move(ring: ServiceRing, from: number): Promise<void> {
  expect(await resultOf(ring, from, revokeOf(ring, from))).toBe('success');
  await grantAt(ring, 3 - from);
  await ring.untilRunning(3 - from);
}

async function askSomething(ring: Ring, member: number): Promise<void> {
  const from = ring.idOf(member);
  const named = { from, ticket: TICKET, attribute: 'load', value: String(below(1e9)) };
  const requests: readonly ClientRequest[] = [
    { command: 'list', from },
    { command: 'peers', from },
    { ...named, command: 'attr-set' },
    { ...named, command: 'attr-list', attribute: '', value: '' },
  ];
  expect(await ask(ring, member, requests[below(requests.length)])).not.toEqual([]);
}

async function hangUp(ring: Ring, member: number): Promise<void> {
  const { socket } = await openConnection(placeOf(ring, member));
  socket.write(requestBytes(ring, revokeOf(ring, 1)).subarray(0, below(150)));
  // The answer shows that the member has had the time to read the part.
  await listAt(ring, member);
  socket.resetAndDestroy();
}

async function sendJunk(ring: Ring, peer: RawPeer, member: number): Promise<void> {
  const junk = () => Uint8Array.from({ length: below(300) }, () => below(256));
  await repeat(50, () => peer.send(ring.addressOf(member), junk()));
  // This keeps the junk at the pace of the member, whose buffer would otherwise overflow.
  await listAt(ring, member);
}

async function playRound(ring: ServiceRing): Promise<void> {
  const peer = await openPeer(`${ring.addressOf(1)}9`, 0, ring.port);
  await Promise.all([
    repeat(IN_A_ROUND.moves, (_member, index) => move(ring, 1 + (index % 2))),
    repeat(IN_A_ROUND.requests, (member) => askSomething(ring, member)),
    repeat(IN_A_ROUND.hangUps, (member) => hangUp(ring, member)),
    repeat(IN_A_ROUND.datagrams / 50, (member) => sendJunk(ring, peer, member)),
  ]).finally(peer.close);
}

const processesOf = (ring: ServiceRing): Record<string, number> => ({
  ...Object.fromEntries(ring.daemons.map(({ name, pid }) => [name, pid])),
  'guard of site1': ring.guard(1),
  'guard of site2': ring.guard(2),
});

const sizeOf = async (ring: Ring, pid: number): Promise<typeof GROWTH_MAX> => ({
  keptKb: await keptKbOf(ring, pid),
  residentMb: residentMbOf(pid),
  descriptors: readdirSync(`/proc/${pid}/fd`).length,
});

async function soak(ring: ServiceRing): Promise<void> {
  const processes = processesOf(ring);
  const sizes = () => Promise.all(Object.values(processes).map((pid) => sizeOf(ring, pid)));
  await repeat(WARM_UP_ROUNDS, () => playRound(ring));
  const before = await sizes();
  await repeat(Math.ceil(ROUNDS / 2), () => playRound(ring));
  // The allocator needs longer than the heap to reach its size, so resident memory counts from the middle.
  for (const [index, { residentMb }] of (await sizes()).entries())
    before[index].residentMb = residentMb;
  await repeat(Math.floor(ROUNDS / 2), () => playRound(ring));
  const after = await sizes();

  expect(processesOf(ring)).toEqual(processes);
  for (const [index, name] of Object.keys(processes).entries())
    for (const [what, limit] of Object.entries(GROWTH_MAX)) {
      const growth = after[index][what] - before[index][what];
      console.log(
        `${name}: ${what} ${before[index][what].toFixed(0)}, grew by ${growth.toFixed(0)}`,
      );
      expect.soft(growth, `${what} of ${name}`).toBeLessThan(limit);
    }
  for (const member of ring.members)
    expect(statSync(ring.pathOf(member, 'state/journal')).size).toBeLessThan(JOURNAL_BYTES_MAX);
  await ring.untilLeader(1);
}

describeWith(['linux', 'geobooth-build'], 'a ring under load', () => {
  test(
    `leaks no memory or file descriptors in ${ROUNDS} rounds, seed ${SEED}`,
    () => play({ expireMs: 10_000, acquireAfterMs: 0, prepare: installHeapProbe }, soak),
    (WARM_UP_ROUNDS + ROUNDS) * 120_000,
  );
});
