/** Finds what would keep the other sites from accepting the certificates of this host, before a move depends on them. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { fstatSync } from 'node:fs';
import type { FileOwner } from '../../../../core/host/atomic-file.ts';
import { closing, openAsOwner } from '../../../../core/host/owned-files.ts';
import { RELOAD } from '../decide/names.ts';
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
  /** Its `ssl_ca_file`. */
  readonly clientAuthority: string | null;
  /** Where the other sites reach it. */
  readonly host: string;
}

const WARNING_MS = 30 * 24 * 3_600_000;
const RENEW = 'replace that file with a renewed one, which the keeper then loads';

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

/** The issuers of a certificate, up to the root. A file of authorities may keep an expired one beside its successor. */
function issuersOf(
  certificate: X509Certificate,
  known: readonly X509Certificate[],
): readonly X509Certificate[] {
  const issuers = known
    .filter(({ publicKey }) => certificate.verify(publicKey))
    .toSorted((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
  const [issuer] = issuers;
  if (issuer === undefined) return [];
  return [
    issuer,
    ...issuersOf(
      issuer,
      known.filter((one) => !issuers.includes(one)),
    ),
  ];
}

/** Every certificate on the way to the root must be valid. `ca`: the file with the authorities that verify it. */
function faultOfDates(
  owner: FileOwner,
  path: string,
  ca: string,
  nowMs: number,
): CertificateFault | null {
  const [chain, authorities] = [chainIn(owner, path), chainIn(owner, ca)];
  const issuers = issuersOf(chain[0], [...authorities, ...chain]).filter((one) =>
    authorities.includes(one),
  );
  const faults = [...chain, ...issuers].flatMap((one): readonly CertificateFault[] => {
    const name = chain.includes(one) ? path : `of ${one.subject.replaceAll('\n', ', ')} in ${ca}`;
    const endMs = Date.parse(one.validTo);
    if (nowMs > endMs || nowMs < Date.parse(one.validFrom))
      return [fatal(`the certificate ${name} has expired or is not valid yet`, RENEW)];
    const problem = `the certificate ${name} expires on ${dayOf(endMs)}`;
    return endMs - nowMs < WARNING_MS ? [{ problem, remedy: RENEW, isFatal: false }] : [];
  });
  return faults.find(({ isFatal }) => isFatal) ?? faults[0] ?? null;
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
  const install = `install a certificate of that authority for the IP address ${host}, set ssl, ssl_cert_file and ssl_key_file on this host, and ${RELOAD}`;
  if (path === null)
    return ca === undefined ? null : fatal(`the server has no certificate from ${ca}`, install);
  const [own, ...intermediates] = chainIn(owner, path);
  if (isSignedWithoutHash(own))
    return fatal(
      `the certificate ${path} is signed with EdDSA, which allows no channel binding`,
      `install one that is signed with RSA or ECDSA, and ${RELOAD}`,
    );
  if (ca === undefined) return null;
  const authorities = chainIn(owner, ca);
  if (
    ![own, ...issuersOf(own, intermediates)].some((one) => issuersOf(one, authorities).length > 0)
  )
    return fatal(`the certificate ${path} is not issued by ${ca}`, install);
  if (own.checkIP(host) === undefined)
    return fatal(`the certificate ${path} does not name ${host}`, install);
  return faultOfDates(owner, path, ca, nowMs);
}

function faultOfClient(
  owner: FileOwner,
  { clientAuthority }: ServerTls,
  { cert, key }: TlsFiles,
  nowMs: number,
): CertificateFault | null {
  if (cert === undefined || key === undefined) return null;
  if (clientAuthority === null)
    return fatal(
      'the server cannot verify client certificates',
      `set ssl_ca_file to their authority, and ${RELOAD}`,
    );
  return chainIn(owner, cert)[0].subject.split('\n').includes(`CN=${ROLE}`)
    ? (faultOfKey(owner, key, cert, 'client') ?? faultOfDates(owner, cert, clientAuthority, nowMs))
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
        `check the client certificate against ssl_ca_file and ssl_crl_file, and ${RELOAD}`,
      );
  }
  if (endMs - nowMs >= WARNING_MS) return null;
  const problem = `the server still uses a certificate that expires on ${dayOf(endMs)}`;
  return { problem, remedy: RELOAD, isFatal: false };
}
