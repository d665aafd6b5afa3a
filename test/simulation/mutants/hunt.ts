/** Builds a mutant and hunts it in a thread of its own. */
import { Worker } from 'node:worker_threads';
import type { Builder } from './build-mutant.ts';
import type { Catches, Hunt } from './hunt-worker.ts';
import { editsOf, type Mutant } from './mutant.ts';

export interface HuntReport {
  readonly mutant: Mutant;
  /** What it was to be caught by. */
  readonly hunt: Hunt;
  readonly tookMs: number;
  /** null: it could not be run, which is no catch; `failure` says why. */
  readonly catches: Catches | null;
  readonly failure: string | null;
}

/** A mutant that makes a run endless is stopped, and counts as not caught. */
const LONGEST_MS = 600_000;
/** There may be many more seeds than it states, and some mutants keep a ring busy. */
const LONGEST_UP_TO_MS = 1_200_000;

export interface HuntPlaces {
  readonly builder: Builder;
  readonly isTraced: boolean;
  /** As in the options. */
  readonly upTo: number | null;
}

export async function huntMutant(mutant: Mutant, places: HuntPlaces): Promise<HuntReport> {
  const startedAtMs = performance.now();
  const hunt = huntOf(mutant, places);
  const report = (catches: Catches | null, failure: string | null): HuntReport => ({
    mutant,
    hunt,
    tookMs: performance.now() - startedAtMs,
    catches,
    failure,
  });
  try {
    const program = await places.builder.build(editsOf(mutant));
    const longestMs = hunt.areAllRun ? LONGEST_UP_TO_MS : LONGEST_MS;
    const catches = await runHunt(program, hunt, longestMs);
    // A daemon that falls over is seen by anybody: that shows nothing of the rule.
    const text = catches.first?.violation.text ?? '';
    return text.includes(' crashed: ') ? report(null, text) : report(catches, null);
  } catch (thrown) {
    return report(null, thrown instanceof Error ? thrown.message : String(thrown));
  }
}

const huntOf = (mutant: Mutant, { isTraced, upTo }: HuntPlaces): Hunt => ({
  scenarios: mutant.scenarios ?? [],
  theme: mutant.theme ?? null,
  seeds: mutant.seeds === undefined ? 0 : (upTo ?? mutant.seeds),
  firstSeed: mutant.firstSeed ?? 0,
  search: mutant.search ?? null,
  areAllRun: upTo !== null,
  checkers: mutant.checkers ?? null,
  claim: mutant.claim ?? null,
  isTraced,
});

function runHunt(program: string, hunt: Hunt, longestMs: number): Promise<Catches> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(program, { eval: true });
    const tooLong = setTimeout(() => {
      end(() => {
        reject(new Error(`not done within ${String(longestMs / 1000)} s`));
      });
    }, longestMs);
    const end = (settle: () => void): void => {
      clearTimeout(tooLong);
      void worker.terminate().then(settle);
    };
    worker.on('message', (catches: Catches) => {
      end(() => {
        resolve(catches);
      });
    });
    worker.on('error', (thrown) => {
      end(() => {
        reject(thrown instanceof Error ? thrown : new Error(String(thrown)));
      });
    });
    worker.postMessage(hunt);
  });
}
