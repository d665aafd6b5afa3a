import { chmodSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type {
  AgentOperation,
  OperationOutcome,
} from '../../../../core/cluster/transition/operation.ts';
import type { AgentFolders } from '../../../../core/host/agent-folders.ts';
import { runOperation } from '../../../../site/io/agent/run-operation.ts';
import { isRunning } from '../../../support/daemon-process.ts';
import { childrenOf, signalProcess } from '../../../support/process-tree.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { foldersIn, installOcf, operationOf, outcomeIn } from '../agents-on-disk.ts';
import { freezeTimers } from '../../../support/frozen-timers.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';

const folder = folderForEachTest('ocf-agent');
let folders: AgentFolders;

beforeEach(() => {
  folders = foldersIn(folder.path);
});

/** Installs an agent made of one shell script. */
const install = (type: string, script: string): string => installOcf(folders, type, script);
const run = (operation: AgentOperation) => outcomeIn(folders, operation);

/** Lets the operation time out, but only after its agent has written so many lines to the file. */
async function timeOut(
  operation: AgentOperation,
  file: string,
  lines = 1,
): Promise<OperationOutcome> {
  freezeTimers();
  const outcome = run(operation);
  await waitUntil(
    'the agent to be ready',
    () => readFileSync(file, 'utf8').split('\n').length > lines,
  );
  vi.advanceTimersByTime(operation.timeoutMs + folders.graceMs);
  vi.useRealTimers();
  return outcome;
}

describe('running an OCF agent', () => {
  it('gives exactly the environment of the contract and nothing of the daemon', async () => {
    process.env['GEOBOOTH_SECRET'] = 'leak';
    install('show', `env | grep -v -e ^PWD= -e ^SHLVL= -e ^_= | sort; pwd; umask`);
    const result = await run(
      operationOf('show', 'monitor', {
        parameters: { ip: '10.0.0.1', note: 'two words; rm -rf /' },
        intervalMs: 10_000,
        timeoutMs: 5_000,
      }),
    );
    delete process.env['GEOBOOTH_SECRET'];
    expect(result.returnCode).toBe(0);
    expect(result.output.split('\n')).toEqual([
      `HA_RSCTMP=${folders.runtime}`,
      'HA_debug=0',
      'HA_logfacility=none',
      'LC_ALL=C',
      'OCF_EXIT_REASON_PREFIX=ocf-exit-reason:',
      'OCF_OUTPUT_FORMAT=text',
      'OCF_RA_VERSION_MAJOR=1',
      'OCF_RA_VERSION_MINOR=1',
      'OCF_RESKEY_CRM_meta_interval=10000',
      'OCF_RESKEY_CRM_meta_name=monitor',
      'OCF_RESKEY_CRM_meta_on_node=alpha',
      'OCF_RESKEY_CRM_meta_on_node_uuid=1',
      'OCF_RESKEY_CRM_meta_timeout=5000',
      'OCF_RESKEY_crm_feature_set=3.16.1',
      'OCF_RESKEY_ip=10.0.0.1',
      'OCF_RESKEY_note=two words; rm -rf /',
      'OCF_RESOURCE_INSTANCE=web',
      'OCF_RESOURCE_PROVIDER=test',
      'OCF_RESOURCE_TYPE=show',
      `OCF_ROOT=${folder.path}`,
      `PATH=${folders.path}`,
      'PCMK_logfacility=none',
      'PCMK_service=geobooth-site',
      '/',
      '0022',
    ]);
  });

  it('leaves the action name and the interval out of a probe', async () => {
    install('show', 'env | grep CRM_meta | sort');
    const { output } = await run(operationOf('show', 'monitor'));
    expect(output).not.toContain('CRM_meta_name');
    expect(output).not.toContain('CRM_meta_interval');
  });

  it('passes the return code and the exit reason on', async () => {
    install('bad', 'echo chatter >&2; echo "ocf-exit-reason:no such disk" >&2; exit 5');
    expect(await run(operationOf('bad', 'start'))).toMatchObject({
      status: 'done',
      returnCode: 5,
      exitReason: 'no such disk',
    });
  });

  it('without an exit reason passes on the last words, if it is an error', async () => {
    install('lost', 'echo "x INFO: all well" >&2; [ $1 = start ] && no-such-program; exit 7');
    install('mute', 'no-such-program; exit 6');
    expect(await run(operationOf('lost', 'monitor'))).toMatchObject({ exitReason: '' });
    const { exitReason } = await run(operationOf('mute', 'start'));
    expect(exitReason).toMatch(/^no-such-program: (?:command )?not found$/);
  });

  it('keeps only the end of a flood of output', async () => {
    install('flood', 'head -c 3000000 /dev/zero | tr "\\0" x; echo END');
    const { output } = await run(operationOf('flood', 'monitor'));
    expect(output.length).toBeLessThanOrEqual(8192);
    expect(output.endsWith('END')).toBe(true);
  });

  it('ends the whole process group of an agent that takes too long, even if it ignores TERM', async () => {
    const pidFile = join(folder.path, 'pid');
    install(
      'hang',
      `trap '' TERM; sh -c 'trap "" TERM; echo $$ >${pidFile}; while :; do sleep 1; done'`,
    );
    const result = await timeOut(operationOf('hang', 'start', { timeoutMs: 300 }), pidFile);
    expect(result).toMatchObject({ status: 'timeout', returnCode: 1 });
    expect(result.exitReason).toBe('did not finish within 0.3 s');
    const child = Number(readFileSync(pidFile, 'utf8'));
    await waitUntil('the grandchild to be gone', () => !isRunning(child));
  });

  it('leaves alone the service that a successful start left running with its output open', async () => {
    const pidFile = join(folder.path, 'pid');
    install('service', `[ "$1" = start ] || exit 3\nsleep 60 & echo $! >${pidFile}; exit 0`);
    const result = await run(operationOf('service', 'start'));
    const service = Number(readFileSync(pidFile, 'utf8'));
    expect(result.returnCode).toBe(0);
    expect(isRunning(service)).toBe(true);
    signalProcess(service, 'SIGKILL');
  });

  it('reports an operation that was cancelled as cancelled', async () => {
    install('slow', 'exec sleep 60');
    const result = await new Promise<OperationOutcome>((done) => {
      const running = runOperation(operationOf('slow', 'monitor'), folders, { done });
      setImmediate(() => running.cancel());
    });
    expect(result.status).toBe('cancelled');
  });

  it('reports an agent that a signal ended as failed', async () => {
    install('killed', 'kill -9 $$');
    expect(await run(operationOf('killed', 'start'))).toMatchObject({
      status: 'error',
      returnCode: 1,
      exitReason: 'killed by SIGKILL',
    });
  });

  it.each([
    ['an agent that does not exist', operationOf('missing', 'start'), 5],
    ['a name that leads out of the folder', operationOf('../test/show', 'start'), 5],
    [
      'a class that nothing runs',
      operationOf('x', 'start', { agent: { class: 'upstart', provider: null, type: 'nginx' } }),
      5,
    ],
  ])('answers "not installed" for %s', async (_, operation, returnCode) => {
    const result = await run(operation);
    expect(result).toMatchObject({ status: 'not-installed', returnCode });
    expect(result.exitReason).not.toBe('');
  });

  it('answers "no permission" for a file that is not executable', async () => {
    chmodSync(install('plain', 'exit 0'), 0o644);
    expect((await run(operationOf('plain', 'start'))).returnCode).toBe(4);
  });
});

describe('the parameters of an OCF agent', () => {
  const metadata = `<resource-agent name="typed"><parameters>
    <parameter name="device" required="1"><content type="string"/></parameter>
    <parameter name="port"><content type="integer" default="80"/></parameter>
    <parameter name="fast"><content type="boolean"/></parameter>
    </parameters><actions/></resource-agent>`;
  const typed = (): string => join(folder.path, 'calls');
  const installTyped = (): string =>
    install(
      'typed',
      `echo $1 >>${typed()}\n[ "$1" = meta-data ] || exit 0\ncat <<END\n${metadata}\nEND`,
    );

  it('are checked before a start, which is not run with faults; each is told by its name', async () => {
    installTyped();
    const parameters = { port: 'http', fast: 'maybe' };
    const outcome = await run(operationOf('typed', 'start', { parameters }));
    expect(outcome).toMatchObject({ status: 'done', returnCode: 6 });
    expect(outcome.exitReason).toBe(
      'required parameter "device" is missing; parameter "port" must be a whole number, got "http"; parameter "fast" must be true or false, got "maybe"',
    );
    expect(readFileSync(typed(), 'utf8')).toBe('meta-data\n');
  });

  it('are not checked before anything else: what runs must be stopped as it is', async () => {
    installTyped();
    const parameters = { port: 'http' };
    expect((await run(operationOf('typed', 'stop', { parameters }))).returnCode).toBe(0);
    expect((await run(operationOf('typed', 'monitor', { parameters }))).returnCode).toBe(0);
    expect(readFileSync(typed(), 'utf8')).toBe('stop\nmonitor\n');
  });

  it('are read once for each version of the agent', async () => {
    const file = installTyped();
    const started = operationOf('typed', 'start', { parameters: { device: 'sda' } });
    await run(started);
    await run(started);
    expect(readFileSync(typed(), 'utf8')).toBe('meta-data\nstart\nstart\n');
    utimesSync(file, 1, 1);
    await run(started);
    expect(readFileSync(typed(), 'utf8')).toBe('meta-data\nstart\nstart\nmeta-data\nstart\n');
  });

  it.each([
    ['prints garbage', 'head -c 2000 /dev/urandom'],
    ['prints too much', 'head -c 700000 /dev/zero | tr "\\0" "<"'],
    ['never ends', 'exec sleep 60'],
    ['says nothing', 'exit 3'],
  ])('are not checked where the meta-data action %s', async (_, script) => {
    install('odd', `[ "$1" = meta-data ] || exit 0\n${script}`);
    const outcome = await run(operationOf('odd', 'start', { timeoutMs: 2000 }));
    expect(outcome).toMatchObject({ status: 'done', returnCode: 0 });
  });
});

describe('an agent that misbehaves', () => {
  it('has what is no UTF-8 replaced', async () => {
    install('latin', `printf 'ocf-exit-reason:caf\\351\\n' >&2; exit 1`);
    expect((await run(operationOf('latin', 'monitor'))).exitReason).toBe('caf\ufffd');
  });

  it('that floods both streams for ever is ended in time, and its end is kept', async () => {
    const ready = join(folder.path, 'ready');
    install('flood', `trap "" PIPE; yes >&2 & seq 500000; echo >${ready}; yes`);
    const outcome = await timeOut(operationOf('flood', 'monitor', { timeoutMs: 400 }), ready);
    expect(outcome.status).toBe('timeout');
    expect(outcome.output.length).toBeGreaterThan(4000);
    expect(outcome.output.length).toBeLessThanOrEqual(8192);
  });

  it('that forks has all its children ended with it, and none stays a zombie of ours', async () => {
    const pids = join(folder.path, 'pids');
    const child = `sh -c 'trap "" TERM; echo $$ >>${pids}; while :; do sleep 1; done' &`;
    install('forks', `${child}\n${child}\n${child}\nwait`);
    const outcome = await timeOut(operationOf('forks', 'monitor', { timeoutMs: 500 }), pids, 3);
    expect(outcome.status).toBe('timeout');
    const children = readFileSync(pids, 'utf8').trim().split('\n').map(Number);
    expect(children).toHaveLength(3);
    await waitUntil('its children to be gone', () => children.every((pid) => !isRunning(pid)));
    const zombies = childrenOf(process.pid).filter((pid) => !isRunning(pid));
    expect(zombies).toEqual([]);
  });

  it('that reads its input finds none', async () => {
    install('reads', 'cat; exit 7');
    expect((await run(operationOf('reads', 'monitor'))).returnCode).toBe(7);
  });
});

describe('ocf:geobooth:dummy', () => {
  const dummy = (action: string, parameters: Readonly<Record<string, string>> = {}) =>
    run(
      operationOf('dummy', action, {
        provider: 'geobooth',
        parameters: { state: join(folder.path, 'dummy.state'), ...parameters },
      }),
    );

  it('is running between start and stop, and both may be repeated', async () => {
    const codes: number[] = [];
    for (const action of ['monitor', 'start', 'start', 'monitor', 'stop', 'stop', 'monitor']) {
      codes.push((await dummy(action)).returnCode);
    }
    expect(codes).toEqual([7, 0, 0, 0, 0, 0, 7]);
  });

  it('logs its starts and stops, and fails where it is told to', async () => {
    const log = join(folder.path, 'log');
    const fail = join(folder.path, 'fail');
    writeFileSync(fail, 'start\n');
    const failed = await dummy('start', { log, fail });
    await dummy('stop', { log, fail });
    expect(failed).toMatchObject({
      returnCode: 1,
      exitReason: `${fail} tells this action to fail`,
    });
    expect(readFileSync(log, 'utf8')).toBe('start web\nstop web\n');
  });

  it('refuses a relative state file', async () => {
    expect(await dummy('start', { state: 'x' })).toMatchObject({ returnCode: 2 });
  });

  it('describes itself', async () => {
    const { output, returnCode } = await dummy('meta-data');
    expect(returnCode).toBe(0);
    expect(output).toContain('<action name="validate-all"');
    expect((await dummy('promote')).returnCode).toBe(3);
  });
});
