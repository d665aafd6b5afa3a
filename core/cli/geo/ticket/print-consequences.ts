/** Prints what follows from a grant or revoke, where a daemon runs that knows it. */
import { existsSync } from 'node:fs';
import type { Here } from '../../../client/here/here.ts';
import { localSocketIn } from '../../../client/here/member-and-key.ts';
import { printable, tell, type Terminal } from '../../terminal/terminal.ts';
import type { ChangedTicket } from './consequences.ts';

/** Loads what speaks HTTP only where a daemon runs. */
export async function tellNews(
  changed: ChangedTicket,
  here: Here,
  terminal: Terminal,
): Promise<void> {
  const active = await here.activeNode();
  if (active === null ? !existsSync(localSocketIn(here.stateDir)) : !active.ok) return;
  const { ticketNews } = await import('./consequences.ts');
  const news = await ticketNews(changed, here);
  if (news !== null) tell(terminal, 'info', printable(news));
}
