/**
 * A model of DRBD 8.4 or 9.2 between two hosts, with the settings that `geo drbd protect` demands. It has the behaviour that the keeper depends
 * on: a failed disk keeps its old metadata, a connection makes a consistent disk up to date, and a resume acknowledges what was suspended.
 * Only a resync makes two disks equal, so a disk that has missed a write, or has one too many, differs whatever is written afterwards.
 */
import type { Random } from '../../../core/base/random.ts';
import { chance, skewed } from '../../../site/simulation/engine/streams.ts';
import { extend, hasDisk, type Chain, type Node } from './node.ts';
import { targetOf } from './resync-target.ts';

export interface Surroundings {
  readonly isNine: boolean;
  readonly random: Random;
  readonly nowMs: () => number;
  readonly isWired: () => boolean;
  readonly callHandler: (node: Node, done: (isFenced: boolean) => void) => void;
  readonly acknowledge: (node: Node, write: Chain) => void;
  readonly overwrite: (target: Node, source: Node) => void;
  readonly note: (node: Node, what: string) => void;
}

export type Kernels = ReturnType<typeof createKernels>;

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
    demote: (node: Node) => demote(pair, node),
    beginGeneration,
    /** `del-minor` and `del-peer`, and what sets them up again. */
    renew: (node: Node) =>
      void Object.assign(node, { exposed: null, hasMetPeer: false, discards: false }),
    /** The peer notices that only later. */
    switchOff: (node: Node) =>
      void Object.assign(node, switchedOff, { connections: node.connections + 1 }),
  };
}

const switchedOff = {
  isUp: false,
  isPrimary: false,
  isSuspended: false,
  isStarved: false,
  hadData: false,
  hasMetPeer: false,
  isCrashed: false,
  owesGeneration: false,
  doubtsUntilMs: 0,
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
    const hasData = [node.disk, node.link === 'Connected' && node.peerDisk].includes('UpToDate');
    node.isStarved = node.isPrimary && !hasData && (node.isStarved || node.hadData);
    node.hadData = hasData;
    if (node.disk === 'UpToDate' && node.peerDisk === 'UpToDate') node.isCrashed = false;
    if (!hasDisk(node) || node.platter.isBroken) continue;
    if (pair.isNine) node.platter.wasPrimary = node.isPrimary || node.isCrashed;
    node.platter.stored = node.disk === 'UpToDate' ? 'Consistent' : node.disk;
    node.platter.isPeerOutdated = node.peerDisk === 'Outdated' || node.peerDisk === 'Inconsistent';
  }
}

function beginGeneration(node: Node): void {
  if (!hasDisk(node)) return;
  node.exposed = node.platter.generation = extend(node.platter.generation);
  [node.platter.isAhead, node.owesGeneration] = [true, false];
}

function oweGeneration({ isNine }: Pair, node: Node): void {
  if (isNine) node.owesGeneration = true;
  else beginGeneration(node);
}

/** DRBD 9 does that even while writes are suspended, and reports them as a success. */
function demote(pair: Pair, node: Node): void {
  if (node.pending !== null) pair.acknowledge(node, node.pending);
  Object.assign(node, { isPrimary: false, isSuspended: false, owesGeneration: false });
  node.pending = null;
  if (pair.isNine) settle(pair);
  else if (hasDisk(node) && node.link === 'Connected') node.platter.wasPrimary = false;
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
  if (pair.isNine && !node.isPrimary && link === 'Connecting' && !pair.isWired())
    node.doubtsUntilMs = pair.nowMs() + skewed(pair.random, 5, 500);
  Object.assign(node, {
    link,
    hasMetPeer: true,
    noticeAtMs: null,
    syncedAtMs: null,
    peerDisk: isKnown ? node.peerDisk : null,
  });
  pair.note(node, 'has lost its link');
  settle(pair);
  if (!node.isPrimary) return;
  // It writes its metadata now.
  if (node.platter.isBroken) loseDisk(pair, node);
  if (node.isStarved) return;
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
  if (node.isSuspended || (node.owesGeneration && node.pending !== null)) beginGeneration(node);
  if (node.pending !== null) pair.acknowledge(node, node.pending);
  [node.isSuspended, node.isStarved, node.pending] = [false, false, null];
}

/** A secondary that leaves a primary in good order marks itself as outdated, and no handler runs. */
function disconnect(pair: Pair, node: Node): void {
  const peer = pair.peerOf(node);
  if (node.link !== 'Connected') return void (node.link = 'StandAlone');
  if (isLinked(pair) && peer.isPrimary && node.disk === 'UpToDate' && hasDisk(peer)) {
    node.disk = 'Outdated';
    oweGeneration(pair, peer);
    settle(pair);
  }
  const isTold = isLinked(pair);
  loseLink(pair, node, 'StandAlone');
  if (isTold) loseLink(pair, peer, 'Connecting');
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
  const target = hasDisk(a) && hasDisk(b) ? targetOf([a, b], pair.isNine) : null;
  for (const node of [a, b]) [node.discards, node.connections] = [false, node.connections + 1];
  const isWrongWay = target?.isPrimary === true && target.disk !== 'Inconsistent';
  const isAtOdds = (a.isPrimary && b.isPrimary) || [a, b].some((node) => isForeign(pair, node));
  if (target === undefined || isWrongWay || isAtOdds) return refuse(pair, target === undefined);
  connect(pair, target);
}

function connect(pair: Pair, target: Node | null): void {
  const [a, b] = pair.nodes as [Node, Node];
  const frozen = [a, b].find(({ isSuspended }) => isSuspended);
  const starved = [a, b].find(({ isStarved }) => isStarved);
  if (frozen !== undefined && target === null && pair.peerOf(frozen).disk === 'Consistent') {
    // It cannot resend to a peer that has started anew, so it completes what waits, and connects again.
    resume(pair, frozen);
    frozen.isSuspended = true;
    return refence(pair);
  }
  for (const node of [a, b]) [node.link, node.doubtsUntilMs] = ['Connected', 0];
  pair.note(a, 'is connected');
  compare(pair, target);
  for (const node of [a, b].filter((one) => !hasDisk(one))) {
    if (node.isPrimary) goOnWithout(pair, node);
    if (pair.isNine) node.exposed = pair.peerOf(node).platter.generation;
  }
  const waiting = frozen ?? (starved?.isStarved === false ? starved : undefined);
  if (waiting !== undefined) resend(pair, waiting);
}

function resend(pair: Pair, waiting: Node): void {
  const peer = pair.peerOf(waiting);
  if (peer.disk === 'UpToDate') {
    if (waiting.pending !== null) store(peer, waiting.pending);
    waiting.isSuspended = false;
  }
  resume(pair, waiting);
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
    if (hasDisk(peer)) node.owesGeneration = false;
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

function readMetadata({ isNine }: Pair, node: Node): void {
  const { platter } = node;
  node.disk =
    platter.stored === 'Consistent' && platter.isPeerOutdated ? 'UpToDate' : platter.stored;
  node.isUncompared = true;
  node.isCrashed = platter.wasPrimary && node.exposed === null;
  if (isNine) platter.wasPrimary = node.isCrashed;
}

/** False: the command fails. In DRBD 8.4, it does not if the peer then refuses the disk. */
function attach(pair: Pair, node: Node): boolean {
  const [{ platter }, peer] = [node, pair.peerOf(node)];
  if (!node.isUp || hasDisk(node) || platter.isBroken) return hasDisk(node);
  const isConnected = node.link === 'Connected';
  if (isConnected ? !isLinked(pair) : node.isPrimary) return false;
  readMetadata(pair, node);
  if (!isConnected) {
    node.peerDisk = platter.isPeerOutdated ? 'Outdated' : null;
    return true;
  }
  const target = hasDisk(peer) ? targetOf([node, peer], pair.isNine) : null;
  if (target === undefined || isForeign(pair, peer) || (target === peer && peer.isPrimary))
    node.disk = 'Diskless';
  else compare(pair, target);
  return hasDisk(node) || !pair.isNine;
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

/** A disk that differs already gets the block, but not what the service has written before it. */
function store({ platter }: Node, write: Chain): void {
  platter.writes = platter.writes === write.before ? write : extend(platter.writes);
}

/** False: the service gets an error. */
function write(pair: Pair, node: Node): boolean {
  if (node.isSuspended || node.isStarved || node.pending !== null) return true;
  const peer = pair.peerOf(node);
  const reached = isLinked(pair) ? pair.nodes : [node];
  for (const one of reached) if (one.platter.isBroken) loseDisk(pair, one);
  const copies = reached.filter(({ disk }) => disk === 'UpToDate');
  if (node.owesGeneration && copies.length < 2) beginGeneration(node);
  const isBlocked = node.link === 'Connected' && !isLinked(pair) && node.peerDisk !== 'Diskless';
  if (copies.length === 0) return isBlocked || node.isStarved;
  const next = extend((node.disk === 'UpToDate' ? node : peer).platter.writes);
  for (const one of copies) store(one, next);
  node.written += 1;
  if (isBlocked) node.pending = next;
  else pair.acknowledge(node, next);
  return true;
}

function promote(pair: Pair, node: Node, isForced: boolean, done: () => void): void {
  const peer = pair.peerOf(node);
  const wasUpToDate = node.disk === 'UpToDate' || !pair.isNine;
  const finish = (): void => {
    if (isForced && hasDisk(node)) node.disk = 'UpToDate';
    if (node.disk === 'UpToDate') {
      [node.isPrimary, node.platter.wasPrimary, node.exposed] = [
        true,
        true,
        node.platter.generation,
      ];
      if (!wasUpToDate) beginGeneration(node);
      else if (!isLinked(pair) || !hasDisk(peer)) oweGeneration(pair, node);
      node.discards = false;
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
