// Pacemaker's own regression suite: every case, its plan and the state after it, compared by the
// suite's own comparator. The data are not part of this repository.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, test } from 'vitest';
import { executionEpochSOf, readCib } from '../../../../core/cluster/cib/read/read.ts';
import { epochSOf } from '../../../../core/cluster/cib/date-expression.ts';
import { simulate, type Simulation } from '../../../../core/cluster/scheduler/result/simulation.ts';
import { readXml } from '../../../../core/cluster/xml/read.ts';

const folder = join(import.meta.dirname, '../../../../../shared/conformance/scheduler');
const isHere = existsSync(folder);
const skipped = isHere ? '' : ' (skipped: the conformance data are not here)';

interface Case {
  readonly case: string;
  readonly tier: string | number;
  readonly time?: string;
}

type Differences = Readonly<Record<string, readonly string[]>>;
type Compare = (expected: unknown, actual: unknown, options: object) => Differences;

const read = (path: string): string => readFileSync(join(folder, path), 'utf8');

const cases: readonly Case[] = isHere
  ? (JSON.parse(read('index.json')) as { readonly cases: readonly Case[] }).cases
  : [];

const comparator: Promise<Compare> = isHere
  ? import(pathToFileURL(join(folder, 'compare.mjs')).href).then(
      (module: { readonly compareResults: Compare }) => module.compareResults,
    )
  : Promise.resolve(() => ({}));

function simulationOf({ case: name, time }: Case): Simulation {
  const document = readXml(read(`xml/${name}.xml`), name);
  if (!document.ok) throw new Error(document.error.message);
  const at = time === undefined ? null : epochSOf(time);
  const moment = { nowEpochS: at ?? executionEpochSOf(document.value) ?? 1_795_000_000 };
  return simulate(readCib(document.value, moment).cib, moment);
}

/** What differs in the plan and in the state after it; empty when nothing does. */
async function differencesOf(one: Case): Promise<Differences> {
  const compare = await comparator;
  return compare(JSON.parse(read(`expected/${one.case}.json`)), simulationOf(one), {
    parts: ['actions', 'revised'],
  });
}

describe.skipIf(!isHere)(`the scheduler decides as Pacemaker does${skipped}`, () => {
  test.each(cases.map((one) => [String(one.tier), one.case, one] as const))(
    'tier %s: %s',
    async (_tier, _name, one) => {
      expect(await differencesOf(one)).toEqual({});
    },
  );

  test('each change says why', { timeout: 240_000 }, () => {
    const silent = cases.flatMap((one) =>
      simulationOf(one)
        .actions.filter((change) => change.action !== 'Fence' && change.why.length === 0)
        .map(({ action }) => `${one.case}: ${action}`),
    );
    expect(silent).toEqual([]);
  });
});
