/** Runs `geo booth ticket copy TICKET SITE behind|current`, by which a replication handler tells the ring about a site's data. */
import { changeCopy, readCopies } from '../../../client/ask-copies.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { printJson, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { addressOfSite } from './ticket-and-site.ts';
import { withTicketHint } from '../cib-access/unknown-tickets.ts';

/** Agents of the embedded cluster get these variables. */
const termOf = ({ flags }: Call, ticket: string): string | undefined =>
  flags.get('--term') ??
  (process.env['BOOTH_TICKET'] === ticket ? process.env['BOOTH_TICKET_TERM'] : undefined);

const siteNamed = async (named: string, others: readonly string[]): Promise<string> =>
  named === 'other' && others.length === 1 ? others.join() : addressOfSite(named);

/** Exit code 0 means that a quorum has stored it. Any other leaves that open. */
export async function ticketCopy(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [ticket = '', named = '', kind] = call.words;
  if ((kind !== 'behind' && kind !== 'current') || call.words.length > 3)
    return misusedBecause(call, terminal, 'name a ticket, a site, and behind or current');
  const term = termOf(call, ticket);
  if (term !== undefined && !/^\d{1,10}$/.test(term))
    return misusedBecause(call, terminal, `--term: "${term}" is not a number`);
  const ring = await call.here.ring();
  if (!ring.ok) return tellErrors(terminal, ring.error);
  const asker = { ring: ring.value, ticket, timeoutMs: call.requestTimeoutMs ?? REQUEST_MS };
  const copies = await readCopies(asker);
  if (!copies.ok)
    return tellErrors(terminal, [await withTicketHint(call.here, ticket, copies.error)]);
  const others = copies.value.sites.flatMap(({ address, isSelf }) => (isSelf ? [] : address));
  const site = await siteNamed(named, others);
  if (!others.includes(site))
    return misusedBecause(
      call,
      terminal,
      `${named} is not one of the other sites: ${others.join(', ')}`,
    );
  const stored = await changeCopy(asker, { kind, site }, term === undefined ? null : Number(term));
  if (!stored.ok) return tellErrors(terminal, [stored.error]);
  if (call.format === 'json') printJson(terminal, { ticket, site, isBehind: kind === 'behind' });
  return exitCode.success;
}
