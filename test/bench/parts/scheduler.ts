// How long a decision takes: CIBs drawn at random and a large one, by us and by Pacemaker's own
// scheduler, which `crm_simulate --profile` runs again and again in one process.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readCib } from '../../../core/cluster/cib/read/read.ts';
import { decide, readRun } from '../../../core/cluster/scheduler/plan-cluster.ts';
import { readXml } from '../../../core/cluster/xml/read.ts';
import { randomCib } from '../../interop/random-cib/document.ts';
import { unmetRequirements } from '../../support/machine.ts';
import { runCommand } from '../../support/run-command.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';
import { compareMedians } from '../measure.ts';
import type { Part } from '../part.ts';
import { largeCib } from './large-cib.ts';

const NOW_EPOCH_S = 1_700_000_100;
const RANDOM_CIBS = 100;

export const schedulerPart: Part = {
  name: 'scheduler',
  title: 'Decisions of the scheduler, by one processor',
  needs: [],
  limitSecs: { full: 300, quick: 60 },
  run: async ({ isQuick, report, onEnd }) => {
    const folder = await makeTemporaryDirectory('bench-scheduler');
    onEnd(folder.remove);
    const rounds = isQuick ? 3 : 8;
    const small = Array.from({ length: RANDOM_CIBS }, (_, seed) => randomCib(seed));
    const sets = [
      { what: 'a random CIB', name: 'random', documents: small, repeats: isQuick ? 5 : 20 },
      {
        what: '1,000 primitives on 16 nodes, to be started',
        name: 'large',
        documents: [largeCib({ constraints: false })],
        repeats: isQuick ? 0 : 1,
      },
      {
        what: 'the same with 600 constraints',
        name: 'constrained',
        documents: [largeCib({ constraints: true })],
        repeats: isQuick ? 0 : 1,
      },
    ];
    for (const { what, name, documents, repeats } of sets) {
      const theirs = await pacemakerTimes({ folder: join(folder.path, name), documents, repeats });
      const reference = { what: 'crm_simulate --profile', samples: theirs };
      const read = documents.map((text) => timesOf(() => readText(text), rounds));
      const decided = documents.map((text) => decisionTimes(text, rounds));
      const perCib = (times: readonly (readonly number[])[]): readonly number[] =>
        times.map((one) => Math.min(...one));
      report(
        compareMedians({
          what: `${what}: decision`,
          unit: 'ms',
          geobooth: perCib(decided),
          reference,
        }),
        compareMedians({ what: `${what}: reading it`, unit: 'ms', geobooth: perCib(read) }),
      );
    }
  },
};

function readText(text: string): ReturnType<typeof readCib> {
  const root = readXml(text);
  if (!root.ok) throw new Error(root.error.message);
  return readCib(root.value, { nowEpochS: NOW_EPOCH_S });
}

function decisionTimes(text: string, rounds: number): readonly number[] {
  const { cib } = readText(text);
  return timesOf(() => decide(readRun(cib, { nowEpochS: NOW_EPOCH_S })), rounds);
}

function timesOf(run: () => unknown, rounds: number): readonly number[] {
  return Array.from({ length: rounds }, () => {
    const beganAt = performance.now();
    run();
    return performance.now() - beganAt;
  });
}

interface Profile {
  readonly folder: string;
  readonly documents: readonly string[];
  /** Beyond the first; 1: just one run in all, 0: none. */
  readonly repeats: number;
}

/**
 * Milliseconds a CIB, from the difference of many repetitions to one, which is start and reading;
 * of one that takes seconds these do not matter. Empty where it is not to be measured.
 */
async function pacemakerTimes({ folder, documents, repeats }: Profile): Promise<readonly number[]> {
  if (repeats === 0 || unmetRequirements(['crm-simulate']).length > 0) return [];
  await mkdir(folder);
  await Promise.all(
    documents.map((text, index) => writeFile(join(folder, `${String(index)}.xml`), text)),
  );
  const timeOf = async (times: number): Promise<number> => {
    const args = ['--profile', folder, '-N', String(times)];
    const { code, elapsedMs } = await runCommand('crm_simulate', args, { timeoutMs: 120_000 });
    if (code !== 0) throw new Error(`crm_simulate --profile ended with ${String(code)}`);
    return elapsedMs;
  };
  const once = await timeOf(1);
  if (repeats === 1) return [once / documents.length];
  const often = await timeOf(1 + repeats);
  return [(often - once) / repeats / documents.length];
}
