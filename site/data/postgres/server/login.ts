/**
 * Logs in to a server that may be an impostor. The server chooses the method, and `pg` would send it the password in clear text, or
 * believe a server that asks for nothing.
 */
import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { checkServerIdentity, type ConnectionOptions, type PeerCertificate } from 'node:tls';
import type { Client } from 'pg';
import type { FileOwner } from '../../../../core/host/atomic-file.ts';
import { readAsOwner } from '../../../../core/host/owned-files.ts';
import type { TlsFiles } from '../documents/access.ts';
import { PostgresFailure, reasonOf } from './failure.ts';

/**
 * What the server must prove with SCRAM. `bound`: that it knows the password, and is the end of this TLS connection. `password`: only
 * the first. `if-asked`: the same, unless it asks for no password. `nothing`: any method will do.
 */
export type Proof = 'bound' | 'password' | 'if-asked' | 'nothing';

export class WeakLogin extends PostgresFailure {}

/** `connect` connects that client. For `bound`, it needs `enableChannelBinding`. */
export async function logIn(
  client: Client,
  proof: Proof,
  connect: () => Promise<unknown> = () => client.connect(),
): Promise<void> {
  if (proof === 'nothing') return void (await connect());
  const { connection } = client;
  const refusals: WeakLogin[] = [];
  let owesProof = proof !== 'if-asked';
  // These listeners run before those of `pg`, which then finds the connection closed.
  const refuse = (why: string): void => {
    refusals.push(new WeakLogin(`the login was not completed, because the server ${why}`));
    connection.stream.destroy();
  };
  connection
    .on('authenticationCleartextPassword', () => refuse('asks for the password in clear text'))
    .on('authenticationMD5Password', () => refuse('asks for an MD5 hash of the password'))
    .on('authenticationSASL', ({ mechanisms }: { readonly mechanisms: readonly string[] }) => {
      owesProof = true;
      if (proof === 'bound' && !mechanisms.includes('SCRAM-SHA-256-PLUS'))
        refuse('offers no channel binding');
    })
    // `pg` fails the login if the signature in this message is wrong.
    .on('authenticationSASLFinal', () => (owesProof = false))
    .once('readyForQuery', () => {
      if (owesProof) refuse('has not proved that it knows the password');
    });
  await connect().catch((thrown: unknown) => {
    throw refusals[0] ?? thrown;
  });
  if (refusals[0] !== undefined) throw refusals[0];
}

export function readTlsFile(owner: FileOwner, path: string): string {
  let why = 'it does not exist';
  try {
    const text = readAsOwner(owner, path, { mayBeLink: true });
    if (text) return text;
    if (text === '') why = 'it is empty';
  } catch (thrown) {
    why = reasonOf(thrown);
  }
  throw new PostgresFailure(`the owner of the server cannot read ${path}: ${why}`);
}

/** Node's own check matches no IPv6 address in 22.23.0, 22.23.1, 24.17 and 24.18. */
export function mismatchOfHost(host: string, certificate: PeerCertificate): Error | undefined {
  if (isIP(host) === 0) return checkServerIdentity(host, certificate);
  return new X509Certificate(certificate.raw).checkIP(host) === undefined
    ? new PostgresFailure(`the certificate of the server does not name ${host}`)
    : undefined;
}

/** Without an authority, the certificate is not verified. The empty list then spares Node from loading its own authorities. */
export const tlsOptions = (
  owner: FileOwner,
  { ca, cert, key }: TlsFiles,
  host: string,
): ConnectionOptions => ({
  checkServerIdentity: (_, certificate) => mismatchOfHost(host, certificate),
  rejectUnauthorized: ca !== undefined,
  ca: ca === undefined ? [] : readTlsFile(owner, ca),
  ...(cert !== undefined &&
    key !== undefined && { cert: readTlsFile(owner, cert), key: readTlsFile(owner, key) }),
});

export async function preferringTls<T>(
  connect: (ssl: false | ConnectionOptions) => Promise<T>,
): Promise<T> {
  try {
    return await connect({ rejectUnauthorized: false, ca: [] });
  } catch (thrown) {
    if (/SSL|TLS/.test(reasonOf(thrown))) return connect(false);
    throw thrown;
  }
}
