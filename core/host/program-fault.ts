/** Says in one line what was wrong with a run of a program. */
import type { ProgramEnd } from './bounded-program.ts';
import { secondsText } from '../base/span.ts';

const SAID_MAX = 300;

/** `name` is the subject of the sentence; null: the program succeeded. */
export function programFault(end: ProgramEnd, name: string, timeoutMs: number): string | null {
  if (end.kind === 'not-started') return `cannot run ${name}: ${end.errno}`;
  if (end.cause === 'timeout')
    return `${name} was stopped: it did not finish within ${secondsText(timeoutMs)}`;
  if (end.code === 0) return null;
  const said = end.stderr
    .replaceAll(/[\p{Cc}\s]+/gu, ' ')
    .trim()
    .slice(-SAID_MAX);
  const how = end.code === null ? String(end.signal) : `exit code ${String(end.code)}`;
  return `${name} failed (${how})${said === '' ? '' : `: ${said}`}`;
}
