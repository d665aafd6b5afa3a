/** Stores the settings of a witness on this host, after checking that they lead to its object. */
import { instantOf } from '../../base/instant.ts';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { isWitnessAddress } from '../../ring/config/witness-address.ts';
import { readMemory } from '../../ring/witness/memory.ts';
import type { WitnessTrouble } from '../../ring/witness/store.ts';
import { PATIENT_MS } from './object-store.ts';
import { withStore } from './open-store.ts';
import type { Profile } from './profiles.ts';
import {
  readWitnessFile,
  settingsHere,
  witnessFilePath,
  writeWitnessFile,
} from './settings-file.ts';
import type { WitnessSettings } from './settings.ts';

export const problemOf = ({ code, message }: WitnessTrouble): Problem => problem(code, message);

/** `profile` null: forget the witness. */
export async function installWitness(
  configPath: string,
  address: string,
  profile: Profile | null,
): Promise<Result<null, Problem>> {
  if (!isWitnessAddress(address))
    return err(problem('witness-unset', 'the address of a witness must begin with 100::'));
  const path = witnessFilePath(configPath);
  if (profile !== null) {
    const settings = settingsHere(path, profile);
    if (!settings.ok) return err(problem('witness-unset', settings.error));
    const trouble = await troubleWithObject(settings.value, address);
    if (trouble !== null) return err(problemOf(trouble));
  }
  // A file that cannot be used is replaced, because that is how an operator repairs it.
  const before = readWitnessFile(path);
  const profiles = new Map(before.ok ? before.value : []);
  if (profile === null) profiles.delete(address);
  else profiles.set(address, profile);
  const written = await writeWitnessFile(path, profiles);
  return written.ok ? ok(null) : written;
}

/** null: the object exists, and is that of this witness. */
export async function troubleWithObject(
  settings: WitnessSettings,
  witness: string,
): Promise<WitnessTrouble | null> {
  const read = await withStore(settings, (store) =>
    store.get({ known: null, limitMs: PATIENT_MS }),
  );
  if (!read.ok) return read.error;
  const object = read.value ?? { text: '', location: settings.url };
  const memory = readMemory(object, { witness, answeredAt: instantOf(0), known: null });
  return memory.ok ? null : memory.error;
}
