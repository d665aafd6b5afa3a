// Constraints between many resources must not overflow the stack of the scheduler.
import { expect, test } from 'vitest';
import { readCib } from '../../../../../core/cluster/cib/read/read.ts';
import { simulate } from '../../../../../core/cluster/scheduler/result/simulation.ts';
import { cibDocument } from '../../../../core/cluster/cib/cib-text.ts';

const numbers = (from: number, to: number): readonly number[] =>
  Array.from({ length: to - from }, (_, index) => from + index);

const setText = (id: string, members: readonly number[]): string =>
  `<resource_set id="${id}" sequential="false">${members.map((one) => `<resource_ref id="r${one}"/>`).join('')}</resource_set>`;

test.each([
  [
    'an order of 400 resources before 400 others',
    800,
    `<rsc_order id="o">${setText('a', numbers(0, 400))}${setText('b', numbers(400, 800))}</rsc_order>`,
  ],
  [
    'a chain of 2,000 colocations',
    2000,
    numbers(1, 2000)
      .map(
        (one) =>
          `<rsc_colocation id="c${one}" rsc="r${one - 1}" with-rsc="r${one}" score="INFINITY"/>`,
      )
      .join(''),
  ],
])('%s is planned', (_, count, constraints) => {
  const resources = numbers(0, count)
    .map((one) => `<primitive id="r${one}" class="ocf" provider="pacemaker" type="Dummy"/>`)
    .join('');
  const health = 'in_ccm="true" crmd="online" join="member" expected="member"';
  const status = `<node_state id="1" uname="alpha" ${health}/>`;
  const { cib } = readCib(cibDocument({ resources, constraints, status }));
  const { actions } = simulate({ ...cib, hasQuorum: true }, { nowEpochS: 1001 });
  expect(actions.filter(({ action }) => action === 'Start')).toHaveLength(count);
});
