// geo booth create ip and remove on a CIB in a file, with Debian's IPaddr2 and our stand-in for the service.
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { findBooth } from '../../../../../core/cluster/cib/edit/booth-resources.ts';
import { element } from '../../../../../core/cluster/xml/element.ts';
import { describeWith } from '../../../../support/requirements.ts';
import { folderForEachTest } from '../../../../support/test-folder.ts';
import { runGeo } from '../run-geo.ts';

const root = resolve(import.meta.dirname, '../../../../..');
const base = readFileSync(join(import.meta.dirname, '../pcs/base.xml'), 'utf8');

/** As pcs makes it, with another path, and with stickiness. */
const group = (config: string): string => `      <group id="booth-ring-group">
        <primitive id="booth-ring-ip" class="ocf" type="IPaddr2" provider="heartbeat">
          <instance_attributes id="booth-ring-ip-instance_attributes">
            <nvpair id="booth-ring-ip-instance_attributes-ip" name="ip" value="10.0.0.100"/>
          </instance_attributes>
          <operations>
            <op name="monitor" interval="10s" timeout="20s" id="booth-ring-ip-monitor-interval-10s"/>
            <op name="start" interval="0s" timeout="20s" id="booth-ring-ip-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="20s" id="booth-ring-ip-stop-interval-0s"/>
          </operations>
        </primitive>
        <primitive id="booth-ring-service" class="ocf" type="booth-site" provider="pacemaker">
          <instance_attributes id="booth-ring-service-instance_attributes">
            <nvpair id="booth-ring-service-instance_attributes-config" name="config" value="${config}"/>
          </instance_attributes>
          <operations>
            <op name="monitor" interval="10" timeout="20" start-delay="0" id="booth-ring-service-monitor-interval-10"/>
            <op name="reload" interval="0s" timeout="20" id="booth-ring-service-reload-interval-0s"/>
            <op name="restart" interval="0s" timeout="80" id="booth-ring-service-restart-interval-0s"/>
            <op name="start" interval="0s" timeout="60" id="booth-ring-service-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="20" id="booth-ring-service-stop-interval-0s"/>
          </operations>
        </primitive>
        <meta_attributes id="booth-ring-group-meta_attributes">
          <nvpair id="booth-ring-group-meta_attributes-resource-stickiness" name="resource-stickiness" value="100"/>
        </meta_attributes>
      </group>
`;

test.each([
  [null, true],
  ['booth', true],
  ['booth.conf', true],
  ['/etc/booth//booth.conf', true],
  ['other', false],
  ['/srv/booth.conf', false],
])('config=%s means /etc/booth/booth.conf: %s', (value, isSame) => {
  const pairs = value === null ? [] : [element('nvpair', { name: 'config', value })];
  const service = element('primitive', { id: 'service', type: 'booth-site' }, [
    element('instance_attributes', {}, pairs),
  ]);
  const document = element('cib', {}, [
    element('configuration', {}, [element('resources', {}, [service])]),
  ]);
  expect(findBooth(document, '/etc/booth/booth.conf')).toHaveLength(Number(isSame));
});

describeWith(['linux', 'ocf-agents'], 'the group of booth', () => {
  const folder = folderForEachTest('booth-resources');
  const inherited = process.env['OCF_ROOT'];
  const at = (name: string): string => join(folder.path, name);
  const cib = (): string => readFileSync(at('cib.xml'), 'utf8');

  beforeEach(() => {
    mkdirSync(at('ocf/resource.d'), { recursive: true });
    symlinkSync('/usr/lib/ocf/lib', at('ocf/lib'));
    symlinkSync('/usr/lib/ocf/resource.d/heartbeat', at('ocf/resource.d/heartbeat'));
    symlinkSync(join(root, 'site/agents'), at('ocf/resource.d/geobooth'));
    process.env['OCF_ROOT'] = at('ocf');
    writeFileSync(at('cib.xml'), base);
    writeFileSync(at('ring.conf'), 'not even a configuration\n');
  });
  afterEach(() => {
    if (inherited === undefined) delete process.env['OCF_ROOT'];
    else process.env['OCF_ROOT'] = inherited;
  });

  const booth = (words: string, place = ['-f', at('cib.xml')]) =>
    runGeo(['booth', ...words.split(' '), '-c', at('ring.conf'), ...place]);

  test('is what pcs makes, and goes again', async () => {
    expect(await booth('create ip 10.0.0.100')).toEqual({ code: 0, out: '', err: '' });
    expect(cib()).toContain(group(at('ring.conf')));
    expect((await booth('create ip 10.0.0.100')).err).toContain('[booth-already-in-cib]');
    const removed = await booth('remove');
    expect(removed).toMatchObject({ code: 0, out: '' });
    expect(removed.err).toContain('no running resource was stopped [booth-not-stopped]');
    expect(cib()).not.toContain('booth-ring');
  });

  test('is told as JSON, resource by resource', async () => {
    const changes = (state: string) =>
      ['group', 'ip', 'service'].map((part) => ({
        kind: 'resource',
        name: `booth-ring-${part}`,
        state,
      }));
    const created = await booth('create ip 10.0.0.100 --output-format json');
    expect(JSON.parse(created.out)).toEqual({ changes: changes('created'), findings: [] });
    const removed = await booth('remove --output-format json');
    expect(JSON.parse(removed.out)).toMatchObject({
      changes: changes('removed'),
      findings: ['edit-consequence', 'booth-not-stopped'].map((code) => ({ code })),
    });
  });

  test('doubts an address that is no site of the ring', async () => {
    writeFileSync(at('ring.conf'), 'site = 10.0.0.1\nsite = 10.0.0.2\narbitrator = 10.0.0.3\n');
    const [wrong, right] = [await booth('create ip 10.0.0.3'), await booth('create ip 10.0.0.1')];
    expect(wrong).toMatchObject({ code: 0, out: '' });
    expect(wrong.err).toMatch(/^Warning: "10\.0\.0\.3" is not a site in .*\[member-unknown\]\n$/);
    expect(right.err).not.toContain('member-unknown');
  });

  test('says so when the address of the site itself goes with it', async () => {
    const here = ['--state-dir', folder.path];
    const leaves =
      /10\.0\.0\.100, the address of this site in the ring, is removed.*\[booth-address-leaves\]/;
    expect(await booth('create ip 10.0.0.100')).toMatchObject({ code: 0 });
    writeFileSync(at('ring.conf'), 'site = 10.0.0.1\nsite = 10.0.0.2\narbitrator = 10.0.0.3\n');
    expect((await booth('remove --dry-run', here)).err).not.toMatch(leaves);
    writeFileSync(at('ring.conf'), 'site = 10.0.0.100\nsite = 10.0.0.2\narbitrator = 10.0.0.3\n');
    expect((await booth('remove --dry-run', here)).err).toMatch(leaves);
    expect(await booth('remove', here)).toMatchObject({ code: 0 });
    expect(cib()).not.toContain('booth-ring');
  });

  test('says why it would not run with a ticket', async () => {
    writeFileSync(at('ring.local.conf'), `cluster = embedded\nstate-dir = ${folder.path}\n`);
    await booth('create ip 10.0.0.100');
    const one = cib()
      .replace('<node id="2" uname="beta"/>', '')
      .replace('name="stonith-enabled" value="false"', 'name="stonith-enabled" value="true"');
    writeFileSync(at('cib.xml'), one);
    // A site of one host is fenced by its guard, not by a device.
    expect(await booth('ticket rehearse T booth-ring-ip', [])).toMatchObject({ code: 0, err: '' });
    const standby =
      '<node id="1" uname="alpha"><instance_attributes id="a"><nvpair id="s" name="standby" value="on"/></instance_attributes></node>';
    writeFileSync(at('cib.xml'), one.replace('<node id="1" uname="alpha"/>', standby));
    expect(await booth('ticket rehearse T booth-ring-ip', [])).toEqual({
      code: 1,
      out: '',
      err: 'Error: booth-ring-ip would not run: alpha is in standby [resource-in-trouble]\n',
    });
  });

  test('takes other ids where its own are taken', async () => {
    writeFileSync(
      at('cib.xml'),
      base.replaceAll('"g1', '"booth-ring-ip').replaceAll('"g"', '"booth-ring-group"'),
    );
    expect(await booth('create ip 10.0.0.100')).toMatchObject({ code: 0 });
    for (const id of ['group-1', 'ip-1', 'service'])
      expect(cib()).toContain(`id="booth-ring-${id}"`);
  });

  test('of several the operator decides; a group with more in it stays', async () => {
    await booth('create ip 10.0.0.100');
    const config = `config=${at('ring.conf')}`;
    const create = `-f ${at('cib.xml')} resource create second ocf:pacemaker:booth-site ${config} --force`;
    expect((await runGeo([...create.split(' '), '--group', 'g'])).code).toBe(0);
    const refused = await booth('remove');
    expect(refused.code).toBe(1);
    expect(refused.err).toMatch(/"second", "booth-ring-service", use --force to override/);
    expect(await booth('delete --force')).toMatchObject({ code: 0 });
    expect(cib()).not.toMatch(/booth-ring|second/);
    expect(cib()).toContain('<group id="g">');
  });

  test.each([
    ['create', 'missing command'],
    ['create ip', 'expected one address'],
    ['create ip 10.0.0.1 10.0.0.2', 'expected one address'],
    ['create ip 10.0.0.1 --booth-conf x', "unknown option '--booth-conf'"],
    ['remove', '[booth-not-exists-in-cib]'],
    ['remove --no-stop', 'exclude each other'],
    ['remove now', 'is not expected'],
  ])('%s is refused', async (words, says) => {
    const { code, out, err } = await booth(words);
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toContain(says);
    expect(cib()).toBe(base);
  });

  test('without an agent for the address only the service is made, and that is told; without its own it needs --force', async () => {
    rmSync(at('ocf/resource.d/heartbeat'));
    const made = await booth('create ip 10.0.0.100');
    expect(made).toMatchObject({ code: 0, out: '' });
    expect(made.err).toMatch(
      /^Warning: the cluster does not manage the address 10\.0\.0\.100, because agent ocf:heartbeat:IPaddr2 is not installed here: .*\[edit-agent\]\n$/,
    );
    expect(cib()).toMatch(/<group id="booth-ring-group">\s*<primitive id="booth-ring-service"/);
    expect(cib()).not.toContain('booth-ring-ip');
    expect(await booth('remove')).toMatchObject({ code: 0 });
    expect(cib()).not.toContain('booth-ring');

    process.env['OCF_ROOT'] = at('nothing');
    const refused = await booth('create ip 10.0.0.100');
    expect(refused.code).toBe(1);
    expect(refused.err.match(/use --force to override \[edit-agent\]/g)).toHaveLength(1);
    expect(await booth('create ip 10.0.0.100 --force')).toMatchObject({ code: 0 });
    expect(cib()).toContain(
      '<primitive id="booth-ring-service" class="ocf" type="booth-site" provider="pacemaker">',
    );
    expect(cib()).not.toContain('booth-ring-ip');
  });
});
