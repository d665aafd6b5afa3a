/**
 * Reads booth.conf. It accepts and refuses the same files as booth, but reports all
 * problems at once. Deliberate differences are marked in base/codes.ts and where they are made.
 */
import type { Problem } from '../../base/problem.ts';
import { parseAddress } from '../../base/address.ts';
import { excerpt } from './excerpt.ts';
import { closeGlobals, newGlobals, setGlobal, type GlobalContext } from './globals.ts';
import {
  isKeyword,
  isTicketKey,
  keywordNames,
  keywords,
  MEMBERS_MAX,
  WORD_BYTES_MAX,
  type KeywordName,
} from './keywords-and-defaults.ts';
import {
  linesOf,
  textOf,
  byteLength,
  readStatement,
  reportHash,
  type Statement,
} from './line-syntax.ts';
import { localKeys } from './local-config.ts';
import { newMemberCollector, type ResolveHostName } from './members.ts';
import type { RingConfig } from './model.ts';
import { newReport } from './collect-problems.ts';
import { fileText } from '../../base/file-text.ts';
import { BOOTH_CONF, fileKindOf } from '../../base/file-kind.ts';
import { nearest } from '../../base/spelling.ts';
import { newStanzaCollector, type StanzaCollector } from './stanza.ts';

export interface ConfigSource {
  /** For messages, and for the configuration name if the file has no `name` line. */
  readonly path: string;
  readonly resolve: ResolveHostName;
}

export interface ParsedConfig {
  /** null: at least one problem is an error. */
  readonly config: RingConfig | null;
  readonly problems: readonly Problem[];
}

const limits = { keyBytesMax: WORD_BYTES_MAX, valueBytesMax: WORD_BYTES_MAX };

/** Reports problems with any input, and never throws. */
export function parseConfig(bytes: Uint8Array, source: ConfigSource): ParsedConfig {
  const report = newReport(source.path);
  const text = textOf(bytes, report);
  const kind = text === null ? null : fileKindOf(fileText(text));
  const isOther = kind !== null && kind !== BOOTH_CONF;
  if (isOther) {
    const message = `expected booth.conf, and found ${kind}; another member has the file: geo booth pull MEMBER`;
    report.error('config-other-file', message, {});
  }
  if (text === null || isOther) return { config: null, problems: report.problems() };

  const members = newMemberCollector(report, source.resolve);
  const stanzas = newStanzaCollector(report);
  const context: GlobalContext = { globals: newGlobals(), members, report };
  const globalLines = new Map<KeywordName, number>();
  for (const line of linesOf(text, report)) {
    const statement = readStatement(line, limits, report);
    if (statement === null) continue;
    const before = report.errorCount();
    applyStatement(statement, { context, stanzas, globalLines });
    if (report.errorCount() === before) reportHash(statement, report);
  }
  const { globals } = context;
  const config: RingConfig = {
    ...stanzas.close(),
    members: members.close(),
    name: closeGlobals(context, source.path),
    path: source.path,
    transport: 'UDP',
    port: globals.port,
    authFile: globals.authFile,
    maxTimeSkewSecs: globals.maxTimeSkewSecs,
    debugLevel: globals.debugLevel,
  };
  return { config: report.errorCount() > 0 ? null : config, problems: report.problems() };
}

/** The host names in a file, at most 16, for a caller that resolves them before it calls `parseConfig`. */
export function hostNamesOf(bytes: Uint8Array): readonly string[] {
  const names = new Set<string>();
  const report = newReport('');
  const text = textOf(bytes, report);
  if (text === null) return [];
  let count = 0;
  for (const line of linesOf(text, report)) {
    const statement = readStatement(line, limits, report);
    if (statement?.key !== 'site' && statement?.key !== 'arbitrator') continue;
    count += 1;
    if (count > MEMBERS_MAX) break;
    const { value } = statement;
    const isName = value !== '' && parseAddress(value) === null;
    if (isName && byteLength(value) <= keywords.site.value.maxBytes) names.add(value);
  }
  return [...names];
}

interface Reading {
  readonly context: GlobalContext;
  readonly stanzas: StanzaCollector;
  readonly globalLines: Map<KeywordName, number>;
}

function applyStatement(statement: Statement, { context, stanzas, globalLines }: Reading): void {
  const { key, keyAt } = statement;
  if (!isKeyword(key)) {
    context.report.error('config-unknown-key', () => unknownKey(key), keyAt);
  } else if (isTicketKey(key)) {
    if (stanzas.set(key, statement)) return;
    const message = `${key} belongs to a ticket: write ticket = "NAME" on a line before it`;
    context.report.error('config-key-outside-ticket', message, keyAt);
  } else if (key === 'ticket') {
    stanzas.open(statement);
  } else {
    const before = globalLines.get(key);
    if (before !== undefined && keywords[key].repeated === 'replaces') {
      const message = `${key} is already set on line ${String(before)}, and this line replaces it: remove one of the two`;
      context.report.warn('config-repeated-key', message, keyAt);
    }
    globalLines.set(key, keyAt.line ?? 0);
    setGlobal[key](context, statement);
  }
}

function unknownKey(key: string): string {
  const meant = nearest(key, keywordNames);
  const instead = Object.hasOwn(localKeys, key)
    ? 'it belongs in NAME.local.conf next to this file'
    : meant === null
      ? `known keys are ${keywordNames.join(', ')}`
      : `did you mean ${meant}?`;
  return `unknown key ${excerpt(key)}: ${instead}`;
}
