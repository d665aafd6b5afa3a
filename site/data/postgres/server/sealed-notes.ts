/** Makes the secrets of a database, and seals what keepers send through the daemons. */
import { createHmac, randomBytes } from 'node:crypto';
import { Check } from 'typebox/schema';
import { KeeperNote, KeeperOrder } from '../documents/notes.ts';
import { secretWith, serialOfSealed, type Keyring } from '../documents/secrets.ts';
import { PostgresOffer, type SharedSecret } from '../../../../core/api/postgres-offer.ts';
import { derivedKey } from '../../../../core/api/site-access.ts';
import type { AuthKey } from '../../../../core/ring/wire/authentication.ts';
import { openJson, sealJson } from '../../../../core/host/sealed-json.ts';

const randomText = (): string => randomBytes(32).toString('base64url');

/** With the serial 0, it has the form that releases before 0.9.0 can use. */
export const newSecret = (serial: number): SharedSecret => ({
  serial,
  password: randomText(),
  ...(serial === 0 ? {} : { key: randomText() }),
});

const notesKey = ({ password, key = password }: SharedSecret): Buffer =>
  createHmac('sha256', key).update('geobooth keeper notes').digest();

export const sealForKeepers = (value: object, secret: SharedSecret): string =>
  `${secret.serial === 0 ? '' : `${String(secret.serial)}.`}${sealJson(value, notesKey(secret))}`;

function openSealed(text: string, keyring: Keyring): unknown {
  const secret = secretWith(keyring, serialOfSealed(text));
  return secret && openJson(text.slice(text.indexOf('.') + 1), notesKey(secret));
}

export function openNote(text: string, keyring: Keyring): KeeperNote | null {
  const note = openSealed(text, keyring);
  return Check(KeeperNote, note) ? note : null;
}

/** A former secret opens no order. */
export function openOrder(text: string, keyring: Keyring): KeeperOrder | null {
  const order = serialOfSealed(text) < keyring.current.serial ? null : openSealed(text, keyring);
  return Check(KeeperOrder, order) ? order : null;
}

/** An offer passes only between the nodes of one site. */
export const offerKey = (key: AuthKey): Buffer => derivedKey(key, 'geobooth postgres offer');

export function openOffer(text: string | undefined, key: AuthKey | null): PostgresOffer | null {
  const offer = text === undefined || key === null ? null : openJson(text, offerKey(key));
  return Check(PostgresOffer, offer) ? offer : null;
}
