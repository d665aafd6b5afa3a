/** Reads and changes the lines of NAME.local.conf that a file can set. All other lines stay as they are. */
import { err, type Problem, ok, type Result } from '../../base/problem.ts';
import {
  writtenValue,
  type FileLine,
  newLines,
  endedLines,
  joinLines,
} from '../../ring/config/edit/text.ts';
import { parseLocalConfig } from '../../ring/config/local-config.ts';
import type { WantedSite, Texts } from '../model.ts';
import { filterValues, nothingToKeep, withKept } from '../parts.ts';

/** Above each line that `--prune` may remove. */
const MARK = '# Set by geo apply:';

const isMark = (line: FileLine | undefined): boolean => line?.raw.trim() === MARK;

/** The lines of a repeated key are joined. */
export function settingsInLines(lines: readonly FileLine[]): Texts {
  const found = new Map<string, string[]>();
  for (const { key, value } of lines.flatMap(({ statement }) => statement ?? []))
    found.set(key, [...(found.get(key) ?? []), value.trim().replaceAll(/\s+/g, ' ')]);
  return Object.fromEntries([...found].map(([key, values]) => [key, values.join('\n')]));
}

/** The keys whose lines were all written by `geo apply`. */
export const ownSettingKeys = (lines: readonly FileLine[]): readonly string[] =>
  Object.keys(settingsInLines(lines)).filter((key) =>
    lines.every(({ statement }, index) => statement?.key !== key || isMark(lines[index - 1])),
  );

const linesFor = (key: string, value: string): readonly string[] =>
  value === '' ? [] : value.split('\n').map((line) => `${key} = ${writtenValue(line) ?? ''}`);

export const faultsOfSetting = (key: string, value: string): readonly Problem[] =>
  parseLocalConfig(joinLines(newLines(linesFor(key, value))), '').problems.filter(
    ({ severity }) => severity === 'error',
  );

/** An empty value removes the key. */
export function withSettings(lines: readonly FileLine[], changes: Texts): Uint8Array {
  const isChanged = (line: FileLine | undefined): boolean =>
    Object.hasOwn(changes, line?.statement?.key ?? '');
  const [present, own] = [settingsInLines(lines), ownSettingKeys(lines)];
  const kept = lines.filter(
    (line, index) => !isChanged(line) && !(isMark(line) && isChanged(lines[index + 1])),
  );
  const added = Object.entries(changes).flatMap(([key, value]) =>
    linesFor(key, value).flatMap((line) =>
      present[key] === undefined || own.includes(key) ? [MARK, line] : line,
    ),
  );
  return joinLines([...endedLines(kept), ...newLines(added)]);
}

/** What has to be written so that the lines match the file. */
export function settingChanges(
  lines: readonly FileLine[],
  { settings, prunes, ignored }: WantedSite,
): Result<Texts, readonly Problem[]> {
  const present = settingsInLines(lines);
  const { values, missing } = withKept(settings, present);
  const pruned = ownSettingKeys(lines)
    .filter((key) => prunes && !ignored.includes(key))
    .map((key) => [key, ''] as const);
  const wanted = { ...Object.fromEntries(pruned), ...values };
  return missing.length > 0
    ? err(missing.map(nothingToKeep))
    : ok(filterValues(wanted, (value, key) => value !== (present[key] ?? '')));
}
