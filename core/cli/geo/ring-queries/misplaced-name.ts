/** Explains a command that names a ticket in the place of a site, or a site in the place of a ticket. */
import { problem, type Problem } from '../../../base/problem.ts';
import { resolveHostName } from '../../../client/here/host-names.ts';
import { readLines } from '../../../ring/config/edit/text.ts';
import { ticketNames } from '../../../ring/config/edit/ticket.ts';
import { addressNamed, type MemberNames } from '../../../ring/view/member-names.ts';
import type { Call } from '../../terminal/command.ts';
import { ringWords } from '../../terminal/terminal.ts';

/** null: every word is in its place. The names of members have already been replaced in the place of a site. */
export async function misplacedName(
  call: Call,
  names: () => Promise<MemberNames>,
): Promise<Problem | null> {
  const { words, flags, command, here } = call;
  const [first] = words;
  if (first === undefined || command.memberAt === undefined || flags.has('--node')) return null;
  const { bytes } = await here.file();
  const lines = readLines(bytes ?? new Uint8Array(), here.configPath);
  const tickets = lines.ok ? ticketNames(lines.value) : [];
  const site = words[command.memberAt] ?? '';
  // A host in DNS may have the name of a ticket.
  if (tickets.includes(site) && (await resolveHostName(site)) === null)
    return problem('member-unknown', `"${site}" is a ticket, not a member${remedy(call, site)}`);
  if (command.memberAt !== 1 || tickets.length === 0 || tickets.includes(first)) return null;
  if (addressNamed(await names(), first) === null) return null;
  const message = `"${first}" is a member, not a ticket; name the ticket first: ${usage(call)}`;
  return problem('ticket-unknown', message);
}

const usage = ({ verb, command }: Call): string => `geo ${verb.join(' ')} ${command.takes}`;

function remedy(call: Call, ticket: string): string {
  const rest = `${ticket}${ringWords(call.flags)}`;
  switch (call.verb.at(-1) ?? '') {
    case 'standby':
      return `; to move its service away: geo move ${rest}; to stop it at this site: geo booth ticket standby ${rest}`;
    case 'unstandby':
      return `; to end the standby of the ticket: geo booth ticket unstandby ${rest}`;
    case 'drain':
      return `; to move its service away: geo move ${rest}`;
    default:
      return `; usage: ${usage(call)}`;
  }
}
