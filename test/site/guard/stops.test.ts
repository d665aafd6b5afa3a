import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { usualFolders } from '../../../core/host/agent-folders.ts';
import type { AgentOperation } from '../../../core/cluster/transition/operation.ts';
import { runGuardStops } from '../../../site/guard/stops.ts';
import { withoutKills } from './without-kills.ts';
import { folderForEachTest } from '../../support/test-folder.ts';

const folder = folderForEachTest('guard-stops');
let said: string[];

beforeEach(() => {
  said = [];
});

/** A resource that cannot be stopped, as its agent does not exist. */
const unstoppable: AgentOperation = {
  resource: 'web',
  agent: { class: 'ocf', provider: 'geobooth', type: 'not-there' },
  action: 'stop',
  intervalMs: 0,
  environment: {},
  parameters: {},
  timeoutMs: 1000,
};

const act = (selfFence: readonly string[] | null) =>
  runGuardStops({
    ...withoutKills,
    ticket: 'T',
    stops: [[unstoppable]],
    folders: {
      ...usualFolders,
      ocfRoot: '/nonexistent',
      runtime: folder.path,
      shipped: folder.path,
      path: '/usr/bin:/bin',
      graceMs: 100,
    },
    records: { folders: [join(folder.path, 'operations')] },
    selfFence,
    sinceLeaseEndMs: () => 7,
    log: (message) => said.push(message),
  });

describe('what cannot be stopped', () => {
  it('is reported where no self-fence command is configured', async () => {
    const { report, fence } = await act(null);
    expect(report).toMatchObject({ failed: ['web'], stopped: [], tookMs: 7, isFenced: false });
    expect(await fence?.failure).toBe(null);
    expect(said.at(-1)).toMatch(/no self-fence command is configured; stop web by hand$/);
  });

  it.each([
    ['is not there', '/nonexistent/fence', /cannot be run: no such file/],
    ['has a file for a folder', '/dev/null/fence', /cannot be run: .*ENOTDIR/],
  ])('is left to people when the self-fence command %s', async (_title, program, expected) => {
    const { report, fence } = await act([program]);
    expect(report).toMatchObject({ failed: ['web'], isFenced: false });
    expect(await fence?.failure).toMatch(expected);
    expect(said.at(-1)).toMatch(expected);
  });

  it('is left to people when the self-fence command fails', async () => {
    const { report, fence } = await act(['/bin/sh', '-c', 'exit 3']);
    expect(report).toMatchObject({ isFenced: true });
    expect(await fence?.failure).toBe('/bin/sh failed: exit code 3');
    expect(said).toContain('the self-fence command failed (exit code 3); stop web by hand');
  });
});
