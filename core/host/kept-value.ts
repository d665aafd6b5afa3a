/** Keeps a small JSON value in a file, for state that the other members can supply if a write fails. */
import type { Static, TSchema } from 'typebox';
import { Check } from 'typebox/schema';
import { writeFileAtomic } from './atomic-file.ts';
import { readText } from './owned-files.ts';

export interface KeptValue<T> {
  readonly get: () => T;
  /** Writes in the background, unless the value is unchanged. */
  readonly set: (value: T) => void;
}

/** A file that is missing or damaged gives `first`. */
export function keptValue<Schema extends TSchema>(
  path: string,
  schema: Schema,
  first: Static<Schema>,
): KeptValue<Static<Schema>> {
  const stored = readValue(path);
  let value = Check(schema, stored) ? stored : first;
  let [text, written] = [JSON.stringify(value), Promise.resolve()];
  return {
    get: () => value,
    set: (next) => {
      const nextText = JSON.stringify(next);
      if (nextText === text) return;
      [value, text] = [next, nextText];
      written = written
        .then(() => (nextText === text ? writeFileAtomic(path, `${text}\n`, 0o600) : undefined))
        .catch(() => undefined);
    },
  };
}

function readValue(path: string): unknown {
  try {
    return JSON.parse(readText(path));
  } catch {
    return null;
  }
}
