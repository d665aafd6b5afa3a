/** Edits the lines for the shared key: `authfile`, and `enable-authfile` of patched booth builds. */
import type { ConfigBytes } from './ticket.ts';
import { judgeEdit, type ConfigEdit } from './check-edit.ts';
import { endedLines, joinLines, newLines, readLines, type FileLine } from './text.ts';

/** The path of the key from the last `authfile` line, which counts; null: no path is set. */
export function authFileOf(lines: readonly FileLine[]): string | null {
  const found = lines.findLast(({ statement }) => statement?.key === 'authfile');
  const path = found?.statement?.value ?? '';
  return path === '' ? null : path;
}

/** The same of a whole file; null as well if it cannot be read as lines. */
export function authFileIn(bytes: Uint8Array, path: string): string | null {
  const lines = readLines(bytes, path);
  return lines.ok ? authFileOf(lines.value) : null;
}

const KEY = 'enable-authfile';

/** Writes `enable-authfile = yes` above the first statement, and removes other lines with this key. */
export const enableAuthFile = (file: ConfigBytes): ConfigEdit =>
  withLines(file, (rest) => {
    const first = rest.findIndex(({ statement }) => statement !== null);
    const at = first < 0 ? rest.length : first;
    const lines = endedLines(rest);
    return [...lines.slice(0, at), ...newLines([`${KEY} = yes`]), ...lines.slice(at)];
  });

/** Removes `enable-authfile`. */
export const cleanEnableAuthFile = (file: ConfigBytes): ConfigEdit =>
  withLines(file, (rest) => rest);

function withLines(
  file: ConfigBytes,
  change: (rest: readonly FileLine[]) => readonly FileLine[],
): ConfigEdit {
  const lines = readLines(file.bytes, file.path);
  if (!lines.ok) return lines;
  const rest = lines.value.filter(({ statement }) => statement?.key !== KEY);
  return judgeEdit({
    path: file.path,
    before: file.bytes,
    after: joinLines(change(rest)),
    findings: [],
    coveredCodes: new Set(),
    isForced: false,
    resolve: null,
  });
}
