// Runs geo with random arguments. It must never crash or write an invalid CIB.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { geo as geoTable } from '../../../../../site/geo-with-kinds.ts';
import { hasErrors } from '../../../../../core/base/problem.ts';
import { readCib } from '../../../../../core/cluster/cib/read/read.ts';
import {
  type XmlElement,
  attribute,
  childElements,
} from '../../../../../core/cluster/xml/element.ts';
import { readXml } from '../../../../../core/cluster/xml/read.ts';
import { folderForAllTests } from '../../../../support/test-folder.ts';
import { runGeo } from '../../../../core/cli/geo/run-geo.ts';

const base = readFileSync(
  join(import.meta.dirname, '../../../../core/cli/geo/pcs/base.xml'),
  'utf8',
);
const folder = folderForAllTests('any-words');

const vocabulary = [
  ...[
    'a',
    'b',
    'c',
    's',
    's2',
    's2-clone',
    'g',
    'g1',
    'g2',
    'T',
    'alpha',
    'beta',
    'nosuch',
    'a-clone',
  ],
  ...[
    'ocf:none:such',
    'systemd:x',
    'lsb:',
    'then',
    'with',
    'set',
    'setoptions',
    'op',
    'meta',
    'rule',
  ],
  ...[
    'clone',
    'promotable',
    'monitor',
    'start',
    'promote',
    'Promoted',
    'master',
    'prefers',
    'avoids',
  ],
  ...['ticket=T', 'score=5', 'score=x', 'INFINITY', '-INFINITY', '-5', 'id=a', 'id=z', 'id=', '=x'],
  ...[
    'interval=5',
    'timeout=',
    'role=Slave',
    'x=1',
    'x=',
    'loss-policy=stop',
    'kind=Optional',
    'alpha=3',
  ],
  ...[
    '#uname',
    'eq',
    'and',
    'or',
    '(',
    ')',
    'date',
    'in_range',
    'to',
    'date-spec',
    'hours=1',
    'defined',
  ],
  ...[
    'add',
    'remove',
    'regexp%.*',
    'batch-limit=3',
    'batch-limit=',
    '--force',
    '--full',
    '--all',
    '--',
  ],
  ...['--group', '--after', '--disabled', '--dry-run', '--promoted', '--monitor', 'é"<&\u0001', ''],
];

/** Those that ask agents, or run outside of the file. */
const isOutside = (name: string): boolean =>
  /^resource (standards|providers|agents|describe|cleanup)|^stonith (list|describe)|^cluster/.test(
    name,
  );
const names = geoTable.commands
  .flatMap(({ name }) => name.split('|'))
  .filter((name) => !isOutside(name));

/** Lines that do something, in any order; none that asks an agent. */
const asksAgents =
  /^resource (?:promotable|clone|update)|create .*(?:pacemaker|heartbeat|IPaddr2|Filesystem)/;
const sensible = readFileSync(
  join(import.meta.dirname, '../../../../core/cli/geo/pcs/equal-lines.txt'),
  'utf8',
)
  .split('\n')
  .filter((line) => /^[a-z]/.test(line) && !asksAgents.test(line));

function repeatedIds(root: XmlElement): readonly string[] {
  const seen = new Set<string>();
  const repeated: string[] = [];
  const visit = (of: XmlElement): void => {
    const id = attribute(of, 'id');
    if (id !== null && of.name !== 'resource_ref' && of.name !== 'obj_ref') {
      if (seen.has(id)) repeated.push(id);
      seen.add(id);
    }
    for (const child of childElements(of)) if (child.name !== 'status') visit(child);
  };
  visit(root);
  return repeated;
}

test('random command sequences never crash geo or corrupt the CIB', async () => {
  const wild = fc
    .tuple(fc.constantFrom(...names), fc.array(fc.constantFrom(...vocabulary), { maxLength: 7 }))
    .map(([name, words]) => [...name.split(' '), ...words]);
  const line = fc.oneof(
    wild,
    fc.constantFrom(...sensible).map((words) => words.split(' ')),
  );
  await fc.assert(
    fc.asyncProperty(fc.array(line, { minLength: 1, maxLength: 12 }), async (lines) => {
      const path = join(folder.path, 'cib.xml');
      writeFileSync(path, base);
      for (const words of lines) {
        const before = readFileSync(path, 'utf8');
        const { code, err } = await runGeo(['-f', path, ...words]);
        const after = readFileSync(path, 'utf8');
        const what = JSON.stringify(words);
        const failure = words[0] === 'diff' ? 2 : 1;
        expect([0, failure], what).toContain(code);
        if (code === failure) expect(err, what).toMatch(/^(?:Warning|Error|info|Usage)/);
        if (code === failure) expect(after, what).toBe(before);
        if (after === before) continue;
        const root = readXml(after);
        if (!root.ok) throw new Error(`${what}: ${root.error.message}`);
        expect(hasErrors(readCib(root.value).problems), what).toBe(false);
        expect(repeatedIds(root.value), what).toEqual([]);
      }
    }),
    { numRuns: 50 },
  );
});
