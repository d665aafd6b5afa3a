/** Enumerates the addition of a witness, and shows that the enumeration of it and of the changes of a database can fail. */
import { expect, test } from 'vitest';
import { enumerate, faults } from '../simulation/changes/database-changes.ts';
import { loadMutant } from '../simulation/mutants/build-mutant.ts';

test.each(['witness add', 'witness add, repeated'])(
  '%s is safe between any two steps',
  async (name) => {
    const { violation, trials } = await enumerate(name);
    expect(violation).toBeNull();
    expect(trials).toBeGreaterThanOrEqual(faults.length);
  },
);

const [ORDERS, WITNESS] = [
  'site/data/postgres/operations/plan-keeper-orders.ts',
  'core/operations/witness/plan-witness.ts',
];

test.each([
  {
    name: 'settings without an undo',
    file: ORDERS,
    find: 'written !== undefined',
    replace: 'false',
    operation: 'postgres config',
    fault: 'the holder dies',
    finds: 'different settings',
  },
  {
    name: 'settings without an expected state',
    file: ORDERS,
    find: '{ expected: written }',
    replace: '{}',
    operation: 'postgres config',
    fault: 'a second operation runs',
    finds: 'different settings',
  },
  {
    name: 'a restart without an expected role',
    file: ORDERS,
    find: ', expectsPrimary: site === holder',
    replace: '',
    operation: 'postgres restart',
    fault: 'the holder dies, and the standby takes over',
    finds: 'has restarted the primary',
  },
  {
    name: 'a restart of the primary first',
    file: ORDERS,
    find: '...standbys.map(',
    replace: '...[primary, ...standbys].map(',
    operation: 'postgres restart',
    fault: 'Ctrl-C',
    finds: 'before its standby',
  },
  {
    name: 'poolers without an expected version',
    file: ORDERS,
    find: ', expectedVersion: Math.max(...versions)',
    replace: '',
    operation: 'postgres pooler add',
    fault: 'a second operation runs',
    finds: 'not complete',
  },
  {
    name: 'a witness that is a member before the sites have its settings',
    file: WITNESS,
    find: '...concurrently(stores),',
    replace: "{ action: { kind: 'change-members' } }, ...concurrently(stores),",
    operation: 'witness add',
    fault: 'the command is killed',
    finds: 'cannot reach a witness',
  },
  {
    name: 'an undo that takes the settings of a voting witness',
    file: WITNESS,
    find: 'isCreated ? {} :',
    replace: 'false ? {} :',
    operation: 'witness add, repeated',
    fault: 'the standby dies',
    finds: 'cannot reach a witness',
  },
  {
    name: 'a removal that begins with this host',
    file: WITNESS,
    find: 'Number(a === self) - Number(b === self)',
    replace: 'Number(b === self) - Number(a === self)',
    operation: 'witness remove, after the change of the members',
    fault: 'the command is killed',
    finds: 'not complete',
  },
])('the enumeration finds $name', async ({ operation, fault, finds, ...mutant }) => {
  const mutated = await loadMutant('test/simulation/changes/database-changes.ts', mutant);
  expect((await mutated.enumerate(operation, [fault])).violation).toContain(finds);
});
