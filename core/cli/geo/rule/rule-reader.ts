/** Reads the words of a rule in order, and collects errors. */

/** The place of a rule, which decides what the rule may test. */
export type RulePlace = 'location' | 'rsc_defaults' | 'op_defaults';

/** Thrown at a word that cannot be read, and caught by `readRule`. */
export class Unreadable extends Error {}

export interface RuleReader {
  readonly words: readonly string[];
  readonly place: RulePlace;
  at: number;
  /** Invalid values, after which reading goes on to find all errors. */
  readonly faults: string[];
}

/** Takes the next word; `what` names it in the error if there is none. */
export function next(reader: RuleReader, what: string): string {
  const word = reader.words[reader.at];
  if (word === undefined) throw new Unreadable(`${what} is missing at the end`);
  reader.at += 1;
  return word;
}

/** Looks at the next word without taking it. Keywords in defaults may have capitals. */
export function ahead(reader: RuleReader, offset = 0): string | undefined {
  const word = reader.words[reader.at + offset];
  return reader.place === 'location' ? word : word?.toLowerCase();
}
