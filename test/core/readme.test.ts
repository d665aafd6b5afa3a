/**
 * The manual says what the programs do. Tables that exist in the sources are compared with the
 * pages of docs, byte for byte; run with UPDATE=1 to write them anew. What the pages say in
 * their own words is compared by the names they must have.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { standings, troubles } from '../../core/ring/report/named-state.ts';
import { routes } from '../../core/api/routes.ts';
import type { Need } from '../../core/api/caller-rights.ts';
import { geo as geoTable } from '../../site/geo-with-kinds.ts';
import { exitCodeTable, meaningWithCommands } from '../../core/client/exit-code.ts';
import { keywordMarkdown } from '../../core/ring/config/keyword-help.ts';
import { localKeys } from '../../core/ring/config/local-config.ts';
import { codes } from '../../core/base/codes.ts';
import { stateFiles, type InReport } from '../../core/host/state-files.ts';
import { routeName } from '../smoke/rights-table.ts';

const root = join(import.meta.dirname, '..', '..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** Paths below a folder, `/` between names; empty when there is no such folder. */
const filesBelow = (folder: string): readonly string[] =>
  readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(root.length + 1));

const pages = filesBelow('docs').filter((path) => path.endsWith('.md'));

const sources = ['core', 'site', 'arbitrator']
  .flatMap(filesBelow)
  .filter((path) => path.endsWith('.ts') || path.startsWith('site/agents/'))
  .sort();

const cell = (text: string): string => text.replaceAll('|', '\\|');
const table = (heads: readonly string[], rows: readonly (readonly string[])[]): string =>
  [heads, heads.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map(cell).join(' | ')} |\n`)
    .join('');

const inReport: Readonly<Record<InReport, string>> = {
  text: 'yes',
  log: 'yes',
  decoded: 'yes',
  unneeded: 'no',
  secret: 'never',
};

/** Any other need is the name of a right. */
const needs: Readonly<Partial<Record<Need, string>>> = {
  none: 'nothing',
  known: 'any token',
  invited: 'an invitation',
  data: '*key*',
  local: 'the socket',
};

const generated: Readonly<Record<string, () => string>> = {
  keywords: keywordMarkdown,
  'local-settings': () =>
    table(
      ['key and flag', 'meaning'],
      Object.entries(localKeys).map(([key, help]) => [`\`${key}\``, help]),
    ),
  'state-files': () =>
    table(
      ['File', 'Content', 'If it is lost', 'In `geo report`'],
      Object.entries(stateFiles).map(([name, { content, ifLost, report }]) => [
        `\`${name}\``,
        content,
        ifLost,
        inReport[report],
      ]),
    ),
  'exit-codes': () =>
    table(
      ['code', 'meaning', 'programs'],
      exitCodeTable.map((row) => [
        String(row.code),
        meaningWithCommands(row),
        row.programs.map((name) => `\`${name}\``).join(' '),
      ]),
    ),
  'problem-codes': () =>
    Object.entries(codes)
      .map(([title, meanings]) => {
        const rows = Object.entries(meanings).map(([code, meaning]) => [`\`${code}\``, meaning]);
        return `### ${title}\n\n${table(['code', 'meaning'], rows)}`;
      })
      .join('\n'),
  'named-states': () =>
    table(
      ['state', 'severity', 'meaning'],
      Object.entries({ ...standings, ...troubles }).map(([name, { severity, means }]) => [
        `\`${name}\``,
        severity,
        means,
      ]),
    ),
  routes: () =>
    table(
      ['Request', 'Needs', 'Answer or effect'],
      Object.values(routes).map(({ method, url, need, summary }) => [
        `\`${routeName(method, url)}\``,
        needs[need] ?? `*${need}*`,
        summary,
      ]),
    ),
};

const beginOf = (name: string): string => `<!-- begin: ${name} -->\n`;
const endOf = (name: string): string => `<!-- end: ${name} -->\n`;

/** The page that has a generated table, cut where the table begins and ends. */
function pageWith(name: string): { readonly page: string; readonly cut: readonly string[] } {
  for (const page of pages) {
    const [before, rest] = read(page).split(beginOf(name));
    const [inside, after] = (rest ?? '').split(endOf(name));
    if (before !== undefined && inside !== undefined && after !== undefined) {
      return { page, cut: [before + beginOf(name), inside, endOf(name) + after] };
    }
  }
  throw new Error(`no page of docs has a table "${name}"`);
}

describe('tables that the sources have too', () => {
  test.each(Object.entries(generated))('%s', (name, generate) => {
    const { page, cut } = pageWith(name);
    const expected = `\n${generate()}\n`;
    if ((process.env['UPDATE'] ?? '') !== '') {
      writeFileSync(join(root, page), cut.with(1, expected).join(''));
    }
    expect(pageWith(name).cut[1], `${page}: run this test with UPDATE=1`).toBe(expected);
  });
});

/** What stands below a heading of the manual, up to the next one of its kind. */
function section(heading: string): string {
  const parts = pages.flatMap((page) => read(page).split(/^##? /m));
  const found = parts.find((part) => part.startsWith(`${heading}\n`));
  if (found === undefined) throw new Error(`no page of docs has a section "${heading}"`);
  return found;
}

/** The words in backticks of the first column of a section's tables. */
function namedIn(heading: string): readonly string[] {
  const rows = section(heading)
    .split('\n')
    .filter((line) => line.startsWith('| `'));
  return rows.flatMap((row) =>
    [...(row.split(' | ')[0] ?? '').matchAll(/`([^`]+)`/g)].map(([, name = '']) => name),
  );
}

describe('names that the manual explains', () => {
  test('every noun of the cluster’s commands, and verbs that they have', () => {
    const [nounTable = ''] = section('Commands of the cluster').split('\n\n`-f FILE`');
    const rows = nounTable.matchAll(/^\| (`geo .*) \| (.*) \|$/gm);
    const names = geoTable.commands
      .flatMap(({ name }) => name.split('|'))
      .filter((name) => Object.hasOwn(geoTable.nouns, name.split(' ')[0] ?? ''))
      .filter((name) => !/^(?:host|token) /.test(name));
    const nouns = new Set<string>(['booth']);
    for (const [, heads = '', verbs = ''] of rows) {
      for (const [, noun = ''] of heads.matchAll(/`geo ([a-z]+)/g)) nouns.add(noun);
      const missing = [...verbs.matchAll(/`([a-z][^`]*)`/g)]
        .map(([, verb = '']) => verb)
        .filter((verb) => !names.some((name) => `${name} `.includes(` ${verb} `)));
      expect(missing, heads).toEqual([]);
    }
    expect([...nouns].sort()).toEqual([...new Set(names.map((name) => name.split(' ')[0]))].sort());
  });

  test('every reason for which a packet is refused, and no other', () => {
    const [, union = ''] = read('core/ring/wire/message.ts').split('export type RefusalReason =');
    const reasons = [...(union.split(';')[0] ?? '').matchAll(/'([a-z-]+)'/g)].map(
      ([, name]) => name,
    );
    expect(reasons.length).toBeGreaterThan(20);
    expect([...namedIn('Refused packets')].sort()).toEqual(reasons.sort());
  });

  // The compiler refuses a code that the table lacks.
  test('every problem code once, and none that the sources do not use', () => {
    const listed = namedIn('Problem codes');
    expect(new Set(listed).size).toBe(listed.length);
    const text = sources
      .flatMap((path) => (/^core\/base\/(?:cluster-)?codes\.ts$/.test(path) ? [] : read(path)))
      .join();
    // The codes of files are composed of the kind of file and a reason.
    const quoted = new Set(text.match(/(?<=')[a-z][a-z\d-]*(?=')/g));
    const isUsed = (code: string): boolean =>
      quoted.has(code) ||
      new RegExp(`failed\\(\\s*'${code.replace(/^(?:config|authfile)-/, '')}'`).test(text) ||
      code === 'cib-file-corrupt';
    expect(listed.filter((code) => !isUsed(code))).toEqual([]);
  });

  test('every event it names is one of the log', () => {
    const everything = sources.map(read).join('\n');
    const events = namedIn('Logs');
    expect(events).toContain('state');
    const isLogged = (event: string): boolean =>
      new RegExp(`(?:event: |request, |record\\(|tell\\(|log\\(turn, [^;]{0,60})'${event}'`).test(
        everything,
      );
    expect(events.filter((event) => !isLogged(event))).toEqual([]);
  });

  test('every agent that geobooth ships', () => {
    const shipped = filesBelow('site/agents').map((path) => path.slice('site/agents/'.length));
    const names = shipped
      .filter((name) => !name.includes('.'))
      .map((name) => `ocf:geobooth:${name}`);
    expect(
      namedIn('The embedded cluster')
        .filter((name) => name.startsWith('ocf:'))
        .sort(),
    ).toEqual(names.sort());
  });

  test('every program', () => {
    const { bin } = JSON.parse(read('package.json')) as { bin: Record<string, string> };
    expect([...namedIn('Programs')].sort()).toEqual(Object.keys(bin).sort());
  });
});

test('the figures of the README are those of the page on performance', () => {
  const rowsOf = (text: string) =>
    [...text.matchAll(/^\| ([^|]+) \| ([\d.]+ s)[^|]*\| ([\d.]+ s)/gm)].map(
      ([, ...cells]) => cells,
    );
  const headline = rowsOf(read('README.md'));
  expect(headline).toHaveLength(2);
  expect(rowsOf(read('docs/performance.md'))).toEqual(expect.arrayContaining(headline));
});
