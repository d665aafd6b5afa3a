/**
 * Loads the daemon's self-signed certificate for HTTPS, or creates it at the first start. Certificate and
 * key are in one file, so that they always match. Clients trust exactly this certificate (pinning).
 */
import { createHash, createPrivateKey, X509Certificate } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { errnoCode, errnoText } from '../../host/errno.ts';
import { makePem } from '../../host/make-certificate.ts';
import { statePath } from '../../host/state-files.ts';
import { loadText } from '../../host/owned-files.ts';

export interface Identity {
  /** PEM: private key, then certificate. */
  readonly pem: string;
  /** SHA-256 of the certificate in DER, hexadecimal. */
  readonly fingerprint: string;
  readonly endsEpochMs: number;
  readonly isNew: boolean;
}

export const identityPath = (stateDir: string): string => statePath(stateDir, 'api-identity.pem');

/** The certificate that a node had before it took over that of its Pacemaker site. */
export const nodeIdentityPath = (stateDir: string): string =>
  statePath(stateDir, 'node-identity.pem');

const BYTES_MAX = 16 << 10;

/** The certificate in the state directory; without one, creates it for `server` and `otherNames`. */
export async function openIdentity(
  stateDir: string,
  server: string,
  otherNames: readonly string[] = [],
): Promise<Result<Identity, Problem>> {
  const path = identityPath(stateDir);
  try {
    const found = await stat(path);
    if (found.size > BYTES_MAX || !found.isFile())
      return err(unusable(path, 'the file is not a certificate with its key'));
    if ((found.mode & 0o077) !== 0)
      return err(unusable(path, `other users can read the file: run chmod 600 ${path}`));
    return readIdentity(path, await loadText(path));
  } catch (thrown) {
    if (errnoCode(thrown) !== 'ENOENT') return err(unusable(path, errnoText(thrown)));
  }
  try {
    const pem = makePem(server, otherNames);
    await writeFileAtomic(path, pem, 0o600);
    return ok({ ...identityOf(pem), isNew: true });
  } catch (thrown) {
    return err(unusable(path, errnoText(thrown)));
  }
}

export function readIdentity(path: string, pem: string): Result<Identity, Problem> {
  try {
    if (!new X509Certificate(pem).checkPrivateKey(createPrivateKey(pem)))
      return err(unusable(path, 'its key belongs to another certificate'));
    return ok({ ...identityOf(pem), isNew: false });
  } catch (thrown) {
    return err(unusable(path, errnoText(thrown)));
  }
}

/** SHA-256 of a certificate, as clients see it in the handshake. */
export const fingerprintOfDer = (der: Uint8Array): string =>
  createHash('sha256').update(der).digest('hex');

function identityOf(pem: string): Omit<Identity, 'isNew'> {
  const { raw, validTo } = new X509Certificate(pem);
  return { pem, fingerprint: fingerprintOfDer(raw), endsEpochMs: Date.parse(validTo) };
}

export const unusable = (path: string, reason: string): Problem =>
  problem(
    'api-identity',
    `HTTPS is off, because the certificate of this member cannot be used: ${reason}; if it is damaged, remove ${path} and restart the daemon, which creates a new one (clients must then repeat geo host auth)`,
  );
