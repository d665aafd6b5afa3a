/**
 * Reads which sites take a ticket after a failure, and in which order. A line of `NAME.local.conf`:
 * `failover-sites = TICKET SITE …`.
 */
import { readPlace } from './member-name.ts';

export interface TicketSites {
  readonly ticket: string;
  /** Addresses as in booth.conf, or locations, the first choice first. */
  readonly sites: readonly string[];
}

/** null: the text does not have this form, or names a site twice. */
export function readFailoverSites(value: string): TicketSites | null {
  const [ticket, ...words] = value.split(/\s+/).filter((word) => word !== '');
  const sites = words.flatMap((word) => readPlace(word) ?? []);
  const isWhole = sites.length === words.length && new Set(sites).size === sites.length;
  return ticket === undefined || sites.length === 0 || !isWhole ? null : { ticket, sites };
}
