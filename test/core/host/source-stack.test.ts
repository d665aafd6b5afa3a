/** Stack traces of the built programs. A preloaded script plants a bug by breaking the list of arguments. */
import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { describeWith, distDirectory } from '../../support/requirements.ts';
import { runCommand } from '../../support/run-command.ts';
import { folderForAllTests } from '../../support/test-folder.ts';

const mapOf = (name: string) =>
  JSON.parse(readFileSync(join(distDirectory, `${name}.map`), 'utf8')) as { sources: string[] };

describeWith(['geobooth-build'], 'a stack trace', () => {
  const folder = folderForAllTests('stack');
  beforeAll(() => {
    writeFileSync(join(folder.path, 'bug.cjs'), 'process.argv.slice = null;');
  });
  const crash = (program: string) =>
    runCommand(process.execPath, ['--require', join(folder.path, 'bug.cjs'), program]);

  test.each([
    ['geo', 'core/cli/terminal/terminal.ts'],
    ['geobooth-arbitrator', 'arbitrator/main.ts'],
  ])('of %s names the line in %s', async (name, source) => {
    const { code, stderr } = await crash(join(distDirectory, name));
    const [, file, line] = /^ +at .*?([\w/.-]+):(\d+):\d+/m.exec(stderr) ?? [];
    expect({ code, file }).toEqual({ code: 1, file: source });
    expect(readFileSync(source, 'utf8').split('\n')[Number(line) - 1]).toContain('argv.slice');
    expect(stderr.length).toBeLessThan(5000);
  });

  test('stays as it is without a map, or with the map of another build', async () => {
    const program = join(folder.path, 'booth-keygen');
    copyFileSync(join(distDirectory, 'booth-keygen'), program);
    expect((await crash(program)).stderr).toContain(`(${program}:`);
    writeFileSync(
      `${program}.map`,
      JSON.stringify({ ...mapOf('booth-keygen'), x_commit: 'other' }),
    );
    expect((await crash(program)).stderr).toContain(`(${program}:`);
  });

  test.each(['geobooth-site', 'geo-commands.cjs'])(
    'of %s has no paths of the build machine',
    (name) => {
      const { sources } = mapOf(name);
      expect(sources.filter((path) => /(?:^|:)[./]/.test(path))).toEqual([]);
      expect(
        sources.filter((path) => /^(?!node_modules)[^:]*\.ts$/.test(path) && !existsSync(path)),
      ).toEqual([]);
    },
  );
});
