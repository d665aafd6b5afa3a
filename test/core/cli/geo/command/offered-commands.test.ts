/** What geo offers for words of other tools runs, and writes what these tools would write. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeWith } from '../../../../support/requirements.ts';
import { folderForAllTests } from '../../../../support/test-folder.ts';
import { geoText } from '../run-geo.ts';

const folder = folderForAllTests('offered');

const dummy = (id: string, inside = ''): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy">${inside}</primitive>`;
const cib = `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>
${dummy('ip', '<meta_attributes id="m"><nvpair id="p" name="priority" value="7"/></meta_attributes>')}${dummy('fs')}${dummy('web')}
<clone id="db"><meta_attributes id="dm"><nvpair id="dp" name="promotable" value="true"/></meta_attributes>${dummy('pg')}</clone>
</resources><constraints/></configuration><status/></cib>`;

/** Splits as a shell does. */
const wordsOf = (line: string): string[] =>
  (line.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", ''));

async function offered(typed: string): Promise<readonly string[]> {
  const [, instead = ''] = (await geoText(wordsOf(typed))).text.split('instead: ');
  return [...instead.matchAll(/"geo ([^"]+)"/g)].map(([, line = '']) => line);
}

/** The configuration after the offered commands, in one line. */
async function written(typed: string): Promise<string> {
  const file = join(folder.path, 'cib.xml');
  writeFileSync(file, cib);
  for (const line of await offered(typed)) {
    const { code, text } = await geoText(['-f', file, ...wordsOf(line)]);
    expect(code, `${line}: ${text}`).toBe(0);
  }
  expect(readFileSync(file, 'utf8')).not.toBe(cib);
  return (await geoText(['-f', file, 'config'])).text.replaceAll(/\s+/g, ' ');
}

test.each([
  ['configure order o 0: ip fs', /'ip' then start resource 'fs'.* kind=Optional/],
  ['configure order o inf: ip:stop fs', /stop resource 'ip' then stop resource 'fs'/],
  ['configure order o 0: ip fs web symmetrical=false', /Optional symmetrical=false.*'fs'.*'web'/],
  ['configure order o db:promote [ ip fs ] web', /'db' action=promote.*require-all=false.*'web'/],
  ['configure colocation c -9: ip fs node-attribute=rack', /score=-9 node-attribute=rack/],
  ['configure colocation c inf: web (ip fs) db:Master', /'web'.*sequential=false.*'db' role=Prom/],
  ['configure location l db role=Master 5: n1', /role=Promoted.*score=5.*#uname eq n1/],
  [
    'configure location l /^w/ resource-discovery=never -inf: n1',
    /\^w.*avoids.*n1.*INFINITY.*never/,
  ],
  ['configure location l ip rule -inf: not_defined p or p number:lte 0', /-INF.*p lte number 0/],
  ['configure location l db rule $role=Slave p: defined p', /Unpromoted.*score-attribute=p/],
  ['configure location l ip role=Started -inf: n1', /'ip' avoids node 'n1' with score INFINITY/],
  ['configure property cib-bootstrap-options: batch-limit=4', /batch-limit: 4/],
  ['configure rsc_defaults rsc-options: priority=3', /Defaults.*priority=3/],
  ['configure property dc-version=2 have-watchdog=false batch-limit=4', /batch-limit: 4/],
  [
    "configure location l ip role=Started rule -inf: #uname eq n1 and date lt '2099-01-01 10:00:00 +01:00'",
    /date lt 2099-01-01T10:00:00\+01:00/,
  ],
  ['configure tag both: ip fs', /both ip fs/],
  ['resource maintenance web on', /maintenance=true/],
  ['configure location l ip rule 5: p gt -1', /p gt -1/],
  ['configure location l ip rule date spec hours=9-16', /INFINITY.*hours=9-16/],
  ['configure rsc_ticket t T: db:Master ip loss-policy=freeze', /freeze.*'db' role=Promoted.*'ip'/],
  ['configure rsc_ticket t T: ( fs ip )', /'fs', 'ip'/],
  ['configure group g ip fs meta target-role=Stopped', /Group: g Meta.*Stopped Resource: ip/],
  ['configure clone k web meta clone-max=1', /Clone: k .*clone-max=1/],
  ['resource migrate web n2 PT2H', /#uname eq string n2.*date lt/],
  ['crm_resource -r web -M -N n2', /'web' prefers node 'n2'/],
  ['crm_resource -r web --meta -p target-role -v Stopped', /web-meta\S+ target-role=Stopped/],
  ['crm_resource -r ip -m --delete-parameter priority', /^(?!.*priority)/],
  ['crm_attribute -n maintenance-mode -v true', /Properties: maintenance-mode: true/],
  ['crm_attribute -t rsc_defaults -n priority -v 3', /Defaults.*priority=3/],
])('geo %s', async (typed, expected) => {
  expect(await written(typed)).toMatch(expected);
});

describeWith(['ocf-agents'], 'commands that read the metadata of an agent', () => {
  test.each([
    [
      'configure primitive v Delay operations $id=v-ops op monitor interval=7',
      /heartbeat.*interval=7/,
    ],
    [
      'configure primitive v Delay op monitor interval=7 op_params OCF_CHECK_LEVEL=20',
      /^(?!.*start:).*OCF_CHECK_LEVEL=20/,
    ],
    ["crm_resource -r fs --set-parameter=fake -v 'x y'", /fs-instance\S+ fake="x y"/],
  ])('geo %s', async (typed, expected) => {
    expect(await written(typed)).toMatch(expected);
  });
});

test('-f FILE among the words of crmsh stays in every offered command', async () => {
  expect(await offered('configure group g -f x.xml ip fs meta a=1')).toEqual([
    '-f x.xml resource group add g ip fs',
    '-f x.xml resource meta g a=1',
  ]);
});

test.each([
  ['resource meta web set priority 3', 'instead of "set priority 3", write priority=3'],
  ['node attribute n1 delete rack', 'instead of "delete rack", write rack='],
  ['constraint colocation add ip with fs -inf', '"-inf" is not a score'],
  ['configure primitive f stonith:x password=******', 'with the real password'],
  ['configure location l db role=Master rule -inf: defined x', 'cannot translate'],
  ['configure property cluster-name=web batch-limit=4', 'add cluster-name only at an embedded'],
  ['resource cleanup web node=n1', '"node=n1" is not supported'],
  ['resource create x ocf:heartbeat:Dummy --clone', 'write clone instead of --clone'],
])('geo %s', async (typed, expected) => {
  const file = join(folder.path, 'cib.xml');
  writeFileSync(file, cib);
  const { code, text } = await geoText(['-f', file, ...wordsOf(typed)]);
  expect([code, text]).toEqual([1, expect.stringContaining(expected)]);
});

test.each(['status', 'constraint', 'constraint ticket'])(
  'geo %s warns of a ticket constraint that protects nothing',
  async (typed) => {
    const file = join(folder.path, 'cib.xml');
    const tied = '<constraints><rsc_ticket id="t" rsc="pg" ticket="T"/></constraints>';
    writeFileSync(file, cib.replace('<constraints/>', tied));
    expect((await geoText(['-f', file, ...wordsOf(typed)])).text).toContain('without the ticket');
  },
);

test('a new score for a node says what it replaces, and a ban of crmsh stays', async () => {
  const file = join(folder.path, 'cib.xml');
  writeFileSync(file, cib);
  const run = async (line: string) => (await geoText(['-f', file, ...wordsOf(line)])).text;
  await run((await offered('configure location cli-ban-web-on-n2 web -inf: n2'))[0] ?? '');
  await run('constraint location add first web n2 score=5');
  expect(await run('constraint location web prefers n2=9')).toContain(
    'replaces constraint "first"',
  );
  expect(readFileSync(file, 'utf8')).toContain('cli-ban-web-on-n2');
  expect(await run('resource ban db n1 --promoted lifetime=PT1H')).not.toContain('every role');
  expect(readFileSync(file, 'utf8')).toMatch(/<rule [^>]*role="Promoted"/);
});

test('a remote node that only its resource names can be put in standby', async () => {
  const file = join(folder.path, 'cib.xml');
  const remote = '<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>';
  writeFileSync(file, cib.replace('<resources>', `<resources>${remote}`));
  expect(await geoText(['-f', file, 'node', 'standby', 'far'])).toMatchObject({ code: 0 });
  expect(readFileSync(file, 'utf8')).toContain('<node id="far" uname="far" type="remote">');
  expect((await geoText(['-f', file, 'status', '--full'])).text).toContain('far: unclean');
  const down = await geoText(['simulate', '--cib', file, '--node-down', 'far']);
  expect([down.code, down.text]).toEqual([1, expect.stringContaining('no remote or guest nodes')]);
});

test('an attribute with a node is set on that node', async () => {
  await written('crm_attribute -N n2 -n rack -v r4');
  const shown = await geoText(['-f', join(folder.path, 'cib.xml'), 'node', 'attribute']);
  expect(shown.text).toMatch(/n2:\s+rack=r4/);
});

test('a set keeps the typed order, which is its direction', async () => {
  await written('configure colocation c inf: web ip fs');
  expect(readFileSync(join(folder.path, 'cib.xml'), 'utf8')).toMatch(
    /_ref id="web".*_ref id="ip".*_ref id="fs"/s,
  );
});

test.each([
  'configure order o -5: ip fs',
  'configure order o ip ( fs web',
  'configure colocation c inf: ip fs web node-attribute=rack',
  'configure location l { ip fs } 5: n1',
  'configure location l ip rule 5: p eq 1 rule 6: p eq 2',
  'configure group g ip fs params a=b',
  'configure clone k web params a=b',
  'configure primitive p Dummy utilization cpu=1',
  'configure property $id=other a=b',
  'resource migrate web n2 force',
  'resource trace web',
  'maintenance action web stop',
  'crm_resource -r db --ban --promoted',
  'crm_resource -r web --delete -t primitive',
  'crm_attribute -N n1 -l reboot -n a -v 1',
  'crm_standby -l reboot -v on',
  'crm_ticket -t T --set-attr a -v 1',
  'crm_node -R n1',
  'corosync-quorumtool -e 1',
  'clusvcadm -Z web',
])('geo %s gets help that exists, and no command', async (typed) => {
  const lines = await offered(typed);
  expect(lines).not.toEqual([]);
  for (const line of lines) {
    expect(line).toMatch(/^help /);
    expect((await geoText(wordsOf(line))).code).toBe(0);
  }
});
