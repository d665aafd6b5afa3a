/** Which of two disks DRBD overwrites when they meet. It compares their generations and flags, and never their blocks. */
import { includes, type Node } from './node.ts';

type Both = readonly [Node, Node];

const otherOf = ([a, b]: Both, node: Node): Node => (node === a ? b : a);

/** null: neither; undefined: a split brain. */
export function targetOf(both: Both, isNine: boolean): Node | null | undefined {
  const incomplete = both.filter(({ disk }) => disk === 'Inconsistent');
  if (incomplete.length === 1) return incomplete[0];
  const [a, b] = both;
  const yielding = a.discards === b.discards ? undefined : a.discards ? a : b;
  const [first, second] = [a.platter.generation, b.platter.generation];
  if (!includes(first, second) && !includes(second, first)) return yielding;
  const older = first.length < second.length ? a : b;
  const target = first === second ? (isNine ? afterCrashInNine : afterCrash)(both) : older;
  // In DRBD 9, an offer to discard also reverses an ordinary resync.
  return isNine && target !== null ? (yielding ?? target) : target;
}

/** A primary is the source in any case. */
const targetBeside = (both: Both, source: Node): Node =>
  otherOf(both, both.find(({ isPrimary }) => isPrimary) ?? source);

function afterCrash(both: Both): Node | null {
  const crashed = both.find(({ platter, isPrimary }) => platter.wasPrimary && !isPrimary);
  return crashed === undefined ? null : targetBeside(both, crashed);
}

/** DRBD 9.2.18 takes a host that remembers a connection for one that has not crashed. */
function afterCrashInNine(both: Both): Node | null {
  const survivors = both.filter(({ hasMetPeer }) => hasMetPeer);
  const crashed = both.find(({ isCrashed, hasMetPeer }) => isCrashed && !hasMetPeer);
  if (crashed === undefined) return null;
  return targetBeside(both, survivors[0] ?? crashed);
}
