// geo simulate: a ticket comes or goes, a node leaves, and what a person is told of it.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { folderForAllTests } from '../../../../support/test-folder.ts';
import { runGeo } from '../run-geo.ts';

interface Answer {
  readonly actions: readonly {
    readonly action: string;
    readonly resource?: string;
    readonly from?: string | null;
    readonly to?: string | null;
    readonly why?: readonly string[];
  }[];
}

const operation = (id: string, name: string, code: number): string =>
  `<lrm_rsc_op id="${id}_${name}_0" operation="${name}" interval="0" call-id="2" rc-code="0" op-status="0" transition-key="1:1:${code}:run"/>`;

const running = (id: string): string =>
  `<lrm_resource id="${id}" class="ocf" provider="heartbeat" type="Dummy">${operation(id, 'start', 0)}</lrm_resource>`;

const node = (id: string, history: string): string =>
  `<node_state id="${id}" uname="node${id}" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="${id}"><lrm_resources>${history}</lrm_resources></lrm></node_state>`;

const cib = `<cib have-quorum="1"><configuration>
  <crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
  <nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>
  <resources><group id="web"><primitive id="ip" class="ocf" provider="heartbeat" type="Dummy"/><primitive id="httpd" class="ocf" provider="heartbeat" type="Dummy"/></group></resources>
  <constraints><rsc_ticket id="web-with-ticket-a" rsc="web" ticket="ticket-a"/></constraints>
  </configuration><status>${node('1', running('ip') + running('httpd'))}${node('2', '')}
  <tickets><ticket_state id="ticket-a" granted="true"/></tickets></status></cib>`;

describe('geo simulate', () => {
  const folder = folderForAllTests('simulate');
  const file = (): string => join(folder.path, 'cib.xml');

  beforeAll(() => {
    writeFileSync(file(), cib);
  });

  const geo = (...argv: readonly string[]) => run('simulate', ...argv);
  const run = (...argv: readonly string[]) => runGeo(argv);
  const actions = async (...argv: readonly string[]): Promise<Answer['actions']> => {
    const { code, out } = await geo('--cib', file(), '--output-format', 'json', ...argv);
    expect(code).toBe(0);
    return (JSON.parse(out) as Answer).actions;
  };
  const verbs = async (...argv: readonly string[]): Promise<readonly string[]> =>
    (await actions(...argv)).map(
      ({ action, resource, from, to }) => `${action} ${resource ?? ''} ${from ?? '-'} ${to ?? '-'}`,
    );

  test('while the ticket is held nothing changes', async () => {
    expect(await verbs()).toEqual([]);
  });

  test.each([['--ticket-revoke'], ['--ticket-standby']])(
    'without it (%s) the group stops, and the ticket and its constraint are named',
    async (option) => {
      expect(await verbs(option, 'ticket-a')).toEqual(['Stop ip node1 -', 'Stop httpd node1 -']);
      const [stop] = await actions(option, 'ticket-a');
      expect(stop?.why?.[0]).toMatch(
        /^ticket ticket-a is .* here \(constraint web-with-ticket-a\)$/,
      );
    },
  );

  test('what is granted after all is granted, what is active after all is active', async () => {
    expect(await verbs('--ticket-standby', 'ticket-a', '--ticket-activate', 'ticket-a')).toEqual(
      [],
    );
  });

  test('a node that leaves hands its resources over', async () => {
    expect(await verbs('--node-down', 'node1')).toEqual([
      'Start ip - node2',
      'Start httpd - node2',
    ]);
  });

  test('text: the summary with the reasons, and the state afterwards', async () => {
    const { code, out } = await geo('--cib', file(), '--ticket-revoke', 'ticket-a');
    expect(code).toBe(0);
    expect(out).toContain(
      [
        'Transition Summary:',
        '  * Stop  ip     ( node1 )  due to node availability',
        '      because ticket ticket-a is not granted here (constraint web-with-ticket-a)',
      ].join('\n'),
    );
    expect(out).toContain('  * Resource action: httpd stop on node1\n');
    expect(out.split('Revised Cluster Status:')[1]).toContain('Stopped');
  });

  test.each([
    [['--node-down', 'nowhere'], /unknown node "nowhere" in .*; known nodes: node1, node2/],
    [['--now', 'soon'], /--now must be a time like .*, got "soon"/],
    [['--cib', '/nonexistent/cib.xml'], /cannot read the CIB in \/nonexistent\/cib.xml/],
  ])('%j is refused', async (argv, message) => {
    const { code, out, err } = await geo('--cib', file(), ...argv);
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toMatch(message);
  });

  test.each([
    ['a document that is none', '<cib>', /cib.xml:1/],
    ['nested entities', '<!DOCTYPE a [<!ENTITY b "b">]><cib/>', /DOCTYPE/],
  ])('%s is refused with the place', async (_what, text, message) => {
    const path = join(folder.path, 'bad-cib.xml');
    writeFileSync(path, text);
    const { code, out, err } = await geo('--cib', path);
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toMatch(message);
  });

  test('a CIB with errors is refused as crm_simulate refuses it, each error with its place', async () => {
    const path = join(folder.path, 'wrong-cib.xml');
    writeFileSync(path, cib.replace('rsc="web"', 'rsc="wbe"'));
    const { code, out, err } = await geo('--cib', path);
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toMatch(/wrong-cib.xml:5:\d+: error: .*"wbe", which does not exist/);
    expect(err).toMatch(
      /Error: cannot simulate, because no cluster would accept the CIB .* \[cib-refused\]\n$/,
    );
  });

  test('what only our own sites refuse is told, and simulated', async () => {
    const path = join(folder.path, 'circle.xml');
    const orders = ['ip httpd', 'httpd ip'].map((pair, index) => {
      const [first, then] = pair.split(' ');
      return `<rsc_order id="order${index}" first="${first}" then="${then}"/>`;
    });
    writeFileSync(path, cib.replace('<constraints>', `<constraints>${orders.join('')}`));
    const { code, out, err } = await geo('--cib', path);
    expect(code).toBe(0);
    expect(err).toMatch(/warning: order constraints form a loop/);
    expect(out).toContain('Transition Summary:');
  });

  test('what a cleanup would do is seen in a copy of the CIB', async () => {
    const path = join(folder.path, 'failed.xml');
    const failed = running('ip') + running('httpd').replace('rc-code="0"', 'rc-code="1"');
    const counted =
      '<transient_attributes id="1"><instance_attributes id="status-1"><nvpair id="s2" name="fail-count-httpd#start_0" value="INFINITY"/></instance_attributes></transient_attributes>';
    writeFileSync(
      path,
      cib
        .replace(running('ip') + running('httpd'), failed)
        .replace(
          '</lrm></node_state><node_state id="2"',
          `</lrm>${counted}</node_state><node_state id="2"`,
        ),
    );
    const summary = async (): Promise<string> =>
      (await geo('--cib', path)).out.split('Transition Summary:')[1]?.split('\n\n')[0] ?? '';
    expect(await summary()).toMatch(/Move +ip .*node1 -> node2/);
    expect((await run('-f', path, 'status', '--full')).out).toMatch(
      /^Resources:[^]*httpd[^]*FAILED[^]*httpd: node1: INFINITY\n$/,
    );
    expect(await run('-f', path, 'resource', 'cleanup', 'nosuch')).toMatchObject({ code: 1 });
    const dry = await run('-f', path, 'resource', 'cleanup', 'httpd', '--dry-run');
    expect(dry.out).toMatch(/^-.*fail-count-httpd/m);
    expect(await run('-f', path, 'resource', 'cleanup', 'web')).toEqual({
      code: 0,
      out: '',
      err: '',
    });
    expect(await summary()).toMatch(/^\n {2}\* Start +httpd +\( node1 \)\n {6}because [^\n]*$/);
    const shown = await run('-f', path, 'status', '--output-format', 'json');
    expect(JSON.parse(shown.out)).toMatchObject({
      failcounts: [],
      nodes: [{}, {}],
    });
  });

  test('a CIB beyond the limit is refused before it is read', async () => {
    const large = join(folder.path, 'large.xml');
    writeFileSync(large, `<cib>${'<primitive/>'.repeat(20_001)}`);
    const { code, err } = await geo('--cib', large);
    expect(code).toBe(1);
    expect(err).toContain('too large to simulate: 20001 primitives, the limit is 20000');
  });

  test('an empty time is none', async () => {
    expect(await verbs('--now', '')).toEqual([]);
  });
});
