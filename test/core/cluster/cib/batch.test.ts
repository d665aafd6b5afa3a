import { expect, test } from 'vitest';
import { cibWith, MEMBERS, planned, wanted } from '../../apply/described.ts';
import { writeXml } from '../../../../core/cluster/xml/element.ts';

const plan = (root, ...resources) =>
  planned(
    root,
    wanted(
      `${MEMBERS}tickets: { web: { resources: [${resources.map((one) => `{ agent: "ocf:geobooth:dummy", after: [], ${one} }`).join()}] } }`,
    ),
  );
const other = (id) => `<primitive id="${id}" class="ocf" provider="geobooth" type="dummy"/>`;

test('an edit of one resource avoids the ids of all others, and keeps comments', () => {
  const rest = `<!-- mine -->${other('ticket-web-a')}${other('ticket-web-a-1')}`;
  const { next, problems } = plan(cibWith(rest), 'name: a');
  expect(problems).toEqual([]);
  expect(writeXml(next)).toContain(`<resources>${rest}<primitive id="a"`);
  expect(writeXml(next)).toContain('rsc="a" id="ticket-web-a-2"');
});

test('a name that an earlier edit has taken as an id is refused', () => {
  expect(plan(cibWith(), 'name: a', 'name: ticket-web-a').problems).toMatchObject([
    { code: 'edit-id' },
  ]);
});

test('a unique parameter is compared with resources that are not next to it', () => {
  const [a, c] = ['a', 'c'].map((name) => `name: ${name}, parameters: { state: /run/x }`);
  const refusal = [{ code: 'edit-duplicate', message: expect.stringContaining('"a"') }];
  expect(plan(cibWith(), a, 'name: b', c).problems).toMatchObject(refusal);
  expect(plan(plan(cibWith(), a).next, a, 'name: b', c).problems).toMatchObject(refusal);
});
