/**
 * geo booth on the CIB of a Pacemaker site, through Debian's cibadmin and crm_ticket. They work on a
 * file here (CIB_file): the same tools, arguments and answers without a cluster.
 */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { openPacemaker, writePacemaker } from '../../core/client/cluster/pacemaker-cib.ts';
import { stepsOfPacemaker } from '../../core/client/cluster/pacemaker-steps.ts';
import { withTickets } from '../../core/cluster/cib/patch-ticket.ts';
import { describeWith } from '../support/requirements.ts';
import { folderForEachTest } from '../support/test-folder.ts';
import { geoText } from '../core/cli/geo/run-geo.ts';

const base = readFileSync(join(import.meta.dirname, '../core/cli/geo/pcs/base.xml'), 'utf8');
const tickets = `<status><tickets><ticket_state id="T" granted="true" booth-cfg-name="ring"/>
  <ticket_state id="kept" granted="false" booth-cfg-name="ring"/></tickets></status>`;

describeWith(['linux', 'pcs', 'ocf-agents'], 'geo booth on a Pacemaker site', () => {
  const folder = folderForEachTest('booth-pacemaker');
  const at = (name: string): string => join(folder.path, name);
  const cib = (): string => readFileSync(at('cib.xml'), 'utf8');

  beforeEach(() => {
    writeFileSync(at('cib.xml'), base.replace('<status/>', tickets));
    writeFileSync(at('ring.conf'), 'site = 192.0.2.9\nticket = "kept"\n');
    writeFileSync(at('ring.local.conf'), 'cluster = pacemaker\n');
    mkdirSync(at('ocf/resource.d'), { recursive: true });
    symlinkSync('/usr/lib/ocf/lib', at('ocf/lib'));
    symlinkSync('/usr/lib/ocf/resource.d/heartbeat', at('ocf/resource.d/heartbeat'));
    symlinkSync(resolve(import.meta.dirname, '../../site/agents'), at('ocf/resource.d/geobooth'));
    vi.stubEnv('OCF_ROOT', at('ocf'));
    vi.stubEnv('CIB_file', at('cib.xml'));
  });
  afterEach(() => void vi.unstubAllEnvs());

  const booth = (words: string) => geoText(['booth', ...words.split(' '), '-c', at('ring.conf')]);

  test('the group is made in its CIB and taken out of it', async () => {
    expect(await booth('create ip 192.0.2.9')).toEqual({ code: 0, text: '' });
    expect(cib()).toContain('<group id="booth-ring-group">');
    expect(Number(/ epoch="(\d+)"/.exec(cib())?.[1])).toBeGreaterThan(8);
    expect(cib()).toContain('<ticket_state id="T"');
    const destroyed = await booth('destroy');
    expect(destroyed.code).toBe(1);
    expect(destroyed.text).toContain('as resource "booth-ring-service"');
    expect((await booth('remove')).code).toBe(0);
    expect(cib()).not.toContain('booth-ring');
  });

  test('a dry run shows the change', async () => {
    const before = cib();
    const { code, text } = await booth('create ip 192.0.2.9 --dry-run');
    expect(code).toBe(0);
    expect(text).toMatch(
      /^--- cib of the Pacemaker cluster\n[^]*\+ +<group id="booth-ring-group">/,
    );
    expect(cib()).toBe(before);
  });

  test('what somebody else has changed meanwhile is not overwritten', async () => {
    const opened = openPacemaker();
    if (!opened.ok) throw new Error('the CIB cannot be read');
    const next = withTickets(opened.value.root, [{ ticket: 'N', attributes: { a: '1' } }], 0);
    if (!next.ok) throw new Error(next.error.message);
    expect((await booth('create ip 192.0.2.9')).code).toBe(0);
    const written = await writePacemaker(opened.value, next.value);
    expect(written).toMatchObject({ ok: false, error: [{ code: 'cib-outdated' }] });
    expect(cib()).toContain('booth-ring-group');
    expect(cib()).not.toContain('id="N"');
  });

  test.each([
    ['kill -TERM $$', 'killed by SIGTERM'],
    ['exit 124', 'exit code 124'],
  ])('does not deny a change if cibadmin makes it and then ends with %s', async (end, reason) => {
    const script = `#!/bin/sh\nPATH=\${PATH#*:} cibadmin "$@" || exit\n[ "$1" != --patch ] || ${end}\n`;
    writeFileSync(at('cibadmin'), script, { mode: 0o755 });
    vi.stubEnv('PATH', `${folder.path}:${process.env['PATH']}`);
    const { code, text } = await booth('create ip 192.0.2.9');
    expect(cib()).toContain('booth-ring-group');
    expect(code).toBe(1);
    expect(text).toContain(reason);
    expect(text).not.toContain('nothing has changed');
  });

  test.each(['crm_resource', 'cibadmin'])(
    'says that the change is active if %s is killed during --wait',
    async (tool) => {
      // There is no cluster to wait for.
      writeFileSync(at('crm_resource'), '#!/bin/sh\n', { mode: 0o755 });
      writeFileSync(at(tool), '#!/bin/sh\nkill -TERM $$\n', { mode: 0o755 });
      vi.stubEnv('PATH', `${folder.path}:${process.env['PATH']}`);
      const message = expect.stringMatching(`change is active.*${tool}.*SIGTERM`);
      expect(await stepsOfPacemaker(1000)).toMatchObject({ error: [{ message }] });
    },
  );

  test('tickets are put into standby, back to work, and forgotten', async () => {
    const forMove = 'id="T" standby="true" standby-for-move="true"';
    writeFileSync(at('cib.xml'), cib().replace('id="T"', forMove));
    expect(await booth('ticket standby T')).toMatchObject({ code: 0 });
    expect(cib()).toMatch(/<ticket_state id="T"[^>]* standby="true"/);
    expect(cib(), 'no move ends what an operator wants').toContain('standby-for-move="false"');
    expect(await booth('ticket unstandby T')).toMatchObject({ code: 0 });
    expect(cib()).toMatch(/<ticket_state id="T"[^>]* standby="false"/);
    expect((await booth('ticket standby U')).text).toContain('[booth-ticket-not-in-cib]');
    expect(await booth('ticket cleanup')).toMatchObject({ code: 0 });
    expect(cib()).not.toContain('id="T"');
    expect(cib()).toContain('id="kept"');
  });

  test('a cluster that cannot be asked is told', async () => {
    vi.stubEnv('CIB_file', at('nowhere.xml'));
    const { code, text } = await booth('create ip 192.0.2.9');
    expect(code).toBe(1);
    expect(text).toMatch(/^Error: cibadmin --query: .* \[cib-pacemaker\]\n$/);
    expect((await booth('restart')).text).toContain('[cib-pacemaker]');
  });
});
