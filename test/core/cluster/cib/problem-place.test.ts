/** Problems of a CIB with their line and column. */
import { expect, test } from 'vitest';
import { problem, renderProblem } from '../../../../core/base/problem.ts';
import { withPlaces, atElement } from '../../../../core/cluster/cib/problem-place.ts';
import { readCib } from '../../../../core/cluster/cib/read/read.ts';
import { readXml } from '../../../../core/cluster/xml/read.ts';
import { withoutFormatting, element } from '../../../../core/cluster/xml/element.ts';

const dummy = (id: string): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy"/>`;

function findingsIn(resources: string, constraints = '', more = ''): readonly string[] {
  const text = `<cib><configuration><crm_config/><nodes><node id="1" uname="n"/></nodes>
<resources>${resources}</resources>
<constraints>${constraints}</constraints>
${more}</configuration><status/></cib>`;
  const document = readXml(text);
  if (!document.ok) throw new Error(document.error.message);
  const { problems } = readCib(withoutFormatting(document.value));
  return withPlaces(problems, text, 'my.xml').map(renderProblem);
}

test.each([
  [
    'an id that is used twice: the second use',
    findingsIn(`${dummy('a')}\n  ${dummy('a')}`),
    /^my\.xml:3:3: error: id "a" is used by primitive and primitive/,
  ],
  [
    'a group in a group, also beside members that are understood',
    findingsIn(`<group id="g">${dummy('a')}\n<group id="h">${dummy('b')}</group></group>`),
    /^my\.xml:2:12: error: group "g" contains group "h", but groups can contain only primitives/,
  ],
  [
    'a score that is none',
    findingsIn(dummy('a'), '<rsc_location id="l" rsc="a" node="n" score="12x"/>'),
    /^my\.xml:3:14: error: rsc_location "l" needs a score, expected .*, got "12x"/,
  ],
  [
    'a score out of range',
    findingsIn(dummy('a'), '<rsc_location id="l" rsc="a" node="n" score="-1000001"/>'),
    /^my\.xml:3:14: warning: rsc_location "l": score "-1000001" exceeds the limit of 1000000 and counts as -INFINITY/,
  ],
  [
    'orders in a circle: the first of them',
    findingsIn(
      dummy('a') + dummy('b'),
      '<rsc_order id="x" first="a" then="b"/><rsc_order id="y" first="b" then="a"/>',
    ),
    /^my\.xml:3:14: error: order constraints form a loop/,
  ],
  [
    'a reference to nothing: where it is written, and in what',
    findingsIn(
      `<primitive id="b" class="ocf" provider="pacemaker" type="Dummy">
  <meta_attributes id-ref="nope"/></primitive>`,
    ),
    /^my\.xml:3:3: error: primitive "b" refers to meta_attributes "nope", which does not exist/,
  ],
  [
    'a reference to nothing in what has no id',
    findingsIn(dummy('a'), '', '<rsc_defaults><meta_attributes id-ref="nope"/></rsc_defaults>'),
    /^my\.xml:4:15: error: rsc_defaults refers to meta_attributes "nope", which does not exist/,
  ],
  [
    'a constraint on a node that is not there',
    findingsIn(dummy('a'), '<rsc_location id="l" rsc="a" node="m" score="1"/>'),
    /^my\.xml:3:14: warning: rsc_location "l" names node "m", which does not exist/,
  ],
  [
    'a tag on nothing',
    findingsIn(dummy('a'), '', '<tags><tag id="t"><obj_ref id="a"/><obj_ref id="b"/></tag></tags>'),
    /^my\.xml:4:7: warning: tag "t" names id "b", which does not exist/,
  ],
  [
    'a fencing level with a device that is not there',
    findingsIn(
      '<primitive id="f" class="stonith" type="fence_dummy"/>',
      '',
      '<fencing-topology><fencing-level id="fl" index="1" target="n" devices="f,g"/></fencing-topology>',
    ),
    /^my\.xml:4:19: warning: fencing-level "fl" names fence device "g", which does not exist/,
  ],
])('%s', (_, findings, expected) => {
  expect(findings[0]).toMatch(expected);
});

test('an element without id is found by its name', () => {
  const text =
    '<cib><nvpair id="a" name="port"/>\n <nvpair name="port"/>\n<nvpair name="port"/></cib>';
  const found = atElement(
    element('nvpair', { name: 'port' }),
    problem('cib-schema', 'it needs an id'),
  );
  expect(withPlaces([found, found], text, 'f').map(({ where }) => where?.line)).toEqual([2, 3]);
});
