// Tests a guard that starts slowly, as on an overloaded host.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { usualFolders } from '../../../../core/host/agent-folders.ts';
import type { LogEvent } from '../../../../core/ring/member/ports.ts';
import { linkGuard } from '../../../../site/guard/link.ts';
import { guardsServing } from '../../../../site/guard/process.ts';
import { signalProcess } from '../../../support/process-tree.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { bundleGuard } from '../../../site/io/bundle.ts';
import { linesOf } from '../../../site/io/embedded-site.ts';
import { folderForAllTests, folderForEachTest } from '../../../support/test-folder.ts';

const built = folderForAllTests('guard-programs');
let guardProgram: string;
const folder = folderForEachTest('guard-start');

beforeAll(async () => {
  guardProgram = await bundleGuard(built.path);
});

const at = (name: string): string => join(folder.path, name);
const starts = (): number => linesOf(at('starts')).length;
const guards = (): readonly number[] => guardsServing(folder.path);

/** The program of the guard; all but the first process wait for permission to start. */
function writeProgram(): void {
  const script = `#!/bin/sh
    echo start >>${at('starts')}
    if [ "$(wc -l <${at('starts')})" -gt 1 ]; then
      while [ -d ${folder.path} ] && [ ! -e ${at('leave')} ]; do sleep 0.05; done
    fi
    [ -d ${folder.path} ] && exec ${process.execPath} ${guardProgram} "$@"\n`;
  writeFileSync(at('program'), script, { mode: 0o755 });
}

const linkWith = ({ patienceMs, logs }: { patienceMs: number; logs: LogEvent[] }) =>
  linkGuard({
    stateDir: folder.path,
    command: [at('program')],
    selfFence: null,
    watchdog: null,
    folders: { ...usualFolders, shipped: folder.path, path: '/usr/bin:/bin', graceMs: 100 },
    log: { write: (event) => logs.push(event) },
    onThere: () => undefined,
    onGone: () => undefined,
    onHeard: () => undefined,
    onActed: () => undefined,
    onFenceFailed: () => undefined,
    patienceMs,
  });

it('the daemon waits for a slow guard instead of starting a second one', async () => {
  writeProgram();
  const logs: LogEvent[] = [];
  const seen = (event: string): number => logs.filter((one) => one.event === event).length;
  const link = await linkWith({ patienceMs: 4000, logs });
  if (!link.ok) expect.unreachable(link.error.message);
  const [first] = guards();
  signalProcess(first ?? expect.unreachable('a guard'), 'SIGKILL');
  await waitUntil('two attempts to fail', () => seen('guard-not-there') >= 2);
  expect(starts()).toBe(2);
  writeFileSync(at('leave'), '');
  await waitUntil('a guard to be back', () => seen('guard-back') === 1);
  expect(starts()).toBe(2);
  expect(guards()).toHaveLength(1);
  link.value.close();
  await waitUntil('the guard to end', () => guards().length === 0 && !existsSync(at('guard.sock')));
});

it('a guard that makes progress may need longer than the limit to start', async () => {
  const script = `#!/bin/sh
    exec ${process.execPath} -e 'while (process.uptime() < 2.5); require(process.argv[1])' ${guardProgram} "$@"\n`;
  writeFileSync(at('program'), script, { mode: 0o755 });
  const link = await linkWith({ patienceMs: 1500, logs: [] });
  if (!link.ok) expect.unreachable(link.error.message);
  link.value.close();
  await waitUntil('the guard to end', () => guards().length === 0);
});
