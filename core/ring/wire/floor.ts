/** The floor of a ticket's data: what every current copy is known to have. Only the keepers of the data can interpret it. */
import { memberIdOf, NO_MEMBER_ON_WIRE, type MemberId } from '../../base/address.ts';
import { viewOf } from './byte-layout.ts';

/** Of two floors, the one with the higher (term, serial) counts. `ticket/floor.ts` has the rules. */
export interface Floor {
  /** The term of the holder that wrote it. */
  readonly term: number;
  readonly serial: number;
  /** An operator has forced the ticket to this site, which may therefore run the service with less. */
  readonly waivedFor: MemberId | null;
  /** Hexadecimal. */
  readonly value: string;
}

export const FLOOR_VALUE_BYTES = 48;
/** The value after an operator has discarded the floor. */
export const NO_FLOOR = '00'.repeat(FLOOR_VALUE_BYTES);

export const isFloorValue = (text: unknown): text is string =>
  typeof text === 'string' && text.length === NO_FLOOR.length && /^[0-9a-f]+$/.test(text);

const FIELD = { term: 0, serial: 4, waivedFor: 8, value: 12 } as const;
export const FLOOR_BYTES = FIELD.value + FLOOR_VALUE_BYTES;

export function writeFloor(bytes: Uint8Array, { term, serial, waivedFor, value }: Floor): void {
  const view = viewOf(bytes);
  view.setUint32(FIELD.term, term);
  view.setUint32(FIELD.serial, serial);
  view.setUint32(FIELD.waivedFor, waivedFor ?? NO_MEMBER_ON_WIRE);
  bytes.set(Buffer.from(value, 'hex'), FIELD.value);
}

/** `bytes` must have at least `FLOOR_BYTES`. */
export function readFloor(bytes: Uint8Array): Floor {
  const view = viewOf(bytes);
  const waivedFor = view.getUint32(FIELD.waivedFor);
  return {
    term: view.getUint32(FIELD.term),
    serial: view.getUint32(FIELD.serial),
    waivedFor: waivedFor === NO_MEMBER_ON_WIRE ? null : memberIdOf(waivedFor),
    value: Buffer.from(bytes.subarray(FIELD.value, FLOOR_BYTES)).toString('hex'),
  };
}
