/**
 * Hostile clients and misbehaving handlers of other tickets must not delay the renewals of a ticket (R13). An
 * undisturbed ring serves as the baseline, to distinguish a slow machine from a slow daemon.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { TICKET } from '../../processes/member-process.ts';
import { residentMbOf } from '../../processes/process-size.ts';
import {
  answersIn,
  ask,
  exchange,
  finalResult,
  grantOf,
  openConnection,
  openPeer,
  requestBytes,
  revokeOf,
} from '../../processes/raw-client.ts';
import { isRunning } from '../../support/daemon-process.ts';
import { describeWith } from '../../support/requirements.ts';
import {
  makeTemporaryDirectory,
  type TemporaryDirectory,
} from '../../support/temporary-directory.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { startHeldRing, heldTicket, heldTimes, type HeldRing } from './renewals-watch.ts';

/** So many renewals of the holder under attack are looked at. */
const RENEWALS = 8;
/** Half a lease is left then. In a ring that is left alone a renewal is milliseconds late. */
const INTERVAL_MS_MAX = heldTimes.expireMs / 2;

const expectUnhurt = ({ holder, renewals }: HeldRing, calm: HeldRing): void => {
  const worstMs = Math.max(...renewals.intervalsMs());
  const calmMs = Math.max(...calm.renewals.intervalsMs());
  const told = `slowest renewal after ${String(Math.round(worstMs))} ms, ${String(Math.round(calmMs))} ms in the calm ring`;
  expect(renewals.intervalsMs().length, told).toBeGreaterThanOrEqual(RENEWALS);
  expect(worstMs - Math.max(0, calmMs - heldTimes.renewalMs), told).toBeLessThan(INTERVAL_MS_MAX);
  // A ticket whose own handler floods its output may be late.
  const lost = holder.log().filter(({ event }) => event === 'lease-lost');
  expect(lost.filter(({ ticket }) => ticket === TICKET)).toEqual([]);
  expect(holder.end()).toBeUndefined();
};

describeWith(['linux', 'geobooth-build'], 'hostile traffic on the ring ports', () => {
  /** As many connections as the daemon keeps, each a byte of half a request at a time. */
  const SLOW_CLIENTS = 256;
  const FLOODERS = 12;
  const DATAGRAMS_AT_ONCE = 100;

  test('a slow-loris attack and a flood do not delay renewals, and legitimate clients get answers', async () => {
    const [held, calm] = await Promise.all([startHeldRing(), startHeldRing()]);
    const { ring } = held;
    const place = { address: ring.addressOf(1), port: ring.port };
    const over = new AbortController();
    const attackers: Promise<unknown>[] = [];
    const repeat = (attack: () => Promise<unknown>): void => {
      const goOn = async (): Promise<void> => {
        while (!over.signal.aborted) await attack().catch(() => undefined);
      };
      attackers.push(goOn());
    };
    const counts = { trickled: 0, asked: 0, hungUp: 0, datagrams: 0, honest: 0 };

    const half = requestBytes(ring, revokeOf(ring, 1)).subarray(0, 100);
    for (let one = 0; one < SLOW_CLIENTS; one += 1) {
      repeat(async () => {
        const { socket } = await openConnection(place);
        for (const byte of half) {
          if (over.signal.aborted || socket.destroyed) break;
          socket.write(Uint8Array.of(byte));
          counts.trickled += 1;
          await new Promise((resolve) => setTimeout(resolve, 100));
        }
        socket.destroy();
      });
    }
    for (let one = 0; one < FLOODERS; one += 1) {
      repeat(async () => {
        const list = requestBytes(ring, { command: 'list', from: ring.idOf(1) });
        await exchange(place, list);
        counts.asked += 1;
        const { socket } = await openConnection(place);
        socket.resetAndDestroy();
        counts.hungUp += 1;
      });
    }
    const peer = await openPeer(`${ring.addressOf(1)}9`, 0, ring.port);
    repeat(async () => {
      const junk = Uint8Array.from({ length: 124 }, (_, at) => (at * 31 + counts.datagrams) % 256);
      const sends = Array.from({ length: DATAGRAMS_AT_ONCE }, () => peer.send(place.address, junk));
      await Promise.all(sends);
      counts.datagrams += sends.length;
      // What a member can read in the meantime: what overflows its buffer is the kernel's to drop.
      await new Promise((resolve) => setTimeout(resolve, 10));
    });
    repeat(async () => {
      const list = requestBytes(ring, { command: 'list', from: ring.idOf(2) });
      const { received } = await exchange({ ...place, address: ring.addressOf(2) }, list);
      expect(finalResult(answersIn(received, ring))).toBe('success');
      counts.honest += 1;
    });

    try {
      await held.renewals.untilRenewed(RENEWALS);
    } finally {
      over.abort();
      await Promise.all(attackers);
      await peer.close();
    }
    expectUnhurt(held, calm);
    expect(Math.min(...Object.values(counts)), JSON.stringify(counts)).toBeGreaterThan(50);
  });
});

describeWith(['linux', 'geobooth-build'], 'handlers of other tickets', () => {
  /** Each writes its pid first, so that what is left of it can be found. */
  const handlers = {
    hangs: 'sleep 600',
    deaf: "trap '' TERM HUP INT; while :; do sleep 1; done",
    forks:
      'for i in 1 2 3 4 5 6 7 8 9; do (sleep 600 & echo $! >> "$0.pids"; sleep 600) & echo $! >> "$0.pids"; done; wait',
    floods: 'yes "$(seq -s , 1 400)" | head -c 200000000; exit 0',
  } as const;
  const names = ['hangs', 'deaf', 'forks', 'floods'] as const;
  let folder: TemporaryDirectory;

  afterEach(() => folder.remove());

  const handlerOf = (name: (typeof names)[number]): string => join(folder.path, name);
  const pidsOf = (name: (typeof names)[number]): readonly number[] => {
    const file = `${handlerOf(name)}.pids`;
    return existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n').map(Number) : [];
  };

  test('that hang, fork, flood their output or ignore SIGTERM do not delay renewals or outlive the daemon', async () => {
    folder = await makeTemporaryDirectory('handlers');
    for (const name of names) {
      const text = `#!/bin/sh\necho $$ >> "$0.pids"\n${handlers[name]}\n`;
      writeFileSync(handlerOf(name), text, { mode: 0o755 });
    }
    const tickets = names.flatMap((name) => [
      `ticket = "${name}"`,
      ...heldTicket,
      `before-acquire-handler = ${handlerOf(name)}`,
    ]);
    const [held, calm] = await Promise.all([startHeldRing(tickets), startHeldRing()]);
    const { ring, holder } = held;
    const residentBefore = residentMbOf(holder.pid);
    const grants = names.map((name) => ask(ring, 1, grantOf(ring, 1, false, name), 60_000));
    await waitUntil('every handler to run', () => names.every((name) => pidsOf(name).length > 0));
    await waitUntil('the forks', () => pidsOf('forks').length > 18);
    // Two hundred megabytes of words are no reason to refuse.
    expect(finalResult((await grants[3]) ?? [])).toBe('success');
    await held.renewals.untilRenewed(RENEWALS);
    expectUnhurt(held, calm);
    expect(residentMbOf(holder.pid) - residentBefore).toBeLessThan(64);

    // A revoke ends the asking; its client is told at once, and the one that waited as well.
    const hung = await ask(ring, 1, revokeOf(ring, 1, 'hangs'), 20_000);
    expect(finalResult(hung)).not.toBeNull();
    // The deaf one is given its grace.
    holder.signal('SIGTERM');
    expect(await holder.ended).toEqual({ code: 0, signal: null });
    for (const waiting of grants) await waiting;
    const pids = names.flatMap(pidsOf);
    await waitUntil('all of the handlers to be gone', () => !pids.some(isRunning));
  });
});
