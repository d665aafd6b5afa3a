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

export interface Router<Ring> {
  /** Call it again when the members of the ring have changed. */
  readonly add: (ring: Ring) => void;
  readonly remove: (ring: Ring) => void;
  readonly isEmpty: () => boolean;
  /** null: drop it. `source`: the address from which it came. */
  readonly ringOfDatagram: (bytes: Uint8Array, source: string) => Ring | null;
  readonly ringOfRequest: (bytes: Uint8Array, source: string) => Ring | null;
}

/** Each second. A ring gets `perTicket` more packets and requests for each of its tickets. */
export const LIMITS = { datagrams: 500, requests: 50, perTicket: 10, forged: 10, keys: 5000 };

/** So many rings may have a member with the same address. */
export const RINGS_PER_ADDRESS_MAX = 64;

export function router<Ring extends RoutedRing>(isAllowed: Allowance): Router<Ring> {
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

  /** Tries the keys of each ring, as far as `payer` can afford that. */
  const search = (rings: Iterable<Ring>, bytes: Uint8Array, payer: string): Ring | undefined => {
    for (const ring of rings) {
      if (!isAllowed(`keys ${payer}`, LIMITS.keys)) return undefined;
      if (fits(ring, bytes)) return ring;
    }
    return undefined;
  };
  /** The only possible ring also gets a few packets that it refuses, so that it can report a wrong key. */
  const admit = (
    found: Ring | undefined,
    [only, other]: readonly Ring[],
    kind: 'datagrams' | 'requests',
  ): Ring | null => {
    if (found !== undefined) {
      const limit = LIMITS[kind] + LIMITS.perTicket * found.tickets();
      return isAllowed(`${kind} ${found.name}`, limit) ? found : null;
    }
    if (only === undefined || other !== undefined) return null;
    return isAllowed(`forged ${kind} ${only.name}`, LIMITS.forged) ? only : null;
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
      if (bytes.length < HEADER_BYTES) return null;
      const { from } = readHeader(bytes);
      const rings = byPeer.get(from) ?? [];
      // Anybody can name an id, so a flood from elsewhere must not use up the allowance of its usual source.
      const usual = rings.filter((ring) => sources.get(ring)?.get(from) === source);
      const others = rings.filter((ring) => !usual.includes(ring));
      const found =
        rings.length === 1
          ? rings.find((ring) => fits(ring, bytes))
          : (search(usual, bytes, `${String(from)} ${source}`) ??
            search(others, bytes, String(from)));
      if (found !== undefined) sources.get(found)?.set(from, source);
      return admit(found, rings, 'datagrams');
    },
    ringOfRequest: (bytes, source) => {
      if (bytes.length < HEADER_BYTES) return null;
      const { from, length } = readHeader(bytes);
      const signed = bytes.subarray(0, length);
      const rings = byPeer.get(from) ?? [];
      // A client need not be a member.
      const found =
        search(rings, signed, `client ${source}`) ??
        search(sources.keys(), signed, `stranger ${source}`);
      return admit(found, rings, 'requests');
    },
  };
}

const fits = (ring: RoutedRing, signed: Uint8Array): boolean =>
  ring.keys().some((key) => verify(signed, key, signed.length - TRAILER_BYTES).ok);
