// What geo lists of a CIB: text for people, JSON for programs, commands that make it again.
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { childNamed, formatXml, withoutFormatting } from '../../../../core/cluster/xml/element.ts';
import { readXml } from '../../../../core/cluster/xml/read.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';
import { runGeo } from './run-geo.ts';

const base = join(import.meta.dirname, 'pcs/base.xml');
const folder = folderForEachTest('lists');
beforeEach(async () => {
  copyFileSync(base, path());
  for (const line of made) expect(await geo(line), line).toMatchObject({ code: 0 });
});
const path = (): string => join(folder.path, 'cib.xml');

const made = [
  'constraint location a prefers alpha=100',
  'constraint location regexp%b.* avoids beta',
  'constraint location b rule id=rr constraint-id=cc role=Started score=5 #uname eq alpha and ( pingd gt 100 or not_defined foo )',
  'constraint order promote s2-clone then start a kind=Optional',
  'constraint order set a b sequential=false set c setoptions id=oset',
  'constraint colocation add a with Promoted s2-clone -5',
  'constraint ticket add T Promoted s2-clone loss-policy=demote',
  'constraint ticket set a b role=Started setoptions ticket=TT',
  'resource meta g priority=5',
  'resource disable c',
  'resource defaults update resource-stickiness=100',
  'tag create both a b',
];

const geo = (line: string) => runGeo(['-f', path(), ...line.split(' ')]);

test('constraints as text', async () => {
  expect((await geo('constraint --full')).out).toBe(`Location Constraints:
  resource 'a' prefers node 'alpha' with score 100 (id: location-a-alpha-100)
  resource pattern 'b.*' avoids node 'beta' with score INFINITY (id: location-b.-beta--INFINITY)
  resource 'b' (id: cc)
    Rules:
      Rule: boolean-op=and role=Started score=5 (id: rr)
        Expression: #uname eq alpha (id: rr-expr)
        Rule: boolean-op=or score=0 (id: rr-rule)
          Expression: pingd gt 100 (id: rr-rule-expr)
          Expression: not_defined foo (id: rr-rule-expr-1)
Colocation Constraints:
  Started resource 'a' with Promoted resource 's2-clone' (id: colocation-a-s2-clone--5)
    score=-5
Order Constraints:
  promote resource 's2-clone' then start resource 'a' (id: order-s2-clone-a-Optional)
    kind=Optional
Order Set Constraints:
  Set Constraint: oset
    Resource Set: oset_set
      Resources: 'a', 'b'
      sequential=false
    Resource Set: oset_set-1
      Resources: 'c'
Ticket Constraints:
  Promoted resource 's2-clone' depends on ticket 'T' (id: ticket-T-s2-clone-Promoted)
    loss-policy=demote
Ticket Set Constraints:
  Set Constraint: ticket_set_aabb
    ticket=TT
    Resource Set: ticket_set_aabb_set
      Resources: 'a', 'b'
      role=Started
`);
  expect((await geo('constraint ticket')).out).toMatch(
    /^Ticket Constraints:\n {2}Promoted resource 's2-clone' depends on ticket 'T'\n/,
  );
  expect((await geo('constraint ref c s')).out).toBe(
    'Resource: c\n  oset\nResource: s\n  No Matches.\n',
  );
});

test('ticket constraints as JSON, in the form of pcs', async () => {
  expect(JSON.parse((await geo('constraint ticket --output-format json')).out)).toMatchObject({
    location: [],
    order_set: [],
    ticket: [
      {
        resource_id: 's2-clone',
        role: 'Promoted',
        attributes: {
          constraint_id: 'ticket-T-s2-clone-Promoted',
          ticket: 'T',
          loss_policy: 'demote',
        },
      },
    ],
    ticket_set: [
      {
        resource_sets: [
          { set_id: 'ticket_set_aabb_set', role: 'Started', resources_ids: ['a', 'b'] },
        ],
        attributes: { constraint_id: 'ticket_set_aabb', ticket: 'TT', loss_policy: null },
      },
    ],
  });
});

test('resources as text and JSON', async () => {
  expect((await geo('resource config g')).out).toMatch(
    /^Group: g\n {2}Meta Attributes: g-meta_attributes\n {4}priority=5\n {2}Resource: g1 \(class=ocf provider=pacemaker type=Dummy\)\n/,
  );
  const status = (await geo('resource')).out;
  expect(status).toContain('  * c\t(ocf:pacemaker:Dummy):\t Stopped (disabled)\n');
  expect(status).toContain('  * Clone Set: s2-clone [s2] (promotable):\n');
  const { primitives, clones, groups } = JSON.parse(
    (await geo('resource config --output-format json')).out,
  ) as Record<string, readonly { readonly id: string }[]>;
  expect([primitives?.length, clones?.length, groups?.length]).toEqual([7, 1, 1]);
  expect(await geo('resource config nosuch')).toMatchObject({ code: 1 });
  expect((await geo('config')).out).toMatch(
    /^Cluster Name: \nPacemaker Nodes:\n alpha beta\n\nResources:\n[^]*Resources Defaults:\n {2}Meta Attrs: rsc_defaults-meta_attributes\n {4}resource-stickiness=100\n[^]*Tags:\n both\n {3}a\n {3}b\n$/,
  );
});

/** As a shell takes it apart, as far as these lines need. */
const shellWords = (command: string): readonly string[] =>
  [...command.replaceAll('\\\n', ' ').matchAll(/'([^']*)'|(\S+)/g)].map(
    ([, quoted, plain]) => quoted ?? plain ?? '',
  );

test('the commands that are listed make the same again', async () => {
  const [resources, constraints] = [
    (await geo('resource config --output-format cmd')).out,
    (await geo('constraint --output-format cmd')).out,
  ];
  const section = (name: string): string => {
    const root = readXml(readFileSync(path(), 'utf8'));
    if (!root.ok) throw new Error(root.error.message);
    const configuration = childNamed(withoutFormatting(root.value), 'configuration');
    const found = configuration === null ? null : childNamed(configuration, name);
    return found === null ? '' : formatXml(found);
  };
  // As with pcs, enabling a resource leaves an empty set of meta attributes.
  const lines = (text: string): readonly string[] =>
    text
      .split('\n')
      .filter((line) => !/<meta_attributes .*\/>/.test(line))
      .toSorted();
  const before = ['resources', 'constraints'].map((name) => lines(section(name)));
  const empty = readFileSync(base, 'utf8').replace(/<resources>[^]*<\/resources>/, '<resources/>');
  writeFileSync(path(), empty);
  for (const command of `${resources}${constraints}`.trimEnd().split(/(?:;| &&)?\n(?=geo )/)) {
    const [program, ...words] = shellWords(command);
    expect(program).toBe('geo');
    expect((await runGeo(['-f', path(), ...words])).code, command).toBe(0);
  }
  const after = ['resources', 'constraints'].map((name) => lines(section(name)));
  const sameAttributes = (text: readonly string[]): readonly string[] =>
    text.map((line) =>
      line
        .split(/ (?=[\w-]+=")|(?=\/?>)/)
        .toSorted()
        .join(' '),
    );
  expect(after.map(sameAttributes)).toEqual(before.map(sameAttributes));
});
