/** What `geo apply` plans for the key `drbd`. */
import { expect, test } from 'vitest';
import { exportRing } from '../../../../core/apply/ring/export-ring.ts';
import { writeXml } from '../../../../core/cluster/xml/element.ts';
import { readXml } from '../../../../core/cluster/xml/read.ts';
import {
  cibWith,
  LYON,
  MEMBERS,
  PARIS,
  planned,
  read,
  ringPlan,
  surveyed,
  wanted,
} from '../../../core/apply/described.ts';

const fileWith = (resource = 'r0', members = MEMBERS) =>
  `${members}tickets: { web: { start-at: paris, drbd: { resource: ${resource} } } }\n`;

const host = (found = {}, root = cibWith()) => ({
  root,
  servers: [
    {
      kind: 'drbd',
      ticket: 'web',
      isKnown: false,
      settings: {},
      fault: null,
      isPrimary: false,
      needsSettings: false,
      ...found,
    },
  ],
});
const setUp = (found = {}, resource = 'r0') =>
  host({ isKnown: true, ...found }, planned(cibWith(), wanted(fileWith(resource))).next);

test.each([
  ['two secondaries', [host(), host()], {}, [`protect ${PARIS}`, `protect ${LYON}`, 'grant'], []],
  [
    'a disk that is in use',
    [host({ isPrimary: true }), host()],
    {},
    [`protect ${PARIS}`, `protect ${LYON}`],
    [],
  ],
  [
    'one that is in use at the holder',
    [host(), host({ isPrimary: true })],
    { web: LYON },
    [`protect ${LYON}`, `protect ${PARIS}`],
    [],
  ],
  [
    'one that is in use elsewhere than start-at',
    [host(), host({ isPrimary: true })],
    {},
    null,
    ['apply-conflict'],
  ],
  ['sites that are set up', [setUp(), setUp()], { web: PARIS }, [], []],
  [
    'a file that has lost its handler',
    [setUp(), setUp({ needsSettings: true })],
    { web: PARIS },
    [`protect ${LYON}`],
    [],
  ],
  ['unsafe settings', [host({ fault: 'protocol is A' }), host()], {}, null, ['drbd-settings']],
  ['a site with an older release', [host(), {}], {}, null, ['drbd-settings']],
  ['another DRBD resource', [setUp({}, 'r1'), setUp()], { web: PARIS }, null, ['apply-conflict']],
])('plans for %s', (_, hosts, holders, ...[steps, codes]) => {
  const plan = ringPlan(fileWith(), hosts, { holders });
  expect(plan.codes).toEqual(codes);
  const names = plan.steps.map(({ action }) =>
    action.task ? `${action.task.job} ${action.member}` : action.kind,
  );
  if (steps !== null)
    expect(names.filter((name) => /^(?:protect|grant)/.test(name))).toEqual(steps);
});

test.each([
  ['the name all', fileWith('all')],
  ['a name like an option', fileWith('--force')],
  ['three sites', fileWith('r0', MEMBERS.replace('lyon:', 'nice: 10.0.0.4, lyon:'))],
])('refuses %s', (_, text) => {
  expect(read(text).ok).toBe(false);
});

test('exports the key', () => {
  const { content } = exportRing(surveyed(wanted(MEMBERS), [setUp(), setUp()]), () => false);
  expect(content.tickets.web.drbd).toEqual({ resource: 'r0' });
});

test.each([
  ['drbd: { resource: r0 }', 0],
  ['postgres: {}', 1],
])('adding "%s" to a running service needs %i interruptions', (key, count) => {
  const fileOf = (data: string) =>
    wanted(
      `${MEMBERS}tickets: { web: { ${data} resources: [{ name: app, agent: ocf:geobooth:dummy }] } }\n`,
    );
  const status = `<status>
    <node_state id="1" uname="host" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
      <lrm_resource id="app" class="ocf" provider="geobooth" type="dummy">
        <lrm_rsc_op id="app_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x"/>
      </lrm_resource>
    </lrm_resources></lrm></node_state>
    <tickets><ticket_state id="web" granted="true" last-granted="1"/></tickets>
  </status></cib>`;
  const running = writeXml(planned(cibWith(), fileOf('')).next).replace(/<status[^]*/, status);
  const plan = planned(readXml(running, 'cib').value, fileOf(`${key},`));
  expect(plan.differences).toMatchObject([{ name: 'app' }]);
  expect(plan.interruptions).toHaveLength(count);
});
