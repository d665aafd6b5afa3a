/** Collects the certificate authorities that a webhook or a store may use: those of the system, of Node, and private ones. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { rootCertificates } from 'node:tls';
import { err, ok, type Result } from '../base/problem.ts';
import { errnoCode, errnoText } from './errno.ts';

/** Where Debian, Red Hat and SUSE keep their store as one file. Fedora 44 and RHEL 10 may have only the extracted one. */
const SYSTEM_STORES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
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

/** The certificates in a file: PEM, also as Windows saves text, or DER. The error begins with the path. */
export function readPrivateAuthorities(path: string): Result<readonly string[], string> {
  const refuse = (why: string): Result<never, string> => err(`${path} ${why}`);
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

export const isUntrustedCertificate = (thrown: unknown): boolean =>
  /SELF_SIGNED|UNABLE_TO_(?:VERIFY|GET_ISSUER)/.test(errnoCode(thrown));

/** Reads the files at each call, so that a repaired file needs no restart. */
export function trustedAuthorities(
  privatePath: string | null,
  environment: NodeJS.ProcessEnv,
  root = '',
): Result<readonly string[], string> {
  const own = privatePath === null ? ok([]) : readPrivateAuthorities(privatePath);
  if (!own.ok) return own;
  const named = [environment['SSL_CERT_FILE'], environment['NODE_EXTRA_CA_CERTS']];
  const stores = [...SYSTEM_STORES.map((path) => root + path), ...named].flatMap(storeAt);
  return ok([...new Set([...own.value, ...stores, ...rootCertificates.flatMap(certificatesIn)])]);
}
