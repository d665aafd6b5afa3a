/** What a site needs of the object store that keeps a witness, and the ways in which that can fail. */
import type { Result } from '../../base/problem.ts';

export const witnessCodes = [
  'witness-unset',
  'witness-unreachable',
  'witness-denied',
  'witness-expired',
  'witness-clock',
  'witness-deleted',
  'witness-garbled',
  'witness-restored',
  'witness-unsafe',
  'witness-outdated',
] as const;

export type WitnessCode = (typeof witnessCodes)[number];

/** Why a witness gives this site no vote. */
export interface WitnessTrouble {
  readonly code: WitnessCode;
  /** The cause, without the name of the witness and without a remedy. It never contains a secret. */
  readonly message: string;
}

export interface StoredObject {
  readonly text: string;
  /** The ETag. */
  readonly version: string;
  /** The URL that it was read from. */
  readonly location: string;
}

/** Each call ends within `limitMs`, calls `done` once and later, and never repeats its request. */
export interface WitnessStore {
  /** The result is null if the object still has the version `known`. */
  readonly read: (
    request: { readonly known: string | null; readonly limitMs: number },
    done: (read: Result<StoredObject | null, WitnessTrouble>) => void,
  ) => void;
  /**
   * Replaces the object if it still has this version. The result is the new version, or null if the store has refused the
   * write because of another one. After an error, the write may still take effect.
   */
  readonly write: (
    request: { readonly text: string; readonly version: string; readonly limitMs: number },
    done: (written: Result<string | null, WitnessTrouble>) => void,
  ) => void;
}

/** The trouble if it is one after which a witness is never used again; else null. */
export function verdictIn({
  code,
  message,
}: Readonly<Record<string, unknown>>): WitnessTrouble | null {
  const isFinal = code === 'witness-restored' || code === 'witness-unsafe';
  return isFinal && typeof message === 'string' ? { code, message } : null;
}
