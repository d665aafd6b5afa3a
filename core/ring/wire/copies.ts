/** The record of which sites have an outdated copy of a ticket's data, and its bytes at the end of the handover block. */
import { type MemberId, memberIdOf } from '../../base/address.ts';
import { viewOf } from './byte-layout.ts';

/** Of two records, the one with the higher (term, serial) counts. `ticket/copies.ts` has the rules. */
export interface Copies {
  /** The term of the holder that wrote it. */
  readonly term: number;
  readonly serial: number;
  readonly behind: readonly MemberId[];
  /** A number that only grows. An agent reserves one to name a branch of its data. */
  readonly generation: number;
}

/** A ring has at most 16 members, and the holder is never behind. */
export const BEHIND_MAX = 15;

const FIELD = { term: 0, serial: 4, generation: 8, count: 12 } as const;
const HEAD_BYTES = 16;
const ID_BYTES = 4;

export const copiesBytes = ({ behind }: Copies): number => HEAD_BYTES + behind.length * ID_BYTES;

export function writeCopies(bytes: Uint8Array, { term, serial, generation, behind }: Copies): void {
  const view = viewOf(bytes);
  view.setUint32(FIELD.term, term);
  view.setUint32(FIELD.serial, serial);
  view.setUint32(FIELD.generation, generation);
  view.setUint32(FIELD.count, behind.length);
  behind.forEach((id, index) => view.setUint32(HEAD_BYTES + index * ID_BYTES, id));
}

/** null: the bytes are too few, or name too many sites. */
export function readCopies(bytes: Uint8Array): Copies | null {
  const view = viewOf(bytes);
  if (view.byteLength < HEAD_BYTES) return null;
  const count = view.getUint32(FIELD.count);
  if (count > BEHIND_MAX || view.byteLength < HEAD_BYTES + count * ID_BYTES) return null;
  return {
    term: view.getUint32(FIELD.term),
    serial: view.getUint32(FIELD.serial),
    behind: Array.from({ length: count }, (_, index) =>
      memberIdOf(view.getUint32(HEAD_BYTES + index * ID_BYTES)),
    ),
    generation: view.getUint32(FIELD.generation),
  };
}

type Versioned = Pick<Copies, 'term' | 'serial'>;

export const isNewer = (one: Versioned, other: Versioned | undefined): boolean =>
  other === undefined || (one.term - other.term || one.serial - other.serial) > 0;

export const isBehind = (copies: Copies | undefined, site: MemberId): boolean =>
  copies?.behind.includes(site) === true;
