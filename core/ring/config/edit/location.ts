/** Changes the locations of members in booth.conf. */
import { isSameAddressText } from '../../../base/address.ts';
import { writtenKey } from '../line-syntax.ts';
import { wordsOfLocation } from '../locations.ts';
import { judgeEdit, type ConfigEdit } from './check-edit.ts';
import { endedLines, isMemberLine, joinLines, newLines, readLines, type FileLine } from './text.ts';
import type { ConfigBytes } from './ticket.ts';

/** The location of each member that has one. The members are written as in their own lines. */
export type Labels = ReadonlyMap<string, string>;

export function labelsIn(lines: readonly FileLine[]): Labels {
  const members = lines.filter(isMemberLine).flatMap(({ statement }) => statement?.value ?? []);
  return new Map(
    lines.flatMap(({ statement }) => {
      const [name = '', ...words] = statement?.key === 'location' ? wordsOfLocation(statement) : [];
      return members
        .filter((member) => words.some((one) => one === member || isSameAddressText(one, member)))
        .map((member) => [member, name] as const);
    }),
  );
}

/** One line for each member, because booth reads the rest of a very long comment as a key. */
const locationLines = (labels: Labels): readonly string[] =>
  [...labels].map(([member, name]) => `${writtenKey('location')} = ${name} ${member}`);

/** Replaces all `location` lines by new ones below the last member. */
export function withLabels(lines: readonly FileLine[], labels: Labels): readonly FileLine[] {
  const rest = lines.filter(({ statement }) => statement?.key !== 'location');
  if (labels.size === 0) return rest;
  const at = rest.findLastIndex(isMemberLine) + 1;
  const end = rest[at - 1]?.raw.endsWith('\r\n') === true ? '\r' : '';
  const added = newLines(locationLines(labels).map((text) => `${text}${end}`));
  return [...endedLines(rest.slice(0, at)), ...added, ...rest.slice(at)];
}

/** Gives the location exactly these members, and takes them out of any other one. */
export function editLabels(
  file: ConfigBytes,
  location: string,
  members: readonly string[],
): ConfigEdit {
  const lines = readLines(file.bytes, file.path);
  if (!lines.ok) return lines;
  const others = [...labelsIn(lines.value)].filter(
    ([, name]) => name.toLowerCase() !== location.toLowerCase(),
  );
  const labels = new Map([...others, ...members.map((one) => [one, location] as const)]);
  return judgeEdit({
    path: file.path,
    before: file.bytes,
    after: joinLines(withLabels(lines.value, labels)),
    findings: [],
    coveredCodes: new Set(),
    isForced: false,
    resolve: null,
  });
}
