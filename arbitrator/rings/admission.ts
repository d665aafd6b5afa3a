/** Decides whether a ring may be served beside the others. */
import { problem, type Problem } from '../../core/base/problem.ts';
import type { RingMember } from '../../core/ring/config/model.ts';
import { type AuthKey, keyFingerprint } from '../../core/ring/wire/authentication.ts';
import { RINGS_PER_ADDRESS_MAX } from './router.ts';

export interface Claim {
  readonly name: string;
  /** Empty: the ring has no key. */
  readonly keys: readonly AuthKey[];
  /** The members other than this arbitrator. */
  readonly peers: readonly RingMember[];
}

export const RINGS_MAX = 2000;

/** Records the claim, or returns why it is refused. A ring's earlier claims stay in force. */
export type Admission = (claim: Claim) => Problem | null;

export function admission(): Admission {
  const names = new Set<string>();
  // Two keys that differ only in zero bytes at their end give the same HMAC, and so the same fingerprint.
  const owners = new Map<string, string>();
  const users = new Map<number, Set<string>>();
  return ({ name, keys, peers }) => {
    if (keys.length === 0)
      return problem(
        'ring-without-key',
        'it has no authfile, and only its key tells its packets from those of other rings; give all its members a key',
      );
    const prints = keys.map(keyFingerprint);
    const owner = prints.map((print) => owners.get(print)).find((one) => (one ?? name) !== name);
    if (owner !== undefined)
      return problem(
        'ring-key-shared',
        `ring ${owner} has or recently had the same key, so the packets of one ring would count in the other; give this ring its own key`,
      );
    if (!names.has(name) && names.size >= RINGS_MAX)
      return tooMany(`one process serves at most ${String(RINGS_MAX)} rings`);
    const isFull = (rings?: ReadonlySet<string>): boolean =>
      rings !== undefined && !rings.has(name) && rings.size >= RINGS_PER_ADDRESS_MAX;
    const crowded = peers.find(({ id }) => isFull(users.get(id)));
    if (crowded !== undefined)
      return tooMany(
        `at most ${String(RINGS_PER_ADDRESS_MAX)} rings may have the member ${crowded.address.text}`,
      );
    names.add(name);
    for (const print of prints) owners.set(print, name);
    for (const { id } of peers) users.set(id, (users.get(id) ?? new Set<string>()).add(name));
    return null;
  };
}

const tooMany = (limit: string): Problem =>
  problem('too-many-rings', `${limit}; serve this ring with another arbitrator`);
