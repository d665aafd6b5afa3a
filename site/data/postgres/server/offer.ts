/** Finds what another site needs, for the route of the daemon that hands it out. */
import type { FindOffer } from '../../../../core/api/postgres-offer.ts';
import { readRecord } from './record.ts';
import { openOffer } from './sealed-notes.ts';

/** Root's record has the secrets, and the report the present parameters of the resource. A node without the server has only the report. */
export const findOffer: FindOffer = ({ ticket, stateDir, sealed, key }) => {
  const [recorded, reported] = [readRecord(stateDir, ticket)?.offer, openOffer(sealed, key)];
  if (recorded === undefined || reported === null) return recorded ?? reported;
  const { port, keepWal, maxLag } = reported;
  const offer = { ...recorded, port, keepWal };
  delete offer.maxLag;
  return maxLag === undefined ? offer : { ...offer, maxLag };
};
