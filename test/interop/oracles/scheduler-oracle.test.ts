// Runs random CIBs through geobooth's scheduler and the installed Pacemaker, and compares the actions and the
// resulting state.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { noHurry, runCommand } from '../../support/run-command.ts';
import { type Decision, decidedByPacemaker, decidedByUs } from '../decisions.ts';
import { clusterAtWork } from '../random-cib/at-work.ts';
import {
  withMigration,
  withUnfencing,
  withUtilization,
  withoutFenceDevice,
} from '../random-cib/capacity.ts';
import { randomCib } from '../random-cib/document.ts';
import { withGuests } from '../random-cib/guests.ts';
import { folderForAllTests } from '../../support/test-folder.ts';

/** Few enough for the time limit of a test on a busy machine. */
const PART = 10;

/** Seeds of clusters that were once decided otherwise; they come first. */
const AT_WORK = [11, 12, 44, 45, 57, 91, 118, 128, 153, 172, 197, 211, 217, 241, 326, 339, 395];

interface Kind {
  readonly what: string;
  readonly textOf: (seed: number) => string;
  readonly seeds: number;
  /** Decided in another way than 2.1.5 does. A seed that is decided alike one day has to be taken out. */
  readonly different: readonly number[];
  /** The XML of `crm_simulate` tells of connections to guest nodes as no status does. */
  readonly isOnlyChanges?: boolean;
}

const kinds: readonly Kind[] = [
  { what: 'general configurations', textOf: randomCib, seeds: 120, different: [] },
  {
    what: 'nodes with limited capacity',
    textOf: (seed) => withUtilization(randomCib(seed), seed),
    seeds: 60,
    different: [],
  },
  {
    what: 'resources that may be migrated',
    textOf: (seed) => withMigration(randomCib(seed)),
    seeds: 60,
    different: [],
  },
  {
    what: 'nodes that need unfencing',
    textOf: (seed) => withUnfencing(randomCib(seed), seed),
    seeds: 60,
    different: [],
  },
  {
    what: 'guest and remote nodes',
    textOf: (seed) => withGuests(randomCib(seed), seed),
    seeds: 60,
    different: [23],
    isOnlyChanges: true,
  },
  {
    what: 'fencing without a device',
    textOf: (seed) => withoutFenceDevice(randomCib(seed)),
    seeds: 80,
    different: [],
  },
  {
    what: 'running clusters with bundles, guests and remote nodes',
    textOf: (index) => clusterAtWork(AT_WORK[index] ?? index),
    seeds: 30,
    // A colocation with the promoted role of a bundle, of which `geo simulate` warns.
    different: [19],
    isOnlyChanges: true,
  },
];

const parts = kinds.flatMap((kind) =>
  Array.from({ length: kind.seeds / PART }, (_, index) => [kind.what, index * PART, kind] as const),
);

describeWith(['crm-simulate'], 'Pacemaker and geobooth', () => {
  const folder = folderForAllTests('oracle');

  it.each(parts)('make the same decisions for %s: ten seeds from %i', async (_, from, kind) => {
    let compared = 0;
    for (let seed = from; seed < from + PART; seed += 1) {
      const text = kind.textOf(seed);
      const theirs = await askPacemaker(text, join(folder.path, 'cib.xml'), folder.path);
      if (theirs === null) continue;
      compared += 1;
      const [ours, expected] = [decidedByUs(text), theirs].map((one) => ({
        seed,
        changes: one.changes,
        revised: kind.isOnlyChanges === true ? [] : one.revised,
      }));
      if (kind.different.includes(seed)) expect(ours).not.toEqual(expected);
      else expect(ours).toEqual(expected);
    }
    expect(compared).toBeGreaterThan(5);
  });
});

/** Null where Pacemaker itself finds no way, as with orders that lead in a circle. */
async function askPacemaker(text: string, path: string, folder: string): Promise<Decision | null> {
  writeFileSync(path, text);
  const { code, stdout } = await runCommand(
    'crm_simulate',
    ['-x', path, '-S', '--output-as=xml', '-t', '2023-11-14T22:15:00Z'],
    { ...noHurry, env: { ...process.env, CIB_shadow_dir: folder } },
  );
  return code === 0 ? decidedByPacemaker(text, stdout) : null;
}
