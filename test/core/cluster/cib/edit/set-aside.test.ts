import { expect, test } from 'vitest';
import { putBack, setAside } from '../../../../../core/cluster/cib/edit/set-aside.ts';
import { writeXml } from '../../../../../core/cluster/xml/element.ts';
import { readXml } from '../../../../../core/cluster/xml/read.ts';

const cib = (resources: string, constraints: string) =>
  readXml(
    `<cib><configuration><resources>${resources}</resources><constraints>${constraints}</constraints></configuration></cib>`,
  ).value;
const clone = (note: string) =>
  `<clone id="db-clone"><primitive id="db" description="${note}"/></clone>`;
const ticket = (policy: string) => `<rsc_ticket id="t" rsc="db-clone" loss-policy="${policy}"/>`;
const order = (then: string) => `<rsc_order id="o-${then}" first="db-clone" then="${then}"/>`;
const [app, gone] = ['<primitive id="app"/>', '<primitive id="gone"/>'];

test('a resource returns with its constraints, except those on a resource that was deleted since', () => {
  const other = '<rsc_ticket id="other" rsc="app"/>';
  const before = cib(
    clone('old') + app + gone,
    ticket('fence') + other + order('app') + order('gone'),
  );
  const now = cib(clone('new') + app, ticket('demote'));
  expect(writeXml(putBack(now, setAside(before, 'db-clone')))).toBe(
    writeXml(cib(clone('old') + app, ticket('fence') + order('app'))),
  );
  expect(setAside(now, 'gone')).toBeNull();
});
