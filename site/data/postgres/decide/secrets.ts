/**
 * Decides how the sites change their password and their key. Each keeper follows these rules in every step, so a rotation needs no
 * coordinator, and continues after any failure:
 *
 * 1. A site fetches a secret that another site has and it lacks, over HTTPS.
 * 2. The primary puts the newest secret into force when every site that may take over has stored it. The others follow as soon as a
 *    note or the role shows that. The serial in force never decreases.
 * 3. The primary gives its role the password in force, unless the role has a later one.
 * 4. A site forgets the former secrets when no site that may take over uses them.
 */
import type { SharedSecret } from '../../../../core/api/postgres-offer.ts';
import type { KeeperSummary } from '../../../../core/ring/member/keeper-report.ts';
import { newestIn, secretWith, type Keyring } from '../documents/secrets.ts';
import type { RingRecord, Site } from './ring-record.ts';

export interface SecretFacts {
  /** null: the daemon does not answer. */
  readonly ring: RingRecord | null;
  /** The server is open as the primary, and the site holds the ticket. */
  readonly isPrimary: boolean;
  /** Of the password that the role has at this server; null: unknown. */
  readonly roleSerial: number | null;
}

const OTHERS_MAX = 4;

const presentSites = (ring: RingRecord | null): readonly Site[] =>
  ring?.others.filter(({ isRemoved }) => !isRemoved) ?? [];

/** Only the clock can order two rotations whose sites have not heard of each other. */
export const nextSerial = (keyring: Keyring, roleSerial: number | null, epochMs: number): number =>
  Math.max(epochMs, newestIn(keyring).serial + 1, (roleSerial ?? 0) + 1);

export const withSecret = (keyring: Keyring, secret: SharedSecret): Keyring =>
  secret.serial <= keyring.current.serial || secretWith(keyring, secret.serial) !== undefined
    ? keyring
    : { ...keyring, others: [secret, ...keyring.others].slice(0, OTHERS_MAX) };

function withInForce(keyring: Keyring, serial: number): Keyring {
  const { current: former, others } = keyring;
  const current = secretWith(keyring, serial);
  return current === undefined || serial <= former.serial
    ? keyring
    : { ...keyring, current, others: [former, ...others.filter((one) => one !== current)] };
}

/** Adds what another site has offered. An outdated offer changes nothing. */
export const withFetched = (keyring: Keyring, { current, others }: Keyring): Keyring =>
  withInForce([current, ...others].reduce(withSecret, keyring), current.serial);

/** The sites from which a secret should be fetched, the holder first. */
export const sourcesOfSecrets = (keyring: Keyring, ring: RingRecord | null): readonly string[] =>
  presentSites(ring)
    .filter(
      ({ sealedWith = 0, note }) =>
        (sealedWith > keyring.current.serial && secretWith(keyring, sealedWith) === undefined) ||
        (note?.secrets?.newest ?? 0) > newestIn(keyring).serial,
    )
    .toSorted((a, b) => Number(b === ring?.holder) - Number(a === ring?.holder))
    .map(({ address }) => address);

/** A rewind whose session is ended leaves unusable data, so it is waited for although its site is behind. */
const delaysRotation = ({ isBehind, note }: Site, serial: number): boolean =>
  note?.secrets?.isRewinding === true || (!isBehind && note?.secrets?.newest !== serial);

export function stepKeyring(
  before: Keyring,
  { ring, isPrimary, roleSerial }: SecretFacts,
): Keyring {
  const [sites, newest] = [presentSites(ring), newestIn(before).serial];
  const isAgreed = isPrimary && ring !== null && !sites.some((one) => delaysRotation(one, newest));
  const inForce = sites.map(({ note }) => note?.secrets?.current ?? 0);
  const keyring = [...inForce, roleSerial ?? 0, isAgreed ? newest : 0].reduce(withInForce, before);
  if (ring === null) return keyring;
  const { serial } = keyring.current;
  const isFormerUsed = sites.some(
    ({ isBehind, note }) => !isBehind && (note?.secrets?.current ?? 0) < serial,
  );
  const knownTo = { ...keyring.knownTo };
  for (const { address, note } of ring.others)
    if (note !== null)
      knownTo[address] = Math.max(knownTo[address] ?? 0, note.secrets?.newest ?? 0);
  return {
    ...keyring,
    others: keyring.others.filter((one) => isFormerUsed || one.serial > serial),
    knownTo: Object.fromEntries(Object.entries(knownTo).filter(([, known]) => known >= serial)),
  };
}

/** A session of the role `geobooth`. */
export interface RoleSession {
  readonly pid: number;
  readonly name: string;
  /** Its address is that of a site of the ring, or of the node with that site's server. */
  readonly isFromSite: boolean;
}

/**
 * The sessions that survive a change of the password. Behind address translation, a standby is recognised as the only session with
 * its name, while its keeper says that it streams.
 */
export function sessionsOfSites(
  sessions: readonly RoleSession[],
  { ring, isPrimary }: Omit<SecretFacts, 'roleSerial'>,
): readonly RoleSession[] {
  const standbys = presentSites(ring).flatMap(({ slot, note }) => {
    const named = sessions.filter(({ name }) => name.startsWith(`${slot}_`));
    return isPrimary && note?.isStreaming === true && named.length === 1 ? named : [];
  });
  return sessions.filter((one) => one.isFromSite || standbys.includes(one));
}

function whyUnfinished(keyring: Keyring, { ring, roleSerial }: SecretFacts): string | null {
  const [{ current, others }, { serial }] = [keyring, newestIn(keyring)];
  if (serial > current.serial) {
    const awaited = presentSites(ring).filter((one) => delaysRotation(one, serial));
    const what = awaited.map(({ address }) => address).join(', ') || 'a primary';
    return `the former password is still in force, because the change waits for ${what}`;
  }
  if ((roleSerial ?? serial) < serial) return 'the server here still accepts a former password';
  if ((roleSerial ?? serial) > serial) return 'the server here has a password that this site lacks';
  return others.length > 0 ? 'another site still seals its notes with a former key' : null;
}

/** For `geo doctor`. */
export function weaknessesOfSecrets(
  keyring: Keyring,
  facts: SecretFacts,
  ticket: string,
): NonNullable<KeeperSummary['weaknesses']> {
  const [{ current, knownTo }, { ring }] = [keyring, facts];
  const hasLeft = (address: string): boolean =>
    ring !== null &&
    ring.self.address !== address &&
    !presentSites(ring).some((one) => one.address === address && one.hasNoServer !== true);
  const left = Object.keys(knownTo).filter(hasLeft).join(', ').slice(0, 600);
  const unfinished = whyUnfinished(keyring, facts);
  const messages = {
    'password-known':
      left !== '' &&
      `the replication password is known to ${left}, which has left the ring or has released its server`,
    'orders-use-password':
      current.key === undefined &&
      'the orders of the keepers are sealed with the replication password, so anyone who has it and the key of the ring can run programs as the owner of the server',
    'rotation-unfinished':
      unfinished !== null && `a change of the replication password is unfinished: ${unfinished}`,
  };
  return Object.entries(messages).flatMap(([code, message]) =>
    message === false ? [] : { code, message, next: `geo postgres rotate-password ${ticket}` },
  );
}
