/** Runs geo in this process, and keeps all that it prints as one text. */
import { geoProgram } from '../../../../site/geo-with-kinds.ts';

export async function geo(words: readonly string[]) {
  let text = '';
  const add = (part: string): void => void (text += part);
  const code = await geoProgram(words, {
    out: add,
    err: add,
    isWatched: false,
    isOutWatched: false,
  });
  return { code, text };
}
