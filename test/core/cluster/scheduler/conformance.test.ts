// Pacemaker's own regression suite: every case, its plan and the state after it, compared by the
// suite's own comparator. The data are not part of this repository.
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { executionEpochSOf, readCib } from '../../../../core/cluster/cib/read/read.ts';
import { epochSOf } from '../../../../core/cluster/cib/date-expression.ts';
import { simulate, type Simulation } from '../../../../core/cluster/scheduler/result/simulation.ts';
import { readXml } from '../../../../core/cluster/xml/read.ts';
import { hasPacemakerPlans } from '../../../support/machine.ts';
import { casePath, readCaseFile } from '../../../support/pacemaker-cases.ts';
import { describeWith } from '../../../support/requirements.ts';

interface Case {
  readonly case: string;
  readonly tier: string | number;
  readonly time?: string;
}

type Differences = Readonly<Record<string, readonly string[]>>;
type Compare = (expected: unknown, actual: unknown, options: object) => Differences;

const cases: readonly Case[] = !hasPacemakerPlans
  ? []
  : (JSON.parse(readCaseFile('index.json')) as { readonly cases: readonly Case[] }).cases;

function simulationOf({ case: name, time }: Case): Simulation {
  const document = readXml(readCaseFile(`xml/${name}.xml`), name);
  if (!document.ok) throw new Error(document.error.message);
  const at = time === undefined ? null : epochSOf(time);
  const moment = { nowEpochS: at ?? executionEpochSOf(document.value) ?? 1_795_000_000 };
  return simulate(readCib(document.value, moment).cib, moment);
}

/** What differs in the plan and in the state after it; empty when nothing does. */
async function differencesOf(one: Case): Promise<Differences> {
  const comparator = pathToFileURL(casePath('compare.mjs')).href;
  const { compareResults } = (await import(comparator)) as { readonly compareResults: Compare };
  return compareResults(JSON.parse(readCaseFile(`expected/${one.case}.json`)), simulationOf(one), {
    parts: ['actions', 'revised'],
  });
}

describeWith(['pacemaker-plans'], 'the scheduler decides as Pacemaker does', () => {
  test.each(cases.map((one) => [String(one.tier), one.case, one] as const))(
    'tier %s: %s',
    async (_tier, _name, one) => {
      expect(await differencesOf(one)).toEqual({});
    },
  );

  test('every planned action has a reason', () => {
    expect(cases).not.toEqual([]);
    const silent = cases.flatMap((one) =>
      simulationOf(one)
        .actions.filter((change) => change.action !== 'Fence' && change.why.length === 0)
        .map(({ action }) => `${one.case}: ${action}`),
    );
    expect(silent).toEqual([]);
  });
});
