/**
 * Formats, parses and checks tokens. The daemon stores only a SHA-256 digest of the secret, which is
 * enough because the secret has 256 random bits. The token that an operator copies to another host
 * names the certificate of its daemon, so that the secret is never sent to another server.
 */
import { parseCookie } from 'cookie';
import { createHash, timingSafeEqual } from 'node:crypto';
import { type OperateLimits, type Purpose, type Right, exceedsVoting } from './caller-rights.ts';

/** A token as the daemon stores it. */
export interface TokenRecord {
  /** Public id, 12 characters of base64url. */
  readonly id: string;
  /** The user of the token, named in log and history. */
  readonly user: string;
  readonly rights: readonly Right[];
  /** SHA-256 of the secret, hexadecimal. */
  readonly digest: string;
  readonly createdEpochMs: number;
  /** null: never. */
  readonly expiresEpochMs: number | null;
  /** Absent: an operator uses the token. */
  readonly purpose?: Purpose;
  /** An invitation is used up when its member has joined, and the token of a member when it is deleted. */
  readonly isUsed?: boolean;
  /** The member of this invitation gets only `voterRights`. */
  readonly isVoteOnly?: boolean;
  /** It has had more rights, so its user may know secrets. */
  readonly isRestricted?: boolean;
  /** It has the right `operate` within these limits. `rights` lacks that right, because earlier releases would ignore the limits. */
  readonly limits?: OperateLimits;
}

export const heldRights = ({ rights, limits }: TokenRecord): readonly Right[] =>
  limits === undefined ? rights : [...rights, 'operate'];

/** What a client sends: `ID.SECRET` after `Bearer `. */
export interface Credential {
  readonly id: string;
  readonly secret: string;
}

/** The token as shown to the operator once: credential and fingerprint of the daemon's certificate. */
export interface TokenText extends Credential {
  /** SHA-256 of the certificate in DER, hexadecimal. */
  readonly fingerprint: string;
}

const credentialForm = /^([A-Za-z0-9_-]{12})\.([A-Za-z0-9_-]{43})$/;
/** Also accepts the whole token, because that is what an operator has. */
const bearerForm = /^Bearer +(?:geobooth\.[A-Za-z0-9_-]{43}\.)?([A-Za-z0-9_.-]{56}) *$/i;
const textForm = /^geobooth\.([A-Za-z0-9_-]{43})\.([A-Za-z0-9_.-]{56})$/;

/** 9 random bytes. */
export const ID_BYTES = 9;
/** 32 random bytes. */
export const SECRET_BYTES = 32;

/** Parses `ID.SECRET`; null: not in that format. */
export function readCredential(text: string): Credential | null {
  const [, id, secret] = credentialForm.exec(text) ?? [];
  return id === undefined || secret === undefined ? null : { id, secret };
}

/** The credential in an Authorization header; null: none, or not in the right format. */
export function readBearer(header: string | undefined): Credential | null {
  const [, text] = bearerForm.exec(header ?? '') ?? [];
  return text === undefined ? null : readCredential(text);
}

/** Cookies are shared by all ports of a host, so each port has a name of its own. */
export const sessionCookie = (port: number | undefined): string => `geobooth-${String(port ?? 0)}`;

/** The credential of a session of the web page; null: there is none for this port. */
export function readSession(
  cookies: string | undefined,
  port: number | undefined,
): Credential | null {
  const found = parseCookie(cookies ?? '')[sessionCookie(port)];
  return found === undefined ? null : readCredential(found);
}

/** The TLS server name by which a client asks for one certificate, because a node of a site may have two. */
export const certificateName = (fingerprint: string): string =>
  `${fingerprint.slice(0, 32)}.geobooth`;

/** The credential as sent in a request. */
export const credentialText = ({ id, secret }: Credential): string => `${id}.${secret}`;

/** `geobooth.FINGERPRINT.ID.SECRET`, one word to copy. */
export const printToken = ({ fingerprint, ...credential }: TokenText): string =>
  `geobooth.${Buffer.from(fingerprint, 'hex').toString('base64url')}.${credentialText(credential)}`;

/** Parses the output of `printToken`; null: not in that format. */
export function readToken(text: string): TokenText | null {
  const [, fingerprint, rest] = textForm.exec(text) ?? [];
  const credential = rest === undefined ? null : readCredential(rest);
  if (fingerprint === undefined || credential === null) return null;
  return { ...credential, fingerprint: Buffer.from(fingerprint, 'base64url').toString('hex') };
}

/** The digest that is stored instead of the secret. */
export const digestOf = (secret: string): string =>
  createHash('sha256').update(secret).digest('hex');

/** Compared when the id is unknown, so that the refusal takes the same time. */
const dummyDigest = '0'.repeat(64);

/** Finds the record of a presented token; null: unknown, wrong, expired or used up. */
export function findToken(
  records: readonly TokenRecord[],
  presented: Credential | null,
  epochMs: number,
): TokenRecord | null {
  const record = matchToken(records, presented);
  return record === null || isOver(record, epochMs) ? null : record;
}

export const isOver = ({ expiresEpochMs: end, isUsed }: TokenRecord, epochMs: number): boolean =>
  isUsed === true || (end !== null && end <= epochMs);

/**
 * The record whose secret was presented, valid or not. The comparison takes the same time for every secret, and
 * whether or not the id exists.
 */
export function matchToken(
  records: readonly TokenRecord[],
  presented: Credential | null,
): TokenRecord | null {
  if (presented === null) return null;
  const record = records.find(({ id }) => id === presented.id) ?? null;
  const kept = Buffer.from(record?.digest ?? dummyDigest, 'hex');
  const given = Buffer.from(digestOf(presented.secret), 'hex');
  const isRight = kept.length === given.length && timingSafeEqual(kept, given);
  return isRight ? record : null;
}

const usersOf = (records: readonly TokenRecord[], is: (one: TokenRecord) => boolean): string[] => [
  ...new Set(records.flatMap((one) => (one.purpose === 'member' && is(one) ? one.user : []))),
];

/** What remains of a member's token that an operator has deleted. */
export const isWithdrawn = ({ purpose, isUsed }: TokenRecord): boolean =>
  purpose === 'member' && isUsed === true;

/** A member's token is remembered as withdrawn, so that only an invitation gives it a new one. */
export const withoutTokensOf = (
  records: readonly TokenRecord[],
  isEnded: (one: TokenRecord) => boolean,
): readonly TokenRecord[] =>
  records.flatMap((one) =>
    !isEnded(one) ? one : one.purpose === 'member' ? { ...one, rights: [], isUsed: true } : [],
  );

/** The members that have joined. */
export const membersIn = (records: readonly TokenRecord[]): readonly string[] =>
  usersOf(records, (one) => !isWithdrawn(one));

/** The members that have joined, and can do more than vote on this host. */
export const administratorsIn = (records: readonly TokenRecord[]): readonly string[] =>
  usersOf(records, ({ rights }) => exceedsVoting(rights));

/** The members whose last token an operator has deleted. Only an invitation gives them a new one. */
export const withdrawnIn = (records: readonly TokenRecord[]): readonly string[] =>
  usersOf(records, isWithdrawn).filter((user) => !membersIn(records).includes(user));
