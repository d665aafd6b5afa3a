/**
 * Finds the ring of a packet. booth's packets name no ring, so the sender's id selects the candidates, and the key that fits
 * decides. The member checks the packet again, including its freshness.
 */
import type { MemberId } from '../../core/base/address.ts';
import { type AuthKey, verify } from '../../core/ring/wire/authentication.ts';
import { HEADER_BYTES, TRAILER_BYTES } from '../../core/ring/wire/byte-layout.ts';
import { readHeader } from '../../core/ring/wire/header.ts';
import type { Allowance } from './allowance.ts';

export interface RoutedRing {
  readonly name: string;
  /** The present key, and the former one during a rotation. */
  readonly keys: () => readonly AuthKey[];
  /** The other members, including one that is being removed. */
  readonly peers: () => Iterable<MemberId>;
  readonly tickets: () => number;
}

/** `no-ring`: no key fits. `busy`: the sender or its ring is above a limit. */
export type Route<Ring> = Ring | 'no-ring' | 'busy';

export interface Router<Ring> {
  /** Call it again when the members of the ring have changed. */
  readonly add: (ring: Ring) => void;
  readonly remove: (ring: Ring) => void;
  readonly isEmpty: () => boolean;
  /** `source`: the address from which it came. */
  readonly ringOfDatagram: (bytes: Uint8Array, source: string) => Route<Ring>;
  readonly ringOfRequest: (bytes: Uint8Array, source: string) => Route<Ring>;
}

/** Each second. A ring gets `perTicket` more packets and requests for each of its tickets. */
export const LIMITS = { datagrams: 500, requests: 50, perTicket: 10, forged: 10, keys: 5000 };

/** So many rings may have a member with the same address. */
export const RINGS_PER_ADDRESS_MAX = 64;

export function router<Ring extends RoutedRing>(spend: Allowance): Router<Ring> {
  /** The ring of the last authentic packet comes first, so that a ring that floods costs one key a packet. */
  const byPeer = new Map<MemberId, readonly Ring[]>();
  /** For each ring and member: where its last authentic datagram came from. */
  const sources = new Map<Ring, Map<MemberId, string | null>>();

  const remove = (ring: Ring): void => {
    for (const id of sources.get(ring)?.keys() ?? []) {
      const others = (byPeer.get(id) ?? []).filter((one) => one !== ring);
      if (others.length === 0) byPeer.delete(id);
      else byPeer.set(id, others);
    }
    sources.delete(ring);
  };

  return {
    add: (ring) => {
      const known = sources.get(ring);
      remove(ring);
      const ids = [...ring.peers()];
      sources.set(ring, new Map(ids.map((id) => [id, known?.get(id) ?? null])));
      for (const id of ids) byPeer.set(id, [...(byPeer.get(id) ?? []), ring]);
    },
    remove,
    isEmpty: () => sources.size === 0,
    ringOfDatagram: (bytes, source) => {
      if (bytes.length < HEADER_BYTES) return 'no-ring';
      const { from } = readHeader(bytes);
      const rings = byPeer.get(from) ?? [];
      // Anybody can name an id, so a flood from elsewhere must not use up the allowance of its usual source.
      const isUsual = rings.some((ring) => sources.get(ring)?.get(from) === source);
      const payer = isUsual ? `${String(from)} ${source}` : String(from);
      const found = search(rings, bytes, payer, spend);
      if (typeof found !== 'string') {
        sources.get(found)?.set(from, source);
        byPeer.set(from, [found, ...rings.filter((ring) => ring !== found)]);
      }
      return admit(found, rings, 'datagrams', spend);
    },
    ringOfRequest: (bytes, source) => {
      if (bytes.length < HEADER_BYTES) return 'no-ring';
      const { from, length } = readHeader(bytes);
      const signed = bytes.subarray(0, length);
      const rings = byPeer.get(from) ?? [];
      const asMember = search(rings, signed, `member ${source}`, spend);
      if (asMember !== 'no-ring') return admit(asMember, rings, 'requests', spend);
      // A client need not be a member. Trying every ring is expensive, so the client pays even if a key fits.
      if (spend(`client ${source}`, sources.size) > LIMITS.keys) return 'busy';
      const found = [...sources.keys()].find((ring) => fits(ring, signed));
      return admit(found ?? 'no-ring', rings, 'requests', spend);
    },
  };
}

const fits = (ring: RoutedRing, signed: Uint8Array): boolean =>
  ring.keys().some((key) => verify(signed, key, signed.length - TRAILER_BYTES).ok);

/** Only a search that fails is counted, so authentic packets never use up what other rings need. */
function search<Ring extends RoutedRing>(
  rings: readonly Ring[],
  signed: Uint8Array,
  payer: string,
  spend: Allowance,
): Route<Ring> {
  const isShared = rings.length > 1;
  if (isShared && spend(`keys ${payer}`, 0) >= LIMITS.keys) return 'busy';
  const found = rings.find((ring) => fits(ring, signed));
  if (isShared && found === undefined) spend(`keys ${payer}`, rings.length);
  return found ?? 'no-ring';
}

/** The only possible ring also gets a few packets that it refuses, so that it can report a wrong key. */
function admit<Ring extends RoutedRing>(
  found: Route<Ring>,
  [only, other]: readonly Ring[],
  kind: 'datagrams' | 'requests',
  spend: Allowance,
): Route<Ring> {
  if (typeof found !== 'string') {
    const limit = LIMITS[kind] + LIMITS.perTicket * found.tickets();
    return spend(`${kind} ${found.name}`, 1) <= limit ? found : 'busy';
  }
  if (found === 'busy' || only === undefined || other !== undefined) return found;
  return spend(`forged ${kind} ${only.name}`, 1) <= LIMITS.forged ? only : 'no-ring';
}
