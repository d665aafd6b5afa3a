/** Reads values of a journal entry, which may be damaged. */
import type { JournalEntry, JsonValue } from './ports.ts';

export const fieldsOf = (value: JsonValue | undefined): JournalEntry | null =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? (value as JournalEntry)
    : null;

export const numberOf = (value: JsonValue | undefined): number | null =>
  typeof value === 'number' && Number.isFinite(value) ? value : null;
