/** Sums up all tickets in a few words for each state, the worst first. */
import type { Readiness } from '../ring/view/explanation.ts';
import { groupBy } from './group-by.ts';
import { toneOf, urgency, wordsOf } from './words.ts';

export interface HeadlinePart {
  readonly text: string;
  readonly tone: string;
}

type Ticket = Readiness['tickets'][number];

/** A service that is down comes before one that is only in danger. */
export const rankOf = (ticket: Ticket): number =>
  urgency({ weight: toneOf(ticket) }) + (ticket.level === 'down' ? 3 : 0);

export function headline(ring: Readiness): readonly HeadlinePart[] {
  const { tickets } = ring;
  const hasQuorum = ring.spare >= 0 || ring.needsQuorum === false;
  const parts = [...(hasQuorum ? [] : [{ text: 'No quorum', tone: 'error' }]), ...troubles(ring)];
  const [first] = tickets;
  if (parts.length > 0) return parts;
  if (first === undefined) return [{ text: 'No tickets are configured', tone: '' }];
  const subject =
    tickets.length > 1 ? `All ${String(tickets.length)} tickets are` : `${first.ticket} is`;
  return [{ text: `${subject} up`, tone: 'good' }];
}

function troubles({ tickets, findings }: Readiness): readonly HeadlinePart[] {
  const byTicket = groupBy(findings, ({ ticket }) => ticket);
  const troubled = tickets
    .filter((one) => one.level !== 'protected' || urgency(one.verdict) > 0)
    .toSorted((a, b) => rankOf(b) - rankOf(a));
  const groups = groupBy(troubled, (one) => wordsOf(one, byTicket.get(one.ticket) ?? []).word);
  return [...groups].flatMap(([word, [worst, ...others]]) => {
    if (worst === undefined) return [];
    const some = `${String(others.length + 1)} of ${String(tickets.length)} tickets are`;
    const subject = others.length === 0 ? `${worst.ticket} is` : some;
    return { text: `${subject} ${word}`, tone: toneOf(worst) };
  });
}
