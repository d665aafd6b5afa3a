/** Probes a store and creates the object of a new witness in it. Only this command does that, never a daemon. */
import { randomInt } from 'node:crypto';
import { instantOf } from '../../base/instant.ts';
import { parseJsonObject } from '../../base/json.ts';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { problemOf } from '../../client/witness/install.ts';
import { PATIENT_MS } from '../../client/witness/object-store.ts';
import { withStore } from '../../client/witness/open-store.ts';
import { probeStore, refusesRightVersion } from '../../client/witness/probe.ts';
import type { WitnessSettings } from '../../client/witness/settings.ts';
import type { RingMember } from '../../ring/config/model.ts';
import { isWitnessAddress, witnessAddress } from '../../ring/config/witness-address.ts';
import { isSameList } from '../../ring/member/member-list.ts';
import {
  firstMemory,
  memoryText,
  readMemory,
  type WitnessMemory,
} from '../../ring/witness/memory.ts';

export const newWitnessAddress = (): string =>
  witnessAddress(Array.from({ length: 4 }, () => randomInt(0x1_0000)));

/** The result says whether the store wants its ETags in quotes. */
export async function checkStore(
  settings: WitnessSettings,
  races?: number,
): Promise<Result<boolean, Problem>> {
  const trouble = await withStore(settings, (store) => probeStore(store, races));
  if (trouble === refusesRightVersion && settings.quotesVersions)
    return checkStore({ ...settings, quotesVersions: false }, races);
  if (trouble === null) return ok(settings.quotesVersions);
  const advice = trouble.code === 'witness-unsafe' ? '; use another store, or a later version' : '';
  return err(problem(trouble.code, `${trouble.message}${advice}`));
}

/** The witness that the object belongs to; null: there is no object. */
export async function existingWitness(
  settings: WitnessSettings,
): Promise<Result<WitnessMemory | null, Problem>> {
  const read = await withStore(settings, (store) =>
    store.get({ known: null, limitMs: PATIENT_MS }),
  );
  // To a user who may not list the bucket, S3 denies a missing object. The probe shows whether the credentials work.
  const isMissing = !read.ok && ['witness-deleted', 'witness-denied'].includes(read.error.code);
  if (!read.ok || read.value === null)
    return read.ok || isMissing ? ok(null) : err(problemOf(read.error));
  const { witness } = parseJsonObject(read.value.text);
  if (typeof witness !== 'string' || !isWitnessAddress(witness)) return err(keyInUse(settings));
  const memory = readMemory(read.value, { witness, answeredAt: instantOf(0), known: null });
  return memory.ok ? memory : err(keyInUse(settings));
}

/** An earlier run of the same command has created it, and no site has used it. */
export const isUnused = (
  { serial, members }: WitnessMemory,
  list: readonly RingMember[],
): boolean => serial === 1 && isSameList(members.value.lists.present, list);

export const keyInUse = ({ url }: WitnessSettings): Problem =>
  problem('witness-exists', `the object ${url} exists already: choose another name for the object`);

/** null: it was created. */
export async function createObject(
  settings: WitnessSettings,
  witness: string,
  members: readonly RingMember[],
): Promise<Problem | null> {
  const text = memoryText(firstMemory({ witness, location: settings.url }, members));
  const request = { text, version: null, limitMs: PATIENT_MS };
  const written = await withStore(settings, (store) => store.put(request));
  if (!written.ok) return problemOf(written.error);
  return written.value === null ? keyInUse(settings) : null;
}
