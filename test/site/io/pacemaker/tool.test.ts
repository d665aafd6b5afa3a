import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isToolMissing } from '../../../../site/pacemaker/lease-enforcement.ts';
import { runTool } from '../../../../site/io/pacemaker/tool.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { folderForThisTest } from '../../../support/test-folder.ts';

const shell = (script: string, timeoutMs = 10_000) =>
  runTool({ program: '/bin/sh', args: ['-c', script], timeoutMs });

describe('a tool', () => {
  it('is told by its code, its output and what it said on stderr', async () => {
    expect(await shell('echo out; echo err >&2; exit 6')).toEqual({
      code: 6,
      stdout: 'out\n',
      detail: 'err\n',
    });
  });

  it('may say what is wrong on stdout', async () => {
    expect(await shell('echo out; exit 1')).toMatchObject({ code: 1, detail: 'out\n' });
  });

  it('gets its arguments and its input as they are', async () => {
    const args = ['%s|', '$HOME; *', "it's `so`", ' two\nlines\\n ', '', 'ü'];
    const program = '/usr/bin/printf';
    expect(await runTool({ program, args, timeoutMs: 10_000 })).toMatchObject({
      stdout: `${args.slice(1).join('|')}|`,
    });
    const input = `<a b="1">\\ ü</a>\n${'x'.repeat(300_000)}\n\n`;
    expect(await runTool({ program: 'cat', args: [], input, timeoutMs: 10_000 })).toMatchObject({
      stdout: input,
    });
    expect(await runTool({ program: 'true', args: [], input, timeoutMs: 10_000 })).toMatchObject({
      code: 0,
    });
  });

  it.each([
    ['/nonexistent/tool', '', 127, /not found|No such/],
    ['/dev/null', '', 126, /denied/],
    ['/bin/echo', '\0', null, /^cannot run .*null bytes/],
  ])('that cannot run says why: %s', async (program, argument, code, detail) => {
    const exit = await runTool({ program, args: [argument], timeoutMs: 10_000 });
    expect(exit).toMatchObject({ code, stdout: '', detail: expect.stringMatching(detail) });
    expect(isToolMissing(exit)).toBe(true);
  });

  it('runs beside others, and after the shell of others was killed', async () => {
    const [one, two] = await Promise.all([shell('echo $PPID'), shell('sleep 0.1; echo $PPID')]);
    expect(one.stdout).not.toBe(two.stdout);
    expect(await shell('kill -KILL $PPID; sleep 5')).toMatchObject({
      code: null,
      detail: 'cannot run /bin/sh: its shell was killed by SIGKILL',
    });
    expect(await shell('kill -KILL $$')).toMatchObject({ code: null });
    expect(await shell('echo here')).toMatchObject({ code: 0, stdout: 'here\n' });
  });

  it('that takes too long is ended with all it has started', async () => {
    const folder = await folderForThisTest('tool');
    const child = join(folder.path, 'child');
    const exit = await shell(`sleep 60 & echo $! >${child}; wait`, 300);
    expect(exit).toEqual({
      code: null,
      stdout: '',
      detail: 'no answer within 0.3 s',
      isTimedOut: true,
    });
    const pid = readFileSync(child, 'utf8').trim();
    await waitUntil('its child to end', () => !isRunning(pid));
  });

  it('that leaves a program behind that keeps its output open is waited for no longer', async () => {
    expect(await shell('setsid sleep 2 & exit 0')).toMatchObject({ code: 0 });
  });

  it('has a bounded answer', async () => {
    const { stdout, detail } = await shell('head -c 3000000 /dev/zero | tr "\\0" a; exit 1');
    expect(stdout).toHaveLength(1 << 20);
    expect(detail).toHaveLength(200);
  });
});

function isRunning(pid: string): boolean {
  try {
    return !/^State:\s*Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}
