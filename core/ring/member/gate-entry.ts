/** Turns what a member knows of the gate into a part of a journal entry, and back (R3, R9). */
import { memberIdOf } from '../../base/address.ts';
import { instantOf } from '../../base/instant.ts';
import type { Declaration, Gate } from '../ticket/declarations.ts';
import type { DurableTicket } from '../ticket/state.ts';
import { serviceStateOf } from '../wire/handover.ts';
import { fieldsOf, numberOf } from './entry-values.ts';
import type { JsonValue } from './ports.ts';

/** JSON has no Infinity. */
export const writeSpan = (ms: number): JsonValue => (ms === Infinity ? 'unbounded' : ms);
export const readSpan = (value: JsonValue | undefined): number | null =>
  value === 'unbounded' ? Infinity : numberOf(value);

export const writeGate = ({ declarations, clearedTerm, unnamedUntil }: Gate): JsonValue => ({
  declarations: declarations.map((one) => ({ ...one, overrunMs: writeSpan(one.overrunMs) })),
  clearedTerm,
  unnamedUntil,
});

/** null: damaged. */
export function readGate(value: JsonValue): Gate | null {
  const fields = fieldsOf(value);
  const [rows, unnamed] = [fields?.['declarations'], fields?.['unnamedUntil']];
  const clearedTerm = numberOf(fields?.['clearedTerm']);
  if (!Array.isArray(rows) || clearedTerm === null) return null;
  if (unnamed !== null && typeof unnamed !== 'number') return null;
  const declarations = rows.flatMap((row: JsonValue) => readDeclaration(row) ?? []);
  if (declarations.length < rows.length) return null;
  return { declarations, clearedTerm, unnamedUntil: unnamed === null ? null : instantOf(unnamed) };
}

function readDeclaration(value: JsonValue): Declaration | null {
  const fields = fieldsOf(value) ?? {};
  const [site, term, serial] = [
    numberOf(fields['site']),
    numberOf(fields['term']),
    numberOf(fields['serial']),
  ];
  const [token, until, spanMs] = [
    numberOf(fields['token']),
    numberOf(fields['until']),
    numberOf(fields['spanMs']),
  ];
  const [state, overrunMs] = [serviceStateOf(fields['state']), readSpan(fields['overrunMs'])];
  if (site === null || term === null || serial === null || token === null) return null;
  if (until === null || spanMs === null || state === null || overrunMs === null) return null;
  return {
    site: memberIdOf(site),
    term,
    serial,
    state,
    token,
    overrunMs,
    until: instantOf(until),
    spanMs,
  };
}

/**
 * The gate of an entry that 0.1.0-first or 0.1.0-second has written. These knew no declarations, only the last promise, and until
 * when the holder before it might be stopping.
 */
export function gateOfRelease(
  promise: DurableTicket['promise'],
  drainUntil: Gate['unnamedUntil'],
): Gate {
  const gate = { declarations: [], clearedTerm: 0, unnamedUntil: drainUntil };
  if (promise === null) return gate;
  const { to: site, term, until, spanMs } = promise;
  const assumed = { serial: 0, state: 'assumed', token: 0, overrunMs: 0 } as const;
  return { ...gate, declarations: [{ site, term, ...assumed, until, spanMs }] };
}
