/** Runs seeds in worker threads of this very program, each one seed at a time. */
import { isMainThread, parentPort, Worker } from 'node:worker_threads';
import type { Violation } from '../checkers/checker.ts';
import { type Excused, runPlan } from '../run-seed.ts';
import { planOfSeed, type ThemedSeed } from '../themed-seed.ts';

/** What comes back of a seed. */
export interface SeedReport {
  readonly of: ThemedSeed;
  readonly violations: readonly Violation[];
  readonly counts: Readonly<Record<string, number>>;
  readonly excused: Excused;
  readonly simulatedMs: number;
}

export interface Crew {
  /** Runs seeds as `next` gives them, until it gives none; resolves when all are done. */
  readonly run: (
    next: () => ThemedSeed | null,
    onDone: (report: SeedReport) => void,
  ) => Promise<void>;
}

export const isCrewMember = !isMainThread;

/** The life of a worker: a seed comes in, its report goes out. */
export function serveCrew(): void {
  const port = parentPort;
  if (port === null) return;
  port.on('message', (of: ThemedSeed) => {
    void reportOf(of).then((report) => {
      port.postMessage(report);
    });
  });
}

async function reportOf(of: ThemedSeed): Promise<SeedReport> {
  const { violations, counts, excused, simulatedMs } = await runPlan(planOfSeed(of));
  return { of, violations, counts, excused, simulatedMs };
}

export const createCrew = (program: string, jobs: number): Crew => ({
  run: async (next, onDone) => {
    await Promise.all(Array.from({ length: jobs }, () => work(new Worker(program), next, onDone)));
  },
});

function work(
  worker: Worker,
  next: () => ThemedSeed | null,
  onDone: (report: SeedReport) => void,
): Promise<void> {
  return new Promise<void>((resolve, reject) => {
    let seed: ThemedSeed | null = null;
    const giveNext = (): void => {
      seed = next();
      if (seed === null) void worker.terminate().then(() => resolve());
      else worker.postMessage(seed);
    };
    worker.on('message', (report: SeedReport) => {
      onDone(report);
      giveNext();
    });
    worker.on('error', (cause) =>
      reject(new Error(`failed at ${JSON.stringify(seed)}`, { cause })),
    );
    giveNext();
  });
}
