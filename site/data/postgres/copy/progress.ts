/** Runs pg_basebackup or pg_rewind for as long as it advances. */
import { secondsText } from '../../../../core/base/span.ts';
import type { Ended } from '../server/programs.ts';
import { runTool, type Server } from '../server/server.ts';

export interface Transfer {
  /** Gets what the program prints. */
  readonly onOutput?: (text: string) => void;
  readonly onPercent?: (percent: number) => void;
  readonly signal?: AbortSignal;
  readonly silenceMs?: Readonly<Record<keyof typeof SILENCE_MS, number>>;
}

/** Both print nothing before the transfer, while they wait for a checkpoint or read WAL, and after it, while they flush. */
const SILENCE_MS = { before: 600_000, during: 60_000, after: 1_800_000 } as const;

export async function runTransfer(
  server: Server,
  tool: 'pg_basebackup' | 'pg_rewind',
  args: readonly string[],
  { onOutput, onPercent, signal, silenceMs = SILENCE_MS }: Transfer,
): Promise<Ended> {
  const stop = new AbortController();
  const cancel = (): void => stop.abort();
  let [last, stall] = ['', ''];
  const endAfter = (limitMs: number): NodeJS.Timeout =>
    setTimeout(() => {
      stall = `\nit has not advanced for ${secondsText(limitMs)}`;
      cancel();
    }, limitMs);
  let timer = endAfter(silenceMs.before);
  const onStderr = (text: string): void => {
    onOutput?.(text);
    const [line, percent] = [...text.matchAll(/\d+\/\d+ kB \((\d+)%\).*/g)].at(-1) ?? [];
    if (line === undefined || line === last) return;
    last = line;
    onPercent?.(Number(percent));
    clearTimeout(timer);
    timer = endAfter(silenceMs[/\(100%\)|, (\d+)\/\1 tablespace/.test(line) ? 'after' : 'during']);
  };
  if (signal?.aborted === true) cancel();
  signal?.addEventListener('abort', cancel);
  const ended = await runTool(server, tool, ['--progress', ...args], {
    onStderr,
    signal: stop.signal,
  });
  clearTimeout(timer);
  signal?.removeEventListener('abort', cancel);
  return { ...ended, stderr: ended.stderr.replaceAll(/^ *\d+\/\d+ kB.*$/gm, '') + stall };
}
