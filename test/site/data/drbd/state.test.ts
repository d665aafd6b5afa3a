/** How the output of drbdsetup is read. The lines are those of DRBD 8.4.11; DRBD 9 adds fields to them. */
import { expect, test } from 'vitest';
import { hasCrashedIn, isAheadIn, stateIn } from '../../../../site/data/drbd/decide/state.ts';

const resource = (role = 'Primary', suspended = 'no') =>
  `resource name:r0 role:${role} suspended:${suspended} write-ordering:flush`;
const connection = (state: string) =>
  `connection name:r0 peer-node-id:0 conn-name:peer connection:${state} role:Secondary`;
const device = (disk: string, volume = 0, pending = 0) =>
  `device name:r0 volume:${String(volume)} minor:${String(volume + 7)} disk:${disk} size:1000 read:1 written:2 upper-pending:${String(pending)} lower-pending:0`;
const peer = (disk: string, volume = 0) =>
  `peer-device name:r0 peer-node-id:0 volume:${String(volume)} replication:Established peer-disk:${disk} received:3 sent:4 out-of-sync:250 pending:9`;
const read = (...lines: string[]) =>
  stateIn([...lines, '-'].map((line) => `exists ${line}\n`).join(''));

test.each([
  [
    'a mirrored primary',
    [resource(), connection('Connected'), device('UpToDate'), peer('UpToDate')],
    {
      isPrimary: true,
      suspension: null,
      link: 'connected',
      hasData: true,
      pendingAt: null,
      sizeBytes: 1_024_000,
    },
  ],
  [
    'suspended writes',
    [
      resource('Primary', 'fencing'),
      connection('Connecting'),
      device('UpToDate', 0, 1),
      peer('DUnknown'),
    ],
    { suspension: 'fencing', link: 'waiting', peerDisk: null, pendingAt: 10 },
  ],
  [
    'a secondary after a forced demotion',
    [resource('Secondary', 'fencing'), connection('StandAlone'), device('UpToDate')],
    { suspension: null, peerId: '0', isPeerPrimary: false },
  ],
  [
    'the peer of a primary',
    [
      resource('Secondary'),
      connection('Connected').replace('Secondary', 'Primary'),
      device('Diskless'),
    ],
    { isPeerPrimary: true },
  ],
  [
    'a handshake',
    [
      resource(),
      connection('Connected'),
      device('UpToDate'),
      peer('DUnknown').replace('Established', 'Off'),
    ],
    { link: 'waiting' },
  ],
  [
    'a resync',
    [resource('Secondary'), connection('Connected'), device('Inconsistent'), peer('UpToDate')],
    { disk: 'Inconsistent', hasData: true, outOfSyncBytes: 256_000 },
  ],
  [
    'a disk that is failing',
    [resource(), connection('StandAlone'), device('Failed'), peer('DUnknown')],
    { disk: 'Diskless', link: 'alone', hasData: false },
  ],
  [
    'a resource that has never connected',
    [resource('Secondary'), device('Consistent')],
    { link: 'alone', peerDisk: null },
  ],
  [
    'two volumes, of which each site has lost one',
    [
      resource(),
      connection('Connected'),
      device('Diskless'),
      device('UpToDate', 1),
      peer('UpToDate'),
      peer('Diskless', 1),
    ],
    {
      disk: 'Diskless',
      peerDisk: 'Diskless',
      hasData: true,
      volumes: [{ minor: '7' }, { minor: '8' }],
    },
  ],
])('reads %s', (_, lines, state) => {
  expect(read(...lines)).toMatchObject(state);
});

test('a resource without a device is down', () => {
  expect([read(), read(resource())]).toEqual([null, null]);
});

test('output that is cut short is not taken for a resource that is down', () => {
  expect(() => stateIn('')).toThrow();
  expect(() => stateIn(`exists ${resource()}\n`)).toThrow();
});

test.each([
  ['Primary', { disk: 'UpToDate', hasData: true }],
  ['Secondary', { disk: 'Inconsistent', hasData: false }],
])('a new volume without data counts only at a standby: %s', (role, state) => {
  const blank = peer('Inconsistent', 1).replace('out-of-sync:250', 'out-of-sync:1000');
  const lines = [device('UpToDate'), peer('UpToDate'), device('Inconsistent', 1), blank];
  expect(read(resource(role), connection('Connected'), ...lines)).toMatchObject(state);
});

test.each([
  ['0000000000000000', false],
  // The lowest bit only notes the role.
  ['0000000000000001', false],
  ['0001000000000004', true],
  ['9C3A61F0B27D44E5', true],
])('a disk with the bitmap identifier %s is ahead: %s', (bitmap, isAhead) => {
  const line = `5D1E0B7A66C2F913:${bitmap}:0002000000000004:0001000000000004:1:1:0:0:0:1:0\n`;
  expect(isAheadIn(line)).toBe(isAhead);
});

test.each([
  ['UpToDate', 'Inconsistent', true],
  ['UpToDate', 'Outdated', false],
  ['UpToDate', 'DUnknown', false],
  ['Consistent', 'Inconsistent', false],
])(
  'with a second volume that is %s here and %s at the lost peer, isResyncSource is %s',
  (disk, peerDisk, isResyncSource) => {
    const volumes = [device('UpToDate'), device(disk, 1), peer('Inconsistent'), peer(peerDisk, 1)];
    expect(read(resource('Secondary'), connection('Connecting'), ...volumes)).toMatchObject({
      isResyncSource,
    });
  },
);

test.each([
  ['1:1:1:1:0:0:0:0:0:1:0:1', true],
  ['1:1:0:0:0:0:0:1:0:1:0:1', false],
])('a disk of DRBD 9 with the flags %s was lost by a primary: %s', (flags, hasCrashed) => {
  expect(hasCrashedIn(`${'7D7AFAE5B5C8BFA5:'.repeat(4)}${flags}\n`)).toBe(hasCrashed);
});
