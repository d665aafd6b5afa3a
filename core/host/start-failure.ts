/** Explains why a program cannot be started. The system says "no such file" also if only its interpreter is missing. */
import { closeSync, constants, openSync, readSync, statSync } from 'node:fs';
import { invisibleHint } from '../base/invisible.ts';
import { systemErrorText } from './errno.ts';

/** As much as Linux reads of the first line. */
const HEAD_BYTES = 256;

export function startFailure(program: string, errno: string): string {
  try {
    if (errno === 'EACCES' && (statSync(program).mode & 0o111) === 0)
      return `it is not executable; run: chmod +x ${program}`;
    const [, interpreter, end] =
      (errno === 'ENOENT' ? /^#! *(\S+)(\r?)/.exec(headOf(program)) : null) ?? [];
    if (end === '\r') return 'it has Windows line endings; save it with Unix line endings';
    if (interpreter !== undefined) return `its interpreter ${interpreter} does not exist`;
  } catch {
    // The error of the system is right then.
  }
  return `${systemErrorText(errno)}${invisibleHint(program)}`;
}

function headOf(path: string): string {
  const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const head = Buffer.alloc(HEAD_BYTES);
    return head.toString('utf8', 0, readSync(file, head));
  } finally {
    closeSync(file);
  }
}
