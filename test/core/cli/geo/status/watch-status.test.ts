import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { geoProgram } from '../../../../../site/geo-with-kinds.ts';
import { frameOf } from '../../../../../core/cli/geo/status/watch-status.ts';
import { waitUntil } from '../../../../support/wait-until.ts';
import { folderForThisTest } from '../../../../support/test-folder.ts';
import { recordingTerminal } from '../../terminal/recording-terminal.ts';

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
  const { printed, terminal } = recordingTerminal({ isOutWatched });
  expect(await geoProgram(['status', ...words], terminal)).toBe(1);
  expect(printed.err).toContain(reason);
  expect(printed.out).not.toContain('\u001b');
});

test('it goes on until Ctrl-C, and then ends well', async () => {
  const folder = await folderForThisTest('watch');
  const cib = join(folder.path, 'cib.xml');
  writeFileSync(cib, '<cib><configuration/><status/></cib>');
  const { printed, terminal } = recordingTerminal({ isOutWatched: true });
  const ended = geoProgram(['status', '-f', cib, '--watch=1'], terminal);
  await waitUntil('a second page', () => printed.out.split('Resources:').length > 2);
  process.emit('SIGINT', 'SIGINT');
  expect(await ended).toBe(0);
});
