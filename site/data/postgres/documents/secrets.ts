/** The secrets that the sites of a database share, as one site holds them. `decide/secrets.ts` says how they change. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { SharedSecret, type PostgresOffer } from '../../../../core/api/postgres-offer.ts';

export const Keyring = Type.Object({
  /** The site connects and seals with this one. */
  current: SharedSecret,
  /** Those that are not in force yet, and those with which another site still seals its notes. */
  others: Type.Array(SharedSecret),
  /** For each other site: the highest serial that it was seen to have. */
  knownTo: Type.Record(Type.String(), Type.Integer()),
  /** The role of this server had that serial when the keeper last ended the sessions of former passwords. */
  clearedSerial: Type.Integer(),
});
export type Keyring = Static<typeof Keyring>;

/** What a keeper says about its secrets, by their serials. */
export const SecretsNote = Type.Object({
  current: Type.Integer(),
  newest: Type.Integer(),
  /** It has no other secret than the current one, and its server, if that runs, admits nobody with another password. */
  isSettled: Type.Boolean(),
  isRewinding: Type.Optional(Type.Boolean()),
  failure: Type.Optional(Type.String()),
});
export type SecretsNote = Static<typeof SecretsNote>;

type OfferedSecrets = Pick<PostgresOffer, 'password' | 'serial' | 'key' | 'next'>;

export const secretIn = ({ serial = 0, password, key }: OfferedSecrets): SharedSecret => ({
  serial,
  password,
  ...(key === undefined ? {} : { key }),
});

export const keyringIn = (offer: OfferedSecrets): Keyring => ({
  current: secretIn(offer),
  others: offer.next === undefined ? [] : [offer.next],
  knownTo: {},
  clearedSerial: 0,
});

export const secretWith = (
  { current, others }: Keyring,
  serial: number,
): SharedSecret | undefined => [current, ...others].find((one) => one.serial === serial);

export const newestIn = ({ current, others }: Keyring): SharedSecret =>
  others.reduce((newest, one) => (one.serial > newest.serial ? one : newest), current);

export function withSecrets(offer: PostgresOffer, keyring: Keyring): PostgresOffer {
  const settings = { ...offer };
  delete settings.next;
  const [{ current }, next] = [keyring, newestIn(keyring)];
  return {
    ...settings,
    ...(current.serial === 0 ? { password: current.password } : current),
    ...(next === current ? {} : { next }),
  };
}

/** A sealed note or order begins with the serial of its secret, unless that is 0. Anybody can read or forge this part. */
export const serialOfSealed = (text: string): number =>
  Number(/^(\d{1,15})\./.exec(text)?.[1] ?? 0);
