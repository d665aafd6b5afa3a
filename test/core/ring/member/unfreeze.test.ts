/** An operator clears a frozen ticket over port 9929, like a grant; every surface says what to type until then. */
import { expect, test } from 'vitest';
import { memberReport } from '../../../../core/ring/report/own-report.ts';
import { readyDocument, ticketDocument } from '../../../../core/ring/report/ring-snapshot.ts';
import { breakTicket, openDesk, type Desk } from './desk.ts';

const ask = (desk: Desk) => {
  const request = { command: 'attr-set', from: desk.id('A'), ticket: 'db' } as const;
  return desk.ask(desk.requestBytes({ ...request, attribute: 'geobooth-unfreeze', value: 'yes' }));
};
const slotOf = ({ member }: Desk) => {
  const slot = member.tickets.get('db');
  if (slot === undefined) throw new Error('the desk has a ticket');
  return slot;
};
const command = 'geo booth ticket unfreeze db';

test.each(['A', 'C'])('at %s, a site and an arbitrator', (self) => {
  const desk = openDesk({ self });
  breakTicket(desk);
  desk.wait(1);
  const effects = ask(desk);
  expect(slotOf(desk).state.frozen).toBeNull();
  // Behind the persist of its ticket.
  expect(effects.at(-1)).toMatchObject({
    kind: 'answer',
    ticket: 'db',
    answer: { result: 'success' },
  });
});

test('a ticket that is not frozen stays as it is', () => {
  const desk = openDesk();
  const { state } = slotOf(desk);
  expect(ask(desk)).toMatchObject([{ kind: 'answer', answer: { result: 'no-attribute' } }]);
  expect(slotOf(desk).state).toBe(state);
});

test.each(['A', 'C'])('%s says that it is frozen, why, since when, and what to type', (self) => {
  const desk = openDesk({ self });
  const { member, moment } = desk;
  breakTicket(desk);
  const why = slotOf(desk).state.frozen?.why ?? '';
  expect(why).toContain('internal check failed: ');
  const { epochMs } = moment();
  expect(ticketDocument(member, slotOf(desk), moment())).toMatchObject({
    frozen: { sinceEpochMs: epochMs, why },
    abstainsMs: null,
  });
  expect(readyDocument(member, moment())).toEqual({
    isReady: false,
    reasons: [`db: frozen: ${why}; run here: ${command}`],
  });
  const report = memberReport(member, moment(), {
    version: '1.0.0',
    config: { running: 'a', file: 'a' },
    cluster: null,
    shortcomings: [],
    changedThere: new Map(),
    tickets: new Map(),
    refusals: new Map(),
    moves: [],
    unaskedHandlers: new Map(),
  });
  const since = member.setup.formatTime(epochMs);
  expect(report.tickets).toMatchObject([{ ticket: 'db', obstacles: [{ next: command }] }]);
  expect(report.tickets[0]?.obstacles[0]?.message).toContain(`frozen here since ${since}: ${why}`);
});
