/** Reads and replaces the tickets of booth.conf in one pass. Comments and all other lines stay. */
import { type Problem, problem } from '../../base/problem.ts';
import {
  writtenValue,
  type FileLine,
  newLines,
  endedLines,
  joinLines,
} from '../../ring/config/edit/text.ts';
import { stanzaOf } from '../../ring/config/edit/ticket.ts';
import { excerpt } from '../../ring/config/excerpt.ts';
import {
  keywords,
  type TicketKey,
  DEFAULTS_STANZA,
  keywordNames,
  isTicketKey,
  isKeyword,
} from '../../ring/config/keywords-and-defaults.ts';
import { parseConfig, type ParsedConfig } from '../../ring/config/parse.ts';
import { applyMark } from '../../ring/report/applied-file.ts';
import type { Texts, Part } from '../model.ts';
import { partOf, filterValues } from '../parts.ts';
import { settingsInLines } from '../site/local-settings.ts';

export type TicketOptions = readonly (readonly [key: string, value: string])[];

export const ticketKeys: readonly TicketKey[] = keywordNames.filter(isTicketKey);

/** What a failover time decides. */
export const timeKeys = [
  'expire',
  'short-lease',
  'short-renewal',
  'renewal-freq',
  'timeout',
  'retries',
] as const;

export interface Stanza {
  readonly name: string;
  readonly options: TicketOptions;
  /** From `__defaults__`. */
  readonly inherited: TicketOptions;
  /** `geo apply` has created it. */
  readonly isOwn: boolean;
}

const isOption = (key: string): boolean => isKeyword(key) && isTicketKey(key);

/** `defaults`: what a new ticket at the end of the file would inherit. */
export function stanzasIn(lines: readonly FileLine[]): {
  readonly stanzas: ReadonlyMap<string, Stanza>;
  readonly defaults: TicketOptions;
} {
  const stanzas = new Map<string, Stanza>();
  const written: [string, string][] = [];
  const defaults = (): TicketOptions =>
    [...new Map(written)].filter(
      ([key]) => isKeyword(key) && keywords[key].inDefaults === 'inherited',
    );
  let options: [string, string][] = [];
  for (const [index, { statement }] of lines.entries()) {
    const { key = '', value = '' } = statement ?? {};
    if (isOption(key)) options.push([key, value]);
    if (key !== 'ticket') continue;
    options = value === DEFAULTS_STANZA ? written : [];
    if (options !== written)
      stanzas.set(value, {
        name: value,
        options,
        inherited: defaults(),
        isOwn: lines[index + 1]?.raw.trim() === applyMark(value),
      });
  }
  return { stanzas, defaults: defaults() };
}

export const withInherited = ({
  options,
  inherited,
}: Pick<Stanza, 'options' | 'inherited'>): TicketOptions => [
  ...inherited.filter(([key]) => options.every(([own]) => own !== key)),
  ...options,
];

const optionLines = (options: TicketOptions): readonly string[] =>
  options.flatMap((option) => stanzaOf({ name: '', options: new Map([option]) }).slice(1));

/** null removes a ticket. New tickets go to the end. */
export function withStanzas(
  lines: readonly FileLine[],
  changes: ReadonlyMap<string, TicketOptions | null>,
): Uint8Array {
  const { stanzas } = stanzasIn(lines);
  const below = (name: string, options: TicketOptions): readonly FileLine[] =>
    newLines([
      ...(stanzas.get(name)?.isOwn === false ? [] : [`  ${applyMark(name)}`]),
      ...optionLines(options),
    ]);
  let ticket = '';
  const kept = endedLines(lines).flatMap((line) => {
    const { key = '', value = '' } = line.statement ?? {};
    if (key === 'ticket') ticket = value;
    const options = changes.get(ticket);
    if (options === undefined) return line;
    if (key === 'ticket') return options === null ? [] : [line, ...below(ticket, options)];
    return isOption(key) || line.raw.trim() === applyMark(ticket) ? [] : line;
  });
  const added = [...changes].flatMap(([name, options]) =>
    options === null || stanzas.has(name)
      ? []
      : [...newLines([`ticket = "${name}"`]), ...below(name, options)],
  );
  return joinLines([...kept, ...added]);
}

const SAMPLE_MEMBERS = ['site = 192.0.2.1', 'site = 192.0.2.2', 'arbitrator = 192.0.2.3'];

/** Parses a ticket without a ring. */
export const parseStanza = (name: string, options: TicketOptions): ParsedConfig =>
  parseConfig(
    joinLines(newLines([...SAMPLE_MEMBERS, `ticket = "${name}"`, ...optionLines(options)])),
    { path: 'booth.conf', resolve: () => null },
  );

/** Each with the key that it is about. Whether the times fit together depends on the ring's `__defaults__`, and is checked later. */
export function faultsOfStanza(
  name: string,
  options: TicketOptions,
): readonly { readonly key: string; readonly found: Problem }[] {
  if (!/^[A-Za-z0-9/-]{1,63}$/.test(name))
    return [
      {
        key: '',
        found: problem(
          'config-ticket-name-invalid',
          `the ticket name ${excerpt(name)} must be 1 to 63 letters, digits, - or /`,
        ),
      },
    ];
  return options.flatMap(([key, value]) =>
    (writtenValue(value) === null
      ? [problem('invalid-option-value', `${key} must be one line, and cannot mix ' and "`)]
      : parseStanza(name, [[key, value]]).problems
    )
      .filter(({ severity, code }) => severity === 'error' && code !== 'config-retry-rule')
      .map((found) => ({ key, found })),
  );
}

export const ticketPart = (name: string, options: TicketOptions): Part =>
  partOf(
    'ticket',
    name,
    Object.fromEntries(
      options.map(([key]) => [
        key,
        options.flatMap(([one, value]) => (one === key ? value : [])).join('; '),
      ]),
    ),
    name,
  );

/** The keys of the whole ring, other than its members. */
export const globalsIn = (lines: readonly FileLine[]): Texts =>
  filterValues(
    settingsInLines(lines),
    (_, key) => !isOption(key) && !['ticket', 'site', 'arbitrator', 'location'].includes(key),
  );
