/** Gets access keys from the program that `credential_process` names, and keeps them until shortly before they expire. */
import { parseJsonObject } from '../../base/json.ts';
import { err, ok, type Result } from '../../base/problem.ts';
import { runBounded, type ProgramEnd } from '../../host/bounded-program.ts';
import { systemErrorText } from '../../host/errno.ts';
import type { WitnessTrouble } from '../../ring/witness/store.ts';
import { accessKeys, type AccessKeys } from './settings.ts';

const RUN_MS = 30_000;
/** Between two runs, so that a program which fails is not started for every request. */
const PAUSE_MS = 10_000;
const RENEWED_BEFORE_MS = 300_000;

interface Printed {
  readonly keys: AccessKeys;
  readonly expiresEpochMs: number;
}

export interface CredentialProgram {
  readonly keys: () => Promise<Result<AccessKeys, WitnessTrouble>>;
  /** The store has refused the keys, so the next request runs the program again. */
  readonly doubt: () => void;
}

export function credentialProgram(argv: readonly string[]): CredentialProgram {
  let printed: Printed | null = null;
  let isDoubted = false;
  let last: {
    readonly atMs: number;
    readonly run: Promise<Result<Printed, WitnessTrouble>>;
  } | null = null;
  const renew = (): Promise<Result<Printed, WitnessTrouble>> => {
    if (last !== null && performance.now() < last.atMs + PAUSE_MS) return last.run;
    const run = runProgram(argv).then((outcome) => {
      last = { atMs: performance.now(), run };
      if (outcome.ok) [printed, isDoubted] = [outcome.value, false];
      return outcome;
    });
    last = { atMs: Infinity, run };
    return run;
  };
  return {
    keys: async () => {
      const leftMs = (printed?.expiresEpochMs ?? 0) - Date.now();
      const renewed = leftMs < RENEWED_BEFORE_MS || isDoubted ? renew() : null;
      // Keys that are still valid are used while the program runs, so a slow program delays no vote.
      if (printed !== null && (leftMs > 0 || renewed === null)) return ok(printed.keys);
      const outcome = await (renewed ?? renew());
      return outcome.ok ? ok(outcome.value.keys) : outcome;
    },
    doubt: () => {
      isDoubted = true;
    },
  };
}

async function runProgram([file = '', ...args]: readonly string[]): Promise<
  Result<Printed, WitnessTrouble>
> {
  const limits = { timeoutMs: RUN_MS, graceMs: 1000, outputCharactersMax: 16_384 };
  const end = await new Promise<ProgramEnd>((resolve) => {
    runBounded({ file, args, environment: process.env, ...limits }, resolve);
  });
  // What the program prints may contain secrets, so no message repeats it.
  const fail = (why: string): Result<never, WitnessTrouble> =>
    err({ code: 'witness-denied', message: `the credential_process ${file} ${why}` });
  if (end.kind === 'not-started') return fail(`cannot be started: ${systemErrorText(end.errno)}`);
  if (end.cause !== null) return fail(`did not end within ${String(RUN_MS / 1000)} s`);
  if (end.code !== 0) return fail(`failed with ${end.signal ?? `exit code ${String(end.code)}`}`);
  const { AccessKeyId, SecretAccessKey, SessionToken, Expiration } = parseJsonObject(end.stdout);
  const keys = accessKeys(AccessKeyId, SecretAccessKey, SessionToken);
  if (keys === null) return fail('printed no JSON with AccessKeyId and SecretAccessKey');
  const expiresEpochMs = typeof Expiration === 'string' ? Date.parse(Expiration) : Infinity;
  if (Number.isNaN(expiresEpochMs)) return fail('printed an Expiration that is not a time');
  if (expiresEpochMs > Date.now()) return ok({ keys, expiresEpochMs });
  const message = `the credential_process ${file} printed keys that have expired`;
  return err({ code: 'witness-expired', message });
}
