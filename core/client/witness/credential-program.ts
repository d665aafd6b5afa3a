/** Gets access keys or a SAS token from the program that `credential_process` names, and renews them before they expire. */
import { parseJsonObject } from '../../base/json.ts';
import { err, ok, type Result } from '../../base/problem.ts';
import { runBounded, type ProgramEnd } from '../../host/bounded-program.ts';
import { systemErrorText } from '../../host/errno.ts';
import type { WitnessTrouble } from '../../ring/witness/store.ts';
import { sasTokenOf, type SasToken } from './sas-token.ts';
import { accessKeys, type Credentials } from './settings.ts';

const RUN_MS = 30_000;
/** Between two runs, so that a program which fails is not started for every request. */
const PAUSE_MS = 10_000;
const KEYS_RENEWED_BEFORE_MS = 300_000;
/** A SAS token lasts for days. Frequent runs leave the operator that time to repair a program that has begun to fail. */
const SAS_RENEWED_EVERY_MS = 3_600_000;

interface Printed {
  readonly credentials: Credentials;
  readonly expiresEpochMs: number;
}

export interface CredentialProgram {
  readonly credentials: () => Promise<Result<Credentials, WitnessTrouble>>;
  /** The store has refused the credentials, so the next request runs the program again. */
  readonly doubt: () => void;
}

/** Gets each token that expires at another time than the one before. Its lifetime begins when the program has printed it. */
export type OnSasToken = (token: SasToken) => void;

export function credentialProgram(
  argv: readonly string[],
  onSasToken?: OnSasToken,
): CredentialProgram {
  let printed: Printed | null = null;
  let renewEpochMs = 0;
  let isDoubted = false;
  let last: {
    readonly atMs: number;
    readonly run: Promise<Result<Printed, WitnessTrouble>>;
  } | null = null;
  const renew = (): Promise<Result<Printed, WitnessTrouble>> => {
    if (last !== null && performance.now() < last.atMs + PAUSE_MS) return last.run;
    const run = runProgram(argv).then((outcome) => {
      last = { atMs: performance.now(), run };
      if (outcome.ok) {
        const { credentials, expiresEpochMs } = outcome.value;
        if (credentials.kind === 'sas' && expiresEpochMs !== printed?.expiresEpochMs)
          onSasToken?.({ ...credentials, startsEpochMs: Date.now() });
        [printed, isDoubted] = [outcome.value, false];
      }
      if (printed !== null) renewEpochMs = renewalTimeOf(printed);
      return outcome;
    });
    last = { atMs: Infinity, run };
    return run;
  };
  return {
    credentials: async () => {
      const leftMs = (printed?.expiresEpochMs ?? 0) - Date.now();
      const renewed = Date.now() >= renewEpochMs || isDoubted ? renew() : null;
      // Credentials that are still valid are used while the program runs, so a slow program delays no vote.
      if (printed !== null && (leftMs > 0 || renewed === null)) return ok(printed.credentials);
      const outcome = await (renewed ?? renew());
      return outcome.ok ? ok(outcome.value.credentials) : outcome;
    },
    doubt: () => {
      isDoubted = true;
    },
  };
}

function renewalTimeOf({ credentials, expiresEpochMs }: Printed): number {
  if (credentials.kind === 'keys') return expiresEpochMs - KEYS_RENEWED_BEFORE_MS;
  return Date.now() + Math.min(SAS_RENEWED_EVERY_MS, (expiresEpochMs - Date.now()) / 2);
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
  const printed = printedIn(end.stdout);
  if (!printed.ok) return fail(printed.error);
  if (printed.value.expiresEpochMs > Date.now()) return printed;
  const message = `the credential_process ${file} printed credentials that have expired`;
  return err({ code: 'witness-expired', message });
}

function printedIn(output: string): Result<Printed, string> {
  const text = output.trim();
  // `az` prints the token in quotes, unless it gets `--output tsv`.
  const token = text.startsWith('{') ? null : sasTokenOf(text.replace(/^"(.*)"$/, '$1'));
  if (token !== null)
    return ok({ credentials: token, expiresEpochMs: token.expiresEpochMs ?? Infinity });
  const { AccessKeyId, SecretAccessKey, SessionToken, Expiration } = parseJsonObject(output);
  const keys = accessKeys(AccessKeyId, SecretAccessKey, SessionToken);
  if (keys === null)
    return err('printed neither JSON with AccessKeyId and SecretAccessKey, nor a SAS token');
  const expiresEpochMs = typeof Expiration === 'string' ? Date.parse(Expiration) : Infinity;
  if (Number.isNaN(expiresEpochMs)) return err('printed an Expiration that is not a time');
  return ok({ credentials: { kind: 'keys', keys }, expiresEpochMs });
}
