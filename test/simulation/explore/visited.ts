/** The states that the search has reached. It uses typed arrays, because a `Map` holds at most 16 million entries. */

export interface Visited {
  /** 0 marks a free slot. */
  keys: Float64Array;
  /** For how many seconds the search has looked ahead from each state. */
  seconds: Uint8Array;
  count: number;
}

const FIRST_SLOTS = 2 ** 16;

export const newVisited = (slots = FIRST_SLOTS): Visited => ({
  keys: new Float64Array(slots),
  seconds: new Uint8Array(slots),
  count: 0,
});

/** `further`: the state is known, but the search has not looked that far ahead from it. */
export function visit(visited: Visited, key: number, seconds: number): 'new' | 'further' | 'known' {
  if (visited.count * 2 > visited.keys.length) grow(visited);
  const mask = visited.keys.length - 1;
  let slot = key & mask;
  while (visited.keys[slot] !== 0 && visited.keys[slot] !== key) slot = (slot + 1) & mask;
  const isNew = visited.keys[slot] === 0;
  if (!isNew && (visited.seconds[slot] ?? 0) >= seconds) return 'known';
  visited.keys[slot] = key;
  visited.seconds[slot] = seconds;
  if (isNew) visited.count += 1;
  return isNew ? 'new' : 'further';
}

function grow(visited: Visited): void {
  const larger = newVisited(visited.keys.length * 2);
  visited.keys.forEach((key, slot) => {
    if (key !== 0) visit(larger, key, visited.seconds[slot] ?? 0);
  });
  Object.assign(visited, larger);
}
