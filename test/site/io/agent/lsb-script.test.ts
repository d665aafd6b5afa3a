import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import type { AgentOperation } from '../../../../core/cluster/transition/operation.ts';
import type { AgentFolders } from '../../../../core/host/agent-folders.ts';
import { foldersIn, installScript, operationOf, outcomeIn } from '../agents-on-disk.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';

const folder = folderForEachTest('lsb-script');
let folders: AgentFolders;

beforeEach(() => {
  folders = foldersIn(folder.path);
});

const install = (name: string, script: string): string =>
  installScript(join(folders.initScripts, name), script);

const lsb = (name: string, action: string, agentClass = 'lsb'): AgentOperation =>
  operationOf(name, action, {
    agent: { class: agentClass, provider: null, type: name },
    parameters: { ignored: 'yes' },
    timeoutMs: 5000,
  });
const run = (operation: AgentOperation) => outcomeIn(folders, operation);

it.each([
  [0, 0],
  [1, 7],
  [2, 7],
  [3, 7],
  [4, 1],
  [150, 5],
  [151, 4],
  [99, 1],
])('status %i of an init script is OCF code %i', async (exitCode, returnCode) => {
  install('daemon', `[ "$1" = status ] && exit ${exitCode}; exit 66`);
  expect(await run(lsb('daemon', 'monitor'))).toMatchObject({ status: 'done', returnCode });
});

it.each([
  [0, 0],
  [1, 1],
  [2, 2],
  [5, 5],
  [6, 6],
  [7, 7],
  [8, 1],
  [255, 1],
])('exit code %i of start and stop is OCF code %i', async (exitCode, returnCode) => {
  install('daemon', `case $1 in start|stop) exit ${exitCode};; esac; exit 66`);
  expect((await run(lsb('daemon', 'start'))).returnCode).toBe(returnCode);
  expect((await run(lsb('daemon', 'stop'))).returnCode).toBe(returnCode);
});

it('an init script is started twice, looked at, and stopped twice', async () => {
  const lock = join(folder.path, 'lock');
  install(
    'daemon',
    `case $1 in
    start) touch ${lock};;
    stop) rm -f ${lock};;
    status) [ -e ${lock} ] || { echo 'daemon is stopped' >&2; exit 3; };;
    esac`,
  );
  const codes: number[] = [];
  for (const action of ['monitor', 'start', 'start', 'monitor', 'stop', 'stop', 'monitor']) {
    codes.push((await run(lsb('daemon', action))).returnCode);
  }
  expect(codes).toEqual([7, 0, 0, 0, 0, 0, 7]);
  expect((await run(lsb('daemon', 'monitor'))).exitReason).toBe('daemon is stopped');
});

it('an init script that is not there is not installed; one out of the folder is no script', async () => {
  const missing = await run(lsb('missing', 'start'));
  expect(missing).toMatchObject({ status: 'not-installed', returnCode: 5 });
  expect(missing.exitReason).toBe(
    `cannot start ${folders.initScripts}/missing: no such file or directory (ENOENT)`,
  );
  expect(await run(lsb('../init.d/missing', 'start'))).toMatchObject({
    returnCode: 5,
    exitReason: 'there is no init script lsb:../init.d/missing',
  });
});

it('an init script has no action promote', async () => {
  install('daemon', 'exit 0');
  expect(await run(lsb('daemon', 'promote'))).toMatchObject({
    returnCode: 3,
    exitReason: 'an init script has no action "promote"',
  });
});

it('an init script that does not end is ended', async () => {
  install('daemon', 'exec sleep 60');
  const outcome = await run({ ...lsb('daemon', 'start'), timeoutMs: 200 });
  expect(outcome).toMatchObject({
    status: 'timeout',
    exitReason: 'did not finish within 0.2 s',
  });
});

it('class service is the script where there is one, else the unit', async () => {
  install('daemon', 'exit 0');
  installScript(
    join(folder.path, 'bin/systemctl'),
    'echo LoadState=loaded; echo ActiveState=active; echo Result=success',
  );
  const scripted = await run({ ...lsb('daemon', 'monitor', 'service') });
  expect(scripted.returnCode).toBe(0);
  install('daemon', 'exit 3');
  expect((await run(lsb('daemon', 'monitor', 'service'))).returnCode).toBe(7);
  expect((await run(lsb('unit', 'monitor', 'service'))).returnCode).toBe(0);
});
