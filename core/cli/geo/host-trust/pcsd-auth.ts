/**
 * Trusts the pcsd of another host, for `geo host auth`. A pcsd returns a token for a user's
 * password. Its certificate is self-signed, so the operator has to confirm the fingerprint before the password
 * is sent; after that, only this certificate is accepted.
 */
import { open } from 'node:fs/promises';
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { errnoText } from '../../../host/errno.ts';
import { shownFingerprint } from '../../../client/ask-api.ts';
import { isGoodAtPcsd, pcsdToken } from '../../../client/ask-pcsd.ts';
import { peerOf } from '../../../client/find-peer.ts';
import type { KnownHost, KnownHosts } from '../../../client/known-hosts.ts';
import { readSecrets } from '../../../client/read-secrets.ts';

export interface PcsdQuestion {
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly user: string;
  /** File with a token that the pcsd accepts; undefined: ask for a password. */
  readonly tokenFile: string | undefined;
  /** SHA-256 of the certificate that the operator expects. */
  readonly fingerprint: string | undefined;
  readonly known: KnownHosts;
  readonly timeoutMs: number;
}

/** The account that pcs's manuals use. */
export const PCSD_USER = 'hacluster';

/** Sends nothing until the certificate is confirmed. */
export async function trustPcsd(
  question: PcsdQuestion,
): Promise<Result<KnownHost, readonly Problem[]>> {
  const { name, address, port, user, timeoutMs, tokenFile } = question;
  const shown = await shownFingerprint({ address, port }, timeoutMs);
  if (!shown.ok) return err([shown.error]);
  const fingerprint = shown.value;
  const isExpected = matchesExpected(question, fingerprint);
  if (isExpected === false) return err([otherCertificate(question, fingerprint)]);
  if (isExpected === null && (tokenFile !== undefined || !process.stdin.isTTY))
    return err([unconfirmed(question, fingerprint)]);
  const host = { address, port, fingerprint, token: '', user, kind: 'pcsd' } as const;
  const peer = peerOf(name, host);
  if (tokenFile !== undefined) {
    const token = await tokenIn(tokenFile);
    if (!token.ok) return err([token.error]);
    const isGood = await isGoodAtPcsd({ ...peer, token: token.value }, timeoutMs);
    return isGood.ok ? ok({ ...host, token: token.value }) : err(isGood.error.problems);
  }
  const asked =
    isExpected === null
      ? `${describe(question, fingerprint)}\nType the password only if both are equal.\n`
      : '';
  const password = (await readSecrets(`${asked}Password of ${user} at ${name}: `)).replace(
    /\r?\n$/,
    '',
  );
  if (password === '')
    return err([problem('token-form', `${name}: no password was given, so nothing was sent`)]);
  const token = await pcsdToken(peer, { user, password }, timeoutMs);
  if (!token.ok) return err(token.error.problems);
  if (token.value !== null) return ok({ ...host, token: token.value });
  const message = `${name}: pcsd refused the password of ${user}; the account must be in the group haclient on that host`;
  return err([problem('api-not-authorized', message)]);
}

/** Compares with `--fingerprint`, else with the certificate trusted before; null: neither exists. */
function matchesExpected(
  { name, fingerprint, known }: PcsdQuestion,
  shown: string,
): boolean | null {
  if (fingerprint !== undefined) return fingerprint.replaceAll(':', '').toLowerCase() === shown;
  const before = known[name];
  return before?.kind === 'pcsd' ? before.fingerprint === shown : null;
}

const check = 'openssl x509 -in /var/lib/pcsd/pcsd.crt -noout -fingerprint -sha256';

const describe = ({ name }: PcsdQuestion, shown: string): string =>
  `the certificate of ${name} has the SHA-256 fingerprint ${shown}. Compare it with the output of this command on ${name}: ${check}`;

const unconfirmed = (question: PcsdQuestion, shown: string): Problem =>
  problem(
    'certificate-other',
    `nothing was sent, because the certificate is not confirmed yet: ${describe(question, shown)}. If both fingerprints match, repeat the command with --fingerprint ${shown}`,
  );

const otherCertificate = ({ name }: PcsdQuestion, shown: string): Problem =>
  problem(
    'certificate-changed',
    `nothing was sent, because ${name} has a different certificate than expected (SHA-256 ${shown}). If it was renewed, repeat the command with --fingerprint and the output of this command on ${name}: ${check}. If not, the connection may be intercepted`,
  );

const TOKEN_BYTES_MAX = 256;

/** Reads a token file as pcs does: the first 256 bytes, in any format. */
async function tokenIn(path: string): Promise<Result<string, Problem>> {
  try {
    const file = await open(path);
    try {
      const { bytesRead, buffer } = await file.read(Buffer.alloc(TOKEN_BYTES_MAX));
      if (bytesRead > 0) return ok(buffer.subarray(0, bytesRead).toString('base64'));
      return err(problem('token-file', `${path} is empty`));
    } finally {
      await file.close();
    }
  } catch (thrown) {
    return err(problem('token-file', `cannot read ${path}: ${errnoText(thrown)}`));
  }
}
