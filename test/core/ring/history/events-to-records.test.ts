import { describe, expect, it } from 'vitest';
import type { LogEvent } from '../../../../core/base/log-event.ts';
import { observe, viewAfter } from '../../../../core/ring/history/events-to-records.ts';
import { newTicketView } from '../../../../core/ring/history/ticket-view.ts';
import {
  newestTurn,
  type HistoryDraft,
  type HistoryRecord,
} from '../../../../core/ring/history/record.ts';

const [HERE, THERE, CLIENT] = ['192.0.2.1', '192.0.2.2', '192.0.2.9'];

type Heard = readonly [event: string, fields?: LogEvent['fields'], message?: string];

/** `grant site by outcome` of each record, oldest first. */
function heard(events: readonly Heard[], before: readonly HistoryRecord[] = []): readonly string[] {
  let view = before.reduce(viewAfter, newTicketView);
  const drafts: HistoryDraft[] = [];
  for (const [event, fields = {}, message = ''] of events) {
    const logged: LogEvent = {
      level: 'info',
      event,
      message: `t: ${message}`,
      fields: { ticket: 't', ...fields },
    };
    const seen = observe(view, { event: logged, timeEpochMs: 7, client: CLIENT, self: HERE });
    view = seen.view;
    drafts.push(...seen.drafts);
  }
  return drafts.map(({ event, site, by, outcome, isForced }) =>
    [event, site ?? '-', by, outcome, ...(isForced ? ['forced'] : [])].join(' '),
  );
}

const state = (fields: LogEvent['fields']): Heard => ['state', { before: 'follower', ...fields }];
const held = state({ state: 'leader', leader: HERE, isHeldHere: true, term: 2 });
const elected = state({ state: 'leader', leader: HERE, isHeldHere: false });
const notKnown = state({ state: 'follower', leader: 'NONE', why: 'x' });
const revoked = state({ state: 'init', leader: 'none', why: 'revoked by an operator' });
const follows = (leader: string): Heard => state({ state: 'follower', leader, why: 'x' });
const withToken = (token: number): Heard => state({ state: 'follower', leader: THERE, token });
const standsInVain = state({ state: 'candidate', leader: 'NONE', reason: 'ticket-lost' });
const justStarted = state({ before: 'init', state: 'follower', leader: 'NONE', why: '' });
const asked: Heard = ['grant-requested', { isForced: false }];
const overHttp = (change: string, outcome: string | null): Heard => [
  'change-asked',
  { change, user: 'alice', outcome },
];

const askedFor = (member: string): Heard => ['asked-for', { user: 'alice', member }];
const record = (event: 'grant' | 'revoke' | 'loss', site: string): HistoryRecord => ({
  number: 1,
  timeEpochMs: 1,
  ticket: 't',
  term: 1,
  event,
  site,
  by: 'operator',
  isForced: false,
  outcome: 'done',
  why: '',
});

type Case = readonly [
  what: string,
  events: readonly Heard[],
  expected: readonly string[],
  before?: readonly HistoryRecord[],
];

const handedOver = state({ state: 'follower', leader: 'none', successor: HERE, why: 'x' });

const cases: readonly Case[] = [
  [
    'a hand-over names no operator, and the election that replaces its grant is a failover',
    [follows(THERE), handedOver, handedOver, standsInVain, held],
    [`grant ${THERE} ring done`, `revoke ${THERE} move done`, `grant ${HERE} failover done`],
  ],
  [
    'a revoke after a hand-over has its own record, also after a restart',
    [handedOver, revoked, revoked],
    ['revoke - operator done'],
    [{ ...record('revoke', THERE), successor: HERE }],
  ],
  [
    'the cluster does not take a revoke at first',
    [held, ['revoke-requested'], ['revoke-not-stored'], revoked],
    [
      `grant ${HERE} ring done`,
      `revoke ${HERE} cluster failed`,
      `revoke ${HERE} operator at ${CLIENT} done`,
    ],
  ],
  [
    'the member freezes what it holds, and an operator clears that',
    [held, ['ticket-frozen'], notKnown, ['ticket-unfrozen']],
    [
      `grant ${HERE} ring done`,
      `loss ${HERE} freeze failed`,
      `loss ${HERE} freeze done`,
      `loss ${HERE} operator at ${CLIENT} failed`,
    ],
  ],
  [
    'an operator grants it here',
    [asked, elected, held],
    [`grant ${HERE} operator at ${CLIENT} done`],
  ],
  [
    'an operator forces it',
    [['grant-requested', { isForced: true }], held],
    [`grant ${HERE} operator at ${CLIENT} done forced`],
  ],
  [
    'somebody asks over HTTP, and the member here takes it up',
    [overHttp('grant', null), asked, held, overHttp('grant', 'succeeded')],
    [`grant ${HERE} alice over HTTP done`],
  ],
  [
    'another member asks for a user: the next request from there is theirs, and no other',
    [
      ...[askedFor(THERE), asked, held, ['revoke-requested'] as const, revoked],
      ...[askedFor(HERE), asked, held],
    ],
    [
      `grant ${HERE} alice over HTTP at ${THERE} done`,
      `revoke ${HERE} operator at ${CLIENT} done`,
      `grant ${HERE} alice over HTTP done`,
    ],
  ],
  [
    'somebody asks here for a grant elsewhere',
    [overHttp('grant', null), follows(THERE), overHttp('grant', 'succeeded')],
    [`grant ${THERE} alice over HTTP done`],
  ],
  [
    'what was asked for elsewhere fails',
    [overHttp('grant', null), overHttp('grant', 'failed'), notKnown],
    ['grant - alice over HTTP failed'],
  ],
  [
    'an operator wants it here, where nobody hears that, and another site takes over',
    [
      asked,
      notKnown,
      state({ state: 'candidate', leader: 'NONE', reason: 'admin' }),
      follows(THERE),
    ],
    [
      'loss 192.0.2.3 expiry done',
      `grant ${THERE} failover done`,
      `grant - operator at ${CLIENT} failed`,
    ],
    [record('grant', '192.0.2.3')],
  ],
  [
    'an operator wants it here, where nobody hears that, and the holder keeps it',
    [notKnown, asked, follows(THERE), notKnown, follows(THERE)],
    [`grant - operator at ${CLIENT} failed`],
    [record('grant', THERE)],
  ],
  [
    'a site asks for votes for an operator, and another one wins',
    [notKnown, ['voted', { reason: 'admin', candidate: THERE }], follows('192.0.2.3')],
    [`loss ${HERE} expiry done`, 'grant 192.0.2.3 failover done'],
    [record('grant', HERE)],
  ],
  [
    'an operator takes it back',
    [held, ['revoke-requested'], revoked],
    [`grant ${HERE} ring done`, `revoke ${HERE} operator at ${CLIENT} done`],
  ],
  [
    'a grant is called off before it was won',
    [asked, notKnown, ['revoke-requested'], revoked],
    [`grant - operator at ${CLIENT} failed`, `revoke - operator at ${CLIENT} done`],
  ],
  [
    'the lease ends here, and another site takes over',
    [['lease-lost'], notKnown, ['voted', { reason: 'ticket-lost' }], follows(THERE)],
    [`loss ${HERE} expiry done`, `grant ${THERE} failover done`],
    [record('grant', HERE)],
  ],
  [
    'the site here gives it away',
    [['step-down', {}, 'the handler refused'], notKnown],
    [`release ${HERE} step-down done`],
    [record('grant', HERE)],
  ],
  [
    'the site there gives it away',
    [state({ state: 'follower', leader: 'NONE', isReleased: true, why: 'gave it away' })],
    [`release ${THERE} step-down done`],
    [record('grant', THERE)],
  ],
  [
    'the holder there dies, and this site takes over',
    [notKnown, state({ state: 'candidate', leader: 'NONE', reason: 'ticket-lost' }), elected, held],
    [`loss ${THERE} expiry done`, `grant ${HERE} failover done`],
    [record('grant', THERE)],
  ],
  [
    'another site proves a newer term',
    [['rival-leader'], follows(THERE)],
    [`loss ${HERE} ring done`, `grant ${THERE} failover done`],
    [record('grant', HERE)],
  ],
  [
    'this member is cut off, and the holder has kept its lease',
    [withToken(2), notKnown, standsInVain, notKnown, withToken(2)],
    [`grant ${THERE} ring done`],
  ],
  [
    'this member is cut off, and the holder names no token',
    [notKnown, standsInVain, follows(THERE)],
    [],
    [record('grant', THERE)],
  ],
  [
    'this member is cut off, and the holder has lost the ticket and won it again',
    [withToken(2), notKnown, follows(THERE), withToken(4)],
    [`grant ${THERE} ring done`, `loss ${THERE} expiry done`, `grant ${THERE} failover done`],
  ],
  [
    'the holder dies, and no site takes over',
    [notKnown, ['ticket-unheld'], standsInVain, ['ticket-unheld']],
    [`loss ${THERE} expiry done`],
    [record('grant', THERE)],
  ],
  [
    'the holder restarts, and confirms its lease in a new term',
    [withToken(2), state({ state: 'follower', leader: THERE, term: 3, token: 2 })],
    [`grant ${THERE} ring done`],
  ],
  ['a restart changes nothing', [justStarted, follows(THERE)], [], [record('grant', THERE)]],
  ['a restart inside the lease changes nothing', [held], [], [record('grant', HERE)]],
  [
    'a restart after the lease',
    [justStarted],
    [`loss ${HERE} expiry done`],
    [record('grant', HERE)],
  ],
  [
    'a revoked ticket that is held again was granted by an operator',
    [notKnown, follows(THERE)],
    [`grant ${THERE} operator done`],
    [record('revoke', HERE)],
  ],
  ['a term that grows is no event', [follows(THERE), follows(THERE)], [`grant ${THERE} ring done`]],
  [
    'the same refusal again is one event',
    [
      ['grant-refused', {}, 'held elsewhere'],
      ['grant-refused', {}, 'held elsewhere'],
      ['grant-refused', {}, 'a handler'],
    ],
    [`grant - operator at ${CLIENT} failed`, `grant - operator at ${CLIENT} failed`],
  ],
  [
    'a refused second grant leaves the first one its operator',
    [overHttp('grant', null), asked, ['grant-refused', {}, 'another one is under way'], held],
    [`grant - operator at ${CLIENT} failed`, `grant ${HERE} alice over HTTP done`],
  ],
  [
    'a manual ticket is given to a second site',
    [['granted-twice', { site: THERE }]],
    [`grant ${THERE} operator done forced`],
  ],
  [
    'a manual ticket is forced here, and its last holder returns with it, twice',
    [
      state({ state: 'leader', leader: HERE, isHeldHere: true, mode: 'manual' }),
      ...[['granted-twice', { site: THERE }] as const, ['held-twice', { site: HERE }] as const],
      ...[['held-once'] as const, ['held-twice', { site: HERE }] as const],
    ],
    [
      `grant ${HERE} operator done`,
      `grant ${THERE} operator done forced`,
      `grant ${HERE} operator done forced`,
    ],
    [record('grant', THERE)],
  ],
  [
    'a move has a record at its end, besides those of its steps',
    [
      ['move-begun', { user: 'alice', to: THERE }],
      ['move-ended', { user: 'alice', to: THERE, outcome: 'succeeded' }],
      ['move-ended', { user: 'alice', to: THERE, outcome: 'returned' }],
    ],
    [`move ${THERE} alice over HTTP done`, `move ${THERE} alice over HTTP failed`],
  ],
  ['a handler that refuses a failover is none of it', [['handler-refused']], []],
];

describe('the history of a ticket', () => {
  for (const [what, events, expected, before] of cases)
    it(what, () => {
      expect(heard(events, before)).toEqual(expected);
    });

  it('says of what was missed that it was heard of late, with the term it was held in, if that is known', () => {
    const late = {
      state: 'follower',
      before: 'init',
      leader: THERE,
      why: 'x',
      term: 1,
      isLate: true,
    };
    const draftsOf = (heldTerm: number | null) => {
      const event: LogEvent = {
        level: 'info',
        event: 'state',
        message: '',
        fields: { ticket: 't', ...late, heldTerm },
      };
      const view = viewAfter(newTicketView, record('grant', HERE));
      return observe(view, { event, timeEpochMs: 7, client: null, self: HERE }).drafts.at(-1);
    };
    const why = expect.stringContaining('it may have happened earlier');
    expect(draftsOf(4)).toMatchObject({ event: 'grant', site: THERE, term: 4, by: 'ring', why });
    expect(draftsOf(null)).toMatchObject({ term: null });
  });

  it('has a loss in the term it was held in, though the next election has begun', () => {
    const next = { state: 'leader', before: 'candidate', leader: HERE, why: 'x', term: 5 };
    const event = {
      level: 'info',
      event: 'state',
      message: '',
      fields: { ticket: 't', ...next },
    } as const;
    const view = viewAfter(newTicketView, record('grant', THERE));
    const { drafts } = observe(view, { event, timeEpochMs: 7, client: null, self: HERE });
    expect(drafts).toMatchObject([{ event: 'loss', site: THERE, term: 1 }]);
  });

  it('says which record made the ticket held or not held', () => {
    const failed: HistoryRecord = { ...record('revoke', HERE), number: 3, outcome: 'failed' };
    const granted = { ...record('grant', HERE), number: 2 };
    const other = { ...record('loss', HERE), number: 4, ticket: 'u' };
    expect(newestTurn([record('loss', HERE), granted, failed, other], 't')).toBe(granted);
    expect(newestTurn([], 't')).toBeNull();
  });
});
