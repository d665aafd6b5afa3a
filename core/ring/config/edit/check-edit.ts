/** Checks an edited booth.conf, so that no daemon refuses the new file later. */
import {
  hasErrors,
  unlessForced,
  type Problem,
  err,
  ok,
  type Result,
} from '../../../base/problem.ts';
import { type IpAddress, parseAddress } from '../../../base/address.ts';
import { hostNamesOf, parseConfig } from '../parse.ts';
import type { ResolveHostName } from '../members.ts';

/** `10.0.0` is 10.0.0.0 to booth: a file that says so is read, but nobody who types it means that. */
const MISTYPED = 'config-address-unusual';

export interface EditedConfig {
  readonly bytes: Uint8Array;
  readonly warnings: readonly Problem[];
}

/** The new file with warnings, or all errors and warnings. */
export type ConfigEdit = Result<EditedConfig, readonly Problem[]>;

export interface MadeEdit {
  readonly path: string;
  /** null: there was no file. */
  readonly before: Uint8Array | null;
  readonly after: Uint8Array;
  /** Problems that the edit itself has found. */
  readonly findings: readonly Problem[];
  /** Codes of the parser that are not reported, because `findings` covers them. */
  readonly coveredCodes: ReadonlySet<string>;
  readonly isForced: boolean;
  /** null: the edit does not concern members, so host names need not resolve. */
  readonly resolve: ResolveHostName | null;
}

/**
 * Applies booth's own rules. `--force` overrides errors that the edit introduces; errors that were there before are
 * only warnings.
 */
export function judgeEdit(edit: MadeEdit): ConfigEdit {
  const known = new Set(problemsOf(edit, edit.before).map(keyOf));
  const found = problemsOf(edit, edit.after).flatMap((one): readonly Problem[] => {
    if (known.has(keyOf(one))) {
      return one.severity === 'error' ? [{ ...one, severity: 'warning' }] : [];
    }
    if (edit.coveredCodes.has(one.code)) return [];
    // The new file does not exist yet, so its line numbers would mislead.
    const placeless: Problem = { code: one.code, severity: one.severity, message: one.message };
    const isMistyped = one.code === MISTYPED && edit.resolve !== null;
    if (one.severity !== 'error' && !isMistyped) return [placeless];
    return [unlessForced({ ...placeless, severity: 'error' }, edit.isForced)];
  });
  const all = [...edit.findings, ...found];
  return hasErrors(all) ? err(all) : ok({ bytes: edit.after, warnings: all });
}

function problemsOf({ path, resolve }: MadeEdit, bytes: Uint8Array | null): readonly Problem[] {
  if (bytes === null) return [];
  return parseConfig(bytes, { path, resolve: resolve ?? placeholders(bytes) }).problems;
}

/** Identifies a problem before and after the edit, although its line number may have changed. */
const keyOf = ({ code, message }: Problem): string =>
  `${code} ${message.replaceAll(/\bline [0-9]+/g, 'line')}`;

/** Gives each host name a different address from the range for tests (RFC 2544). */
function placeholders(bytes: Uint8Array): ResolveHostName {
  const names = hostNamesOf(bytes);
  return (name): IpAddress | null => parseAddress(`198.18.0.${1 + names.indexOf(name)}`);
}
