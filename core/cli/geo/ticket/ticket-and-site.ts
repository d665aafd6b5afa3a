/** Reads the arguments `<ticket> [<site>]`, which grant, revoke and move share. */
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { checkedName, MAX_NAME_BYTES } from '../../booth/name-field.ts';
import { parseAddress } from '../../../base/address.ts';
import { siteFlags, type Call } from '../../terminal/command.ts';
import { resolveHostName } from '../../../client/here/host-names.ts';
import { locationNamed } from '../../../ring/config/locations.ts';
import { locatedMembers } from '../ring-queries/named-call.ts';

export interface TicketAndSite {
  readonly ticket: string;
  /** As typed; null: none was named. */
  readonly site: string | null;
}

export function ticketAndSite({
  words,
  flags,
}: Pick<Call, 'words' | 'flags'>): Result<TicketAndSite, Problem> {
  const [ticket = null, ...named] = words;
  const sites = [...named, ...siteFlags.flatMap((flag) => flags.get(flag) ?? [])];
  if (ticket === null || sites.length > 1) {
    return err(problem('usage', 'name one ticket, and optionally a site'));
  }
  const name = checkedName(ticket, 'ticket name', MAX_NAME_BYTES);
  if (!name.ok) return name;
  const site = checkedName(sites[0] ?? null, 'site', MAX_NAME_BYTES);
  return site.ok ? ok({ ticket, site: site.value }) : site;
}

/** The site's address, as in booth.conf. A name that cannot be resolved is returned as it is. */
export const addressOfSite = async (site: string): Promise<string> =>
  (parseAddress(site) ?? (await resolveHostName(site)))?.text ?? site;

/** The target of a move, for the daemon. A location goes before a host of the same name in DNS. */
export async function targetOf(call: Call, word: string): Promise<string> {
  if (word === 'other') return word;
  const members = parseAddress(word) === null ? await locatedMembers(call) : [];
  return locationNamed(members, word) ?? addressOfSite(word);
}
