/** Explains why it is unknown whether a before-acquire-handler would let its site take the ticket. */
import type { SiteTicketReport } from './member-report.ts';

/** null: the site has no handler, or geobooth may run it in advance. */
export function untriedHandler(
  { ticket, unaskedHandler }: SiteTicketReport,
  site: string,
): string | null {
  if (unaskedHandler === undefined) return null;
  const remedy = `add "handler-dry-run = ${ticket}" to NAME.local.conf on ${site} and run there: geo booth reload`;
  return `unknown whether ${unaskedHandler} would succeed: it does not mention GEOBOOTH_DRY_RUN, so it runs only when the ticket is needed; if it is safe to run at any time, ${remedy}`;
}
