/** Decides from the files themselves whether two rings were stored in the same format. */
import type { Files } from './host-files.ts';
import { shapeOf } from './shape.ts';

/** Times, counters, digests, secrets and the address of a witness differ in every recording. */
const masked = (text: string): string =>
  text
    .replaceAll(/\w{3} \w{3} [ \d]\d [\d:]{8} \d{4}/g, '*')
    .replaceAll(/\b100::[\da-f:]+/g, '*')
    .replaceAll(/(?<![\w-])[\w-]{12}\.[\w-]{43}/g, '*.*')
    .replaceAll(/[\w+/=-]{20,}/g, (word) => (/[A-Z].*[A-Z]/.test(word) ? '*' : word))
    .replaceAll(/(?<![a-z\d])(?:[a-f\d]{8,}|\d+(?:\.\d+)?)/gi, '*');

/** Values that say how the rest of a record is read. A long number is a time, like the `version` in access.json. */
const kinds = /"(?:format|version|kind|event|about|purpose|step)": ?(?:"[^"]*"|\d{1,3}\b)/g;
const isKind = (fact: string): boolean => /^\S+ kind "/.test(fact);

/** null: the text is no JSON object or list. */
function fieldsIn(json: string): readonly string[] | null {
  if (!/^[[{]/.test(json)) return null;
  try {
    // A stored file has a word in place of each port.
    const shape = shapeOf(JSON.parse(json.replaceAll(/(?<=: )@\w+-port@/g, '0')));
    return [
      ...[...shape].flatMap(([path, types]) => [...types].map((type) => `${masked(path)} ${type}`)),
      ...(json.match(kinds) ?? []).map((kind) => `kind ${kind}`),
    ];
  } catch {
    return null;
  }
}

function formatOfLine(line: string): readonly string[] {
  // Which operations of a resource the CIB lists depends on the moment of the kill.
  if (line.includes('<lrm_rsc_op ')) return line.match(/[\w-]+(?==")/g) ?? [];
  // A line of a journal or a history is a checksum, followed by JSON.
  const [, frame = '', json = ''] = /^([^[{]*)(.*)$/s.exec(line) ?? [];
  const fields = fieldsIn(json);
  return fields === null ? [masked(line)] : [masked(frame), ...fields];
}

function formatOfFile(name: string, text: string): readonly string[] {
  if (/(?:\.key|\/ring-id)$/.test(name)) return [`${String(text.length)} bytes`];
  if (name.endsWith('.pem')) return text.match(/^-----.*/gm) ?? [];
  return fieldsIn(text) ?? text.split('\n').flatMap(formatOfLine);
}

/** Each file with its fields and their types, or with its lines if it is no JSON. The members count as one. */
const formatOf = (ring: Files): ReadonlySet<string> =>
  new Set(
    [...ring].flatMap(([name, text]) => {
      const file = masked(name.slice(name.indexOf('/') + 1));
      return formatOfFile(name, text).map((fact) => `${file} ${fact}`);
    }),
  );

/** Whether `ring` has the same files and fields as `earlier`, and no other kind of record. It may lack an event that happened there. */
export const isSameFormat = (ring: Files, earlier: Files): boolean =>
  isCoveredBy(formatOf(ring), formatOf(earlier));

const isCoveredBy = (own: ReadonlySet<string>, known: ReadonlySet<string>): boolean =>
  [...own].every((fact) => known.has(fact)) &&
  [...known].every((fact) => own.has(fact) || isKind(fact));

/** Leaves out each release whose ring has the same format as that of a later one. */
export function lastOfEachFormat(
  releases: readonly string[],
  ringOf: (release: string) => Files,
): readonly string[] {
  const rings = releases.map((release) => ({ release, format: formatOf(ringOf(release)) }));
  return rings
    .filter(
      ({ format }, index) =>
        !rings.slice(index + 1).some((later) => isCoveredBy(format, later.format)),
    )
    .map(({ release }) => release);
}
