/** Finds what another site needs, for the route of the daemon that hands it out. */
import type { FindOffer } from '../../../../core/api/postgres-offer.ts';
import { keyringIn, newestIn } from '../documents/secrets.ts';
import { readRecord } from './record.ts';
import { openOffer } from './sealed-notes.ts';

/** Root's record has the secrets, and the report the present parameters of the resource. A node without the server has only the report. */
export const findOffer: FindOffer = ({ ticket, stateDir, sealed, key, siteKeys = [] }) => {
  const recorded = readRecord(stateDir, ticket)?.offer;
  const ofSite = siteKeys.map((one) => openOffer(sealed, one)).find((one) => one !== null);
  const reported = ofSite ?? openOffer(sealed, key);
  if (reported === null) return recorded ?? null;
  // Any member can seal with the ring's key, and the other sites would take over a later secret.
  if (recorded === undefined)
    return (
      ofSite ??
      (newestIn(keyringIn(reported)).serial === 0 && reported.key === undefined ? reported : null)
    );
  const { port, keepWal, maxLag, distantLag } = reported;
  const offer = { ...recorded, port, keepWal };
  delete offer.maxLag;
  delete offer.distantLag;
  if (distantLag !== undefined) return { ...offer, distantLag };
  return maxLag === undefined ? offer : { ...offer, maxLag };
};
