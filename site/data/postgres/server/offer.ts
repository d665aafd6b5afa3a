/** Finds what a new standby needs, for the route of the daemon that hands it out. */
import type { FindOffer } from '../../../../core/api/postgres-offer.ts';
import { readRecord } from './record.ts';
import { openOffer } from './sealed-notes.ts';

export const findOffer: FindOffer = ({ ticket, stateDir, sealed, key }) =>
  openOffer(sealed, key) ?? readRecord(stateDir, ticket)?.offer ?? null;
