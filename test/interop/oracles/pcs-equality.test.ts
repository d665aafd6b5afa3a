// Runs the same commands through pcs and geo, and compares the resulting configurations.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  type XmlElement,
  childNamed,
  formatXml,
  withoutFormatting,
} from '../../../core/cluster/xml/element.ts';
import { readXml } from '../../../core/cluster/xml/read.ts';
import { describeWith } from '../../support/requirements.ts';
import { readScripts, type Script } from '../../core/cli/geo/pcs/equal-lines.ts';
import { startPcs, type PcsProcess } from '../../core/cli/geo/pcs/pcs-process.ts';
import { folderForAllTests } from '../../support/test-folder.ts';
import { geoText } from '../../core/cli/geo/run-geo.ts';

const base = readFileSync(join(import.meta.dirname, '../../core/cli/geo/pcs/base.xml'), 'utf8');

/** Attributes have no order in XML. */
const sorted = (of: XmlElement): XmlElement => ({
  ...of,
  attributes: of.attributes.toSorted(([a], [b]) => (a < b ? -1 : 1)),
  children: of.children.map((child) => (child.kind === 'element' ? sorted(child) : child)),
});

function configurationIn(path: string): string {
  const root = readXml(readFileSync(path, 'utf8'), path);
  if (!root.ok) throw new Error(root.error.message);
  const configuration = childNamed(withoutFormatting(root.value), 'configuration');
  return configuration === null ? '' : formatXml(sorted(configuration));
}

describeWith(['linux', 'pcs', 'ocf-agents'], 'geo and pcs', () => {
  const folder = folderForAllTests('pcs');
  let processes: readonly PcsProcess[] = [];
  beforeAll(() => {
    processes = [startPcs(folder.path), startPcs(folder.path)];
  });
  afterAll(() => Promise.all(processes.map((one) => one.close())));

  async function runScript({ name, lines }: Script, pcs: PcsProcess): Promise<readonly string[]> {
    const [ours, theirs] = ['geo', 'pcs'].map((who) => join(folder.path, `${name}.${who}.xml`));
    if (ours === undefined || theirs === undefined) return [];
    const start = startOf(name);
    writeFileSync(ours, start);
    writeFileSync(theirs, start);
    const wrong: string[] = [];
    for (const { words, isRefused, only, isShown } of lines) {
      const before = configurationIn(ours);
      const answers = [
        ...(only === 'geo' ? [] : [{ who: 'pcs', ...(await pcs.run(['-f', theirs, ...words])) }]),
        ...(only === 'pcs' ? [] : [{ who: 'geo', ...(await geoText(['-f', ours, ...words])) }]),
      ];
      const line = `${name}: ${words.join(' ')}`;
      for (const { who, code, text } of answers) {
        if ((code !== 0) !== isRefused) wrong.push(`${line}\n  ${who} exits with ${code}: ${text}`);
      }
      const [byPcs, byGeo] = answers.map(({ text }) => comparable(text, words));
      if (isShown && byPcs !== byGeo) {
        wrong.push(`${line}\n${difference(byGeo ?? '', byPcs ?? '')}`);
      }
      const [after, expected] = [configurationIn(ours), configurationIn(theirs)];
      if (isRefused && after !== before) wrong.push(`${line}\n  geo refuses, and changes the CIB`);
      if (after === expected) continue;
      wrong.push(`${line}\n${difference(after, expected)}`);
      writeFileSync(ours, readFileSync(theirs));
    }
    return wrong;
  }

  test('produce the same CIB from the same commands', { timeout: 1_500_000 }, async () => {
    const only = process.env['PCS_SCRIPT'] ?? '';
    // The longest first: at the end of it no process has many lines while the other has none.
    const queue = readScripts()
      .filter(({ name }) => only === '' || name === only)
      .toSorted((a, b) => b.lines.length - a.lines.length);
    expect(queue.length).toBeGreaterThan(0);
    const wrong: string[] = [];
    await Promise.all(
      processes.map(async (pcs) => {
        for (let script = queue.shift(); script !== undefined; script = queue.shift()) {
          wrong.push(...(await runScript(script, pcs)));
        }
      }),
    );
    expect(wrong.join('\n')).toBe('');
  });
});

/** JSON is compared without its form, text without the blanks that today's pcs has in `(id: ID)`. */
function comparable(printed: string, words: readonly string[]): string {
  const text = printed
    .replace(/^Deprecation Warning: .*\n/gm, '')
    // The manual lists this warning among the differences from pcs.
    .replace(/^Warning: .* \[edit-unknown\]\n/gm, '');
  const isJson = words.includes('json');
  // What pcs warns about comes before its JSON.
  if (isJson) return JSON.stringify(JSON.parse(text.slice(text.indexOf('{'))), null, 1);
  return text.replaceAll('(id:', '(id: ').replaceAll('(id:  ', '(id: ').trim();
}

/** The base CIB; of an older schema with the roles it knows. */
function startOf(script: string): string {
  const [, schema] = script.split('@');
  if (schema === undefined) return base;
  return base
    .replace('pacemaker-3.9', schema)
    .replaceAll('"Promoted"', '"Master"')
    .replaceAll('"Unpromoted"', '"Slave"');
}

/** The lines that only one of them has. */
function difference(geo: string, pcs: string): string {
  const [ours, theirs] = [geo.split('\n'), pcs.split('\n')];
  return [
    ...ours.filter((line) => !theirs.includes(line)).map((line) => `  geo ${line.trim()}`),
    ...theirs.filter((line) => !ours.includes(line)).map((line) => `  pcs ${line.trim()}`),
    ...(ours.toSorted().join() === theirs.toSorted().join() ? ['  in another order'] : []),
  ].join('\n');
}
