/** Probes the store of the witness for `geo doctor`, with the settings of this host. It needs no daemon. */
import { troubleWithObject } from '../../../client/witness/install.ts';
import { withStore } from '../../../client/witness/open-store.ts';
import { FEW_RACES, probeStore } from '../../../client/witness/probe.ts';
import { readWitnessSettings, witnessFilePath } from '../../../client/witness/settings-file.ts';
import type { RingConfig } from '../../../ring/config/model.ts';
import { isWitness } from '../../../ring/config/witness-address.ts';
import { witnessRemedies } from '../../../ring/view/witness-findings.ts';
import type { WitnessTrouble } from '../../../ring/witness/store.ts';
import { bad, good, type Diagnosis } from '../../../base/diagnosis.ts';

export const witnessChecks = ({ members, path }: RingConfig): Promise<readonly Diagnosis[]> =>
  Promise.all(
    members.filter(isWitness).map(({ address }) => check(witnessFilePath(path), address.text)),
  );

async function check(path: string, address: string): Promise<Diagnosis> {
  const settings = readWitnessSettings(path, address);
  if (!settings.ok) return failed(settings.error);
  const trouble =
    (await troubleWithObject(settings.value, address)) ??
    (await withStore(settings.value, (store) => probeStore(store, FEW_RACES)));
  if (trouble !== null) return failed(trouble);
  return good('witness', `${settings.value.url} can be read, and its store passes the probe`);
}

function failed({ code, message }: WitnessTrouble): Diagnosis {
  const where = code === 'witness-unset' ? 'on a host that has the settings: ' : '';
  const remedy = witnessRemedies[code];
  const urgency =
    code === 'witness-unsafe' ? '; the sites may still use it, so replace it now' : '';
  return bad(
    'witness',
    'error',
    `${message}${urgency}`,
    remedy === null ? null : `${where}${remedy}`,
  );
}
