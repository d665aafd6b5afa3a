import { expect, test } from 'vitest';
import { distDirectory } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { runCommand } from '../../support/run-command.ts';

describeWith(
  ['linux', 'root', 'namespaces', 'geobooth-build', 'postgresql', 'pgbouncer'],
  'the demo with --postgres',
  () => {
    test('loses no commit in a move and a power cut', { timeout: 300_000 }, async () => {
      const { code, stdout } = await runCommand(
        process.execPath,
        [`${distDirectory}/demo`, '--postgres', '--output-format', 'json'],
        { timeoutMs: 290_000 },
      );
      expect(JSON.parse(stdout)).toMatchObject({
        failure: null,
        measured: {
          move: { lost: 0, errors: [], promotions: 1 },
          powerCut: { lost: 0, promotions: 1 },
        },
      });
      expect(code).toBe(0);
    });
  },
);
