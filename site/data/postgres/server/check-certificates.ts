/** Finds what would keep the other sites from accepting the certificates of this host, before a move depends on them. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { fstatSync } from 'node:fs';
import type { FileOwner } from '../../../../core/host/atomic-file.ts';
import { closing, openAsOwner } from '../../../../core/host/owned-files.ts';
import type { TlsFiles } from '../documents/access.ts';
import type { Connecting } from './access-file.ts';
import { connectToSite, type SiteLogin } from './connection.ts';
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
  /** The key of that certificate. */
  readonly key: string | null;
  /** It has `ssl_ca_file`. */
  readonly verifiesClients: boolean;
  /** Where the other sites reach it. */
  readonly host: string;
}

const WARNING_MS = 30 * 24 * 3_600_000;
const RENEW = 'renew it, and reload the server';

const dayOf = (epochMs: number): string => new Date(epochMs).toISOString().slice(0, 10);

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
  const problem = `the certificate ${path} expires on ${dayOf(endMs)}`;
  return { problem, remedy: RENEW, isFatal: false };
}

/** PostgreSQL and libpq read a key only for a start, a reload or a new connection, so a bad one goes unnoticed until then. */
function faultOfKey(
  owner: FileOwner,
  path: string,
  certificate: string,
  user: 'server' | 'client',
): CertificateFault | null {
  const text = readTlsFile(owner, path);
  const { uid, mode } = closing(openAsOwner(owner, path, 'r', { mayBeLink: true }), (file) =>
    fstatSync(file),
  );
  if ((mode & (uid === 0 ? 0o037 : 0o077)) !== 0)
    return fatal(
      `PostgreSQL refuses the key ${path}, because its group or others have access to it`,
      'give it mode 0600, or 0640 if it belongs to root',
    );
  // Only the server can get a passphrase, from ssl_passphrase_command.
  if (/^(?:-----BEGIN |Proc-Type: 4,)ENCRYPTED/m.test(text))
    return user === 'server'
      ? null
      : fatal(`the key ${path} has a passphrase`, 'store it without one');
  return chainIn(owner, certificate)[0].checkPrivateKey(createPrivateKey(text))
    ? null
    : fatal(`the key ${path} does not belong to ${certificate}`, 'install the matching pair');
}

function faultOfServerKey(
  owner: FileOwner,
  { certificate, key }: ServerTls,
): CertificateFault | null {
  try {
    return certificate === null || key === null
      ? null
      : faultOfKey(owner, key, certificate, 'server');
  } catch {
    // The check of the host names a file that cannot be read, and the server may know more formats than Node.
    return null;
  }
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
  const chain = chainIn(owner, cert);
  return chain[0].subject.split('\n').includes(`CN=${ROLE}`)
    ? (faultOfKey(owner, key, cert, 'client') ?? faultOfDates(cert, chain, nowMs))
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
    (): CertificateFault | null => faultOfServerKey(owner, server),
    (): CertificateFault | null => faultOfClient(owner, server, tls, nowMs),
  ].flatMap((check) => {
    try {
      return check() ?? [];
    } catch (thrown) {
      return fatal(reasonOf(thrown), 'provide that file for the user that runs PostgreSQL');
    }
  });

/**
 * Logs in to the server of this host as another site would. The files do not show which certificate the server has loaded, nor whether it
 * accepts the client certificate. Failures that do not concern a certificate are left to other checks.
 */
export async function faultOfOwnLogin(
  server: Connecting & SiteLogin,
  host: string,
  nowMs = Date.now(),
): Promise<CertificateFault | null> {
  let endMs = Infinity;
  const onCertificate: SiteLogin['onCertificate'] = ({ valid_to }) =>
    (endMs = Date.parse(valid_to));
  try {
    (await connectToSite({ ...server, onCertificate }, host)).close();
  } catch (thrown) {
    const reason = reasonOf(thrown);
    // The rest of OpenSSL's text for an alert differs from one process to the next.
    const [why] = /\balert [a-z ]+/.exec(reason) ?? /.*certificate.*/.exec(reason) ?? [];
    if (why !== undefined)
      return fatal(
        `a login with the certificates of this host fails at its own server (${why})`,
        'reload the server if its certificate was renewed, and check the client certificate against ssl_ca_file and ssl_crl_file',
      );
  }
  if (endMs - nowMs >= WARNING_MS) return null;
  const problem = `the server still uses a certificate that expires on ${dayOf(endMs)}`;
  return { problem, remedy: 'reload the server', isFatal: false };
}
