/** Sends unusual and invalid packets to a running geobooth member, which must answer as listed and keep running. */
import { expect, test } from 'vitest';
import { codesOf } from '../booth-recording/dissect.ts';
import { datagramProbes, requestProbes, type Probe } from '../core/ring/wire/probes.ts';
import { describeWith } from '../support/requirements.ts';
import { giveMemory, playMember, type ForgedPeer } from './forged-peer.ts';
import { exchange, resultOf } from './raw-client.ts';
import { makeRing, type Ring } from './ring.ts';

function expectAnswers({ key }: Ring, { title, answer }: Probe, received: readonly Buffer[]): void {
  const found = received.map((bytes) => {
    const codes = codesOf(bytes);
    return { codes, size: codes === 'RLst' ? null : bytes.length - (key === null ? 0 : 28) };
  });
  expect(found, title).toEqual(answer === null ? [] : [answer]);
}

/** The answers to a datagram are those that arrive before the answer to a later question. */
async function sendDatagram(ring: Ring, played: ForgedPeer, probe: Probe): Promise<void> {
  const before = played.peer.received().length;
  await played.peer.send(ring.addressOf(1), probe.bytes);
  // Unmarked, because a member that is taken for geobooth gets longer messages.
  await played.settle(ring.addressOf(1), { isMarked: false });
  expectAnswers(ring, probe, played.peer.received().slice(before, -1));
}

async function sendRequest(ring: Ring, probe: Probe): Promise<void> {
  const { title, bytes, verdict, pieces = [bytes.length] } = probe;
  const place = { address: ring.addressOf(1), port: ring.port };
  const { received, end } = await exchange(place, bytes, { pieces, timeoutMs: 20_000 });
  expectAnswers(ring, probe, received.length === 0 ? [] : [received]);
  if (verdict === 'incomplete') expect(end, title).toBe('closed');
}

describeWith(['linux', 'geobooth-build'], 'unusual and invalid packets at a running member', () => {
  test.concurrent.each([
    ['with a key', 'a shared secret'],
    ['without a key', null],
  ])('each gets the expected answer %s', async (_title, secret) => {
    const ticket = ['expire = 40', 'timeout = 3', 'retries = 3'];
    const ring = await makeRing({ key: secret, ticket });
    giveMemory(ring, [1]);
    const played = await playMember(ring, 2);
    try {
      const member = await ring.start(1);
      await played.settle(ring.addressOf(1));
      const nowSecs = Math.floor(Date.now() / 1000);
      const setting = { secret, nowSecs, sender: ring.idOf(2), receiver: ring.idOf(1) };
      for (const probe of requestProbes(setting)) await sendRequest(ring, probe);
      for (const probe of datagramProbes(setting)) await sendDatagram(ring, played, probe);
      expect(await resultOf(ring, 1, { command: 'list', from: ring.idOf(1) })).toBe('success');
      expect(member.end()).toBeUndefined();
    } finally {
      await played.close();
      await ring.close();
    }
  });
});
