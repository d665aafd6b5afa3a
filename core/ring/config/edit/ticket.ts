/** Adds, changes and removes tickets in booth.conf, by the rules of pcs and booth. */
import { problem, unlessForced, type Problem, err } from '../../../base/problem.ts';
import { excerpt } from '../excerpt.ts';
import { isKeyword, isTicketKey, keywordNames } from '../keywords-and-defaults.ts';
import { nearest, nameHint } from '../../../base/spelling.ts';
import { writtenKey } from '../line-syntax.ts';
import { judgeEdit, type ConfigEdit } from './check-edit.ts';
import { endedLines, joinLines, newLines, readLines, writtenValue, type FileLine } from './text.ts';
import { isMode } from '../ticket-settings.ts';

export interface ConfigBytes {
  readonly path: string;
  readonly bytes: Uint8Array;
}

export interface NewTicket {
  readonly name: string;
  readonly options: ReadonlyMap<string, string>;
}

/** Appends a ticket with its options sorted by name, like pcs. */
export function addTicket(file: ConfigBytes, ticket: NewTicket, isForced: boolean): ConfigEdit {
  const lines = readLines(file.bytes, file.path);
  if (!lines.ok) return lines;
  const findings = [
    ...nameFindings(ticket.name, lines.value),
    ...[...ticket.options].flatMap(([name, value]) => optionFindings(name, value, isForced)),
  ];
  const after = joinLines([...endedLines(lines.value), ...newLines(stanzaOf(ticket))]);
  return judgeEdit({
    path: file.path,
    before: file.bytes,
    after,
    findings,
    coveredCodes: codesOfFindings,
    isForced,
    resolve: null,
  });
}

/** `nameFindings` and `optionFindings` report these problems, with the codes that pcs has. */
const codesOfFindings: ReadonlySet<string> = new Set([
  'config-ticket-name-invalid',
  'config-ticket-repeated',
  'config-unknown-key',
  'config-no-key',
  'config-no-equals',
  'config-no-value',
  'config-mode-unknown',
]);

const NAMES_SHOWN = 10;

function missingTicket(
  name: string,
  names: readonly string[],
  { path: file, bytes }: ConfigBytes,
): Problem {
  const shown = names.slice(0, NAMES_SHOWN).map(excerpt).join(', ');
  const more = names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : '';
  const isOneLine = bytes.includes(0x0d) && !bytes.includes(0x0a);
  const none = isOneLine
    ? 'a carriage return does not end a line: save the file with Unix line endings'
    : 'there are no tickets';
  const hint = names.length === 0 ? none : `existing tickets are ${shown}${more}`;
  const message = `ticket ${excerpt(name)} does not exist; ${hint}${nameHint(name, names)}`;
  return problem('booth-ticket-does-not-exist', message, { file });
}

/** Sets options of a ticket; an empty value removes the option. All other lines stay as they are. */
export function updateTicket(file: ConfigBytes, ticket: NewTicket, isForced: boolean): ConfigEdit {
  const lines = readLines(file.bytes, file.path);
  if (!lines.ok) return lines;
  const names = ticketNames(lines.value);
  if (!names.includes(ticket.name)) return err([missingTicket(ticket.name, names, file)]);
  const changed = withOptions(endedLines(lines.value), ticket);
  return judgeEdit({
    path: file.path,
    before: file.bytes,
    after: joinLines(changed),
    findings: [...ticket.options].flatMap(([name, value]) =>
      value === '' ? optionNameFindings(name, isForced) : optionFindings(name, value, isForced),
    ),
    coveredCodes: codesOfFindings,
    isForced,
    resolve: null,
  });
}

/** A ticket may have several prerequisites. Their kind of grant and their attribute tell them apart. */
const subjectOf = (prerequisite: string): string => prerequisite.trim().split(/\s+/, 2).join(' ');

/** A new line takes the place of the first old one with its key, else it follows the last option of the ticket. */
function withOptions(
  lines: readonly FileLine[],
  { name, options }: NewTicket,
): readonly FileLine[] {
  let current: string | null = null;
  const own = lines.filter(({ statement }) => {
    if (statement?.key === 'ticket') current = statement.value;
    return statement !== null && current === name;
  });
  const isReplaced = ({ statement }: FileLine): boolean => {
    const value = options.get(statement?.key ?? '');
    if (value === undefined || statement === null) return false;
    const isOneOfMany = statement.key === 'attr-prereq' && value !== '';
    return !isOneOfMany || subjectOf(statement.value) === subjectOf(value);
  };
  const placeOf = (key: string): FileLine | undefined =>
    own.find((line) => line.statement?.key === key && isReplaced(line)) ?? own.at(-1);
  return lines.flatMap((line) => {
    if (!own.includes(line)) return [line];
    const { raw, statement } = line;
    const indent = statement?.key === 'ticket' ? '  ' : raw.slice(0, raw.search(/\S/));
    const end = raw.endsWith('\r\n') ? '\r' : '';
    const here = new Map([...options].filter(([key]) => placeOf(key) === line));
    const texts = stanzaOf({ name, options: here }).slice(1);
    const added = newLines(texts.map((text) => `${indent}${text.trimStart()}${end}`));
    return isReplaced(line) ? added : [line, ...added];
  });
}

/** Removes all stanzas of the ticket. Global keys among them stay. */
export function removeTicket(file: ConfigBytes, name: string): ConfigEdit {
  const lines = readLines(file.bytes, file.path);
  if (!lines.ok) return lines;
  const names = ticketNames(lines.value);
  if (!names.includes(name)) return err([missingTicket(name, names, file)]);
  return judgeEdit({
    path: file.path,
    before: file.bytes,
    after: joinLines(withoutStanzas(lines.value, name)),
    findings: [],
    coveredCodes: new Set(),
    isForced: false,
    resolve: null,
  });
}

/** The names of all tickets, in the order of the file. */
export function ticketNames(lines: readonly FileLine[]): readonly string[] {
  const found = lines.flatMap(({ statement }) =>
    statement?.key === 'ticket' ? [statement.value] : [],
  );
  return [...new Set(found)];
}

function nameFindings(name: string, lines: readonly FileLine[]): readonly Problem[] {
  if (!/^[a-zA-Z0-9-]{1,63}$/.test(name)) {
    const message = `ticket name ${excerpt(name)} is not valid: use 1 to 63 letters, digits and -`;
    return [problem('booth-ticket-name-invalid', message)];
  }
  if (!ticketNames(lines).includes(name)) return [];
  const message = `ticket ${excerpt(name)} already exists: choose another name, or change it with "geo booth ticket update"`;
  return [problem('booth-ticket-duplicate', message)];
}

function optionNameFindings(name: string, isForced: boolean): readonly Problem[] {
  const known = keywordNames.filter(isTicketKey);
  if (isKeyword(name) && !isTicketKey(name)) {
    const message = `${name} is an option of the whole ring, not of a ticket: set it in booth.conf`;
    return [problem('invalid-options', message)];
  }
  if (!/^[A-Za-z0-9_-]+$/.test(name)) {
    const message = `${excerpt(name)} is not a valid option name: use letters, digits, - and _`;
    return [problem('invalid-options', message)];
  }
  if (isKeyword(name)) return [];
  const meant = nearest(name, known);
  const hint = meant === null ? `known options are ${known.join(', ')}` : `did you mean ${meant}?`;
  const message = `unknown ticket option ${name}: ${hint}`;
  return [unlessForced(problem('invalid-options', message), isForced)];
}

function optionFindings(name: string, value: string, isForced: boolean): readonly Problem[] {
  const findings = [...optionNameFindings(name, isForced)];
  const isOption = isKeyword(name) ? isTicketKey(name) : /^[\w-]+$/.test(name);
  if (!isOption) return findings;
  if (value.trim() === '') {
    findings.push(problem('invalid-option-value', `${name} has no value`));
  } else if (writtenValue(value) === null) {
    const message = `${name}: ${excerpt(value)} cannot be written to booth.conf: a value is one line and cannot mix ' and "`;
    findings.push(problem('invalid-option-value', message));
  } else if (name === 'mode' && !isMode(value)) {
    const message = `mode must be automatic or manual, found ${excerpt(value)}`;
    findings.push(unlessForced(problem('invalid-option-value', message), isForced));
  }
  return findings;
}

/** The lines of a ticket, with its options sorted by name. */
export function stanzaOf({ name, options }: NewTicket): readonly string[] {
  const entries = [...options].sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
  return [
    `ticket = "${name.replaceAll(/["\n\r\0]/g, '')}"`,
    ...entries.flatMap(([key, value]) => {
      const written = writtenValue(key === 'mode' ? value.toLowerCase() : value);
      return written === null ? [] : [`  ${writtenKey(key)} = ${written}`];
    }),
  ];
}

/** Keeps comments below the last option of the stanza: they probably describe the next one. */
function withoutStanzas(lines: readonly FileLine[], name: string): readonly FileLine[] {
  const kept: FileLine[] = [];
  /** Comments and blank lines of a removed stanza, until the next statement decides whether they stay. */
  let waiting: FileLine[] = [];
  let isRemoved = false;
  for (const line of lines) {
    const { statement } = line;
    if (statement === null) {
      (isRemoved ? waiting : kept).push(line);
      continue;
    }
    if (statement.key === 'ticket') isRemoved = statement.value === name;
    const isOfRing =
      statement.key !== 'ticket' && isKeyword(statement.key) && !isTicketKey(statement.key);
    const isKept = !isRemoved || isOfRing;
    if (isKept) kept.push(...waiting, line);
    else if (statement.key === 'ticket') kept.push(...waiting);
    waiting = [];
  }
  return [...kept, ...waiting];
}
