/** Runs `geo status --watch`, which draws the status anew in place until Ctrl-C. */
import { setTimeout as pause } from 'node:timers/promises';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { untilSignalled } from '../../terminal/interruption.ts';
import { hereOf } from '../../terminal/run-program.ts';
import { onTerminal, type Terminal } from '../../terminal/terminal.ts';

const INTERVAL_S = 2;
const INTERVAL_S_MAX = 3600;

const HOME = '\u001b[H';
const CLEAR_LINE = '\u001b[K';
const CLEAR_BELOW = '\u001b[J';

type Show = (call: Call, terminal: Terminal) => Promise<number>;

/** `show` prints the status once. */
export async function watchStatus(call: Call, terminal: Terminal, show: Show): Promise<ExitCode> {
  const text = call.flags.get('--watch') ?? '';
  const seconds = text === '' ? INTERVAL_S : Number(text);
  if (!(seconds >= 1 && seconds <= INTERVAL_S_MAX)) {
    const message = `--watch=SECONDS must be a number from 1 to ${String(INTERVAL_S_MAX)}, got "${text}"`;
    return misusedBecause(call, terminal, message);
  }
  if (!terminal.isOutWatched || call.format !== 'text') {
    const message =
      '--watch draws text on a terminal; for a file or a program use "geo status" without it';
    return misusedBecause(call, terminal, message);
  }
  const interrupted = untilSignalled();
  const over = new AbortController();
  const { signal } = over;
  const draw = (text: string): void => {
    if (terminal.draw === undefined) terminal.out(text);
    else terminal.draw(text, 'out');
  };
  const round = async (): Promise<void> => {
    const page = await pageOf(call, terminal, show);
    if (signal.aborted) return;
    draw(frameOf(page, process.stdout.rows));
    await pause(seconds * 1000, undefined, { signal }).catch(() => undefined);
  };
  draw(`${HOME}${CLEAR_BELOW}`);
  while ((await Promise.race([round(), interrupted.signalled])) !== 'interrupted');
  over.abort();
  interrupted.forget();
  return exitCode.success;
}

/** Output and errors of one status; the configuration is read again, because it may have changed. */
async function pageOf(call: Call, terminal: Terminal, show: Show): Promise<string> {
  const parts: string[] = [];
  const collect = (part: string): void => void parts.push(onTerminal(part));
  const page = {
    isWatched: false,
    isOutWatched: terminal.isOutWatched,
    out: collect,
    err: collect,
  };
  await show({ ...call, ...hereOf(call.flags) }, page);
  return parts.join('');
}

/** Draws over the last page without clearing it first, so that nothing flickers. What does not fit is left out below. */
export function frameOf(page: string, rows: number | undefined): string {
  const lines = page.trimEnd().split('\n');
  const shown = rows !== undefined && rows > 1 ? lines.slice(0, rows - 1) : lines;
  return `${HOME}${shown.map((line) => `${line}${CLEAR_LINE}\n`).join('')}${CLEAR_BELOW}`;
}
