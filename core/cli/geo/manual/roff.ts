/** Writes text in the format of manual pages (man(7)), so that `man` shows it unchanged. */

/** Escapes backslashes and dashes, and dots and apostrophes at the start of a line. */
export const roff = (text: string): string =>
  text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll(/^([.'])/gm, '\\&$1');

/** A heading with its lines, which are already in roff. */
export interface Section {
  readonly title: string;
  readonly lines: readonly string[];
}

export interface PageHead {
  readonly name: string;
  readonly section: 5 | 8;
  /** One line, lower case. */
  readonly does: string;
  readonly version: string;
}

/** A whole page. */
export const page = (
  { name, section, does, version }: PageHead,
  sections: readonly Section[],
): string =>
  [
    `.TH "${roff(name.toUpperCase())}" ${String(section)} "" "geobooth ${version}" "geobooth"`,
    '.SH NAME',
    `${roff(name)} \\- ${roff(does)}`,
    ...sections.flatMap(({ title, lines }) => [`.SH ${roff(title.toUpperCase())}`, ...lines]),
    '',
  ].join('\n');

/** A term with its meaning indented below. */
export const item = (term: string, meaning: string): readonly string[] => [
  '.TP',
  `\\fB${roff(term)}\\fR`,
  roff(meaning),
];

/** Text whose line breaks are kept. */
export const literal = (text: string): readonly string[] => ['.nf', roff(text.trimEnd()), '.fi'];
