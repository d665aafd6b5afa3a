/** The keys for what keepers send through the daemons. */
import { createHmac } from 'node:crypto';
import { Check } from 'typebox/schema';
import { KeeperNote } from '../documents/notes.ts';
import { PostgresOffer } from '../../../../core/api/postgres-offer.ts';
import { derivedKey } from '../../../../core/api/site-access.ts';
import type { AuthKey } from '../../../../core/ring/wire/authentication.ts';
import { openJson } from '../../../../core/host/sealed-json.ts';

export const notesKey = (password: string): Buffer =>
  createHmac('sha256', password).update('geobooth keeper notes').digest();

export function openNote(text: string, password: string): KeeperNote | null {
  const note = openJson(text, notesKey(password));
  return Check(KeeperNote, note) ? note : null;
}

/** An offer passes only between the nodes of one site. */
export const offerKey = (key: AuthKey): Buffer => derivedKey(key, 'geobooth postgres offer');

export function openOffer(text: string | undefined, key: AuthKey | null): PostgresOffer | null {
  const offer = text === undefined || key === null ? null : openJson(text, offerKey(key));
  return Check(PostgresOffer, offer) ? offer : null;
}
