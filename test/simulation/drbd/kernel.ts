/**
 * A model of DRBD 8.4 between two hosts, with protocol C and `fencing resource-and-stonith`. It has the behaviour that the keeper depends
 * on: a failed disk keeps its old metadata, a connection makes a consistent disk up to date, and a resume acknowledges what was suspended.
 */
import type { Random } from '../../../core/base/random.ts';
import type { Disk } from '../../../site/data/drbd/decide/state.ts';
import { chance, skewed } from '../../../site/simulation/engine/streams.ts';

/** The writes on a disk, or the generations of its data. */
export interface Chain {
  readonly before: Chain | null;
  readonly length: number;
}

export const extend = (before: Chain | null): Chain => ({
  before,
  length: (before?.length ?? 0) + 1,
});

export function includes(chain: Chain, link: Chain): boolean {
  let at: Chain | null = chain;
  while (at !== null && at.length > link.length) at = at.before;
  return at === link;
}

export interface Platter {
  writes: Chain;
  generation: Chain;
  /** What an attach finds. */
  stored: Disk;
  isPeerOutdated: boolean;
  /** Its bitmap has an identifier. */
  isAhead: boolean;
  /** It may have writes that no generation accounts for. */
  wasPrimary: boolean;
  isBroken: boolean;
}

export interface Node {
  readonly name: string;
  readonly platter: Platter;
  isUp: boolean;
  isPrimary: boolean;
  isSuspended: boolean;
  disk: Disk;
  peerDisk: Disk | null;
  link: 'StandAlone' | 'Connecting' | 'Connected';
  discards: boolean;
  /** Its disk has not met the other one since it was attached, or only after that one had failed. */
  isUncompared: boolean;
  /** The generation that a primary without a disk serves. */
  exposed: Chain | null;
  /** A write that the local disk has, and that waits for the peer. */
  pending: Chain | null;
  written: number;
  /** DRBD ignores the answer of a handler from before its last connection. */
  connections: number;
  noticeAtMs: number | null;
  syncedAtMs: number | null;
}

export interface Surroundings {
  readonly random: Random;
  readonly nowMs: () => number;
  readonly isWired: () => boolean;
  readonly callHandler: (node: Node, done: (isFenced: boolean) => void) => void;
  readonly acknowledge: (node: Node, write: Chain) => void;
  readonly overwrite: (target: Node, source: Node) => void;
  readonly note: (node: Node, what: string) => void;
}

export type Kernels = ReturnType<typeof createKernels>;

const hasDisk = ({ disk }: Node): boolean => disk !== 'Diskless';

export function createKernels(names: readonly string[], around: Surroundings) {
  const [writes, generation] = [extend(null), extend(null)];
  const nodes = names.map((name): Node => {
    const platter = {
      writes,
      generation,
      isPeerOutdated: false,
      isAhead: false,
      wasPrimary: false,
      isBroken: false,
    };
    return {
      ...switchedOff,
      name,
      platter: { ...platter, stored: 'Consistent' },
      written: 0,
      connections: 0,
    };
  });
  const pair = {
    ...around,
    nodes,
    peerOf: (node: Node) => nodes.find((one) => one !== node) as Node,
  };
  return {
    ...pair,
    tick: () => tick(pair),
    write: (node: Node) => write(pair, node),
    attach: (node: Node) => attach(pair, node),
    loseDisk: (node: Node) => loseDisk(pair, node),
    disconnect: (node: Node) => disconnect(pair, node),
    resume: (node: Node) => resume(pair, node),
    promote: (node: Node, isForced: boolean, done: () => void) =>
      promote(pair, node, isForced, done),
    demote: (node: Node) => {
      [node.isPrimary, node.pending] = [false, null];
      if (hasDisk(node) && node.link === 'Connected') node.platter.wasPrimary = false;
    },
    /** The peer notices that only later. */
    switchOff: (node: Node) =>
      void Object.assign(node, switchedOff, { connections: node.connections + 1 }),
  };
}

const switchedOff = {
  isUp: false,
  isPrimary: false,
  isSuspended: false,
  disk: 'Diskless',
  peerDisk: null,
  link: 'StandAlone',
  discards: false,
  isUncompared: false,
  exposed: null,
  pending: null,
  noticeAtMs: null,
  syncedAtMs: null,
} as const;

type Pair = Surroundings & {
  readonly nodes: readonly Node[];
  readonly peerOf: (node: Node) => Node;
};

export const isLinked = ({ nodes, isWired }: Pick<Pair, 'nodes' | 'isWired'>): boolean =>
  isWired() && nodes.every(({ link, noticeAtMs }) => link === 'Connected' && noticeAtMs === null);

/** Tells the peer, and stores the metadata on each disk that still works. */
function settle(pair: Pair): void {
  for (const node of pair.nodes) {
    if (isLinked(pair)) node.peerDisk = pair.peerOf(node).disk;
    if (!hasDisk(node) || node.platter.isBroken) continue;
    node.platter.stored = node.disk === 'UpToDate' ? 'Consistent' : node.disk;
    node.platter.isPeerOutdated = node.peerDisk === 'Outdated' || node.peerDisk === 'Inconsistent';
  }
}

function beginGeneration(node: Node): void {
  if (!hasDisk(node)) return;
  node.exposed = node.platter.generation = extend(node.platter.generation);
  node.platter.isAhead = true;
}

function tick(pair: Pair): void {
  const { nodes, random, nowMs } = pair;
  for (const node of nodes) {
    if (node.link === 'Connected' && !isLinked(pair))
      node.noticeAtMs ??= nowMs() + skewed(random, 100, 10_000);
    if (nowMs() >= (node.noticeAtMs ?? Infinity)) loseLink(pair, node, 'Connecting');
    if (isLinked(pair) && nowMs() >= (node.syncedAtMs ?? Infinity)) endResync(pair, node);
  }
  if (pair.isWired() && nodes.every(({ link }) => link === 'Connecting') && chance(random, 0.3))
    shakeHands(pair);
}

function loseLink(pair: Pair, node: Node, link: Node['link']): void {
  const isKnown = node.peerDisk === 'Outdated' || node.peerDisk === 'Inconsistent';
  Object.assign(node, {
    link,
    noticeAtMs: null,
    syncedAtMs: null,
    peerDisk: isKnown ? node.peerDisk : null,
  });
  pair.note(node, 'has lost its link');
  settle(pair);
  if (!node.isPrimary) return;
  if (isKnown || !hasDisk(node)) return resume(pair, node);
  node.isSuspended = true;
  fence(pair, node, (isFenced) => isFenced && resume(pair, node));
}

function fence(pair: Pair, node: Node, done: (isFenced: boolean) => void): void {
  const { connections } = node;
  pair.callHandler(node, (isFenced) => {
    const counts = isFenced && node.connections === connections && node.link !== 'Connected';
    if (counts) node.peerDisk = 'Outdated';
    settle(pair);
    done(counts);
  });
}

function resume(pair: Pair, node: Node): void {
  if (node.isSuspended) beginGeneration(node);
  if (node.pending !== null) pair.acknowledge(node, node.pending);
  [node.isSuspended, node.pending] = [false, null];
}

/** A secondary that leaves a primary in good order marks itself as outdated, and no handler runs. */
function disconnect(pair: Pair, node: Node): void {
  const peer = pair.peerOf(node);
  if (node.link !== 'Connected') return void (node.link = 'StandAlone');
  if (isLinked(pair) && peer.isPrimary && node.disk === 'UpToDate' && hasDisk(peer)) {
    node.disk = 'Outdated';
    beginGeneration(peer);
    settle(pair);
  }
  const isTold = isLinked(pair);
  loseLink(pair, node, 'StandAlone');
  if (isTold) loseLink(pair, peer, 'Connecting');
}

/** The node that gets the data of the other one; null: neither; undefined: a split brain. */
function targetOf([a, b]: readonly [Node, Node]): Node | null | undefined {
  const incomplete = [a, b].filter(({ disk }) => disk === 'Inconsistent');
  if (incomplete.length === 1) return incomplete[0];
  const [first, second] = [a.platter.generation, b.platter.generation];
  if (first !== second) {
    if (includes(first, second) || includes(second, first))
      return first.length < second.length ? a : b;
    return a.discards === b.discards ? undefined : a.discards ? a : b;
  }
  const crashed = [a, b].filter(({ platter, isPrimary }) => platter.wasPrimary && !isPrimary);
  const source =
    crashed.length === 0 ? null : ([a, b].find(({ isPrimary }) => isPrimary) ?? crashed[0]);
  return source === null ? null : source === a ? b : a;
}

/** It is a primary without a disk, and the disk of its peer has other data than it has served. */
const isForeign = (pair: Pair, node: Node): boolean =>
  node.isPrimary && !hasDisk(node) && node.exposed !== pair.peerOf(node).platter.generation;

function refuse(pair: Pair, isSplit: boolean): void {
  const [a, b] = pair.nodes as [Node, Node];
  pair.note(a, isSplit ? 'has found a split brain' : 'has refused the connection');
  const quitters = chance(pair.random, 0.6) ? [a, b] : [chance(pair.random, 0.5) ? a : b];
  for (const node of quitters) node.link = 'StandAlone';
  refence(pair);
}

function shakeHands(pair: Pair): void {
  const [a, b] = pair.nodes as [Node, Node];
  const target = hasDisk(a) && hasDisk(b) ? targetOf([a, b]) : null;
  for (const node of [a, b]) [node.discards, node.connections] = [false, node.connections + 1];
  const isWrongWay = target?.isPrimary === true && target.disk !== 'Inconsistent';
  const isAtOdds = (a.isPrimary && b.isPrimary) || [a, b].some((node) => isForeign(pair, node));
  if (target === undefined || isWrongWay || isAtOdds) return refuse(pair, target === undefined);
  connect(pair, target);
}

function connect(pair: Pair, target: Node | null): void {
  const [a, b] = pair.nodes as [Node, Node];
  const frozen = [a, b].find(({ isSuspended }) => isSuspended);
  if (frozen !== undefined && target === null && pair.peerOf(frozen).disk === 'Consistent') {
    // It cannot resend to a peer that has started anew, so it completes what waits, and connects again.
    resume(pair, frozen);
    frozen.isSuspended = true;
    return refence(pair);
  }
  for (const node of [a, b]) node.link = 'Connected';
  pair.note(a, 'is connected');
  compare(pair, target);
  for (const node of [a, b]) if (node.isPrimary && !hasDisk(node)) goOnWithout(pair, node);
  if (frozen === undefined) return;
  const peer = pair.peerOf(frozen);
  if (peer.disk === 'UpToDate')
    [peer.platter.writes, frozen.isSuspended] = [frozen.pending ?? peer.platter.writes, false];
  resume(pair, frozen);
}

function refence(pair: Pair): void {
  for (const node of pair.nodes.filter(({ isSuspended }) => isSuspended))
    fence(pair, node, (isFenced) => isFenced && resume(pair, node));
}

function compare(pair: Pair, target: Node | null): void {
  if (target !== null) {
    pair.overwrite(target, pair.peerOf(target));
    [target.disk, target.syncedAtMs] = [
      'Inconsistent',
      pair.nowMs() + skewed(pair.random, 200, 15_000),
    ];
    if (pair.peerOf(target).platter.generation === target.platter.generation)
      beginGeneration(pair.peerOf(target));
  }
  for (const node of pair.nodes) {
    if (node.disk === 'Consistent' || node.disk === 'Outdated') node.disk = 'UpToDate';
    const peer = pair.peerOf(node);
    if (hasDisk(peer) && !peer.platter.isBroken) node.isUncompared = false;
  }
  settle(pair);
}

function endResync(pair: Pair, target: Node): void {
  const source = pair.peerOf(target);
  target.syncedAtMs = null;
  if (source.disk !== 'UpToDate') return;
  if (target.platter.isBroken) return loseDisk(pair, target);
  const { writes, generation } = source.platter;
  Object.assign(target.platter, { writes, generation, wasPrimary: target.isPrimary });
  [target.disk, source.platter.wasPrimary] = ['UpToDate', source.isPrimary];
  for (const node of pair.nodes) {
    node.exposed = generation;
    if (!node.platter.isBroken) node.platter.isAhead = false;
  }
  pair.note(target, 'has been resynchronised');
  settle(pair);
}

/** False: the command fails. It does not if the peer then refuses the disk. */
function attach(pair: Pair, node: Node): boolean {
  const [{ platter }, peer] = [node, pair.peerOf(node)];
  if (!node.isUp || hasDisk(node) || platter.isBroken) return hasDisk(node);
  const isConnected = node.link === 'Connected';
  if (isConnected ? !isLinked(pair) : node.isPrimary) return false;
  node.disk =
    platter.stored === 'Consistent' && platter.isPeerOutdated ? 'UpToDate' : platter.stored;
  node.isUncompared = true;
  if (!isConnected) {
    node.peerDisk = platter.isPeerOutdated ? 'Outdated' : null;
    return true;
  }
  const target = hasDisk(peer) ? targetOf([node, peer]) : null;
  if (target === undefined || isForeign(pair, peer) || (target === peer && peer.isPrimary))
    node.disk = 'Diskless';
  else compare(pair, target);
  return true;
}

function loseDisk(pair: Pair, node: Node): void {
  if (!hasDisk(node)) return;
  const peer = pair.peerOf(node);
  [node.disk, node.syncedAtMs] = ['Diskless', null];
  pair.note(node, 'has lost its disk');
  if (isLinked(pair) && (node.isPrimary || peer.isPrimary)) goOnWithout(pair, node);
  settle(pair);
}

/** The peer learns that the writes no longer reach the disk of `node`. */
function goOnWithout(pair: Pair, node: Node): void {
  const peer = pair.peerOf(node);
  if (peer.disk !== 'UpToDate') return;
  beginGeneration(peer);
  node.exposed = peer.exposed;
}

/** False: the service gets an error. */
function write(pair: Pair, node: Node): boolean {
  if (node.isSuspended || node.pending !== null) return true;
  const peer = pair.peerOf(node);
  for (const one of isLinked(pair) ? pair.nodes : [node])
    if (one.platter.isBroken) loseDisk(pair, one);
  const copies = (isLinked(pair) ? pair.nodes : [node]).filter(({ disk }) => disk === 'UpToDate');
  const isBlocked = node.link === 'Connected' && !isLinked(pair) && node.peerDisk !== 'Diskless';
  const [copy] = copies;
  if (copy === undefined) return isBlocked;
  const next = extend((node.disk === 'UpToDate' ? node : peer).platter.writes);
  for (const { platter } of copies) platter.writes = next;
  node.written += 1;
  if (isBlocked) node.pending = next;
  else pair.acknowledge(node, next);
  return true;
}

function promote(pair: Pair, node: Node, isForced: boolean, done: () => void): void {
  const peer = pair.peerOf(node);
  const finish = (): void => {
    if (isForced && hasDisk(node)) node.disk = 'UpToDate';
    if (node.disk === 'UpToDate') {
      [node.isPrimary, node.platter.wasPrimary, node.exposed] = [
        true,
        true,
        node.platter.generation,
      ];
      if (!isLinked(pair) || !hasDisk(peer)) beginGeneration(node);
      pair.note(node, 'is the primary');
      settle(pair);
    }
    done();
  };
  // It pings its peer first.
  if (node.link === 'Connected' && !isLinked(pair)) loseLink(pair, node, 'Connecting');
  if (node.isPrimary || !node.isUp || (node.link === 'Connected' && peer.isPrimary)) return done();
  if (node.link === 'Connected' || node.peerDisk !== null) return finish();
  fence(pair, node, (isFenced) => {
    if (!node.isUp || node.link === 'Connected' || !(isFenced || isForced)) return done();
    if (node.disk === 'Consistent') node.disk = 'UpToDate';
    node.peerDisk = 'Outdated';
    finish();
  });
}

/** As `drbdsetup events2 --now --statistics` prints it. */
export const eventsOf = (node: Node): string =>
  [
    node.isUp &&
      `resource role:${node.isPrimary ? 'Primary' : 'Secondary'} suspended:${node.isSuspended ? 'fencing' : 'no'}`,
    node.isUp &&
      `device volume:0 minor:0 disk:${node.disk} size:1000 written:${String(node.written)} upper-pending:${node.pending === null ? '0' : '1'}`,
    node.link !== 'StandAlone' && `connection connection:${node.link}`,
    node.link !== 'StandAlone' && `peer-device volume:0 peer-disk:${node.peerDisk ?? 'DUnknown'}`,
    '-',
  ]
    .flatMap((line) => (line === false ? [] : `exists ${line}`))
    .join('\n');
