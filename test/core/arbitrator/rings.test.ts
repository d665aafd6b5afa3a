import { describe, expect, test } from 'vitest';
import { admission, RINGS_MAX } from '../../../arbitrator/rings/admission.ts';
import { allowance } from '../../../arbitrator/rings/allowance.ts';
import { LIMITS, RINGS_PER_ADDRESS_MAX, router } from '../../../arbitrator/rings/router.ts';
import { memberIdOf } from '../../../core/base/address.ts';
import { loadKey } from '../../../core/ring/wire/authentication.ts';
import { encodeRequest } from '../../../core/ring/wire/encode.ts';

function keyOf(text) {
  const loaded = loadKey(Buffer.from(text, 'latin1'));
  return loaded.ok ? loaded.value : expect.unreachable();
}
const ringOf = (name, peer, keys = [`the key of ${name}`]) => ({
  name,
  keys: () => keys.map(keyOf),
  peers: () => [memberIdOf(peer)],
  tickets: () => 1,
});
/** The router reads only the header and the trailer, which all packets have in common. */
const packet = (from, key) =>
  encodeRequest({ command: 'list', from: memberIdOf(from) }, { secs: 1, usecs: 0 }, keyOf(key));

const nameOf = (route) => (route === 'no-ring' ? null : (route.name ?? route));

function routerOf(rings) {
  const clock = { nowMs: 0 };
  const routes = router(allowance(() => clock.nowMs));
  for (const ring of rings) routes.add(ring);
  const datagram = (bytes, source = 'site') => nameOf(routes.ringOfDatagram(bytes, source));
  const request = (bytes, source = 'site') => nameOf(routes.ringOfRequest(bytes, source));
  return { clock, routes, datagram, request };
}
const times = (count, call) => Array.from({ length: count }, (_, index) => call(index));

describe('the router', () => {
  const rings = [ringOf('a', 1), ringOf('b', 1, ['the key of b', 'former key']), ringOf('c', 2)];

  test.each([
    [1, 'the key of a', 'a', 'a'],
    [1, 'the key of b', 'b', 'b'],
    [1, 'former key', 'b', 'b'],
    [1, 'nobody has this key', null, null],
    [2, 'nobody has this key', 'c', 'c'],
    [9, 'the key of b', null, 'b'],
    [9, 'nobody has this key', null, null],
  ])('gives a packet from %i with %s to %s, and a request to %s', (from, key, ring, asked) => {
    const { datagram, request } = routerOf(rings);
    expect([datagram(packet(from, key)), request(packet(from, key))]).toEqual([ring, asked]);
  });

  test('gives no ring a packet of any other length', () => {
    const { datagram, request } = routerOf(rings);
    const whole = packet(1, 'the key of a');
    const cut = times(whole.length, (length) => whole.subarray(0, length));
    expect(
      new Set([...cut.map((one) => datagram(one)), ...cut.map((one) => request(one))]),
    ).toEqual(new Set([null]));
  });

  test('forgets a removed ring, and a removed member', () => {
    const changing = ringOf('d', 3);
    const { routes, datagram, request } = routerOf([...rings, changing]);
    routes.remove(rings[2]);
    const removed = packet(2, 'the key of c');
    expect([datagram(removed), request(removed)]).toEqual([null, null]);
    routes.add(Object.assign(changing, { peers: () => [memberIdOf(4)] }));
    expect([3, 4].map((from) => datagram(packet(from, 'the key of d')))).toEqual([null, 'd']);
  });

  test('limits a ring that floods, for that second only', () => {
    const { clock, datagram } = routerOf(rings);
    const loud = packet(1, 'the key of a');
    const passed = times(20_000, () => datagram(loud)).filter((ring) => ring !== 'busy');
    expect(passed).toHaveLength(LIMITS.datagrams + LIMITS.perTicket);
    expect([datagram(packet(1, 'the key of b')), datagram(packet(2, 'the key of c'))]).toEqual([
      'b',
      'c',
    ]);
    clock.nowMs = 1000;
    expect(datagram(loud)).toBe('a');
  });

  test('serves a burst from all rings that may share a member', () => {
    const crowd = times(RINGS_PER_ADDRESS_MAX, (index) => ringOf(`r${index}`, 1));
    const { datagram } = routerOf(crowd);
    const names = times(10, () => crowd.map(({ name }) => name)).flat();
    expect(names.map((name) => datagram(packet(1, `the key of ${name}`)))).toEqual(names);
  });

  test('serves a member while others forge its id', () => {
    const { datagram } = routerOf(rings);
    const [shared, single] = [packet(1, 'the key of b'), packet(2, 'the key of c')];
    expect(datagram(shared)).toBe('b');
    for (const forged of [packet(1, 'a wrong key'), packet(2, 'a wrong key')])
      times(10_000, (index) => datagram(forged, `elsewhere ${index}`));
    expect([datagram(shared), datagram(single)]).toEqual(['b', 'c']);
  });

  test('limits the keys that it tries for one client', () => {
    const { request } = routerOf(rings);
    const wrong = packet(9, 'a wrong key');
    times(LIMITS.keys, () => request(wrong, 'loud'));
    const right = packet(9, 'the key of c');
    expect([request(right, 'loud'), request(right, 'quiet')]).toEqual(['busy', 'c']);
  });
});

describe('a ring is refused', () => {
  const claim = (name, key, peer) => ({
    name,
    keys: key === null ? [] : [keyOf(key)],
    peers: [{ id: peer, address: { text: `member ${peer}` } }],
  });

  test.each([
    [claim('b', null, 2), 'ring-without-key'],
    [claim('b', 'the key of a', 2), 'ring-key-shared'],
    [claim('b', 'the key of a\0', 2), 'ring-key-shared'],
    [claim('a', 'the key of a', 2), undefined],
    [claim('b', 'the key of b', 1), undefined],
  ])('for its key, case %#', (second, code) => {
    const admit = admission();
    expect(admit(claim('a', 'the key of a', 1))).toBeNull();
    expect(admit(second)?.code).toBe(code);
  });

  test.each([
    ['with one member', RINGS_PER_ADDRESS_MAX, () => 1],
    ['in all', RINGS_MAX, (index) => index],
  ])('above the limit of rings %s', (_what, limit, peerOf) => {
    const admit = admission();
    const ask = (index) => admit(claim(`r${index}`, `the key of ${index}`, peerOf(index)))?.code;
    expect(new Set(times(limit, ask))).toEqual(new Set([undefined]));
    expect([ask(limit), ask(0)]).toEqual(['too-many-rings', undefined]);
  });
});
