/**
 * The block that geobooth members append to their messages: what the sender knows about where the service of the ticket
 * may still run (`ticket/gate.ts`). booth and releases before 0.1.0-third ignore everything after the ticket payload.
 */
import { type MemberId, memberIdOf } from '../../base/address.ts';
import { STATEMENTS_MAX, TICKET_MESSAGE_BYTES, viewOf } from './byte-layout.ts';
import { type Copies, copiesBytes, readCopies, writeCopies } from './copies.ts';
import { FLOOR_BYTES, readFloor, writeFloor, type Floor } from './floor.ts';

/**
 * What a site says of its service. `stuck`: a stop has failed or is overdue. `unknown`: the site has not read its cluster
 * yet. `assumed`: the site declares nothing, because it runs booth or a release before 0.1.0-third.
 */
export type ServiceState = (typeof STATES)[number];

/** The position is the number on the wire. */
const STATES = ['unknown', 'held', 'stopping', 'stuck', 'stopped', 'assumed'] as const;

export const serviceStateOf = (name: unknown): ServiceState | null =>
  STATES.find((state) => state === name) ?? null;

/** One statement of a site about its service. Of two statements the one with the higher (term, serial) counts. */
export interface Statement {
  readonly site: MemberId;
  /** The last term in which the site has led. */
  readonly term: number;
  readonly serial: number;
  readonly state: ServiceState;
  /** The fencing token of the site in that term; 0: unknown. */
  readonly token: number;
  /** How long after the end of a lease the service may still run there; Infinity: the site cannot stop it. */
  readonly overrunMs: number;
}

export interface Handover {
  /** `leftMs`: until the service has stopped there; if `assumed`, until the lease ends. It may be negative. */
  readonly statements: readonly (Statement & { readonly leftMs: number })[];
  /** A holder has started the service in this term, so statements of earlier terms have no effect. */
  readonly clearedTerm: number;
  /** Until the end of a lease whose holder the sender cannot name; null: there is none. */
  readonly unnamedLeftMs: number | null;
  /** False: the sender may have forgotten a statement. */
  readonly isSure: boolean;
  /** null: the sender knows no record. Absent: it runs a release before 0.1.0-third, which keeps none. */
  readonly copies?: Copies | null;
  /** When the sender last ran the service, in seconds since 1970; 0: never. Sent only while a site holds the ticket without a lease. */
  readonly servedEpochS?: number;
  /** null: the sender knows none. Absent: it runs a release before 0.4.0, which keeps none. */
  readonly floor?: Floor | null;
}

/** The site has seen that its service has not stopped yet. */
export const isStopping = ({ state }: Statement): boolean =>
  state === 'stopping' || state === 'stuck';

/** Offsets from the end of the ticket payload. Every field has 32 bits. */
const HEAD = { flags: 0, clearedTerm: 4, unnamedLeftMs: 8, count: 12 } as const;
const HEAD_BYTES = 16;
const ROW = { site: 0, term: 4, serial: 8, state: 12, token: 16, overrun: 20, left: 24 } as const;
const ROW_BYTES = 28;
/** With `FLAG_COPIES`, the record of `copies.ts` follows the rows. */
const [FLAG_SURE, FLAG_UNNAMED, FLAG_KEEPS_COPIES, FLAG_COPIES] = [0x1, 0x2, 0x4, 0x8];
/** `servedEpochS` follows the rows and the record of copies. */
const [FLAG_SERVED, SERVED_BYTES] = [0x10, 4];
/** With `FLAG_FLOOR`, the floor comes last. */
const [FLAG_KEEPS_FLOOR, FLAG_FLOOR] = [0x20, 0x40];
/** About 25 days. An overrun of this length stands for Infinity. */
const SPAN_MS_MAX = 0x7fff_ffff;

const servedOffset = (count: number, copies: Copies | null = null): number =>
  HEAD_BYTES + count * ROW_BYTES + (copies === null ? 0 : copiesBytes(copies));

const floorOffset = ({ statements, copies, servedEpochS }: Handover): number =>
  servedOffset(statements.length, copies) + (servedEpochS === undefined ? 0 : SERVED_BYTES);

export const handoverBytes = (handover: Handover): number =>
  floorOffset(handover) + (handover.floor ? FLOOR_BYTES : 0);

const afterRows = (bytes: Uint8Array, count: number): Uint8Array =>
  bytes.subarray(TICKET_MESSAGE_BYTES + HEAD_BYTES + count * ROW_BYTES);

const spanOnWire = (ms: number): number =>
  Math.max(-SPAN_MS_MAX, Math.min(SPAN_MS_MAX, Math.round(ms)));

export function writeHandover(bytes: Uint8Array, handover: Handover): void {
  const view = viewOf(bytes.subarray(TICKET_MESSAGE_BYTES));
  const { statements, clearedTerm, unnamedLeftMs, isSure, copies, servedEpochS, floor } = handover;
  if (floor) writeFloor(bytes.subarray(TICKET_MESSAGE_BYTES + floorOffset(handover)), floor);
  if (servedEpochS !== undefined)
    view.setUint32(servedOffset(statements.length, copies), servedEpochS);
  view.setUint32(
    HEAD.flags,
    (isSure ? FLAG_SURE : 0) |
      (floor === undefined ? 0 : FLAG_KEEPS_FLOOR | (floor === null ? 0 : FLAG_FLOOR)) |
      (servedEpochS === undefined ? 0 : FLAG_SERVED) |
      (unnamedLeftMs === null ? 0 : FLAG_UNNAMED) |
      (copies === undefined ? 0 : FLAG_KEEPS_COPIES | (copies === null ? 0 : FLAG_COPIES)),
  );
  if (copies) writeCopies(afterRows(bytes, statements.length), copies);
  view.setUint32(HEAD.clearedTerm, clearedTerm);
  view.setInt32(HEAD.unnamedLeftMs, spanOnWire(unnamedLeftMs ?? 0));
  view.setUint32(HEAD.count, statements.length);
  statements.forEach((one, index) => {
    const at = HEAD_BYTES + index * ROW_BYTES;
    view.setUint32(at + ROW.site, one.site);
    view.setUint32(at + ROW.term, one.term);
    view.setUint32(at + ROW.serial, one.serial);
    view.setUint32(at + ROW.state, STATES.indexOf(one.state));
    view.setUint32(at + ROW.token, one.token);
    view.setUint32(at + ROW.overrun, spanOnWire(one.overrunMs));
    view.setInt32(at + ROW.left, spanOnWire(one.leftMs));
  });
}

/** null: the datagram is too short for the block that it announces. Later releases may add bytes after it. */
export function readHandover(bytes: Uint8Array): Handover | null {
  const view = viewOf(bytes.subarray(TICKET_MESSAGE_BYTES));
  if (view.byteLength < HEAD_BYTES) return null;
  const count = view.getUint32(HEAD.count);
  if (count > STATEMENTS_MAX || view.byteLength < HEAD_BYTES + count * ROW_BYTES) return null;
  const flags = view.getUint32(HEAD.flags);
  const hasCopies = (flags & FLAG_COPIES) !== 0;
  const copies = hasCopies ? readCopies(afterRows(bytes, count)) : null;
  if (hasCopies && copies === null) return null;
  const servedAt = (flags & FLAG_SERVED) === 0 ? null : servedOffset(count, copies);
  if (servedAt !== null && view.byteLength < servedAt + SERVED_BYTES) return null;
  const handover = {
    statements: Array.from({ length: count }, (_, index) => {
      const at = HEAD_BYTES + index * ROW_BYTES;
      const overrunMs = view.getUint32(at + ROW.overrun);
      return {
        site: memberIdOf(view.getUint32(at + ROW.site)),
        term: view.getUint32(at + ROW.term),
        serial: view.getUint32(at + ROW.serial),
        state: STATES[view.getUint32(at + ROW.state)] ?? 'unknown',
        token: view.getUint32(at + ROW.token),
        overrunMs: overrunMs >= SPAN_MS_MAX ? Infinity : overrunMs,
        leftMs: view.getInt32(at + ROW.left),
      };
    }),
    clearedTerm: view.getUint32(HEAD.clearedTerm),
    unnamedLeftMs: (flags & FLAG_UNNAMED) === 0 ? null : view.getInt32(HEAD.unnamedLeftMs),
    isSure: (flags & FLAG_SURE) !== 0,
    ...((flags & FLAG_KEEPS_COPIES) === 0 ? {} : { copies }),
    ...(servedAt === null ? {} : { servedEpochS: view.getUint32(servedAt) }),
  };
  if ((flags & FLAG_KEEPS_FLOOR) === 0) return handover;
  if ((flags & FLAG_FLOOR) === 0) return { floor: null, ...handover };
  const rest = bytes.subarray(TICKET_MESSAGE_BYTES + floorOffset(handover));
  return rest.length < FLOOR_BYTES ? null : { floor: readFloor(rest), ...handover };
}
