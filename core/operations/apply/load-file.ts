/** Reads a ring file, the secrets that it names, and the addresses of its host names. */
import { createHash } from 'node:crypto';
import { resolve, dirname } from 'node:path';
import type { WithKinds } from '../../apply/data-kind.ts';
import { UNREAD_SECRET } from '../../apply/file/check-offline.ts';
import { readRingDescription } from '../../apply/file/read-file.ts';
import { fileLimits } from '../../apply/file/read-yaml.ts';
import { type WantedRing, wantedRing } from '../../apply/file/wanted-ring.ts';
import type { Texts } from '../../apply/model.ts';
import { parseAddress } from '../../base/address.ts';
import { unicodeText } from '../../base/file-text.ts';
import { ok, type Problem, err, type Result, problem } from '../../base/problem.ts';
import { type LookUp, resolveHostName } from '../../client/here/host-names.ts';
import { objectUrl } from '../../client/witness/settings.ts';
import { storableText } from '../../cluster/xml/characters.ts';
import { readBounded } from '../../host/owned-files.ts';
import { MEMBERS_MAX } from '../../ring/config/keywords-and-defaults.ts';
import type { Here } from '../../client/here/here.ts';
import { givenSettings } from '../witness/given-settings.ts';

export interface LoadedFile extends WantedRing {
  /** SHA-256 of its content. */
  readonly digest: string;
}

/** `isOffline`: host names and secrets get placeholders, so the result is only good for checks. */
export async function loadFile(
  path: string,
  kinds: WithKinds['kinds'],
  {
    prunes = false,
    isOffline = false,
  }: { readonly prunes?: boolean; readonly isOffline?: boolean },
): Promise<Result<LoadedFile, readonly Problem[]>> {
  const bytes = readBounded(path === '-' ? '/dev/stdin' : path, {
    bytesMax: fileLimits.bytes,
    mayBePipe: true,
  });
  if (!bytes.ok)
    return err([
      problem(
        bytes.error.reason === 'too-large' ? 'apply-limit' : 'apply-syntax',
        bytes.error.message,
      ),
    ]);
  const read = readRingDescription(bytes.value, path, kinds);
  if (!read.ok) return read;
  const { sites, arbitrators = {} } = read.value.content;
  const written = [...Object.values(sites), ...Object.values(arbitrators)].slice(0, MEMBERS_MAX);
  const lookUp = isOffline ? placeholdersFor(written) : resolveHostName;
  const addresses = new Map(
    await Promise.all(written.map(async (one) => [one, await addressOf(one, lookUp)] as const)),
  );
  const beside = (name: string): string => resolve(dirname(path), name);
  const wanted = wantedRing(read.value, {
    addressOf: (one) => addresses.get(one) ?? null,
    readSecret: (name) => (isOffline ? ok(UNREAD_SECRET) : secretIn(beside(name))),
    prunes,
    kinds,
  });
  if (!wanted.ok) return wanted;
  const file = { ...wanted.value, digest: createHash('sha256').update(bytes.value).digest('hex') };
  const { witness } = file;
  if (witness === null) return ok(file);
  const url = objectUrl(witness.url);
  if (!url.ok) return err([problem('apply-value', url.error, { file: path, line: witness.line })]);
  const credentials =
    witness.credentials === undefined ? {} : { credentials: beside(witness.credentials) };
  return ok({ ...file, witness: { ...witness, ...credentials, url: url.value } });
}

/** The resolver would read `192.0.2.010` as an octal number, and `10.1` as an address. */
async function addressOf(written: string, lookUp: LookUp): Promise<string | null> {
  const mayBeName = /^[\w.:%-]+$/.test(written) && !/^[\d.]+$/.test(written);
  return (parseAddress(written) ?? (mayBeName ? await lookUp(written) : null))?.text ?? null;
}

/** Each name gets an address that no network uses. */
function placeholdersFor(written: readonly string[]): LookUp {
  const names = written.map((one) => one.toLowerCase());
  return (name) => Promise.resolve(parseAddress(`100::${names.indexOf(name.toLowerCase()) + 1}`));
}

const SECRET_BYTES_MAX = 16 << 10;

function secretIn(path: string): Result<string, string> {
  const bytes = readBounded(path, { bytesMax: SECRET_BYTES_MAX, isSecret: true });
  if (!bytes.ok) return err(bytes.error.message);
  const text = unicodeText(bytes.value).replace(/[\r\n]+$/, '');
  return text === '' || storableText(text).includes('\ufffd')
    ? err(`${path} must have the secret as UTF-8 text`)
    : ok(text);
}

/** What the sites would store; null: the file names no credentials. */
export function witnessSettingsOf(
  { witness }: WantedRing,
  stored: Texts | null,
  here: Here,
): Result<Texts | null, Problem> {
  if (witness?.credentials === undefined) return ok(null);
  const { credentials: credentialsFile, region, url } = witness;
  const given = givenSettings(here, { credentialsFile, region }, { ...stored, url });
  return given.ok
    ? ok(given.value.profile)
    : err({ ...given.error, where: { line: witness.line } });
}
