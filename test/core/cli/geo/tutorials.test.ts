// The commands of the tutorials, with geo for pcs: they work, or say in one line what to use instead.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { geoProgram } from '../../../../site/geo-with-kinds.ts';
import { describeWith } from '../../../support/requirements.ts';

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
  let folder = '';
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'tutorials-'));
  });
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  async function geo(line: string): Promise<{ code: number; text: string }> {
    let said = '';
    const say = (part: string): void => void (said += part);
    const terminal = { out: say, err: say, isWatched: false, isOutWatched: false };
    const isAboutAgents =
      /^(resource (standards|providers|agents|list|describe)|stonith (list|describe)|cluster [a-bd-z])/.test(
        line,
      );
    const where = isAboutAgents ? [] : ['-f', join(folder, 'cib.xml')];
    return { code: await geoProgram([...where, ...line.split(' ')], terminal), text: said };
  }

  test.each(chapters)('$title', { timeout: 120_000 }, async ({ lines }) => {
    writeFileSync(join(folder, 'cib.xml'), base);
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
