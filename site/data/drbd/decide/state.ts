/** The state of a DRBD resource at this host, from the output of `drbdsetup events2 --now --statistics`. */

/** From worst to best. DRBD's passing states, such as `Attaching`, count as `Diskless`. */
const DISKS = ['Diskless', 'Inconsistent', 'Outdated', 'Consistent', 'UpToDate'] as const;
export type Disk = (typeof DISKS)[number];

export interface DrbdState {
  readonly isPrimary: boolean;
  readonly isPeerPrimary: boolean;
  /** The number by which DRBD 9 knows the peer; null: the resource has no connection. */
  readonly peerId: string | null;
  /** Why the writes of a primary wait, such as `fencing`; null: they do not. */
  readonly suspension: string | null;
  /** `alone`: DRBD does not even try to connect. */
  readonly link: 'alone' | 'waiting' | 'connected';
  /** The worst of the volumes. */
  readonly disk: Disk;
  /** null: unknown. */
  readonly peerDisk: Disk | null;
  /**
   * Each volume is up to date here, and was inconsistent at the peer when they last met. DRBD keeps that state of the peer when the link
   * breaks, but an attach restores it from the disk only as `Outdated`.
   */
  readonly isResyncSource: boolean;
  /** Each volume is up to date here, or at the connected peer. */
  readonly hasData: boolean;
  readonly volumes: readonly Volume[];
  readonly sizeBytes: number;
  readonly outOfSyncBytes: number;
  readonly isResyncPaused: boolean;
  /** A counter that stands still while requests of the service wait in vain; null: no request waits. */
  readonly pendingAt: number | null;
}

export interface Volume {
  readonly number: string;
  readonly minor: string;
  readonly disk: Disk;
}

type Fields = ReadonlyMap<string, string>;

const NO_FIELDS: Fields = new Map();

function objectsIn(text: string, kind: string): readonly Fields[] {
  const lines = text.split('\n').filter((line) => line.startsWith(`exists ${kind} `));
  const pairOf = ([, key = '', value = '']: RegExpMatchArray): [string, string] => [key, value];
  return lines.map((line) => new Map([...line.matchAll(/([\w-]+):(\S+)/g)].map(pairOf)));
}

const diskOf = (word: string | undefined): Disk => DISKS.find((one) => one === word) ?? 'Diskless';

const worst = (disks: readonly Disk[]): Disk =>
  DISKS.find((one) => disks.includes(one)) ?? 'Diskless';

const sum = (all: readonly Fields[], ...keys: readonly string[]): number =>
  all.flatMap((one) => keys.map((key) => Number(one.get(key)) || 0)).reduce((a, b) => a + b, 0);

const isBlank = (device: Fields, peer: Fields): boolean =>
  peer.get('peer-disk') !== 'UpToDate' &&
  (device.get('disk') === 'Inconsistent'
    ? sum([peer], 'out-of-sync') >= sum([device], 'size')
    : device.get('size') === '0' && sum([device], 'read', 'written') === 0);

/** After a forced demotion, DRBD 9 calls the secondary suspended until it connects. */
function suspensionOf(resource: Fields): string | null {
  const suspended = resource.get('suspended') ?? 'no';
  return suspended === 'no' || resource.get('role') !== 'Primary' ? null : suspended;
}

/** null: the resource is down. Output that is cut short says nothing, so it throws. */
export function stateIn(text: string): DrbdState | null {
  if (!/^exists -$/m.test(text)) throw new Error('the output of drbdsetup is incomplete');
  const [resource] = objectsIn(text, 'resource');
  const isPrimary = resource?.get('role') === 'Primary';
  const allPeers = objectsIn(text, 'peer-device');
  const peerOf = (device: Fields): Fields =>
    allPeers.find((one) => one.get('volume') === device.get('volume')) ?? NO_FIELDS;
  const all = objectsIn(text, 'device');
  // A volume that is added to a running primary is not in use until it has data.
  const used = all.filter((one) => !isBlank(one, peerOf(one)));
  const devices = isPrimary && used.length > 0 ? used : all;
  if (resource === undefined || devices.length === 0) return null;
  const peers = devices.map(peerOf);
  const [link = NO_FIELDS] = objectsIn(text, 'connection');
  const connection = link.get('connection') ?? 'StandAlone';
  // DRBD 8.4 says Connected already during a handshake that it may still refuse.
  const isConnected =
    connection === 'Connected' && peers.some((one) => one.get('replication') !== 'Off');
  const peerDisks = peers.map((one) => one.get('peer-disk') ?? 'DUnknown');
  const volumes = devices.map((one) => ({
    number: one.get('volume') ?? '',
    minor: one.get('minor') ?? '',
    disk: diskOf(one.get('disk')),
  }));
  const isPending = sum(devices, 'upper-pending') > 0;
  return {
    isPrimary,
    isPeerPrimary: link.get('role') === 'Primary',
    peerId: link.get('peer-node-id') ?? null,
    suspension: suspensionOf(resource),
    link: isConnected ? 'connected' : connection === 'StandAlone' ? 'alone' : 'waiting',
    disk: worst(volumes.map(({ disk }) => disk)),
    peerDisk: peerDisks.includes('DUnknown') ? null : worst(peerDisks.map(diskOf)),
    isResyncSource: volumes.every(
      ({ disk }, index) => disk === 'UpToDate' && peerDisks[index] === 'Inconsistent',
    ),
    hasData: volumes.every(
      ({ disk }, index) => disk === 'UpToDate' || (isConnected && peerDisks[index] === 'UpToDate'),
    ),
    volumes,
    sizeBytes: 1024 * sum(devices, 'size'),
    outOfSyncBytes: 1024 * sum(peers, 'out-of-sync'),
    isResyncPaused: peers.some((one) => one.get('replication') === 'PausedSyncT'),
    pendingAt: isPending ? sum(devices, 'read', 'written') + sum(peers, 'sent', 'received') : null,
  };
}

/** For the output of `drbdadm get-gi`. DRBD sets the second identifier, that of the bitmap, when it writes alone, and a resync clears it. */
export const isAheadIn = (identifiers: string): boolean =>
  /^[\dA-F]{16}:(?!0{15})[\dA-F]{16}:/m.test(identifiers);

/** For the output of `drbdadm get-gi` in DRBD 9. Its fourth flag says that the disk was lost while it was that of a primary. */
export const hasCrashedIn = (identifiers: string): boolean =>
  /^(?:[\dA-F]{16}:){4}(?:\d:){3}1:/m.test(identifiers);

export const isVersionNine = (version: string): boolean => !version.startsWith('8.');

/** The peer has every write before the service gets its answer. */
export const isPeerCurrent = ({ link, peerDisk }: DrbdState): boolean =>
  link === 'connected' && peerDisk === 'UpToDate';

/** DRBD has compared the two disks, and both have the newest data. */
export const isInSync = (drbd: DrbdState): boolean =>
  isPeerCurrent(drbd) && drbd.disk === 'UpToDate';

/** DRBD counts blocks that differ, and does not copy them by itself. The other site may count none. */
export const countsDifference = (drbd: DrbdState): boolean =>
  isInSync(drbd) && drbd.outOfSyncBytes > 0;
