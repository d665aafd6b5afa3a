/** Defines which words can be the name of a member or a location. */
import { parseAddress } from '../../base/address.ts';

export const memberNameForm =
  'a name of up to 63 letters, digits, - and _ that begins with a letter, except other and localhost';

/** `other` means the other site in commands, and every host is `localhost`. */
export const isMemberName = (word: string): boolean =>
  /^[A-Za-z][\w-]{0,62}$/.test(word) && !['other', 'localhost'].includes(word.toLowerCase());

/** An address in its usual spelling, or a word that can name a location; null: it is neither. */
export const readPlace = (word: string): string | null =>
  parseAddress(word)?.text ?? (isMemberName(word) ? word : null);
