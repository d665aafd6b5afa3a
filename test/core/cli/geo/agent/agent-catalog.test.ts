// Agents of this host as geo finds them: good ones, and those that say nothing of use.
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  agentFacts,
  findAgent,
  installedAgents,
  providers,
  readMetadata,
} from '../../../../../core/client/cluster/agent-catalog.ts';
import { waitUntil } from '../../../../support/wait-until.ts';
import { folderForAllTests } from '../../../../support/test-folder.ts';

const folder = folderForAllTests('agents');
const inherited = process.env['OCF_ROOT'];
const metadata =
  '<resource-agent name="good"><actions><action name="start"/></actions></resource-agent>';

beforeAll(() => {
  process.env['OCF_ROOT'] = folder.path;
  const agent = (name: string, script: string): void => {
    mkdirSync(join(folder.path, 'resource.d', name.split(':')[0] ?? ''), { recursive: true });
    const path = join(folder.path, 'resource.d', name.replace(':', '/'));
    writeFileSync(path, `#!/bin/sh\n${script}\n`);
    chmodSync(path, 0o755);
  };
  agent('one:good', `echo '${metadata}'`);
  agent('one:both', `echo '${metadata}'`);
  agent('two:both', `echo '${metadata}'`);
  agent('two:garbage', 'echo "sh: syntax error"; printf "\\377\\376"');
  agent('two:failing', 'echo "<resource-agent/>"; exit 5');
  agent('two:endless', 'while :; do echo "$0$0$0$0$0$0$0$0$0$0$0$0$0$0$0$0$0$0$0"; done');
  agent('two:hanging', `sleep 1000 & echo $! > ${join(folder.path, 'pid')}; wait`);
  writeFileSync(join(folder.path, 'resource.d/two/plain'), 'no program');
});
afterAll(() => {
  if (inherited === undefined) delete process.env['OCF_ROOT'];
  else process.env['OCF_ROOT'] = inherited;
});

const two = (type: string) => ({ standard: 'ocf', provider: 'two', type });

describe('the agents of this host', () => {
  test('are found by their names', () => {
    expect(providers()).toEqual(['one', 'two']);
    expect(installedAgents()).toContain('ocf:one:good');
    expect(findAgent('GOOD')).toMatchObject({ ok: true, value: { provider: 'one', type: 'good' } });
    expect(findAgent('systemd:x@y')).toMatchObject({ ok: true, value: { type: 'x@y' } });
    expect(findAgent('both')).toMatchObject({
      ok: false,
      error: { message: expect.stringMatching(/ocf:one:both, ocf:two:both; give the full name/) },
    });
    expect(findAgent('none').ok).toBe(false);
    expect(findAgent('ocf:one').ok).toBe(false);
    expect(agentFacts({ standard: 'ocf', provider: 'one', type: 'good' }).metadata?.name).toBe(
      'good',
    );
  });

  test.each([
    ['garbage', /cannot be read/],
    ['failing', /did not print its meta-data: .* exit code 5/],
    ['endless', /more than \d+ bytes/],
    ['plain', /not installed on this host: no executable file/],
    ['missing', /not installed on this host: no executable file/],
  ])('%s: its trouble is told, and what to do', (type, says) => {
    const found = readMetadata(two(type), 10_000);
    expect(found.ok ? '' : found.error.message).toMatch(says);
  });

  test('one that hangs is ended, with what it has started', async () => {
    const found = readMetadata(two('hanging'), 500);
    expect(found.ok ? '' : found.error.message).toMatch(/still running after 0\.5 s/);
    const path = join(folder.path, 'pid');
    expect(existsSync(path)).toBe(true);
    const pid = Number(readFileSync(path, 'utf8'));
    await waitUntil(
      'its child to be gone',
      () =>
        !existsSync(`/proc/${pid}/cmdline`) || readFileSync(`/proc/${pid}/cmdline`, 'utf8') === '',
    );
  });
});
