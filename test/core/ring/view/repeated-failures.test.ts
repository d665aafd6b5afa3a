/** A service that fails again and again, in status and between two moments. */
import { describe, expect, test } from 'vitest';
import { readiness } from '../../../../core/ring/view/explain.ts';
import { serviceIncidents } from '../../../../core/ring/view/service-incidents.ts';
import { knowledgeOf, TICKET } from './knowledge.ts';

const [one, two] = ['192.0.2.11', '192.0.2.12'];
const { takenEpochMs: now } = knowledgeOf().ring;
const last = 'failed its monitor interval=30s (code 1, error)';
const failed = (count: number, more: object = {}) => ({ count, lastEpochMs: now, last, ...more });
const site = (failures?: object, more: object = {}, ticket: object = {}) => ({
  ticket: {
    resources: [{ id: 'web', state: 'started', reason: '', failures, ...more }],
    ...ticket,
  },
});
const ticketWith = (holder: object, standby: object) =>
  readiness(knowledgeOf({ members: { 1: holder, 2: standby } })).tickets[0];
const move = { member: null, command: `geo move ${TICKET} ${two}` };

describe('status', () => {
  test('names the failing monitor, and suggests a move to a healthy site', () => {
    expect(ticketWith(site(failed(3)), site())).toMatchObject({
      verdict: { weight: 'warning', text: expect.stringContaining(last) },
      next: move,
    });
  });

  test.each([
    ['does not start (typo)', 'did not start (typo)'],
    ['cannot be promoted (typo)', 'could not be promoted (typo)'],
  ])('does not claim that a service which is up %s', (present, past) => {
    expect(ticketWith(site(failed(2, { last: present })), site())?.verdict?.text).toContain(past);
  });

  test('warns while the service is up, if it has kept failing at the next site', () => {
    expect(ticketWith(site(), site(failed(3)))?.verdict).toMatchObject({
      weight: 'warning',
      text: `up at ${one}; next: ${two} (web has failed 3 times there)`,
    });
  });

  test.each([failed(1), failed(3, { lastEpochMs: now - 3_600_000 })])(
    'does not warn of a single or an old failure: %j',
    (failures) => expect(ticketWith(site(), site(failures))?.verdict?.weight).toBe('good'),
  );

  test('suggests no move to a site with the same failure', () => {
    expect(ticketWith(site(failed(3)), site(failed(1)))?.next).toBeNull();
    const down = (text: string) =>
      site(failed(1, { last: text }), { state: 'stopped', wrong: text });
    expect(ticketWith(down(last), site(failed(3)))?.next).toBeNull();
    expect(ticketWith(down('does not start'), site(failed(3)))?.next).toEqual(move);
  });
});

describe('between two moments', () => {
  const reports = (first: object, second: object = site()) =>
    knowledgeOf({ members: { 1: first, 2: second } }).reports;
  const [left, taken] = [
    site(undefined, {}, { isHeldHere: false }),
    site(undefined, {}, { isHeldHere: true }),
  ];
  const released = site(undefined, {}, { release: { why: 'its disk is full', epochMs: now } });

  test.each([
    ['nothing', reports(site()), reports(site()), []],
    ['an earlier failure', reports(site(failed(2))), reports(site(failed(2))), []],
    ['a cleanup', reports(site(failed(2))), reports(site()), []],
    [
      'a failure in the same second',
      reports(site(failed(1))),
      reports(site(failed(2))),
      ['failed'],
    ],
    ['a failure in a new ring', null, reports(site(), site(failed(1))), ['failed']],
    ['a ticket that came back', reports(site()), reports(released), ['failed']],
    ['a move', reports(site()), reports(left, taken), ['moved']],
  ])('%s', (_, before, after, kinds) => {
    expect(serviceIncidents(TICKET, { before, after }).map(({ kind }) => kind)).toEqual(kinds);
  });

  test('a first grant that did not stay is reported with its cause', () => {
    const after = reports(site(failed(3), {}, { isHeldHere: false }), taken);
    expect(serviceIncidents(TICKET, { before: null, after, expectedSite: one })).toMatchObject([
      { site: one, message: `web has failed 3 times at ${one}: it ${last}` },
      { kind: 'moved' },
    ]);
  });
});
