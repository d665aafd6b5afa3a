import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import type { AgentOperation } from '../../../../core/cluster/transition/operation.ts';
import type { AgentFolders } from '../../../../core/host/agent-folders.ts';
import { foldersIn, installScript, operationOf, outcomeIn } from '../agents-on-disk.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';

const folder = folderForEachTest('fence-agent');
let folders: AgentFolders;
let heard: string;

beforeEach(() => {
  folders = foldersIn(folder.path);
  heard = join(folder.path, 'heard');
});

const install = (script: string): string =>
  installScript(join(folders.fenceAgents, 'fence_test'), script);

const fence = (
  action: string,
  parameters: Readonly<Record<string, string>> = {},
  intervalMs = 0,
): AgentOperation =>
  operationOf('fence_test', action, {
    agent: { class: 'stonith', provider: null, type: 'fence_test' },
    parameters,
    intervalMs,
    timeoutMs: 5000,
  });
const run = (operation: AgentOperation) => outcomeIn(folders, operation);

it.each(['on', 'off', 'reboot', 'status', 'list', 'metadata'])(
  'a fence agent is told action %s and its parameters on standard input',
  async (action) => {
    install(`cat >${heard}; [ $# = 0 ]`);
    const parameters = { ip: '10.0.0.9', password: 'a b=c', pcmk_host_list: 'alpha', plug: '3' };
    expect(await run(fence(action, parameters))).toMatchObject({ status: 'done', returnCode: 0 });
    expect(readFileSync(heard, 'utf8')).toBe(
      `action=${action}\nip=10.0.0.9\npassword=a b=c\nplug=3\n`,
    );
  },
);

it('an action has the name that the device is configured to have for it', async () => {
  install(`cat >${heard}`);
  await run(fence('reboot', { pcmk_reboot_action: 'cycle' }));
  expect(readFileSync(heard, 'utf8')).toBe('action=cycle\n');
});

it('a line cannot be put into the input by the value of a parameter', async () => {
  install(`cat >${heard}`);
  await run(fence('monitor', { ip: '10.0.0.9\naction=off', action: 'off' }, 1000));
  expect(readFileSync(heard, 'utf8')).toBe('action=monitor\n');
});

it('as a resource it is started when its device answers, and never stops the device', async () => {
  install(`cat >>${heard}`);
  const codes: number[] = [];
  for (const operation of [fence('monitor'), fence('start'), fence('monitor', {}, 1000)]) {
    codes.push((await run(operation)).returnCode);
  }
  codes.push((await run(fence('stop'))).returnCode);
  expect(codes).toEqual([7, 0, 0, 0]);
  expect(readFileSync(heard, 'utf8')).toBe('action=monitor\naction=monitor\n');
});

it('what the agent says last is the reason of its failure', async () => {
  install('echo one >&2; echo "Failed: unable to connect" >&2; echo >&2; exit 9');
  expect(await run(fence('off'))).toMatchObject({
    status: 'done',
    returnCode: 1,
    exitReason: 'Failed: unable to connect',
  });
});

it('a device that is off is not running', async () => {
  install('exit 2');
  expect((await run(fence('status'))).returnCode).toBe(7);
});

it('an agent that reads nothing of its input, or is not there, is no trouble', async () => {
  install('exec <&-; exit 0');
  expect((await run(fence('off', { long: 'x'.repeat(200_000) }))).returnCode).toBe(0);
  const agent = { class: 'stonith', provider: null, type: 'fence_missing' };
  expect(await run(operationOf('x', 'off', { agent }))).toMatchObject({
    status: 'not-installed',
    returnCode: 5,
  });
  const other = { class: 'stonith', provider: null, type: 'shutdown' };
  expect(await run(operationOf('x', 'off', { agent: other }))).toMatchObject({
    returnCode: 5,
    exitReason: 'there is no fence agent stonith:shutdown',
  });
});
