import { describe, expect, test } from 'vitest';
import { checkCib, newFindings, withNeededSchema } from '../../../../../core/cluster/cib/check.ts';
import { elementRows } from '../../../../../core/cluster/cib/schema/elements.ts';
import { faultsIn } from '../../../../../core/cluster/cib/schema/faults.ts';
import { attribute, withAttribute } from '../../../../../core/cluster/xml/element.ts';
import { cibDocument, lines, xml } from '../cib-text.ts';
import { wholeCib } from './whole-cib.ts';

const faultsOf = (text: string, schema = 309): readonly string[] =>
  faultsIn(xml(text), schema).map(({ message }) => message);

describe('what a schema allows', () => {
  test('a CIB with everything has no fault', () => {
    expect(faultsOf(wholeCib)).toEqual([]);
  });

  test('every child of the table has a row', () => {
    const children = Object.values(elementRows).flatMap(({ children: text = '' }) =>
      text.split(' ').flatMap((word) => /^[\w-]+/.exec(word)?.[0] ?? []),
    );
    expect(children.filter((name) => elementRows[name] === undefined)).toEqual([]);
  });

  test.each([
    [
      '<op id="m" name="monitor" intervall="10s"/>',
      'op "m": unknown attribute "intervall", did you mean "interval"?',
    ],
    [
      '<nvpair id="p" name="port" vaule="80"/>',
      'nvpair "p": unknown attribute "vaule", did you mean "value"?',
    ],
    [
      '<constraints><rsc-ticket id="t" ticket="T" rsc="web"/></constraints>',
      'rsc-ticket "t" in constraints: unknown element, did you mean "rsc_ticket"?',
    ],
    [
      '<configuration><crm_config/><nodes/><resources/><constraints/><rsc_ticket id="t" ticket="T" rsc="web"/></configuration>',
      'rsc_ticket "t" is in the wrong place: move it from configuration to constraints',
    ],
    ['<op id="m" name="monitor"/>', 'op "m" needs the attribute "interval"'],
    ['<group id="g"/>', 'group "g" needs an element "primitive"'],
    [
      '<primitive id="a" class="ocf" type="Dummy"/>',
      'primitive "a" has class and type, expected class="ocf" and provider and type, or class and type, or template',
    ],
    [
      '<rsc_location id="l" rsc="a" node="n" score="infinity"/>',
      'rsc_location "l": score "infinity" is invalid, expected a whole number, INFINITY or -INFINITY',
    ],
    [
      '<rsc_ticket id="t" ticket="T" rsc="a" loss-policy="halt"/>',
      'rsc_ticket "t": loss-policy "halt" is invalid, expected stop, demote, fence, freeze',
    ],
    [
      '<acls><acl_target id="u"><role id="r"/></acl_target></acls>',
      'role "r" does not exist: add it or delete the reference',
    ],
    [
      '<acls><acl_target id="u"><role_ref id="r"/></acl_target></acls>',
      'role_ref "r" is an obsolete name: write role instead',
    ],
    ['<nodes>node</nodes>', 'nodes contains the text "node"; delete it, or make it a comment'],
  ])('%s', (text, message) => {
    expect(faultsOf(text)).toEqual([message]);
  });

  test('a property of Pacemaker 1 is refused since the schemas of Pacemaker 2', () => {
    const properties = xml(
      '<crm_config><cluster_property_set id="s"><nvpair id="p" name="no_quorum_policy" value="stop"/></cluster_property_set></crm_config>',
    );
    expect(faultsIn(properties, 210)).toEqual([]);
    expect(faultsIn(properties, 300).map(({ message }) => message)).toEqual([
      'nvpair "p": name "no_quorum_policy" is no longer allowed since schema pacemaker-3.0',
    ]);
  });

  test('a word of a newer schema names that schema', () => {
    const op = xml('<op id="m" name="monitor" interval="10s" on-fail="demote"/>');
    expect(faultsIn(op, 304)).toEqual([]);
    expect(faultsIn(op, 303)).toEqual([
      {
        message:
          'op "m": on-fail "demote" needs schema pacemaker-3.4, but the CIB has pacemaker-3.3 (validate-with)',
        since: 304,
        element: op,
      },
    ]);
  });
});

describe('a changed document', () => {
  const web = (attributes = ''): string =>
    `<primitive id="web" class="systemd" type="nginx"><operations><op id="m" name="monitor" interval="10s" ${attributes}/></operations></primitive>`;
  const of = (schema: string, resources: string): ReturnType<typeof xml> =>
    withAttribute(cibDocument({ resources }), 'validate-with', schema);

  test('gets the schema that the change needs, and says so', () => {
    const changed = withNeededSchema(
      of('pacemaker-3.0', web()),
      of('pacemaker-3.0', web('on-fail="demote"')),
    );
    expect(attribute(changed.root, 'validate-with')).toBe('pacemaker-3.4');
    expect(lines(changed.warnings)[0]).toMatch(/^warning cib-schema-raised: .* pacemaker-3\.4 /);
  });

  test('of Pacemaker 1 also gets the words of today with a schema of Pacemaker 2', () => {
    const old = (resources: string): ReturnType<typeof xml> =>
      withAttribute(
        cibDocument({
          options: '<nvpair id="o" name="no_quorum_policy" value="stop"/>',
          nodes: '<node id="1" uname="alpha" type="normal"/>',
          resources,
        }),
        'validate-with',
        'pacemaker-2.10',
      );
    const { root } = withNeededSchema(old(web()), old(web('role="Promoted"')));
    expect(attribute(root, 'validate-with')).toBe('pacemaker-3.7');
    expect(checkCib(root).problems).toEqual([]);
  });

  test('gets the schema also when another part has had a fault before', () => {
    const faulty = (attributes = ''): string =>
      `${web(attributes)}<primitive id="b" class="systemd" type="x" colour="red"/>`;
    const { root } = withNeededSchema(
      of('pacemaker-3.0', faulty()),
      of('pacemaker-3.0', faulty('on-fail="demote"')),
    );
    expect(attribute(root, 'validate-with')).toBe('pacemaker-3.4');
  });

  test('is told of a meta attribute that is probably misspelled', () => {
    const meta = (name: string): ReturnType<typeof xml> =>
      of(
        'pacemaker-3.9',
        `<primitive id="a" class="systemd" type="x"><meta_attributes id="m"><nvpair id="p" name="${name}" value="1"/></meta_attributes></primitive>`,
      );
    expect(lines(newFindings(meta('priority'), meta('resource-stickness')))).toEqual([
      'warning cib-unknown-meta: meta attribute "resource-stickness" has no effect: did you mean resource-stickiness?',
    ]);
    expect(newFindings(meta('priority'), meta('owner-of-it'))).toEqual([]);
    const known = meta('resource-stickness');
    expect(newFindings(known, known)).toEqual([]);
  });

  test('keeps its schema when an older fault is not part of the change', () => {
    const before = of('pacemaker-3.0', web('on-fail="demote"'));
    expect(withNeededSchema(before, before)).toEqual({ root: before, warnings: [] });
  });

  test('is refused for new faults only, and a CIB in force is only told of', () => {
    const [before, after] = [
      of('pacemaker-3.9', web('tmeout="5"')),
      of('pacemaker-3.9', web('tmeout="5" rloe="Started"')),
    ];
    expect(lines(newFindings(before, after))).toEqual([
      'error cib-schema: op "m": unknown attribute "rloe", did you mean "role"?',
    ]);
    expect(checkCib(after, { isInForce: true }).problems.map(({ severity }) => severity)).toEqual([
      'warning',
      'warning',
    ]);
  });

  test('is not compared with a schema when it asks for none', () => {
    expect(checkCib(of('none', web('tmeout="5"'))).problems).toEqual([]);
  });
});
