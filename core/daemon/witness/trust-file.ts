/** Keeps in the state directory what this site has found out about the store of a witness. */
import type { MemberId } from '../../base/address.ts';
import { isRecord, parseJsonObject } from '../../base/json.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { readBounded } from '../../host/owned-files.ts';
import { verdictIn } from '../../ring/witness/store.ts';
import type { WitnessTrust } from './run-witness.ts';
import { statePath } from '../../host/state-files.ts';

export interface KeptTrust extends WitnessTrust {
  /** When the store last passed the probe; null: never. */
  probedEpochMs: number | null;
}

export interface TrustFile {
  readonly trust: KeptTrust;
  /** Writes the file in the background if `trust` has changed. */
  readonly save: () => void;
  readonly saved: () => Promise<void>;
}

/** Without the file a site relies on what the other sites report, and on what it sees from now on. */
export function openTrustFile(
  stateDir: string,
  witness: MemberId,
  onFailure: (path: string, thrown: unknown) => void,
): TrustFile {
  const path = statePath(stateDir, 'witness-*.json', witness);
  const read = readBounded(path, { bytesMax: 16_384 });
  const { serial, verdict, probedEpochMs } = parseJsonObject(
    read.ok ? Buffer.from(read.value).toString() : '',
  );
  const trust: KeptTrust = {
    serial: typeof serial === 'number' ? serial : 0,
    verdict: isRecord(verdict) ? verdictIn(verdict) : null,
    probedEpochMs: typeof probedEpochMs === 'number' ? probedEpochMs : null,
  };
  let written = JSON.stringify(trust);
  let writing: Promise<void> | null = null;
  let hasFailed = false;
  const write = async (): Promise<void> => {
    while (written !== JSON.stringify(trust)) {
      written = JSON.stringify(trust);
      const failure = await writeFileAtomic(path, `${written}\n`, 0o600).then(
        () => null,
        (thrown: unknown) => ({ thrown }),
      );
      if (failure !== null && !hasFailed) onFailure(path, failure.thrown);
      hasFailed = failure !== null;
    }
  };
  return {
    trust,
    save: () => {
      writing ??= write().finally(() => (writing = null));
    },
    saved: () => writing ?? Promise.resolve(),
  };
}
