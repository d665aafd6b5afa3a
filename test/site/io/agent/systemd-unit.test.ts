// Answers of systemctl, mostly from a fake one. Units of a real systemd are in test/processes/real-systemd.test.ts.
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import type {
  AgentOperation,
  OperationOutcome,
} from '../../../../core/cluster/transition/operation.ts';
import type { AgentFolders } from '../../../../core/host/agent-folders.ts';
import { runOperation } from '../../../../site/io/agent/run-operation.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { foldersIn, installScript, operationOf, outcomeIn } from '../agents-on-disk.ts';
import { testWith } from '../../../support/requirements.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';

const folder = folderForEachTest('systemd-unit');
let folders: AgentFolders;
let calls: string;
let state: string;

beforeEach(() => {
  folders = foldersIn(folder.path);
  calls = join(folder.path, 'calls');
  state = join(folder.path, 'state');
});

/** A fake systemctl that records its calls and prints the state file. */
function installSystemctl(onAction = 'exit 0'): void {
  installScript(
    join(folder.path, 'bin/systemctl'),
    `echo "$@" >>${calls}\nshift 2\ncase $1 in\nshow) cat ${state};;\n*) ${onAction};;\nesac`,
  );
}

/** Replaces the state in one step, because the fake systemctl may be reading it. */
const show = (active: string, more = 'LoadState=loaded\nResult=success'): void => {
  writeFileSync(`${state}.new`, `${more}\nActiveState=${active}\nSubState=x\n`);
  renameSync(`${state}.new`, state);
};

const unit = (action: string, type = 'nginx', timeoutMs = 5000): AgentOperation =>
  operationOf(type, action, { agent: { class: 'systemd', provider: null, type }, timeoutMs });
const run = (operation: AgentOperation) => outcomeIn(folders, operation);

describe('a systemd unit', () => {
  it.each([
    ['active', 0],
    ['reloading', 0],
    ['inactive', 7],
    ['failed', 7],
  ])('that is %s is OCF code %i', async (active, returnCode) => {
    installSystemctl();
    show(active);
    expect(await run(unit('monitor'))).toMatchObject({ status: 'done', returnCode });
    expect(readFileSync(calls, 'utf8')).toBe(
      '--no-pager --no-ask-password show -p LoadState,ActiveState,SubState,Result,ControlGroup -- nginx.service\n',
    );
  });

  it('that has failed says why', async () => {
    installSystemctl();
    show('failed', 'LoadState=loaded\nResult=exit-code');
    expect((await run(unit('monitor'))).exitReason).toBe('nginx.service is failed (exit-code)');
  });

  it('on its way is asked again until it has arrived', async () => {
    installSystemctl();
    show('activating');
    const outcome = run(unit('monitor'));
    await waitUntil('two questions', () => readFileSync(calls, 'utf8').split('\n').length > 2);
    show('active');
    expect((await outcome).returnCode).toBe(0);
  });

  it('on its way for too long is a timeout', async () => {
    installSystemctl();
    show('deactivating');
    expect(await run(unit('monitor', 'nginx', 1500))).toMatchObject({
      status: 'timeout',
      returnCode: 1,
      exitReason: 'nginx.service was still deactivating after 1.5 s',
    });
  });

  it('on its way is not waited for by nobody', async () => {
    installSystemctl();
    show('activating');
    const outcome = await new Promise<OperationOutcome>((done) => {
      const running = runOperation(unit('monitor'), folders, { done });
      void waitUntil('a question', () => existsSync(calls)).then(() => running.cancel());
    });
    expect(outcome.status).toBe('cancelled');
  });

  it('is started and stopped by its job, and looked at behind it', async () => {
    installSystemctl();
    show('active');
    expect(await run(unit('start', 'web@1'))).toMatchObject({ status: 'done', returnCode: 0 });
    show('inactive');
    expect(await run(unit('stop', 'data.mount'))).toMatchObject({ status: 'done', returnCode: 0 });
    const asked = readFileSync(calls, 'utf8').split('\n');
    expect(asked.map((line) => line.split(' ').slice(2).join(' '))).toEqual([
      'start -- web@1.service',
      'show -p LoadState,ActiveState,SubState,Result,ControlGroup -- web@1.service',
      'stop -- data.mount',
      'show -p LoadState,ActiveState,SubState,Result,ControlGroup -- data.mount',
      '',
    ]);
  });

  it('that is down right after its start has not been started', async () => {
    installSystemctl();
    show('failed', 'LoadState=loaded\nResult=signal');
    expect(await run(unit('start'))).toMatchObject({
      returnCode: 1,
      exitReason: 'nginx.service is failed (signal) after its start',
    });
  });

  it('that has failed is stopped; one that goes on running is not', async () => {
    installSystemctl();
    show('failed');
    expect((await run(unit('stop'))).returnCode).toBe(0);
    show('active');
    expect(await run(unit('stop'))).toMatchObject({
      returnCode: 1,
      exitReason: 'nginx.service is active after its stop',
    });
  });

  it('whose job fails has failed, with what systemctl said last', async () => {
    installSystemctl(
      `printf '%s\\n' "Job for nginx.service failed." 'See "systemctl status nginx.service" for details.' >&2; exit 1`,
    );
    expect(await run(unit('start'))).toMatchObject({
      status: 'done',
      returnCode: 1,
      exitReason: 'Job for nginx.service failed.',
    });
  });

  it('whose job does not end is a timeout', async () => {
    installSystemctl('exec sleep 60');
    expect((await run(unit('start', 'nginx', 300))).status).toBe('timeout');
  });

  it('that is not there is not installed, and stopped', async () => {
    installSystemctl('echo "Failed to $1 $3: Unit $3 not found." >&2; exit 5');
    show('inactive', 'LoadState=not-found\nResult=success');
    for (const action of ['start', 'monitor']) {
      expect(await run(unit(action))).toMatchObject({
        returnCode: 5,
        exitReason: 'there is no unit nginx.service',
      });
    }
    expect((await run(unit('stop'))).returnCode).toBe(0);
  });

  it('that may not be started is no permission', async () => {
    installSystemctl('echo "Failed to start nginx.service: Access denied" >&2; exit 1');
    expect((await run(unit('start'))).returnCode).toBe(4);
  });

  it('has a name that is no option and leads nowhere, and no action promote', async () => {
    installSystemctl();
    expect((await run(unit('start', '--force'))).returnCode).toBe(5);
    expect((await run(unit('start', '../x'))).returnCode).toBe(5);
    expect((await run(unit('promote'))).returnCode).toBe(3);
    expect(existsSync(calls)).toBe(false);
  });

  it('of a systemctl that prints no state is an error', async () => {
    installSystemctl();
    writeFileSync(state, '\u0000garbage');
    expect(await run(unit('monitor'))).toMatchObject({ status: 'error', returnCode: 1 });
  });
});

describe('a host without systemd', () => {
  it('has no systemctl: its units are not installed, and stopped', async () => {
    const bare = { ...folders, path: join(folder.path, 'bin') };
    expect(await outcomeIn(bare, unit('start'))).toMatchObject({
      status: 'not-installed',
      returnCode: 5,
      exitReason: 'this host has no systemd to run nginx.service: there is no systemctl',
    });
    expect((await outcomeIn(bare, unit('stop'))).returnCode).toBe(0);
  });

  testWith(
    ['idle-systemctl'],
    'was not booted with it: the real systemctl refuses, and that is said',
    async () => {
      rmSync(join(folder.path, 'bin'), { recursive: true, force: true });
      for (const action of ['start', 'monitor']) {
        expect(await run(unit(action))).toMatchObject({
          status: 'not-installed',
          returnCode: 5,
          exitReason:
            'this host has no systemd to run nginx.service: it was not booted with systemd',
        });
      }
      expect((await run(unit('stop'))).returnCode).toBe(0);
    },
  );
});
