/** Reads the certificate that an operator has given for HTTPS, again and again, so that a renewal needs no restart. */
import { createHash, createPrivateKey, X509Certificate } from 'node:crypto';
import { statSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { bad, good, ofProblem, type Diagnosis } from '../base/diagnosis.ts';
import { problem, type Problem, err, ok, type Result } from '../base/problem.ts';
import type { CertificateFiles } from '../ring/config/model.ts';
import { errnoText } from './errno.ts';
import { readBounded } from './owned-files.ts';

export interface GivenCertificate {
  /** The private key, and the chain. */
  readonly pem: string;
  readonly fingerprint: string;
  readonly endsEpochMs: number;
}

const BYTES_MAX = 64 << 10;

const unusable = (why: string): Result<never, Problem> =>
  err(problem('api-certificate', `the certificate of api-certificate cannot be used: ${why}`));

/** The blocks of a PEM file whose label matches, whatever an editor has put around them. */
function blocksIn(path: string, label: RegExp): Result<string, Problem> {
  const file = readBounded(path, { bytesMax: BYTES_MAX });
  if (!file.ok) return unusable(file.error.message);
  const blocks = [
    ...Buffer.from(file.value)
      .toString()
      .matchAll(/-----BEGIN ([A-Z0-9 ]+)-----[^]*?-----END \1-----/g),
  ];
  const wanted = blocks.flatMap(([block, name = '']) => (label.test(name) ? `${block}\n` : []));
  return wanted.length > 0
    ? ok(wanted.join(''))
    : unusable(`${path} has no ${label.source.toLowerCase()} in the format PEM, as ASCII text`);
}

export function readCertificate({
  certificate,
  key,
}: CertificateFiles): Result<GivenCertificate, Problem> {
  const [chain, secret] = [blocksIn(certificate, /CERTIFICATE/), blocksIn(key, /PRIVATE KEY/)];
  if (!chain.ok) return chain;
  if (!secret.ok) return secret;
  if (secret.value.includes('ENCRYPTED')) return unusable(`the key in ${key} has a passphrase`);
  try {
    if ((statSync(key).mode & 0o007) !== 0)
      return unusable(`all users can read the key; run: chmod 600 ${key}`);
    const first = new X509Certificate(chain.value);
    if (!first.checkPrivateKey(createPrivateKey(secret.value)))
      return unusable(
        `the key in ${key} does not belong to the first certificate in ${certificate}`,
      );
    const pem = secret.value + chain.value;
    // TLS refuses some certificates that can be read, such as those with a short key.
    createSecureContext({ key: pem, cert: pem, ca: [] });
    const fingerprint = createHash('sha256').update(first.raw).digest('hex');
    return ok({ pem, fingerprint, endsEpochMs: Date.parse(first.validTo) });
  } catch (thrown) {
    return unusable(errnoText(thrown));
  }
}

const READ_AGAIN_MS = 1000;

/** Returns the last certificate that was usable, because the two files of a renewal do not change at once. null: none was. */
export function watchCertificate(
  files: CertificateFiles,
  onFinding: (found: Problem) => void,
): () => GivenCertificate | null {
  let [usable, failure, readAtMs]: [GivenCertificate | null, string, number] = [
    null,
    '',
    -Infinity,
  ];
  const current = (): GivenCertificate | null => {
    if (performance.now() - readAtMs < READ_AGAIN_MS) return usable;
    readAtMs = performance.now();
    const read = readCertificate(files);
    if (!read.ok && read.error.message !== failure) onFinding(read.error);
    failure = read.ok ? '' : read.error.message;
    return (usable = read.ok ? read.value : usable);
  };
  current();
  return current;
}

const SOON_MS = 14 * 86_400_000;

export function certificateChecks(
  files: CertificateFiles | null,
  epochMs: number,
): readonly Diagnosis[] {
  if (files === null) return [];
  const read = readCertificate(files);
  if (!read.ok) return [ofProblem('api-certificate', read.error)];
  const leftMs = read.value.endsEpochMs - epochMs;
  const end = new Date(read.value.endsEpochMs).toISOString().slice(0, 10);
  if (leftMs > SOON_MS)
    return [good('api-certificate', `${files.certificate} is valid until ${end}`)];
  const message = `${files.certificate} ${leftMs > 0 ? 'expires' : 'has expired'} on ${end}`;
  return [
    bad(
      'api-certificate',
      leftMs > 0 ? 'warning' : 'error',
      message,
      'replace the file; no restart is needed',
    ),
  ];
}
