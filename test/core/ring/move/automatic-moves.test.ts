import { expect, test } from 'vitest';
import {
  newAutomation,
  stepAutomation,
  type AutomationContext,
} from '../../../../core/ring/move/automatic-moves.ts';
import type { MoveOutcome } from '../../../../core/ring/move/model.ts';
import type { SiteTicketReport } from '../../../../core/ring/report/member-report.ts';
import { knowledgeOf, TICKET, unreachable, type KnowledgePlan } from '../view/knowledge.ts';

const [self, other] = ['192.0.2.11', '192.0.2.12'];
type Resource = SiteTicketReport['resources'][number];
const web = (state: Resource['state'], more: Partial<Resource> = {}) => ({
  resources: [{ id: 'web', state, reason: '', ...more }],
});
const standby = { obstacles: [{ code: 'site-standby', message: 'standby' }] };

/** Gives site 1 a report every 10 s for 20 minutes. Returns the moves that it begins, which end with `outcome`. */
function wishesOf(
  planAt: (atS: number) => KnowledgePlan,
  settings: Partial<AutomationContext> = {},
  outcome: MoveOutcome = 'returned',
) {
  let state = newAutomation;
  const begun = [];
  for (let atS = 0; atS <= 1200; atS += 10) {
    const knowledge = knowledgeOf(planAt(atS));
    const address = knowledge.ring.tickets[0]?.leader ?? null;
    const context: AutomationContext = {
      nowMs: atS * 1000,
      minute: 0,
      self,
      failbacks: new Map(),
      movesOnFailure: true,
      holderOf: () =>
        address === null ? { kind: 'nobody', term: 3 } : { kind: 'site', address, term: 3 },
      ...settings,
    };
    const step = stepAutomation(state, { kind: 'reports', knowledge }, context);
    ({ state } = step);
    for (const effect of step.effects) {
      if (effect.kind !== 'move') continue;
      begun.push({ atS, ...effect.wish });
      ({ state } = stepAutomation(
        state,
        { kind: 'ended', number: effect.number, outcome, message: '' },
        context,
      ));
    }
  }
  return begun;
}

/** The seconds at which they begin. */
const movesOf: (...all: Parameters<typeof wishesOf>) => number[] = (...all) =>
  wishesOf(...all).map(({ atS }) => atS);

const preferring = (...homes: string[]) =>
  new Map([
    [TICKET, { policy: { kind: 'automatic', stableMs: 120_000, window: null } as const, homes }],
  ]);

const held = (
  here: Partial<SiteTicketReport>,
  there: Partial<SiteTicketReport> = {},
): KnowledgePlan => ({
  members: { 1: { ticket: here }, 2: { ticket: { ...web('stopped'), ...there } } },
});
const crashingEvery = (spanS: number) => (atS: number) =>
  held(web('started', { failures: { count: Math.floor(atS / spanS), lastEpochMs: atS } }));
const dead = web('failed', { isFinal: true });

const logs = (
  state: Resource['state'],
  more: Partial<Resource> = {},
  service = web('started'),
) => ({
  resources: [...service.resources, { id: 'logs', state, reason: '', isOptional: true, ...more }],
});

test.each<[string, (atS: number) => KnowledgePlan, number[]]>([
  ['runs while a non-critical resource cannot', () => held(logs('failed', { isFinal: true })), []],
  ['runs while a non-critical resource stays down', () => held(logs('stopped')), []],
  [
    'runs while a non-critical resource keeps crashing',
    (atS) => held(logs('started', { failures: { count: atS + 1, lastEpochMs: atS } })),
    [],
  ],
  [
    'is dead, and the other site lacks a non-critical resource',
    () => held(logs('stopped', {}, dead)),
    [0, 60, 180, 420, 900],
  ],
  ['runs', () => held(web('started')), []],
  ['cannot be restarted', () => held(dead), [0, 60, 180, 420, 900]],
  ['stays down for an unknown reason', () => held(web('stopped')), [40, 100, 220, 460, 940]],
  [
    'is never promoted',
    () => held(web('started', { isUnpromoted: true })),
    [40, 100, 220, 460, 940],
  ],
  ['starts slowly', () => held(web('starting')), []],
  [
    'hangs in each promotion for a minute',
    (atS) => held(web('starting', { failures: { count: Math.floor(atS / 60), lastEpochMs: atS } })),
    [60, 120, 240, 480, 960],
  ],
  [
    'recovers slowly from one crash',
    (atS) =>
      held(
        atS < 50 ? web('started') : web('starting', { failures: { count: 1, lastEpochMs: 50 } }),
      ),
    [],
  ],
  ['was disabled', () => held(web('stopped', { isSwitchedOff: true })), []],
  [
    'is unmanaged',
    () => held({ ...dead, obstacles: [{ code: 'resource-unmanaged', message: '' }] }),
    [],
  ],
  ['crashes every minute', crashingEvery(60), [180]],
  ['crashes every six minutes', crashingEvery(360), []],
  [
    'is dead before another site is ready',
    (atS) => held(dead, atS < 100 ? standby : {}),
    [100, 160, 280, 520, 1000],
  ],
  [
    'dies again after five minutes',
    (atS) => held(atS % 300 === 0 ? dead : web('started')),
    [0, 300, 600, 900],
  ],
  [
    'dies again after eleven minutes',
    (atS) => held(atS % 660 === 0 ? dead : web('started')),
    [0, 660],
  ],
])('move-on-failure with a service that %s', (_, planAt, expected) => {
  expect(movesOf(planAt)).toEqual(expected);
});

test('the ready sites take turns if the ticket keeps returning, and the neighbour goes first', () => {
  const members = { ...held(dead).members, 3: { ticket: web('stopped') } };
  const plan = { sites: 3, arbitrators: 0, locations: ['paris', 'lyon', 'paris'], members };
  const neighbour = '192.0.2.13';
  const sites = wishesOf(() => plan).map(({ site }) => site);
  expect(sites).toEqual([neighbour, other, neighbour, other, neighbour]);
});

test.each([
  ['reports it', {}, []],
  ['answers only over UDP since it last reported it', { ...unreachable, udp: 'both' }, [0]],
])('a failed service, and a move whose member %s', (_, latest, expected) => {
  const report = { moves: [{ ticket: TICKET, from: other, to: self, doing: '' }] };
  const members = { ...held(dead).members, 3: { report, latest } };
  expect(movesOf(() => ({ members })).slice(0, 1)).toEqual(expected);
});

test('a move that was refused does not count as an attempt', () => {
  expect(movesOf(() => held(dead), {}, 'stayed').slice(0, 2)).toEqual([0, 10]);
});

test.each([
  [null, true, [0]],
  [null, false, []],
  [false, true, []],
])('with the setting %s here and %s in the ring', (own, movesOnFailure, expected) => {
  const members = {
    ...held(dead).members,
    1: { ticket: dead, report: { ringSettings: { serial: 1, movesOnFailure } } },
  };
  expect(movesOf(() => ({ members }), { movesOnFailure: own }).slice(0, 1)).toEqual(expected);
});

const away = (here: Partial<SiteTicketReport> = {}, holder = {}): KnowledgePlan => ({
  ticket: { leader: other, isHeldHere: false },
  members: {
    1: { ticket: { ...web('stopped'), isHeldHere: false, ...here } },
    2: { ticket: { ...web('started'), isHeldHere: true }, ...holder },
  },
});

test.each<[string, (atS: number) => KnowledgePlan, number[]]>([
  ['the site has been ready for the whole period', () => away(), [120]],
  ['the site was in standby meanwhile', (atS) => away(atS === 100 ? standby : {}), [230]],
  [
    'the holder was silent meanwhile',
    (atS) => away({}, atS === 100 ? { agoMs: null, latest: unreachable } : {}),
    [230],
  ],
  [
    'its resource fails validation',
    () => away({ obstacles: [{ code: 'resource-invalid', message: '' }] }),
    [],
  ],
  [
    'an operator has moved the ticket',
    (atS) => (atS === 0 ? { ticket: { state: 'nobody', leader: null } } : away()),
    [],
  ],
])('a failback after 120 s, if %s', (_, planAt, expected) => {
  const failbacks = preferring(self);
  expect(movesOf(planAt, { failbacks })).toEqual(expected);
});

test('a ticket does not fail back within its preferred location', () => {
  expect(movesOf(() => away(), { failbacks: preferring(self, other) })).toEqual([]);
});
