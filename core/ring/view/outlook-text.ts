/** Says in one sentence what would happen if the holder of a ticket died now. */
import { sizeText } from '../../base/byte-size.ts';
import type { FailoverOutlook, LocationOutlook } from '../readiness/outlook-document.ts';

export const lastResortText = (sites: readonly string[]): string =>
  `${sites.join(' or ')} takes over as a last resort`;

export function outlookText(
  holder: string,
  { sites, withinMs, obstacle, unreadySites }: FailoverOutlook,
): string {
  if (obstacle?.cause === 'unconfirmed')
    return `if ${holder} fails, it is not confirmed that a site takes over: ${obstacle.message}`;
  if (obstacle !== null && unreadySites !== undefined)
    return `if ${holder} fails, ${lastResortText(unreadySites)}: ${obstacle.message}`;
  if (obstacle !== null) return `if ${holder} fails, no site takes over: ${obstacle.message}`;
  // Rounded up, because it is a promise.
  const time = withinMs === null ? '' : ` within ${String(Math.ceil(withinMs / 1000))} s`;
  return `if ${holder} fails, ${sites.join(' or ')} takes over${time}`;
}

export function locationText(outlook: LocationOutlook): string {
  const { location, loss } = outlook;
  const cost = loss
    ? `, and may lose up to about ${sizeText(loss.maxBytes)} of writes, and those after a network cut`
    : '';
  return `${outlookText(`all of ${location}`, outlook)}${cost}`;
}
