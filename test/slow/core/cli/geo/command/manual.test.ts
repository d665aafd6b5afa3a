// Checks that the manual pages cover every command, and that man renders them without warnings.
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { allCommands } from '../../../../../../core/cli/geo/completion/command-facts.ts';
import { geo } from '../../../../../../site/geo-with-kinds.ts';
import { manualPages } from '../../../../../../core/cli/geo/manual/manual-pages.ts';
import { describeWith, distDirectory } from '../../../../../support/requirements.ts';
import { folderForThisTest } from '../../../../../support/test-folder.ts';

test('the manual lists every command with all its options', () => {
  const pages = manualPages(geo, '1.2.3');
  for (const { names, options } of allCommands(geo)) {
    const [noun = ''] = names[0].split(' ');
    const page = pages.get(`geo-${noun}.8`) ?? '';
    const [, text = ''] = page.split(`.SS "geo ${names[0].replaceAll('-', '\\-')}"\n`);
    expect(text, names[0]).not.toBe('');
    const [own = ''] = text.split('\n.SS ');
    for (const { spellings } of options)
      expect(own, names[0]).toContain(spellings.join(', ').replaceAll('-', '\\-'));
  }
});

describeWith(['linux', 'geobooth-build', 'man'], 'the built manual pages', () => {
  test('are rendered by man without warnings', async () => {
    const folder = await folderForThisTest('manual');
    mkdirSync(join(folder.path, 'home'));
    const pages = readdirSync(join(distDirectory, 'man'), { recursive: true, encoding: 'utf8' });
    const files = pages.filter((name) => /\.\d$/.test(name));
    expect(files.length).toBeGreaterThan(10);
    for (const file of files) {
      const shown = spawnSync('man', ['--warnings', '-l', join(distDirectory, 'man', file)], {
        encoding: 'utf8',
        env: {
          ...process.env,
          HOME: join(folder.path, 'home'),
          MANWIDTH: '80',
          LC_ALL: 'C.UTF-8',
        },
        cwd: join(distDirectory, 'man'),
        timeout: 60_000,
      });
      expect(shown.stderr, file).toBe('');
      expect(shown.stdout, file).toContain('NAME');
    }
    expect(readFileSync(join(distDirectory, 'man/man8/geo.8'), 'utf8')).toContain('geo\\-booth(8)');
  });
});
