// Tests how geo changes an embedded cluster, with real agents and files. The cluster runs in this process.
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { askCib } from '../../../../core/client/here/cib-requests.ts';
import { lockFolder } from '../../../../core/host/lock-file.ts';
import type { LogEvent } from '../../../../core/ring/member/ports.ts';
import { readXml } from '../../../../core/cluster/xml/read.ts';
import type { EmbeddedCluster } from '../../../../site/io/run-embedded.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import {
  commit,
  grantOf,
  linesOf,
  open,
  primitive,
  roles,
  writeCib,
} from '../../../site/io/embedded-site.ts';
import { serveCluster } from '../../../site/io/serve-cluster.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';
import { geoText } from '../../../core/cli/geo/run-geo.ts';

const folder = folderForEachTest('geo-changes');
let cluster: EmbeddedCluster | null = null;
let closeHttp: (() => Promise<void>) | null = null;
let logs: LogEvent[] = [];
const inherited = process.env['OCF_ROOT'];

beforeEach(() => {
  mkdirSync(join(folder.path, 'state'));
  mkdirSync(join(folder.path, 'ocf/resource.d'), { recursive: true });
  symlinkSync(
    resolve(import.meta.dirname, '../../../../site/agents'),
    join(folder.path, 'ocf/resource.d/geobooth'),
  );
  process.env['OCF_ROOT'] = join(folder.path, 'ocf');
  logs = [];
});
afterEach(async () => {
  await closeHttp?.();
  await cluster?.stop({ stopResources: true });
  [cluster, closeHttp] = [null, null];
  if (inherited === undefined) delete process.env['OCF_ROOT'];
  else process.env['OCF_ROOT'] = inherited;
});

const stateDir = (): string => join(folder.path, 'state');
const stored = (): string => readFileSync(join(stateDir(), 'cib.xml'), 'utf8');
const state = (id: string): string => `state=${join(folder.path, id)}`;
const start = async (): Promise<EmbeddedCluster> => {
  await closeHttp?.();
  const opened = await open({ folder: folder.path, guardProgram: null }, logs);
  cluster = opened;
  closeHttp = await serveCluster(stateDir(), (request) => opened.answer(request));
  return opened;
};

const geo = (...words: readonly string[]) => geoText([...words, '--state-dir', stateDir()]);
const line = (text: string): Promise<{ code: number; text: string }> => geo(...text.split(' '));

/** Starts when the file is gone. */
const tortoise = `#!/bin/sh
run="$OCF_RESKEY_gate.run"
case "$1" in
  meta-data) echo '<resource-agent name="tortoise"><parameters><parameter name="gate"><content type="string"/></parameter></parameters><actions><action name="start" timeout="60s"/><action name="stop" timeout="60s"/><action name="monitor" timeout="60s" interval="60s"/></actions></resource-agent>' ;;
  start) while [ -e "$OCF_RESKEY_gate" ]; do sleep 0.05; done; : >"$run" ;;
  stop) rm -f "$run" ;;
  monitor) [ -e "$run" ] || exit 7 ;;
esac
`;

const reach = (opened: EmbeddedCluster, ...expected: readonly string[]): Promise<unknown> =>
  waitUntil(expected.join(', '), () => {
    const seen = roles(opened).join();
    if (seen !== expected.join()) throw new Error(seen);
    return true;
  });

describe('geo and the running cluster', () => {
  test('setting maintenance mode returns once a quorum has acknowledged it', async () => {
    const running = await start();
    await line(`resource create web ocf:geobooth:dummy ${state('web')}`);
    await line('constraint ticket add T web loss-policy=stop');
    const renew = (declaredStopMs: number) =>
      commit(running, { ...grantOf('T', 600_000), declaredStopMs });
    await renew(600_000);
    const answer = line('property set maintenance-mode=true');
    await waitUntil('it is saved', () => stored().includes('maintenance-mode'));
    expect(running.snapshot().cib.properties.has('maintenance-mode')).toBe(false);
    await renew(Infinity);
    expect(await answer).toMatchObject({
      code: 0,
      text: expect.not.stringContaining('not active'),
    });
    expect(running.snapshot().cib.properties.get('maintenance-mode')).toBe('true');
  });

  test('a service is created, tied to a ticket, started by a grant, and deleted', async () => {
    const opened = await start();
    for (const words of [
      `resource create web ocf:geobooth:dummy ${state('web')} --group shop`,
      `resource create mail ocf:geobooth:dummy ${state('mail')} --group shop --disabled`,
      'constraint ticket add T shop',
    ]) {
      expect(await line(words)).toEqual({ code: 0, text: '' });
    }
    await reach(opened, 'web stopped', 'mail stopped');
    await commit(opened, grantOf('T', null));
    await reach(opened, 'web started', 'mail stopped');
    expect(await line('resource enable mail')).toMatchObject({ code: 0 });
    await reach(opened, 'web started', 'mail started');
    expect((await line('resource status')).text).toContain(' Started alpha');
    expect(stored()).toContain('granted="true"');
    expect(await line('resource delete shop')).toMatchObject({ code: 0 });
    await waitUntil('nothing to be left', () => roles(opened).join() === '');
    expect(stored()).toContain('granted="true"');
    expect(stored()).not.toContain('rsc_ticket');
  });

  test('--wait returns when the cluster is idle, or lists the pending actions on a timeout', async () => {
    const opened = await start();
    const slow = join(folder.path, 'ocf/resource.d/slow');
    mkdirSync(slow);
    writeFileSync(join(slow, 'tortoise'), tortoise, { mode: 0o755 });
    const gate = join(folder.path, 'gate');
    writeFileSync(gate, '');
    const create = `resource create web ocf:slow:tortoise gate=${gate}`;
    expect(await line(create)).toMatchObject({ code: 0 });
    await waitUntil('the start to begin', () => roles(opened)[0] === 'web starting');
    const impatient = await line('resource meta web priority=2 --wait=300ms');
    expect(impatient).toMatchObject({
      code: 1,
      text: expect.stringMatching(/is made, .* not idle after 0\.3 s; still to do: .*start web/),
    });
    expect(roles(opened)).toEqual(['web starting']);
    expect((await line('resource status')).text).toContain('\t Starting alpha');
    expect(stored()).not.toContain('op-status="-1"');
    const patient = line('resource meta web priority=1 --wait=60');
    expect(await Promise.race([patient, sleep(300, 'waiting')])).toBe('waiting');
    rmSync(gate);
    expect(await patient).toMatchObject({ code: 0 });
    expect(roles(opened)).toEqual(['web started']);
    expect(await line('resource disable web --wait')).toMatchObject({ code: 0 });
    expect(roles(opened)).toEqual(['web stopped']);
  });

  test('--wait reports resources that failed or could not start', async () => {
    await start();
    const fail = join(folder.path, 'fail');
    writeFileSync(fail, 'start\n');
    const failing = `ocf:geobooth:dummy ${state('web')} fail=${fail}`;
    const failed = {
      code: 1,
      text: expect.stringMatching(
        /^Error: web is not running: its start on alpha failed: \S+fail tells this action to fail; .*\n$/,
      ),
    };
    expect(await line(`resource create web ${failing} --group shop --wait`)).toEqual(failed);
    const behind = await line(
      `resource create mail ocf:geobooth:dummy ${state('mail')} --group shop --wait`,
    );
    expect(behind).toEqual({
      code: 1,
      text: 'Error: mail is not running: web, which comes before it in group shop, is not running [resource-in-trouble]\n',
    });
    // geo does not repeat errors that others have made.
    expect(await line('property set batch-limit=3 --wait')).toEqual({ code: 0, text: '' });
    expect(await line('resource meta shop priority=1 --wait')).toMatchObject({ code: 1 });
    expect(await line('constraint ticket add T mail --wait')).toEqual({
      code: 0,
      text: expect.stringMatching(/^info: mail is not running: ticket T is not granted here/),
    });
    expect(await line('resource update web fail= --wait')).toEqual({ code: 0, text: '' });
    expect(await line('resource unmanage web --wait')).toEqual({ code: 0, text: '' });
    const left = await line('resource disable web --wait');
    expect(left.code).toBe(1);
    expect(left.text).toContain('Error: web is still running: it is unmanaged (is-managed=false)');
  });

  test('--wait reports that a resource may still run after a failed stop, even if it is deleted', async () => {
    await start();
    const fail = join(folder.path, 'fail');
    writeFileSync(fail, '');
    const web = `resource create web ocf:geobooth:dummy ${state('web')} fail=${fail} --wait`;
    expect(await line(web)).toEqual({ code: 0, text: '' });
    writeFileSync(fail, 'stop\n');
    const mayRun = {
      code: 1,
      text: expect.stringMatching(/^Error: web failed and may still be running: its stop on alpha/),
    };
    expect(await line('resource disable web --wait')).toEqual(mayRun);
    // The configuration had this error before.
    expect(await line('resource delete web --wait')).toEqual(mayRun);
  });

  test('--safe refuses to disable a resource with dependents, and --simulate lists them', async () => {
    await start();
    const [web, ip] = ['web', 'ip'].map((id) => `${id} ocf:geobooth:dummy ${state(id)}`);
    expect(await line(`resource create ${ip ?? ''} --group shop --wait`)).toMatchObject({
      code: 0,
    });
    expect(await line(`resource create ${web ?? ''} --group shop --wait`)).toMatchObject({
      code: 0,
    });
    const before = stored();
    const refusal = {
      code: 1,
      text: expect.stringMatching(
        /^Error: disabling "ip" would also stop "web": ip, which comes before it.*\n$/,
      ),
    };
    expect(await line('resource disable ip --safe')).toEqual(refusal);
    expect(await line('resource safe-disable ip --brief --no-strict')).toEqual(refusal);
    expect(await line('resource disable ip --simulate --brief')).toEqual({
      code: 0,
      text: 'web\n',
    });
    expect((await line('resource disable ip --simulate')).text).toMatch(/\* Stop {2}web/);
    expect(stored()).toBe(before);
    expect(await line('resource disable ip --brief')).toMatchObject({ code: 1 });
    expect(await line('resource disable web --safe --wait')).toEqual({ code: 0, text: '' });
    expect(await line('resource disable ip --safe --wait')).toEqual({ code: 0, text: '' });
  });

  test('a restart stops and starts a running resource and its dependents, and leaves no target-role', async () => {
    await start();
    const calls = join(folder.path, 'calls');
    for (const id of ['ip', 'web']) {
      const words = `resource create ${id} ocf:geobooth:dummy ${state(id)} log=${calls} --group shop`;
      expect(await line(`${words} --wait`)).toEqual({ code: 0, text: '' });
    }
    writeFileSync(calls, '');
    const restarted = await line('resource restart ip --output-format json');
    expect(JSON.parse(restarted.text)).toEqual({
      changes: [{ kind: 'resource', name: 'ip', state: 'restarted' }],
      findings: [],
    });
    const moves = linesOf(calls).filter((call) => /^(start|stop) /.test(call));
    expect(moves).toEqual(['stop web', 'stop ip', 'start ip', 'start web']);
    expect(stored()).not.toContain('target-role');
    await line('resource disable ip --wait');
    const refusal = await line('resource restart ip');
    expect(refusal.code).toBe(1);
    expect(refusal.text).toContain('"ip" cannot be restarted because it is not running');
    expect(await line('resource restart nosuch')).toMatchObject({ code: 1 });
  });

  test('a dry run shows the change and does not make it', async () => {
    await start();
    const before = stored();
    const { code, text } = await line('property set maintenance-mode=true --dry-run');
    expect(code).toBe(0);
    expect(text).toMatch(/^--- .*cib\.xml\n\+\+\+ .*\n@@ [^]*\n\+ .*maintenance-mode.*\n/);
    expect(stored()).toBe(before);
  });

  test('concurrent changes are all applied, and a concurrent grant is not lost', async () => {
    const opened = await start();
    const names = Array.from({ length: 8 }, (_, index) => `p${index}`);
    const [, ...answers] = await Promise.all([
      commit(opened, grantOf('T', null)),
      ...names.map((name) => line(`property set ${name}=1 --force`)),
    ]);
    expect(answers.map(({ code }) => code)).toEqual(names.map(() => 0));
    for (const name of names) expect(stored()).toContain(`name="${name}"`);
    expect(stored()).toContain('granted="true"');
  });

  test('an invalid or outdated configuration is refused, and the active one is kept', async () => {
    writeCib(folder.path, primitive('web', 'dummy', { state: join(folder.path, 'web') }), '');
    const opened = await start();
    await reach(opened, 'web started');
    await waitUntil('the start on disk', () => stored().includes('operation="start"'));
    const configuration = (): string =>
      stored().split('<status')[0]?.split('<configuration')[1] ?? '';
    const [before, document] = [configuration(), stored()];
    const base = '0.5';
    for (const [wrong, says] of [
      ['<cib', /malformed/],
      ['<cib><configuration><resources>', /./],
      ['<cib/>', /no configuration/],
      [
        '<cib><configuration><resources><group id="g"><group id="h"/></group></resources></configuration></cib>',
        /./,
      ],
    ] as const) {
      const answer = await askCib(stateDir(), { kind: 'configure', base, document: wrong });
      expect(answer).toMatchObject({ ok: true, value: { kind: 'refused' } });
      expect(JSON.stringify(answer)).toMatch(says);
    }
    const old = await askCib(stateDir(), { kind: 'configure', base: '0.4', document });
    expect(JSON.stringify(old)).toContain('cib-outdated');
    expect(configuration()).toBe(before);
    expect(roles(opened)).toEqual(['web started']);
  });

  test('a failure is counted, shown, and cleared by a cleanup', async () => {
    const [fail, calls] = [join(folder.path, 'fail'), join(folder.path, 'calls')];
    writeFileSync(fail, 'start\n');
    const parameters = { state: join(folder.path, 'web'), log: calls, fail };
    writeCib(folder.path, primitive('web', 'dummy', parameters), '');
    const opened = await start();
    await waitUntil('the start to fail', () => stored().includes('fail-count-web#start'));
    expect((await line('resource failcount show web')).text).toBe(
      "Failcounts for resource 'web'\n  alpha: INFINITY\n",
    );
    writeFileSync(fail, '');
    expect(await line('resource cleanup nosuch')).toMatchObject({ code: 1 });
    expect(await line('resource cleanup web')).toEqual({
      code: 0,
      text: 'info: cleaned up: web\n',
    });
    await reach(opened, 'web started');
    expect((await line('resource failcount')).text).toBe('No failcounts\n');
    expect(linesOf(calls).filter((call) => call === 'start web').length).toBeGreaterThan(1);
  });

  test('a ticket that is not in booth.conf causes a warning, and node standby can be set and cleared', async () => {
    const ring = join(folder.path, 'ring.conf');
    writeFileSync(ring, 'site = 127.0.0.1\nsite = 127.0.0.2\nticket = "T"\n  expire = 600\n');
    writeCib(folder.path, primitive('web', 'dummy', { state: join(folder.path, 'web') }), '');
    await start();
    const known = await geo('constraint', 'ticket', 'add', 'T', 'web', '-c', ring);
    expect(known).toEqual({ code: 0, text: '' });
    const unknown = await geo('constraint', 'ticket', 'add', 'typo', 'web', '-c', ring);
    expect(unknown.code).toBe(0);
    expect(unknown.text).toMatch(
      /^Warning: ticket "typo" is in no booth\.conf .*\(known tickets: T\)/,
    );
    expect(await line('node standby')).toEqual({ code: 0, text: '' });
    expect(stored()).toContain('name="standby" value="on"');
    expect(await line('node unstandby')).toEqual({ code: 0, text: '' });
    expect(stored()).not.toContain('name="standby"');
  });

  test('ticket standby stops the resources despite renewals, and unstandby starts them again', async () => {
    const web = primitive('web', 'dummy', { state: join(folder.path, 'web') });
    const needs = '<rsc_ticket id="n" rsc="web" ticket="T" loss-policy="fence"/>';
    writeCib(folder.path, web, needs);
    const opened = await start();
    const unknown = await line('booth ticket standby T');
    expect(unknown.code).toBe(1);
    expect(unknown.text).toContain('[booth-ticket-not-in-cib]');
    await commit(opened, grantOf('T', null));
    await reach(opened, 'web started');
    expect(await line('booth ticket standby T')).toEqual({
      code: 0,
      text: 'info: ticket "T" is in standby\ninfo: web stops now, within 10 s; to run it at another site: geo move T\n',
    });
    expect(stored()).toMatch(/<ticket_state id="T" [^>]*standby="true"/);
    await reach(opened, 'web stopped');
    // A renewal does not end the standby.
    await commit(opened, grantOf('T', null));
    const back = await line('booth ticket unstandby T --output-format json');
    expect(back).toMatchObject({ code: 0 });
    expect(back.text).toContain('"state": "active"');
    expect(stored()).toMatch(/<ticket_state id="T" [^>]*standby="false"/);
    await reach(opened, 'web started');
    expect(logs.filter(({ event }) => /fenc/.test(event))).toEqual([]);
  });

  test('cleanup deletes tickets that are no longer configured, after their resources have stopped', async () => {
    const ring = join(folder.path, 'ring.conf');
    writeFileSync(ring, 'site = 127.0.0.1\nsite = 127.0.0.2\nticket = "kept"\n');
    const web = primitive('web', 'dummy', { state: join(folder.path, 'web'), op_sleep: '1' });
    writeCib(folder.path, web, '<rsc_ticket id="n" rsc="web" ticket="T" loss-policy="fence"/>');
    const opened = await start();
    const granted = ['T', 'kept', 'other'].map((name) => ({
      ...grantOf(name, null),
      configName: name === 'other' ? 'elsewhere' : 'ring',
    }));
    await commit(opened, ...granted);
    await reach(opened, 'web started');
    const held = await geo('booth', 'ticket', 'cleanup', '-c', ring);
    expect(held.code).toBe(1);
    expect(held.text).toContain('revoke it first: geo revoke T');
    expect(stored()).not.toContain('standby="true"');
    // The ticket is not in the configuration of the next daemon, so nobody uses the stored state.
    await opened.stop({ stopResources: false });
    const next = await start();
    const cleaned = await geo('booth', 'ticket', 'cleanup', '-c', ring);
    expect(cleaned).toEqual({
      code: 0,
      text: 'info: ticket "T" is in standby\ninfo: ticket "T" is deleted from the cluster\n',
    });
    expect(roles(next)).toEqual(['web stopped']);
    expect(stored()).not.toContain('id="T"');
    for (const name of ['kept', 'other']) expect(stored()).toContain(`<ticket_state id="${name}"`);
    expect(await geo('booth', 'ticket', 'cleanup', '-c', ring)).toEqual({ code: 0, text: '' });
    expect(await line('booth ticket cleanup T')).toMatchObject({ code: 1 });
    expect(await line('booth ticket cleanup other')).toMatchObject({ code: 0 });
    expect(logs.filter(({ event }) => /fenc/.test(event))).toEqual([]);
  });

  test('a copy of the CIB is exported, edited, and pushed back', async () => {
    const opened = await start();
    const copy = join(folder.path, 'copy.xml');
    expect(await geo('cluster', 'cib', copy)).toEqual({ code: 0, text: '' });
    const onCopy = `-f ${copy} resource create web ocf:geobooth:dummy ${state('web')}`;
    expect(await geoText(onCopy.split(' '))).toEqual({ code: 0, text: '' });
    expect(await geo('cluster', 'cib-push', copy)).toEqual({ code: 0, text: '' });
    await reach(opened, 'web started');
    await line('property set batch-limit=3');
    await line('property set batch-limit=5');
    const old = await geo('cluster', 'cib-push', copy);
    expect(old.code).toBe(1);
    expect(old.text).toMatch(/older than the active configuration/);
    expect(await geo('cluster', 'cib-push', copy, 'scope=configuration')).toMatchObject({
      code: 0,
    });
    expect(stored()).not.toContain('batch-limit');
  });
});

describe('geo without a running daemon', () => {
  test('serializes concurrent changes to the file, and leaves no lock', async () => {
    writeCib(folder.path, '', '');
    const names = Array.from({ length: 6 }, (_, index) => `p${index}`);
    const answers = await Promise.all(names.map((name) => line(`property set ${name}=1 --force`)));
    expect(answers.map(({ code }) => code)).toEqual(names.map(() => 0));
    for (const name of names) expect(stored()).toContain(`name="${name}"`);
    expect(readdirSync(stateDir())).toEqual(['cib.xml']);
  });

  test('changes and deletes the stored state of a ticket', async () => {
    writeCib(folder.path, '', '');
    writeFileSync(
      join(stateDir(), 'cib.xml'),
      stored().replace(
        '<status/>',
        '<status><tickets><ticket_state id="T" granted="true"/></tickets></status>',
      ),
    );
    expect(await line('booth ticket standby T')).toMatchObject({ code: 0 });
    expect(stored()).toContain('<ticket_state id="T" granted="true" standby="true"/>');
    expect(stored()).toMatch(/epoch="5" num_updates="1"/);
    expect(await line('booth ticket cleanup T')).toMatchObject({ code: 0 });
    expect(stored()).not.toContain('ticket_state');
    expect(await line('booth ticket unstandby T')).toMatchObject({ code: 1 });
    expect(await line('booth ticket standby')).toMatchObject({ code: 1 });
    expect(await line('booth ticket cleanup T U')).toMatchObject({ code: 1 });
  });

  test('waits for the folder lock, and reports that a cleanup needs a daemon', async () => {
    writeCib(folder.path, primitive('web', 'dummy', {}), '');
    const lock = await lockFolder(stateDir());
    if (!lock.ok || lock.value === null) throw new Error('the folder cannot be locked');
    const waiting = line('property set batch-limit=3');
    expect(await Promise.race([waiting, sleep(300, 'waiting')])).toBe('waiting');
    expect(stored()).not.toContain('batch-limit');
    await lock.value.release();
    expect(await waiting).toEqual({ code: 0, text: '' });
    expect(stored()).toContain('batch-limit');
    expect(await line('resource cleanup')).toMatchObject({
      code: 1,
      text: expect.stringMatching(/no daemon runs here/),
    });
    expect(readXml(stored()).ok).toBe(true);
  });

  test('makes the change, but fails on --wait', async () => {
    writeCib(folder.path, '', '');
    expect(await line('property set batch-limit=3 --wait')).toMatchObject({
      code: 1,
      text: expect.stringMatching(/the change is made, but no daemon runs here/),
    });
    expect(stored()).toContain('batch-limit');
  });
});
