// The daemon's unit and the end of a configuration. There is no systemd where tests run: its answers are those of a
// program `systemctl` of our own in front of the search path, the refusal is the real one's where the host has it.
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { lockFolder } from '../../../../../core/host/lock-file.ts';
import { folderForEachTest } from '../../../../support/test-folder.ts';
import { runGeo } from '../run-geo.ts';

const folder = folderForEachTest('booth-daemon');
const inherited = process.env['PATH'];
const at = (name: string): string => join(folder.path, name);
const names = (): readonly string[] =>
  readdirSync(folder.path)
    .filter((name) => !['bin', 'calls', 'state'].includes(name))
    .sort();

beforeEach(() => {
  mkdirSync(at('bin'));
  writeFileSync(at('ring.conf'), `authfile = ${at('ring.key')}\nsite = 192.0.2.1\n`);
  writeFileSync(at('ring.key'), 'a shared secret', { mode: 0o600 });
});
afterEach(() => {
  process.env['PATH'] = inherited;
});

/** Notes its calls; `script` decides what comes of `$1` (the command) and `$3` (the unit). */
function installSystemctl(script: string): void {
  const text = `#!/bin/sh\necho "$@" >>${at('calls')}\nshift 2\n${script}\n`;
  writeFileSync(at('bin/systemctl'), text, { mode: 0o755 });
  process.env['PATH'] = `${at('bin')}:${inherited ?? ''}`;
}

const booth = (words: string) => runGeo(['booth', ...words.split(' '), '-c', at('ring.conf')]);

describe('geo booth start, stop, enable, disable', () => {
  test.each([
    ['start', 'started'],
    ['stop', 'stopped'],
    ['enable', 'enabled'],
    ['disable', 'disabled'],
  ])('%s asks systemd', async (verb, done) => {
    installSystemctl('exit 0');
    expect(await booth(verb)).toEqual({
      code: 0,
      out: '',
      err: `info: booth@ring.service: ${done}\n`,
    });
    expect(JSON.parse((await booth(`${verb} --output-format json`)).out)).toEqual({
      changes: [{ kind: 'service', name: 'booth@ring.service', state: done }],
      findings: [],
    });
    const calls = readFileSync(at('calls'), 'utf8').split('\n');
    expect(calls.filter((call) => !call.includes(' show '))).toEqual([
      ...Array<string>(2).fill(`--no-pager --no-ask-password ${verb} -- booth@ring.service`),
      '',
    ]);
  });

  test("what belongs to Debian's booth is not enabled, and is told where it is started", async () => {
    writeFileSync(at('boothd'), '\u007fELF\u0002');
    const shown = `{ path=${at('boothd')} ; argv[]=${at('boothd')} daemon -S -c ring }`;
    installSystemctl(`[ $1 != show ] || echo '${shown}'`);
    const refused = await booth('enable');
    expect(refused.code).toBe(1);
    expect(refused.err).toContain('not enabled, because booth@ring.service belongs to booth');
    expect(readFileSync(at('calls'), 'utf8')).not.toContain(' enable ');
    const started = await booth('start');
    expect(started.code).toBe(0);
    expect(started.err).toContain(`Warning: booth@ring.service belongs to booth, not to geobooth`);
    writeFileSync(at('boothd'), '#!/usr/bin/env node\n');
    expect(await booth('enable')).toMatchObject({ code: 0 });
  });

  test.each(['start', 'restart'])(
    '%s does not stop the Pacemaker cluster of the host',
    async (verb) => {
      installSystemctl('case $1 in show) echo pacemaker.service;; is-active) echo active;; esac');
      writeFileSync(at('ring.local.conf'), 'cluster = none\n');
      const { code, err } = await booth(verb);
      expect(code).toBe(1);
      expect(err).toContain('booth@ring.service conflicts with pacemaker.service');
      expect(readFileSync(at('calls'), 'utf8')).not.toContain(` ${verb} `);
    },
  );

  test('tells what systemd says, and which unit file is wanted', async () => {
    installSystemctl('echo "Failed to start $3: Unit $3 not found." >&2; exit 5');
    const { code, err } = await booth('start');
    expect(code).toBe(1);
    expect(err).toBe(
      'Error: systemctl start booth@ring.service: Failed to start booth@ring.service: Unit booth@ring.service not found.; install the package of geobooth, which has the unit booth@.service [service-action-failed]\n',
    );
  });

  test.each([
    ['start', 'start the daemon with "boothd daemon -c'],
    ['enable', 'let its init system run: boothd daemon -S'],
    ['disable', 'remove the daemon from the configuration of its init system'],
  ])('%s without systemd says what to do', async (verb, says) => {
    installSystemctl(
      'echo "System has not been booted with systemd as init system (PID 1)." >&2; exit 1',
    );
    const told = await booth(verb);
    expect(told.code).toBe(1);
    expect(told.err).toContain(says);
    expect(told.err).toContain('[init-system-does-not-support-service-instances]');
    // Nor with no systemctl at all.
    process.env['PATH'] = at('nowhere');
    expect(await booth(verb)).toEqual(told);
  });

  test('stop without systemd is done where no daemon runs', async () => {
    process.env['PATH'] = at('nowhere');
    expect(await booth('stop')).toEqual({
      code: 0,
      out: '',
      err: 'info: the daemon is not running\n',
    });
  });

  test('a name that no unit can have is refused before anything is asked', async () => {
    installSystemctl('exit 0');
    const { code, err } = await runGeo(['booth', 'start', '--name', 'a b;c']);
    expect(code).toBe(1);
    expect(err).toContain('[booth-unit]');
    expect(existsSync(at('calls'))).toBe(false);
  });
});

const cib = (resources: string): string =>
  `<cib admin_epoch="0" epoch="5" num_updates="0" validate-with="pacemaker-3.9"><configuration><crm_config/><nodes/>
  <resources>${resources}</resources><constraints/></configuration><status/></cib>`;
const service = (id: string, config: string): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="booth-site"><instance_attributes id="${id}-p">
  <nvpair id="${id}-c" name="config" value="${config}"/></instance_attributes></primitive>`;

describe('geo booth restart', () => {
  test.each([
    ['a site whose cluster has no such service', 'embedded'],
    ['a member without a cluster', 'none'],
  ])('restarts the daemon by its unit at %s', async (_, cluster) => {
    installSystemctl('exit 0');
    writeFileSync(at('ring.local.conf'), `cluster = ${cluster}\nstate-dir = ${at('state')}\n`);
    mkdirSync(at('state'));
    writeFileSync(at('state/cib.xml'), cib(''));
    const restarted = await booth('restart --output-format json');
    expect(restarted).toMatchObject({ code: 0 });
    expect(JSON.parse(restarted.out)).toEqual({
      changes: [{ kind: 'service', name: 'booth@ring.service', state: 'restarted' }],
      findings: [],
    });
    expect(readFileSync(at('calls'), 'utf8')).toContain(' restart -- booth@ring.service\n');
  });

  test('ends no daemon for one that would not start', async () => {
    installSystemctl('exit 0');
    writeFileSync(at('ring.local.conf'), 'cluster = none\nunheard-of = 1\n');
    const refused = await booth('restart');
    expect(refused).toMatchObject({ code: 1, out: '' });
    expect(refused.err).toMatch(/unknown key "unheard-of"[^]*not restarted/);
    expect(existsSync(at('calls'))).toBe(false);
    expect(await booth('restart --force')).toMatchObject({ code: 0 });
  });
});

/** A Pacemaker cluster that stores ticket T, and does not forget it. */
function installPacemaker(granted: boolean): void {
  const state = `<status><tickets><ticket_state id="T" granted="${String(granted)}"/></tickets></status>`;
  writeFileSync(at('cib.xml'), cib('').replace('<status/>', state));
  writeFileSync(at('bin/cibadmin'), `#!/bin/sh\ncat ${at('cib.xml')}\n`, { mode: 0o755 });
  const script = `#!/bin/sh\necho "$1" >>${at('calls')}\n[ "$1" != --cleanup ]\n`;
  writeFileSync(at('bin/crm_ticket'), script, { mode: 0o755 });
  process.env['PATH'] = `${at('bin')}:${inherited ?? ''}`;
  writeFileSync(at('ring.local.conf'), 'cluster = pacemaker\n');
}

test('a ticket that this site holds is not forgotten, unless somebody insists', async () => {
  installPacemaker(true);
  writeFileSync(at('ring.conf'), 'site = 192.0.2.1\nticket = "T"\n');
  const refused = await booth('ticket cleanup T');
  expect(refused.code).toBe(1);
  expect(refused.err).toContain('revoke it first with "geo revoke T"');
  expect(existsSync(at('calls'))).toBe(false);
  await booth('ticket cleanup T --force');
  expect(readFileSync(at('calls'), 'utf8')).toContain('--standby\n--cleanup\n');
});

test('a ticket that the cluster does not forget is out of standby again', async () => {
  installPacemaker(false);
  expect(await booth('ticket cleanup T')).toMatchObject({ code: 1 });
  expect(readFileSync(at('calls'), 'utf8')).toBe('--standby\n--cleanup\n--activate\n');
});

test.each([
  ['standby', '--standby'],
  ['unstandby', '--activate'],
])('%s clears the mark of a move in the same call, which deletes nothing', async (verb, option) => {
  installPacemaker(true);
  const marked = readFileSync(at('cib.xml'), 'utf8').replace(
    'granted=',
    'standby-for-move="true" $&',
  );
  writeFileSync(at('cib.xml'), marked);
  writeFileSync(at('bin/crm_ticket'), `#!/bin/sh\necho "$@" >>${at('calls')}\n`);
  writeFileSync(at('ring.conf'), 'site = 192.0.2.1\nticket = "T"\n');
  expect(await booth(`ticket ${verb} T`)).toMatchObject({ code: 0 });
  expect(readFileSync(at('calls'), 'utf8')).toBe(
    `${option} --set-attr standby-for-move --attr-value=false --ticket T\n`,
  );
});

describe('geo booth destroy', () => {
  test('removes both files with what is kept of them, and nothing else', async () => {
    for (const name of ['ring.conf.old-1', 'ring.key.old-12', 'ring.key.old-x', 'other.key'])
      writeFileSync(at(name), 'x');
    mkdirSync(at('state'));
    const kept = ['state/key-in-use', 'state/former-key', 'state/probation'];
    for (const name of [...kept, 'state/journal']) writeFileSync(at(name), 'x');
    const destroyed = await booth(`destroy --output-format json --state-dir ${at('state')}`);
    expect(destroyed).toMatchObject({ code: 0, err: '' });
    expect(JSON.parse(destroyed.out)).toEqual({
      changes: [...kept, 'ring.key', 'ring.conf'].map((name) => ({
        kind: 'file',
        name: at(name),
        state: 'removed',
      })),
      findings: [],
    });
    expect(names()).toEqual(['other.key', 'ring.key.old-x']);
    expect(readdirSync(at('state'))).toEqual(['journal']);
    const again = await booth('destroy');
    expect(again.code).toBe(1);
    expect(again.err).toContain('the configuration does not exist [file-io-error]');
  });

  test('is refused while a resource or a unit uses the configuration, all of them told', async () => {
    installSystemctl('case $1 in is-active) echo active;; *) echo enabled;; esac');
    mkdirSync(at('state'));
    const others = service('other', '/etc/booth/other.conf');
    writeFileSync(at('state/cib.xml'), cib(service('b', at('ring.conf')) + others));
    const { code, err } = await booth(`destroy --force --state-dir ${at('state')}`);
    expect(code).toBe(1);
    expect(err.match(/^Error: .*\[booth-config-is-used\]$/gm)).toHaveLength(3);
    for (const says of ['resource "b"', '"geo booth stop"', '"geo booth disable"'])
      expect(err).toContain(says);
    expect(err).not.toContain('other');
    expect(names()).toEqual(['ring.conf', 'ring.key']);
  });

  test('is refused while a daemon has the state directory, wherever its lock file is', async () => {
    mkdirSync(at('state'));
    const held = await lockFolder(at('state'));
    const { code, err } = await booth(`destroy --state-dir ${at('state')}`);
    if (held.ok) await held.value?.release();
    expect(code).toBe(1);
    expect(err).toContain(`a daemon uses the state directory ${at('state')}`);
    expect(names()).toEqual(['ring.conf', 'ring.key']);
  });

  test('what ends a ticket in the cluster is named, and how it goes', async () => {
    mkdirSync(at('state'));
    writeFileSync(at('ring.conf'), 'site = 192.0.2.1\nticket = "T"\n');
    const rule = (ticket: string) =>
      `<rsc_location id="geobooth-lease-${ticket}-1"><resource_set id="s-${ticket}"><resource_ref id="web"/></resource_set>
      <rule id="r-${ticket}" score="-INFINITY"><expression id="e-${ticket}" attribute="geobooth-lease-${ticket}" operation="not_defined"/></rule></rsc_location>`;
    const web = '<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>';
    const text = cib(web).replace(
      '<constraints/>',
      `<constraints>${rule('T')}${rule('of-another-ring')}</constraints>`,
    );
    writeFileSync(at('state/cib.xml'), text);
    const { code, err } = await booth(`destroy --state-dir ${at('state')}`);
    expect(code).toBe(0);
    expect(err).toMatch(/^Warning: .*"T".* \[lease-end-stays\]\n$/);
    const [, line = ''] = /"geo (constraint delete [^"]*)"/.exec(err) ?? [];
    expect((await runGeo(['-f', at('state/cib.xml'), ...line.split(' ')])).code).toBe(0);
    const left = readFileSync(at('state/cib.xml'), 'utf8');
    expect(left).not.toContain('geobooth-lease-T-1');
    expect(left).toContain('geobooth-lease-of-another-ring-1');
  });

  test('a key elsewhere stays, and so does one that nobody can tell', async () => {
    mkdirSync(at('sub'));
    writeFileSync(at('sub/far.key'), 'x');
    writeFileSync(at('ring.conf'), `authfile = ${at('sub/far.key')}\n`);
    const far = await booth('destroy');
    expect(far).toMatchObject({ code: 0, out: '' });
    expect(far.err).toContain('Warning: the key');
    expect(names()).toEqual(['ring.key', 'sub']);
    writeFileSync(at('ring.conf'), 'nonsense\n');
    const broken = await booth('destroy');
    expect(broken.code).toBe(1);
    expect(broken.err).toContain('use --force to override [booth-config-unexpected-lines]');
    expect(await booth('destroy --force')).toMatchObject({ code: 0 });
    expect(names()).toEqual(['ring.key', 'sub']);
    expect(existsSync(at('sub/far.key'))).toBe(true);
  });
});
