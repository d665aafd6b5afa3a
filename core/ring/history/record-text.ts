/** Says in one line what a record of the history means. */
import { freezeIn, isAboutMembers, serviceEvents, type HistoryDraft } from './record.ts';

/** Commands that are typed on a member reach its daemon over HTTP too, so that says nothing to people. */
export const askerText = (by: string): string => by.replace(' over HTTP', '');

/** `named`: puts names in place of the addresses in a text. */
export function recordText(
  stored: HistoryDraft,
  named: (text: string) => string = (text) => text,
): string {
  const record = { ...stored, site: stored.site === null ? null : named(stored.site) };
  const { ticket } = record;
  const why = named(record.why);
  if (isAboutMembers(record)) return why;
  if (ticket === null) return `${record.event} in this history: ${why}`;
  if (serviceEvents.some((one) => one === record.event)) return `${ticket}: ${why}`;
  const term = record.term === null ? '' : `, term ${String(record.term)}`;
  const because = why === '' ? '' : ` (${why})`;
  return `${ticket}: ${whatHappened(record)}${term}, by ${named(askerText(record.by))}${because}`;
}

function whatHappened(record: HistoryDraft): string {
  const { event, site, isForced, outcome } = record;
  const freeze = freezeIn(record);
  if (freeze !== null) return `${freeze} at ${site ?? 'an unknown member'}`;
  if (outcome === 'failed') return `${event} failed`;
  const where = site ?? 'an unknown site';
  switch (event) {
    case 'grant':
      return `granted to ${where}${isForced ? ', forced' : ''}`;
    case 'move':
      return `moved to ${where}`;
    case 'drill':
      return `drill at ${where}`;
    case 'revoke':
      if (record.successor !== undefined) return 'handed over';
      return site === null ? 'revoked' : `revoked at ${where}`;
    case 'release':
      return `released by ${where}`;
    case 'loss':
      return `lost by ${where}`;
    default:
      return event;
  }
}
