// Gives the guard more stops than it can start in one second. It must stay responsive, or its daemon would kill
// it.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { after, type Instant } from '../../../core/base/instant.ts';
import { usualFolders } from '../../../core/host/agent-folders.ts';
import type { LogEvent } from '../../../core/ring/member/ports.ts';
import type { GuardWord } from '../../../site/embedded/contract.ts';
import { linkGuard } from '../../../site/guard/link.ts';
import { guardsServing } from '../../../site/guard/process.ts';
import { bundleGuard } from '../../site/io/bundle.ts';
import { clock, linesOf } from '../../site/io/embedded-site.ts';
import {
  type TemporaryDirectory,
  makeTemporaryDirectory,
} from '../../support/temporary-directory.ts';
import { waitUntil } from '../../support/wait-until.ts';

const TICKETS = 400;

let folder: TemporaryDirectory;
beforeEach(async () => {
  folder = await makeTemporaryDirectory('crowd');
});
afterEach(() => folder.remove());

const at = (name: string): string => join(folder.path, name);
const all = <T>(make: (index: number) => T): readonly T[] =>
  Array.from({ length: TICKETS }, (_none, index) => make(index));

const owe = (index: number, actAt: Instant): GuardWord => ({
  kind: 'owe',
  word: index + 1,
  ticket: `T${index}`,
  actAt,
  isDraining: false,
  stops: [[stopOf(`web${index}`)]],
});

const stopOf = (resource: string) => ({
  resource,
  agent: { class: 'ocf', provider: 'test', type: 'noting' },
  action: 'stop' as const,
  intervalMs: 0,
  timeoutMs: 60_000,
  environment: { OCF_RESOURCE_INSTANCE: resource },
  parameters: {},
});

it('a guard that runs hundreds of stops at once is not killed as unresponsive', async () => {
  const program = await bundleGuard(folder.path);
  mkdirSync(at('ocf/resource.d/test'), { recursive: true });
  const agent = `#!/bin/sh\necho $OCF_RESOURCE_INSTANCE >>${at('stops')}\n`;
  writeFileSync(at('ocf/resource.d/test/noting'), agent, { mode: 0o755 });
  const logs: LogEvent[] = [];
  let acted = 0;
  const link = await linkGuard({
    stateDir: folder.path,
    command: [process.execPath, program],
    selfFence: null,
    watchdog: null,
    folders: {
      ...usualFolders,
      ocfRoot: at('ocf'),
      runtime: at('runtime'),
      shipped: folder.path,
      path: '/usr/bin:/bin',
      graceMs: 100,
    },
    log: { write: (event) => logs.push(event) },
    onThere: () => undefined,
    onGone: () => undefined,
    onHeard: () => undefined,
    onFenceFailed: () => undefined,
    onActed: () => {
      acted += 1;
    },
  });
  if (!link.ok) expect.unreachable(link.error.message);
  link.value.tell(all((index) => owe(index, after(clock.now(), 200))));
  await waitUntil('all to be stopped', () => acted === TICKETS || logs.length > 0, {
    timeoutMs: 25_000,
  });
  expect(logs).toEqual([]);
  expect(linesOf(at('stops')).toSorted()).toEqual(all((index) => `web${index}`).toSorted());
  link.value.close();
  await waitUntil('the guard to end', () => guardsServing(folder.path).length === 0);
});
