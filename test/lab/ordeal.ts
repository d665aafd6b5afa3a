// Strikes a service with one fault after the other while a client writes, with a test for each.
//
// It plays each fault once, in the order of its table. With GEOBOOTH_SEED, it draws a random order with repeats.
// GEOBOOTH_FAULTS is the number of faults, or their names with semicolons between them. A failure prints that list, so
// that it can be repeated and reduced. A file has at most one ordeal, because the names must belong to its table.
import { expect, test } from 'vitest';
import { seededRandom } from '../../core/base/random.ts';
import { repaired, type Role, type Stage, type Step } from './faults.ts';
import { longestGapMs, twoWritersMs, type Write } from './writes.ts';

export interface Trial<S extends Stage = Stage> {
  /** The faults among them are repaired after the last step. */
  readonly steps: readonly Step<S>[];
  /** Where the service must run afterwards. The default is any site. */
  readonly endsAt?: Role<S>;
}

export type Trials<S extends Stage = Stage> = Readonly<Record<string, Trial<S>>>;

/** What the ordeal needs to know of a service. */
export interface Subject<S extends Stage = Stage> {
  /** Waits until the service is healthy, and would survive the next fault. */
  readonly settle: () => Promise<S>;
  /** The acknowledged commits that the holder lacks. */
  readonly lost: (stage: S) => Promise<readonly Write[]>;
  /** Logs and status, for the message of a failure. */
  readonly diagnose: () => Promise<string>;
}

export interface Ordeal<S extends Stage> {
  readonly trials: Trials<S>;
  /** Further ones that only a seed or GEOBOOTH_FAULTS selects, because another file plays them in the gate. */
  readonly searched?: Trials<S>;
  /** It is called in the tests, so `beforeAll` may build the lab. */
  readonly subject: () => Subject<S>;
  readonly timeoutMs?: number;
}

/** The names of the faults to play. */
export function orderOf(
  fixed: readonly string[],
  all: readonly string[],
  { GEOBOOTH_SEED: seed = '', GEOBOOTH_FAULTS: wanted = '' } = process.env,
): readonly string[] {
  if (!/^\d*$/.test(seed)) throw new Error(`GEOBOOTH_SEED must be a number, not "${seed}"`);
  if (!/^\d*$/.test(wanted)) {
    const names = wanted.split(';').map((name) => name.trim());
    const unknown = names.find((name) => !all.includes(name));
    if (unknown === undefined) return names;
    throw new Error(`GEOBOOTH_FAULTS has "${unknown}", which is not one of:\n${all.join('\n')}`);
  }
  const random = seededRandom(Number(seed));
  return Array.from({ length: wanted === '' ? fixed.length : Number(wanted) }, (_, index) =>
    seed === '' ? fixed[index % fixed.length] : all[random.nextU32() % all.length],
  );
}

/** Waits until the service is healthy. No commit may be lost, and no two servers may have written at once. */
export async function expectNoHarm<S extends Stage>(subject: Subject<S>): Promise<S> {
  const stage = await subject.settle();
  await stage.ledger.nextCommit([stage.lab.host(stage.holder).address]);
  expect(await subject.lost(stage), 'lost commits').toEqual([]);
  expect(twoWritersMs(stage.ledger.writes()), 'milliseconds with two writers').toBe(0);
  return stage;
}

/** Plays one trial, and returns the stage after it. */
export async function suffer<S extends Stage>(
  subject: Subject<S>,
  { steps, endsAt }: Trial<S>,
  known?: S,
): Promise<S> {
  try {
    const before = known ?? (await expectNoHarm(subject));
    await repaired(...steps)(before);
    const after = await expectNoHarm(subject);
    expect(endsAt?.(before) ?? before.sites, 'the sites that may hold it').toContain(after.holder);
    return after;
  } catch (cause) {
    // The end of a long run shows only the error, so it must say what the hosts knew.
    throw new Error(`${String(cause)}\n\n${await subject.diagnose().catch(String)}`, { cause });
  }
}

/** Declares the tests. After a failure, the rest are skipped, because the hosts are in an unknown state. */
export function playOrdeal<S extends Stage>(ordeal: Ordeal<S>): void {
  const all = { ...ordeal.searched, ...ordeal.trials };
  const order = orderOf(Object.keys(ordeal.trials), Object.keys(all));
  const limit = ordeal.timeoutMs === undefined ? {} : { timeout: ordeal.timeoutMs };
  let [stage, hasFailed]: [S | undefined, boolean] = [undefined, false];
  for (const [index, name] of order.entries()) {
    const title = `fault ${String(index + 1)}: ${name}`;
    test(title, limit, async ({ skip, onTestFailed }) => {
      skip(hasFailed, 'an earlier fault has failed');
      onTestFailed(() => {
        hasFailed = true;
        const names = order.slice(0, index + 1).join(';');
        const seed = process.env['GEOBOOTH_SEED'];
        console.log(
          `To repeat it: ${seed ? `GEOBOOTH_SEED=${seed} ` : ''}GEOBOOTH_FAULTS="${names}"`,
        );
      });
      console.log(title);
      const sinceMs = Date.now();
      stage = await suffer(ordeal.subject(), all[name], stage);
      const gapMs = longestGapMs(stage.ledger.writes(), sinceMs);
      console.log(`no commit for ${String(gapMs)} ms, healthy after ${Date.now() - sinceMs} ms`);
    });
  }
}
