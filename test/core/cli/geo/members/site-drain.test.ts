// What a site holds, as the member knows that is asked to drain it.
import { expect, test } from 'vitest';
import { heldIn } from '../../../../../core/ring/readiness/held-tickets.ts';
import type { TicketDocument } from '../../../../../core/ring/report/ring-documents.ts';
import { knowledgeOf } from '../../../ring/view/knowledge.ts';

const [here, there] = ['192.0.2.11', '192.0.2.12'];
const unknown = { state: 'unknown', leader: null } as const;

test.each<readonly [string, string, Partial<TicketDocument>, readonly [readonly string[], number]]>(
  [
    ['it holds it', here, {}, [['db'], 0]],
    ['another site holds it', there, {}, [[], 0]],
    ['nobody is known to hold it', there, unknown, [[], 1]],
    ['the site itself does not hold it', here, unknown, [[], 0]],
    ['it was never granted', there, { ...unknown, term: 0 }, [[], 0]],
    ['it may have been forgotten', here, { ...unknown, term: 0, abstainsMs: 5000 }, [[], 1]],
  ],
)('%s', (_, site, ticket, expected) => {
  const held = heldIn(knowledgeOf({ ticket }).ring, site);
  expect([held.tickets, held.doubts.length]).toEqual(expected);
});
