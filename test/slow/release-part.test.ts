/** How the gate runs one part: in a control group of its own, which it measures and empties. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runPart } from '../../.ci/release/run-part.mjs';
import { describeWith } from '../support/requirements.ts';
import { folderForThisTest } from '../support/test-folder.ts';

async function play(commands: string[][], options = {}) {
  const folder = await folderForThisTest('part');
  const log = join(folder.path, 'log');
  const outcome = await runPart(
    { name: 'part', commands, env: { SETTING: 'on' } },
    { log, limitMs: 60_000, interruption: new AbortController().signal, ...options },
  );
  return { ...outcome, printed: existsSync(log) ? readFileSync(log, 'utf8') : null };
}

describeWith(['linux', 'root', 'namespaces', 'own-control-group'], 'a part of the gate', () => {
  test.each([
    ['passed', [['sh', '-c', 'test "$SETTING" = on']], {}],
    ['failed', [['false'], ['true']], {}],
    ['failed', [['/nonexistent/program']], {}],
    ['timed out', [['sleep', '100'], ['true']], { limitMs: 200 }],
    ['not run', [['true']], { interruption: AbortSignal.abort() }],
  ])('ends as "%s" with %j', async (result, commands, options) => {
    expect(await play(commands, options)).toMatchObject({ result });
  });

  test('is stopped by an interruption', async () => {
    const interruption = new AbortController();
    const outcome = play([['sleep', '100']], { interruption: interruption.signal });
    setTimeout(() => interruption.abort(), 200);
    expect((await outcome).result).toMatch(/^(interrupted|not run)$/);
  });

  test('counts the processor time of an orphan, and leaves no process and no file behind', async () => {
    const busy = `perl -e '1 until (times)[0] >= 0.3; open(F, ">$ENV{TMPDIR}/done"); sleep 100'`;
    const script = `setsid ${busy} & until [ -e "$TMPDIR/done" ]; do sleep 0.05; done; echo "left $! $TMPDIR"`;
    const { processorMs, printed } = await play([['sh', '-c', script]]);
    const [, pid, folder] = /^left (\d+) (.*)/m.exec(printed);
    expect(processorMs).toBeGreaterThan(300);
    expect(existsSync(`/proc/${pid}/cwd`)).toBe(false);
    expect(existsSync(folder)).toBe(false);
  });
});
