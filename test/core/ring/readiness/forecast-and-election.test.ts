/** For every obstacle, compares what site 1 predicts from the report of site 2 with what site 2 does when the lease ends. */
import { expect, test } from 'vitest';
import { stepTicket } from '../../../../core/ring/member/run-ticket.ts';
import type { TicketSlot } from '../../../../core/ring/member/model.ts';
import { namesIn, troubles, type Trouble } from '../../../../core/ring/report/named-state.ts';
import { memberReport } from '../../../../core/ring/report/own-report.ts';
import { explainTicket } from '../../../../core/ring/view/explain.ts';
import { outlookText } from '../../../../core/ring/view/outlook-text.ts';
import { ringConfig } from '../../../../site/simulation/ring-config.ts';
import { breakTicket, openDesk, sentOf, type Desk } from '../member/desk.ts';
import { knowledgeOf, TICKET, type KnowledgePlan } from '../view/knowledge.ts';

const two = '192.0.2.12';
const stopped = [{ id: 'web', state: 'stopped', reason: '' }] as const;
const holder = { ticket: { resources: [{ id: 'web', state: 'started', reason: '' }] } } as const;

interface Cause {
  readonly lines?: readonly string[];
  readonly provoke?: (desk: Desk, slot: TicketSlot) => unknown;
}

/** The obstacles that the member finds in its own state. Its cluster or its keeper reports all others. */
const causes: Partial<Record<Trouble, Cause>> = {
  'ticket-frozen': { provoke: breakTicket },
  'journal-unusable': { provoke: ({ member }) => (member.journalFailure = 'disk full') },
  'cluster-unread': { provoke: ({ member }) => (member.hasCluster = true) },
  'takeover-excluded': { provoke: ({ member }) => (member.unfit = 'a health check fails') },
  'site-standby': {
    provoke: ({ member }) =>
      member.stops.set(TICKET, { longestMs: 0, isIdle: false, isSiteInStandby: true }),
  },
  'revoke-unknown': { provoke: (_, slot) => (slot.state = { ...slot.state, isUnconfirmed: true }) },
  'copy-behind': {
    provoke: ({ id }, slot) => {
      const copies = { term: 3, serial: 1, generation: 1, behind: [id('B')] };
      slot.state = { ...slot.state, copies };
    },
  },
  'prerequisite-auto': { lines: ['attr-prereq = auto state eq ok'] },
  'prerequisite-manual': { lines: ['attr-prereq = manual state eq ok'] },
  'handler-failed': { lines: ['before-acquire-handler = /bin/false'] },
};

function siteWith(code: Trouble) {
  const { lines = [], provoke } = causes[code] ?? {};
  const config = ringConfig(2, 1, ['expire = 10', 'timeout = 1', 'retries = 3', ...lines]);
  const desk = openDesk({ self: 'B', config });
  desk.wait(1000);
  desk.hear(desk.bytes('A', { command: 'heartbeat', leader: desk.id('A'), term: 3, validFor: 10 }));
  provoke?.(desk, desk.member.tickets.get(TICKET));
  const obstacles = code in causes ? [] : [{ code, message: code }];
  const { tickets, takeovers, isJournalUsable } = memberReport(desk.member, desk.moment(), {
    version: '1.0.0',
    config: { running: 'a', file: 'a' },
    cluster: 'embedded',
    shortcomings: [],
    changedThere: new Map(),
    tickets: new Map([[TICKET, { resources: [...stopped], waitingFor: [], obstacles }]]),
    refusals: new Map(code === 'handler-failed' ? [[TICKET, 'it exits with 1']] : []),
    unaskedHandlers: new Map(),
    moves: [],
  });
  return { desk, report: { tickets, takeovers, isJournalUsable } };
}

function asksForVotes(desk: Desk): boolean {
  for (let seconds = 0; seconds < 60; seconds += 1) {
    const effects = [...desk.wait(1000)];
    if (desk.member.tickets.get(TICKET)?.state.handler) {
      const exit = { kind: 'handler-exited', isSuccess: false, detail: 'exit 1' } as const;
      effects.push(...stepTicket(desk.member, desk.moment(), TICKET, exit));
    }
    if (sentOf(effects).some(({ command }) => command === 'req-vote')) return true;
  }
  return false;
}

function forecast(site: NonNullable<KnowledgePlan['members']>[number]) {
  const explained = explainTicket(knowledgeOf({ members: { 1: holder, 2: site } }), TICKET, null);
  const { failover, level, findings } = explained;
  const texts = [outlookText('it', failover), ...findings.map(({ message }) => message)];
  return {
    level,
    sites: [...failover.sites, ...(failover.unreadySites ?? [])],
    isDenied: texts.some((text) => /no site (?:takes|can take) over/.test(text)),
  };
}

const harmless = new Set<Trouble>(['clock-differs', 'prerequisite-manual', 'cluster-full']);

// A site without resources is elected, and runs nothing. The next table has that case.
test.each(namesIn(troubles).filter((code) => code !== 'nothing-tied'))('%s', (code) => {
  const { desk, report } = siteWith(code);
  const said = forecast({ report });
  const stands = asksForVotes(desk);
  expect(stands).toBe(!(code in causes) || code === 'prerequisite-manual');
  expect(said).toEqual({
    sites: stands ? [two] : [],
    isDenied: !stands,
    level: harmless.has(code) ? 'protected' : 'unprotected',
  });
});

const differs = [{ code: 'database-differs', message: 'it differs' }];
const keeper = { database: { role: 'standby' }, takeoverMs: 0 } as const;

test.each([
  ['its keeper would promote', { keeper }, true],
  ['its keeper would decline', { keeper: { ...keeper, wouldDecline: true } }, false],
  ['its keeper declines', { keeper: { ...keeper, declines: true } }, false],
  ['no resource could run', { resources: [{ ...stopped[0], wrong: 'is disabled' }] }, false],
  ['it has none', { resources: [], obstacles: [{ code: 'nothing-tied', message: '' }] }, false],
  ['the ticket is in standby', { standby: { isOn: true, running: [], harsh: [] } }, false],
])('a site that is elected although it is not ready: %s', (_, more, isServing) => {
  expect(forecast({ ticket: { resources: [...stopped], obstacles: differs, ...more } })).toEqual({
    sites: isServing ? [two] : [],
    isDenied: !isServing,
    level: 'unprotected',
  });
});
