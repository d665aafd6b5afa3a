/** What the ring's key and the site's key allow on the ring's port. */
import { expect, test } from 'vitest';
import { onClientRequest } from '../../../../core/ring/member/client-requests.ts';
import { sign } from '../../../../core/ring/wire/authentication.ts';
import { encodeRequest } from '../../../../core/ring/wire/encode.ts';
import { ringConfig } from '../../../../site/simulation/ring-config.ts';
import { openRig } from '../../daemon/manual-ports.ts';
import { changeKey, endFormerKey, formerKey } from '../../../../core/ring/member/key-rotation.ts';
import { keyOf } from '../wire/keys.ts';

const keys = { ring: keyOf('the key of the ring'), site: keyOf('the key of the site') };
const config = ringConfig(2, 1, ['expire = 10', 'timeout = 1', 'retries = 3']);
const [self, other, arbitrator] = config.members.map(({ address }) => address.text);
const ticket = config.tickets[0].name;

function open(hasSiteKey = true) {
  const rig = openRig(config, keys.ring, true, hasSiteKey ? keys.site : null);
  const moment = { now: rig.nowMs(), epochMs: 1_700_000_000_000 + rig.nowMs() };
  let usecs = 0;
  return (request: object, key: keyof typeof keys, address: string, isEarlierRelease = false) => {
    const sentAt = { secs: moment.epochMs / 1000, usecs: (usecs += 1) };
    const bytes = encodeRequest(
      { from: config.members[1].id, ticket, ...request },
      sentAt,
      keys[key],
    );
    if (isEarlierRelease) {
      bytes[2] = 0;
      sign(bytes, keys[key], bytes.length - 28);
    }
    return onClientRequest(rig.running.member, moment, { connection: usecs, address }, bytes);
  };
}

const isRefused = (effects) => effects.some(({ answer }) => answer?.result === 'auth-failed');
const mark = (kind: string) => ({
  command: 'change-copy',
  wanted: { kind, site: other },
  token: null,
});
const floor = { command: 'change-copy', wanted: { kind: 'generation', value: 7 }, token: null };
const replica = { command: 'report-replica', site: other, state: 'sync', lagBytes: null };

test.each([
  [mark('current'), 'ring', arbitrator, true],
  [mark('behind'), 'ring', other, true],
  [floor, 'ring', arbitrator, true],
  [replica, 'ring', arbitrator, true],
  [replica, 'ring', self, true],
  [mark('current'), 'ring', self, false],
  [mark('current'), 'ring', '127.0.0.1', false],
  [mark('current'), 'site', '10.0.0.77', false],
  [replica, 'site', '10.0.0.77', false],
  [{ command: 'read-copies' }, 'ring', arbitrator, false],
])('%j with the key of the %s from %s is refused: %s', (request, key, address, refused) => {
  expect(isRefused(open()(request, key, address))).toBe(refused);
  expect(isRefused(open(false)(request, 'ring', address))).toBe(false);
});

test('a site of an earlier release can be marked as behind, until it shows a later release', () => {
  const send = open();
  send({ command: 'report' }, 'ring', other, true);
  expect(
    [mark('behind'), mark('current')].map((one) => isRefused(send(one, 'ring', other))),
  ).toEqual([false, true]);
  send({ command: 'report' }, 'ring', other);
  send({ command: 'report' }, 'ring', arbitrator, true);
  expect(isRefused(send(mark('behind'), 'ring', other))).toBe(true);
});

test.each([
  [{ isImmediate: true }, 1],
  [{ isImmediate: true, isWithoutQuorum: true }, 1],
  [{}, 0],
])('a grant with %j is recorded with the key and the real address', (options, count) => {
  const events = open()({ command: 'grant', options }, 'ring', arbitrator).flatMap(({ event }) =>
    event?.event === 'force-asked' ? [event.fields] : [],
  );
  expect(events).toEqual(
    Array(count).fill({ ticket, credential: "the ring's key", address: arbitrator }),
  );
});

test('the refusals of one address do not hide the first one of another', () => {
  const send = open();
  const logged = (address: string) =>
    send(replica, 'ring', address).some(({ kind }) => kind === 'event');
  expect([other, other, other, arbitrator].map(logged)).toEqual([true, true, false, true]);
});

test('the former key can be ended early only when every peer uses the new one', () => {
  const { running, nowMs } = openRig(config, keys.ring);
  const { member } = running;
  changeKey(member, { now: nowMs(), epochMs: 0 }, keyOf('the next key of the ring'));
  const states = [...member.peers.values()].map((peer) => {
    peer.hasNewKey = true;
    return [endFormerKey(member), formerKey(member, nowMs())];
  });
  expect(states).toEqual([
    [false, keys.ring],
    [true, null],
  ]);
});
