/**
 * `min-copies` and `slots`. They travel among the shared settings, under names that the server of an older keeper accepts and ignores.
 * A keeper takes them only from its own record, which no session and no restore changes.
 */
import { err, ok, type Result } from '../../../../core/base/problem.ts';
import type { DatabaseOptions, SharedSettings } from '../documents/notes.ts';
import { isOwnSlot } from './names.ts';

export const [MIN_COPIES, SLOTS] = ['geobooth.min_copies', 'geobooth.slots'];

export const isOption = (name: string): boolean => name === MIN_COPIES || name === SLOTS;

/** Stands in for a record of `min-copies` that cannot be read. Any real entry is newer. */
export const ASSUMED_COPIES = { value: '2', version: 0 } as const;

const SLOTS_MAX = 16;

export function optionsIn(settings: SharedSettings = {}): Required<DatabaseOptions> {
  const copies = settings[MIN_COPIES]?.value ?? '1';
  return {
    minCopies: Number(/^[1-9]\d?$/.test(copies) ? copies : ASSUMED_COPIES.value),
    slots: (settings[SLOTS]?.value ?? '').split(',').filter(isSlotName).slice(0, SLOTS_MAX),
  };
}

export const asSettings = ({ minCopies, slots }: DatabaseOptions): Record<string, string> => ({
  ...(minCopies !== undefined && { [MIN_COPIES]: String(minCopies) }),
  ...(slots !== undefined && { [SLOTS]: slots.join() }),
});

const isSlotName = (name: string): boolean =>
  /^[a-z0-9_]{1,63}$/.test(name) && name !== 'default' && !isOwnSlot(name);

/** Reads what an operator has typed. undefined leaves an option as it is. */
export function readOptions(
  copies: string | undefined,
  names: readonly string[] | undefined,
): Result<DatabaseOptions, string> {
  if (copies !== undefined && !/^(?:[1-9]\d?|default)$/i.test(copies))
    return err(`min-copies must be a number from 1 to the number of sites, and not "${copies}"`);
  const slots = names && [...new Set(names.filter((one) => one !== 'DEFAULT'))].toSorted();
  const wrong = slots?.find((one) => !isSlotName(one));
  if (wrong !== undefined)
    return err(
      `"${wrong}" cannot be in slots; use up to 63 lower-case letters, digits and underscores, and neither "default" nor the name of a slot of geobooth`,
    );
  if ((slots?.length ?? 0) > SLOTS_MAX)
    return err(`slots can have at most ${String(SLOTS_MAX)} names`);
  return ok({
    ...(copies !== undefined && { minCopies: Number(copies) || 1 }),
    ...(slots && { slots }),
  });
}

/** Why a database cannot have that minimum; null: it can. */
export function refusalOfCopies(
  minCopies: number,
  { sites = Infinity, isAsynchronous = false },
): string | null {
  const option = `min-copies is ${String(minCopies)}`;
  if (minCopies > sites)
    return `${option}, but the ring has only ${String(sites)} sites, so no commit could succeed; lower it`;
  return minCopies > 1 && isAsynchronous
    ? `${option}, but with asynchronous replication no commit waits for a standby; set it to 1, or use the replication "everywhere" or "nearby"`
    : null;
}
