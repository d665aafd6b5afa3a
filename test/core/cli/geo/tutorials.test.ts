// The commands of the tutorials, with geo for pcs: they work, or say in one line what to use instead.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeWith } from '../../../support/requirements.ts';
import { folderForAllTests } from '../../../support/test-folder.ts';
import { geoText } from './run-geo.ts';

const text = readFileSync(join(import.meta.dirname, 'tutorials.txt'), 'utf8');
const base = readFileSync(join(import.meta.dirname, 'pcs/base.xml'), 'utf8');

/** `- LINE => WHAT IT SAYS`, or a line that works. */
const chapters = text
  .split(/^== /m)
  .slice(1)
  .map((part) => {
    const [title = '', ...lines] = part.split('\n');
    return { title, lines: lines.filter((line) => line !== '') };
  });

describeWith(['linux', 'ocf-agents'], 'the tutorials', () => {
  const folder = folderForAllTests('tutorials');

  function geo(line: string) {
    const isAboutAgents =
      /^(resource (standards|providers|agents|list|describe)|stonith (list|describe)|cluster [a-bd-z])/.test(
        line,
      );
    const where = isAboutAgents ? [] : ['-f', join(folder.path, 'cib.xml')];
    return geoText([...where, ...line.split(' ')]);
  }

  test.each(chapters)('$title', { timeout: 120_000 }, async ({ lines }) => {
    writeFileSync(join(folder.path, 'cib.xml'), base);
    for (const line of lines) {
      const [words = '', says] = line.replace(/^- /, '').split(' => ');
      const { code, text: said } = await geo(words);
      expect(code, `${words}: ${said}`).toBe(line.startsWith('- ') ? 1 : 0);
      if (says === undefined) continue;
      const [first = ''] = said.split('\n');
      expect(first, words).toContain(says);
    }
  });
});
