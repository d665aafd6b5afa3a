/** Finds what would keep the other sites from accepting the certificates of this host, before a move depends on them. */
import { X509Certificate } from 'node:crypto';
import type { FileOwner } from '../../../../core/host/atomic-file.ts';
import type { TlsFiles } from '../documents/access.ts';
import { reasonOf } from './failure.ts';
import { readTlsFile } from './login.ts';
import { ROLE } from './replication-settings.ts';

export interface CertificateFault {
  readonly problem: string;
  readonly remedy: string;
  /** False: it still works. */
  readonly isFatal: boolean;
}

export interface ServerTls {
  /** The operator's certificate; null: the server has none, or that of geobooth. */
  readonly certificate: string | null;
  /** It has `ssl_ca_file`. */
  readonly verifiesClients: boolean;
  /** Where the other sites reach it. */
  readonly host: string;
}

const WARNING_MS = 30 * 24 * 3_600_000;
const RENEW = 'renew it, and reload the server';

const fatal = (problem: string, remedy: string): CertificateFault => ({
  problem,
  remedy,
  isFatal: true,
});

function chainIn(owner: FileOwner, path: string): readonly [X509Certificate, ...X509Certificate[]] {
  const text = readTlsFile(owner, path);
  const [first, ...others] = (
    text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? []
  ).map((one) => new X509Certificate(one));
  if (first === undefined) throw new Error(`${path} has no certificate`);
  return [first, ...others];
}

/** Channel binding hashes the certificate as its signature does, and Ed25519 and Ed448 name no hash. Their signatures have a fixed length. */
const isSignedWithoutHash = ({ raw }: X509Certificate): boolean =>
  /300506032b65(?:70034100.{128}|71037300.{228})$/.test(raw.toString('hex'));

function isIssuedBy(
  certificate: X509Certificate,
  intermediates: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
): boolean {
  const signs = (issuer: X509Certificate): boolean => certificate.verify(issuer.publicKey);
  if (authorities.some(signs)) return true;
  const issuer = intermediates.find(signs);
  const rest = intermediates.filter((one) => one !== issuer);
  return issuer !== undefined && isIssuedBy(issuer, rest, authorities);
}

function faultOfDates(
  path: string,
  chain: readonly X509Certificate[],
  nowMs: number,
): CertificateFault | null {
  const endMs = Math.min(...chain.map(({ validTo }) => Date.parse(validTo)));
  if (nowMs > endMs || chain.some(({ validFrom }) => nowMs < Date.parse(validFrom)))
    return fatal(`the certificate ${path} has expired or is not valid yet`, RENEW);
  if (endMs - nowMs >= WARNING_MS) return null;
  const problem = `the certificate ${path} expires on ${new Date(endMs).toISOString().slice(0, 10)}`;
  return { problem, remedy: RENEW, isFatal: false };
}

function faultOfServer(
  owner: FileOwner,
  { certificate: path, host }: ServerTls,
  ca: string | undefined,
  nowMs: number,
): CertificateFault | null {
  const install = `install a certificate of that authority for the IP address ${host}, set ssl, ssl_cert_file and ssl_key_file on this host, and reload`;
  if (path === null)
    return ca === undefined ? null : fatal(`the server has no certificate from ${ca}`, install);
  const chain = chainIn(owner, path);
  const [own, ...intermediates] = chain;
  if (isSignedWithoutHash(own))
    return fatal(
      `the certificate ${path} is signed with EdDSA, which allows no channel binding`,
      'install one that is signed with RSA or ECDSA, and reload the server',
    );
  if (ca === undefined) return null;
  const authorities = chainIn(owner, ca);
  if (!isIssuedBy(own, intermediates, authorities))
    return fatal(`the certificate ${path} is not issued by ${ca}`, install);
  if (own.checkIP(host) === undefined)
    return fatal(`the certificate ${path} does not name ${host}`, install);
  // A file of authorities may keep an expired one beside its successor.
  const latest = authorities.toSorted((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
  return faultOfDates(path, chain, nowMs) ?? faultOfDates(ca, latest.slice(0, 1), nowMs);
}

function faultOfClient(
  owner: FileOwner,
  { verifiesClients }: ServerTls,
  { cert, key }: TlsFiles,
  nowMs: number,
): CertificateFault | null {
  if (cert === undefined || key === undefined) return null;
  if (!verifiesClients)
    return fatal(
      'the server cannot verify client certificates',
      'set ssl_ca_file to their authority, and reload',
    );
  readTlsFile(owner, key);
  const chain = chainIn(owner, cert);
  return chain[0].subject.split('\n').includes(`CN=${ROLE}`)
    ? faultOfDates(cert, chain, nowMs)
    : fatal(`the certificate ${cert} is not for the role ${ROLE}`, `issue it for CN=${ROLE}`);
}

/** Without an authority, nobody checks the dates of a server's certificate. */
export const faultsOfCertificates = (
  owner: FileOwner,
  server: ServerTls,
  tls: TlsFiles,
  nowMs = Date.now(),
): readonly CertificateFault[] =>
  [
    (): CertificateFault | null => faultOfServer(owner, server, tls.ca, nowMs),
    (): CertificateFault | null => faultOfClient(owner, server, tls, nowMs),
  ].flatMap((check) => {
    try {
      return check() ?? [];
    } catch (thrown) {
      return fatal(reasonOf(thrown), 'provide that file for the user that runs PostgreSQL');
    }
  });
