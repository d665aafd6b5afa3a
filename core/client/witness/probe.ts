/**
 * Tests whether a store keeps the rules for conditional writes, on an object beside that of the witness. Several servers accept
 * the conditions and ignore them, some only when writes race. A probe can show that a store is unsafe, but not that it is safe.
 *
 * Every write has content of its own, and only a success that must not happen counts against the store. So several hosts can
 * probe the same object at the same time.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { err, ok, type Result } from '../../base/problem.ts';
import type { WitnessTrouble } from '../../ring/witness/store.ts';
import { PATIENT_MS, type ObjectStore, type StoreFailure } from './object-store.ts';

export const PROBE_SUFFIX = '.probe';
const RACES = 20;
/** For commands that must answer soon, in a store that has passed the whole probe. A race can take SeaweedFS 8 s. */
export const FEW_RACES = 2;
const WRITERS = 4;
/** Rounds that prove nothing, because the store is busy or another probe has written first. */
const IDLE_ROUNDS_MAX = 60;
/** Some stores allow one write of an object in each second. */
const BUSY_MS = 1100;
const BUSY_TRIES = 5;
const UNKNOWN_VERSION = '"00000000000000000000000000000000"';

export const refusesRightVersion: WitnessTrouble = {
  code: 'witness-unreachable',
  message: 'the store refuses a conditional write although its ETag is right',
};

const unsafe = (what: string): WitnessTrouble => ({
  code: 'witness-unsafe',
  message: `the store ${what}, so two sites could both get its vote`,
});

/** null: the store has passed. Only the code `witness-unsafe` says that it has broken a rule. */
export async function probeStore(
  store: ObjectStore,
  count = RACES,
): Promise<WitnessTrouble | null> {
  const created = await write(store, null);
  // A refusal alone does not prove that the object exists, because S3 also refuses writes that race.
  const found = created.ok ? await readVersion(store) : created;
  if (!found.ok) return found.error;
  return (
    (await mustFail(write(store, null), 'created an object that exists (If-None-Match)')) ??
    (await mustFail(
      write(store, UNKNOWN_VERSION),
      'accepted a write with a wrong ETag (If-Match)',
    )) ??
    (await writeToMissingObject(store)) ??
    races(store, count)
  );
}

type Written = Result<string | null, StoreFailure>;

const writeOnce = (store: ObjectStore, version: string | null, suffix = PROBE_SUFFIX) =>
  store.put({ suffix, text: `"${randomUUID()}"\n`, version, limitMs: PATIENT_MS });

async function write(
  store: ObjectStore,
  version: string | null,
  suffix?: string,
): Promise<Written> {
  for (let tries = 1; ; tries += 1) {
    const written = await writeOnce(store, version, suffix);
    if (written.ok || written.error.isBusy !== true || tries === BUSY_TRIES) return written;
    await pause(BUSY_MS);
  }
}

async function mustFail(writing: Promise<Written>, what: string): Promise<WitnessTrouble | null> {
  const written = await writing;
  if (!written.ok) return written.error;
  return written.value === null ? null : unsafe(what);
}

/** A late write must not bring back an object that was deleted. S3 refuses it with 404, or with 403 to a user who may not list. */
async function writeToMissingObject(store: ObjectStore): Promise<WitnessTrouble | null> {
  const writing = write(store, UNKNOWN_VERSION, `${PROBE_SUFFIX}-${randomUUID()}`);
  const found = await mustFail(writing, 'accepted a write with If-Match to a missing object');
  return found?.code === 'witness-deleted' || found?.code === 'witness-denied' ? null : found;
}

async function races(store: ObjectStore, count: number): Promise<WitnessTrouble | null> {
  const replaced = new Set<string>();
  for (let round = 0; replaced.size < count; round += 1) {
    if (round - replaced.size > IDLE_ROUNDS_MAX)
      return { code: 'witness-unreachable', message: 'the store was too busy for the probe' };
    const before = await readVersion(store);
    if (!before.ok) return before.error;
    if (replaced.has(before.value)) return unsafe('showed an old version after a write');
    const won = await race(store, before.value);
    if (!won.ok) return won.error;
    if (won.value) replaced.add(before.value);
  }
  const [first = null] = replaced;
  return mustFail(write(store, first), 'accepted a write with an outdated ETag (If-Match)');
}

async function readVersion(store: ObjectStore): Promise<Result<string, WitnessTrouble>> {
  const read = await store.get({ suffix: PROBE_SUFFIX, known: null, limitMs: PATIENT_MS });
  return read.ok ? ok(read.value?.version ?? '') : read;
}

/** False: none of these writers has won. */
async function race(store: ObjectStore, version: string): Promise<Result<boolean, WitnessTrouble>> {
  const all = await Promise.all(Array.from({ length: WRITERS }, () => writeOnce(store, version)));
  const winners = all.filter((one) => one.ok && one.value !== null).length;
  if (winners > 1)
    return err(unsafe(`accepted ${String(winners)} simultaneous writes with the same ETag`));
  if (winners === 1) return ok(true);
  const [failure] = all.flatMap((one) => (one.ok || one.error.isBusy === true ? [] : one.error));
  if (failure !== undefined) return err(failure);
  // Racing writes may all be refused, but not a single one, unless another probe has written meanwhile.
  const alone = await write(store, version);
  if (!alone.ok) return alone;
  if (alone.value !== null) return ok(true);
  const now = await readVersion(store);
  if (!now.ok) return now;
  return now.value === version ? err(refusesRightVersion) : ok(false);
}
