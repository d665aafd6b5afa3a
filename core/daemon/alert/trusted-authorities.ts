/** Collects the certificate authorities that the webhook may use: those of the system, of Node, and private ones. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { rootCertificates } from 'node:tls';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { errnoText } from '../../host/errno.ts';

/** Where Debian, Red Hat and SUSE keep their store as one file. */
const SYSTEM_STORES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
];

const PEM = /-----BEGIN CERTIFICATE-----([\w\s+/=]+)-----END CERTIFICATE-----/g;

/** In one spelling, so that a certificate in several stores is parsed only once. */
const certificatesIn = (text: string): readonly string[] =>
  [...text.matchAll(PEM)].map(([, body = '']) => {
    const lines = body.replaceAll(/\s/g, '').replaceAll(/.{1,64}/g, '$&\n');
    return `-----BEGIN CERTIFICATE-----\n${lines}-----END CERTIFICATE-----\n`;
  });

function storeAt(path: string | undefined): readonly string[] {
  try {
    return path === undefined ? [] : certificatesIn(readFileSync(path, 'latin1'));
  } catch {
    return [];
  }
}

/** The certificates in the file that `webhook-ca` names: PEM, also as Windows saves text, or DER. */
export function readPrivateAuthorities(path: string): Result<readonly string[], Problem> {
  const refuse = (why: string): Result<never, Problem> =>
    err(problem('webhook-ca-unusable', `webhook-ca: ${path} ${why}`));
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (thrown) {
    return refuse(`cannot be read: ${errnoText(thrown)}`);
  }
  const found = certificatesIn(bytes.toString('latin1').replaceAll('\0', ''));
  try {
    const all = found.length > 0 ? found : [bytes];
    return ok(all.map((one) => new X509Certificate(one).toString()));
  } catch {
    return refuse('has no valid certificate; expected PEM ("-----BEGIN CERTIFICATE-----") or DER');
  }
}

/** Read for each request, so that a repaired store or file needs no restart. */
export function trustedAuthorities(
  privatePath: string | null,
  environment: NodeJS.ProcessEnv,
): Result<readonly string[], Problem> {
  const own = privatePath === null ? ok([]) : readPrivateAuthorities(privatePath);
  if (!own.ok) return own;
  const named = [environment['SSL_CERT_FILE'], environment['NODE_EXTRA_CA_CERTS']];
  const stores = [...SYSTEM_STORES, ...named].flatMap(storeAt);
  return ok([...new Set([...own.value, ...stores, ...rootCertificates.flatMap(certificatesIn)])]);
}
