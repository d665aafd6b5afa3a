/** Runs geo in this process. */
import { geoProgram } from '../../../../site/geo-with-kinds.ts';
import { recordingTerminal } from '../terminal/recording-terminal.ts';

/** Keeps stdout and stderr apart. */
export async function runGeo(words: readonly string[]) {
  const { terminal, printed } = recordingTerminal();
  const code = await geoProgram(words, terminal);
  return { code, out: printed.out, err: printed.err };
}

/** Keeps all that geo prints as one text. */
export async function geoText(words: readonly string[]) {
  const { terminal, printed } = recordingTerminal();
  const code = await geoProgram(words, terminal);
  return { code, text: printed.text };
}
