import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { geoProgram } from '../../../../../site/geo-with-kinds.ts';
import { frameOf } from '../../../../../core/cli/geo/status/watch-status.ts';
import { makeTemporaryDirectory } from '../../../../support/temporary-directory.ts';
import { waitUntil } from '../../../../support/wait-until.ts';

const written = (isOutWatched: boolean) => {
  const texts = { out: '', err: '' };
  const terminal = {
    out: (text: string) => void (texts.out += text),
    err: (text: string) => void (texts.err += text),
    isWatched: false,
    isOutWatched,
  };
  return { texts, terminal };
};

test('a page is drawn over the last one, and cut below where the terminal ends', () => {
  expect(frameOf('db  up\n\nmore\n', undefined)).toBe(
    '\u001b[Hdb  up\u001b[K\n\u001b[K\nmore\u001b[K\n\u001b[J',
  );
  expect(frameOf('one\ntwo\nthree\n', 3)).toBe('\u001b[Hone\u001b[K\ntwo\u001b[K\n\u001b[J');
});

test.each([
  [['--watch'], false, 'draws text on a terminal'],
  [['--watch', '--output-format', 'json'], true, 'draws text on a terminal'],
  [['--watch=soon'], true, 'must be a number from 1 to 3600, got "soon"'],
])('%s is refused with the reason', async (words, isOutWatched, reason) => {
  const { texts, terminal } = written(isOutWatched);
  expect(await geoProgram(['status', ...words], terminal)).toBe(1);
  expect(texts.err).toContain(reason);
  expect(texts.out).not.toContain('\u001b');
});

test('it goes on until Ctrl-C, and then ends well', async () => {
  const folder = await makeTemporaryDirectory('watch');
  const cib = join(folder.path, 'cib.xml');
  writeFileSync(cib, '<cib><configuration/><status/></cib>');
  const { texts, terminal } = written(true);
  const ended = geoProgram(['status', '-f', cib, '--watch=1'], terminal);
  await waitUntil('a second page', () => texts.out.split('Resources:').length > 2);
  process.emit('SIGINT', 'SIGINT');
  expect(await ended).toBe(0);
  await folder.remove();
});
