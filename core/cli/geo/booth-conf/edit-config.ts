/** Changes booth.conf: reads, edits and checks it, then writes the whole file or, with `--dry-run`, shows the changes. */
import { problem, type Problem } from '../../../base/problem.ts';
import type { ConfigEdit } from '../../../ring/config/edit/check-edit.ts';
import type { ConfigBytes } from '../../../ring/config/edit/ticket.ts';
import { writeBoothFiles } from '../../../client/here/booth-files.ts';
import { readConfigBytes } from '../../../client/here/config-file.ts';
import type { Call } from '../../terminal/command.ts';
import { CONFIG_MODE } from '../../../operations/config/setup-ring.ts';
import { boothPlace } from '../../terminal/booth-place.ts';
import { tellErrors, showDiff, type Terminal } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { lockFolderOf } from '../../../host/lock-file.ts';
import { lineDiff } from '../../../base/line-diff.ts';

/** Changes the configuration of the call; after an error the file is unchanged. */
export async function changeConfig(
  call: Call,
  terminal: Terminal,
  change: (file: ConfigBytes) => ConfigEdit,
): Promise<ExitCode> {
  const place = boothPlace(call);
  if (!place.ok) return tellErrors(terminal, [place.error]);
  const path = place.value.configPath;
  if (call.flags.has('--dry-run')) {
    const made = makeChange(path, change);
    return made.ok ? showChange(made.value, terminal) : tellErrors(terminal, made.error);
  }
  const lock = await lockFolderOf(path, { what: 'configuration', code: 'config-locked' });
  if (!lock.ok) {
    // A missing or unreadable file is the more useful error.
    const read = readConfigBytes(path);
    return tellErrors(terminal, [read.ok ? lock.error : withSetup(read.error)]);
  }
  try {
    const made = makeChange(path, change);
    if (!made.ok) return tellErrors(terminal, made.error);
    const { bytes, warnings } = made.value;
    const file = { path, bytes, mode: CONFIG_MODE, owner: null };
    const written = await writeBoothFiles([file]);
    tellErrors(terminal, written.ok ? warnings : [...warnings, written.error]);
    if (!written.ok) return exitCode.failure;
    const isChanged = Buffer.compare(made.value.before, bytes) !== 0;
    if (isChanged) terminal.account?.changes.push({ kind: 'file', name: path, state: 'written' });
    return exitCode.success;
  } finally {
    await lock.value.release();
  }
}

interface MadeChange extends ConfigBytes {
  readonly before: Uint8Array;
  readonly warnings: readonly Problem[];
}

function makeChange(
  path: string,
  change: (file: ConfigBytes) => ConfigEdit,
): { readonly ok: true; readonly value: MadeChange } | Extract<ConfigEdit, { readonly ok: false }> {
  const read = readConfigBytes(path);
  if (!read.ok) return { ok: false, error: [withSetup(read.error)] };
  const edit = change({ path, bytes: read.value });
  return edit.ok ? { ok: true, value: { path, before: read.value, ...edit.value } } : edit;
}

function showChange({ path, before, bytes, warnings }: MadeChange, terminal: Terminal): ExitCode {
  tellErrors(terminal, warnings);
  showDiff(terminal, configDiff(path, before, bytes));
  return exitCode.success;
}

/** The changes in the format of `diff -u`. */
export function configDiff(path: string, before: Uint8Array, after: Uint8Array): string {
  const text = (bytes: Uint8Array): string =>
    Buffer.from(bytes).toString('utf8').replace(/\n$/, '');
  return lineDiff(text(before), text(after), [path, `${path} (changed)`]);
}

const withSetup = (found: Problem): Problem =>
  found.code === 'config-missing'
    ? problem(
        found.code,
        `${found.message}; create it with "geo booth setup", or name another with --name or -c`,
      )
    : found;
