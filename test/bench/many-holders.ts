// Plays the holders of many rings: each sends its arbitrator a heartbeat every 10 s, and times the acknowledgement.
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { assert } from '../../core/base/assert.ts';
import { readConfigFile } from '../../core/client/here/config-file.ts';
import { readKey } from '../../core/client/here/member-and-key.ts';
import { keptLines } from '../../core/client/kept-lines.ts';
import { openDatagram } from '../../core/ring/wire/decode-datagram.ts';
import { encodeRingMessage } from '../../core/ring/wire/encode.ts';
import { nextSentAt } from '../../core/ring/wire/sent-at.ts';

export interface HoldersPlan {
  readonly kind: 'holders';
  /** Has `0.conf`, `1.conf` and so on. */
  readonly folder: string;
  readonly count: number;
  readonly rounds: number;
  /** Both sites also request the arbitrator's report in each round, as geobooth does. */
  readonly withReports: boolean;
}

export const RENEWAL_MS = 10_000;

async function openHolder(path: string, withReports: boolean, ackMs: number[]) {
  const { config } = await readConfigFile(path);
  const [site, other, arbitrator] = config?.members ?? [];
  assert(config !== null && site !== undefined && other !== undefined, `${path} has two sites`);
  const key = await readKey(config);
  assert(key.ok && arbitrator !== undefined, `${path} has a key and an arbitrator`);
  const socket = createSocket('udp4').bind(site.port, site.address.text);
  await once(socket, 'listening');
  let sentAtMs = 0;
  socket.on('message', (bytes) => {
    const opened = openDatagram(bytes, key.value);
    if (opened.ok && opened.value.message.command === 'ack')
      ackMs.push(performance.now() - sentAtMs);
  });
  const heartbeat = {
    command: 'heartbeat',
    request: null,
    reason: 'none',
    result: 'success',
    from: site.id,
    leader: site.id,
    ticket: 't',
    term: 1,
    validFor: 20,
    options: 0,
    isMarked: false,
    leaseUnit: null,
    senderInfo: null,
  } as const;
  const dials = (withReports ? [site, other] : []).map(({ id }) => ({
    id,
    dial: keptLines()(key.value),
  }));
  const renew = async (): Promise<void> => {
    sentAtMs = performance.now();
    const bytes = encodeRingMessage(heartbeat, nextSentAt(null, Date.now()), key.value);
    socket.send(bytes, arbitrator.port, arbitrator.address.text);
    for (const { id, dial } of dials) {
      const conversation = dial(arbitrator, { command: 'report', from: id });
      const answer = await conversation.next(RENEWAL_MS);
      conversation.close();
      assert(answer.ok && answer.value.form === 'text', `${path}: the arbitrator gives its report`);
    }
  };
  return { renew, close: () => socket.close() };
}

/** `ackMs` has a sample for each heartbeat that was acknowledged. */
export async function playHolders(plan: HoldersPlan): Promise<{ ackMs: number[] }> {
  const { folder, count, rounds, withReports } = plan;
  const ackMs: number[] = [];
  const play = async (index: number): Promise<void> => {
    const holder = await openHolder(`${folder}/${String(index)}.conf`, withReports, ackMs);
    await sleep((RENEWAL_MS * index) / count);
    for (let round = 0; round < rounds; round += 1)
      await Promise.all([holder.renew(), sleep(round < rounds - 1 ? RENEWAL_MS : 1000)]);
    holder.close();
  };
  await Promise.all(Array.from({ length: count }, (_, index) => play(index)));
  return { ackMs };
}
