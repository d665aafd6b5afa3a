/** The requests that a witness and its probe send to S3 or Azure Blob Storage. `http-store.ts` implements them. */
import type { Result } from '../../base/problem.ts';
import type { StoredObject, WitnessTrouble } from '../../ring/witness/store.ts';

export interface StoreFailure extends WitnessTrouble {
  /** The store asks for the request to be repeated later. */
  readonly isBusy?: true;
}

export interface StoreRequest {
  /** Appended to the key of the witness, for the objects of the probe. */
  readonly suffix?: string;
  readonly limitMs: number;
}

/** No request is repeated or redirected, and none rejects. */
export interface ObjectStore {
  /** The result is null if the object still has the version `known`. */
  readonly get: (
    request: StoreRequest & { readonly known: string | null },
  ) => Promise<Result<StoredObject | null, StoreFailure>>;
  /** `version` null: the object must not exist. The result is the new version, or null if the condition does not hold. */
  readonly put: (
    request: StoreRequest & { readonly text: string; readonly version: string | null },
  ) => Promise<Result<string | null, StoreFailure>>;
  readonly close: () => Promise<void>;
}

/** The limit of a request that no election waits for. */
export const PATIENT_MS = 30_000;
