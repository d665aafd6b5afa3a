/** What status says about a ring that is managed with a file. */
import { describe, expect, test } from 'vitest';
import { ringVotes } from '../../../../core/ring/readiness/ring-votes.ts';
import { ticketsToYield } from '../../../../core/ring/readiness/yielded-tickets.ts';
import { applyMark } from '../../../../core/ring/report/applied-file.ts';
import { readiness } from '../../../../core/ring/view/explain.ts';
import { remember } from '../../../../core/ring/view/remembered-members.ts';
import { knowledgeOf, TICKET, unreachable, type KnowledgePlan } from './knowledge.ts';

const [one, two, three] = ['192.0.2.11', '192.0.2.12', '192.0.2.13'];
const web = { id: 'web', state: 'started', reason: '' } as const;
const current = { knowsSkippedSites: true, takeovers: { db: { wouldVote: true, waitMs: 0 } } };
const site = (ticket: object = {}, more: object = {}) => ({
  report: current,
  ticket: { resources: [web], ...ticket },
  ...more,
});
const skipping = (address: string, epochMs = 1) => site({ skipped: { sites: [address], epochMs } });
const away = { agoMs: 60_000, latest: { ...unreachable, agoMs: 60_000 } };

function statusOf(plan: KnowledgePlan) {
  const { tickets, findings } = readiness(knowledgeOf(plan));
  const differing = findings.filter(({ state }) => state.endsWith('s-differ'));
  return { ...tickets[0], findings, differing };
}

describe('a site that has missed a run', () => {
  test('is named with the command while it is away', () => {
    expect(statusOf({ members: { 1: skipping(two), 2: site({}, away) } }).differing).toMatchObject([
      { member: two, weight: 'warning', message: expect.stringContaining('geo apply FILE') },
    ]);
  });

  test('still takes over if it is the only one, but is not called ready', () => {
    const status = statusOf({ members: { 1: skipping(two), 2: site() } });
    expect(status).toMatchObject({
      failover: { sites: [two] },
      verdict: { weight: 'warning', text: `up at ${one}; next: ${two} (older definition there)` },
      next: { command: 'geo apply FILE' },
    });
  });

  test('is named on the first line when it holds the ticket', () => {
    expect(statusOf({ members: { 1: site(), 2: skipping(one) } }).verdict).toMatchObject({
      weight: 'warning',
      text: `up at ${one} (older definition); next: ${two} (ready)`,
    });
  });

  test('comes after the other sites, unless it runs 0.6.0', () => {
    const sitesWith = (second: object) =>
      statusOf({ sites: 3, arbitrators: 0, members: { 1: skipping(two), 2: second, 3: site() } })
        .failover?.sites;
    expect(sitesWith(site())).toEqual([three]);
    expect(sitesWith(site({}, { report: { takeovers: current.takeovers } }))).toEqual([two, three]);
  });

  test('yields in an election only to a site that can take over', () => {
    const yields = (third: object) => {
      const knowledge = knowledgeOf({
        sites: 3,
        arbitrators: 2,
        ticket: { leader: two, isHeldHere: false, role: 'follower' },
        members: { 1: site({ isHeldHere: false }), 2: { ...skipping(one), ...away }, 3: third },
      });
      return ticketsToYield(knowledge, ringVotes(knowledge)).has(TICKET);
    };
    expect([yields(site()), yields(site({}, away))]).toEqual([true, false]);
  });

  test('is the one that the later run has skipped', () => {
    const { differing } = statusOf({ members: { 1: skipping(two, 1), 2: skipping(one, 2) } });
    expect(differing).toMatchObject([{ member: one }]);
  });

  test('is remembered after a restart, while the site with the note is down', () => {
    const { report } = knowledgeOf({ members: { 2: skipping(one) } }).reports.members[1];
    const latest = { ...unreachable, remembered: remember(undefined, report) };
    const { differing } = statusOf({
      members: { 1: site(), 2: { report: null, agoMs: null, latest } },
    });
    expect(differing).toMatchObject([{ member: one }]);
  });
});

describe('differences between sites', () => {
  const defined = (digests: object, overrides: string[] = []) =>
    site({ resources: [{ ...web, definition: { agent: 'a', digests, overrides } }] });

  test('are skipped only for the parameter and the site that the file names', () => {
    const { differing } = statusOf({
      sites: 3,
      members: {
        1: defined({ ip: '1', nic: '1' }),
        2: defined({ ip: '2', nic: '2' }, ['parameter ip']),
        3: defined({ ip: '3', nic: '1' }),
      },
    });
    expect(differing).toMatchObject([
      { member: two, message: expect.stringMatching(/: nic of web$/) },
      { member: three, message: expect.stringMatching(/: ip of web$/) },
    ]);
  });

  test('do not include a resource that the file wants only elsewhere', () => {
    const holder = site({ resources: [web, { ...web, id: 'backup' }] });
    expect(statusOf({ members: { 1: holder, 2: site({ omitted: ['backup'] }) } })).toMatchObject({
      level: 'protected',
      differing: [],
    });
    expect(statusOf({ members: { 1: holder, 2: site() } }).differing).toHaveLength(1);
  });
});

describe('a ticket without resources', () => {
  const obstacles = [{ code: 'nothing-tied', message: 'none', next: 'geo constraint ticket add' }];
  const untied = { ticket: { obstacles } };

  test('is not protected, unless its sites have no cluster', () => {
    expect(statusOf({ members: { 1: untied, 2: untied } })).toMatchObject({
      level: 'unprotected',
      verdict: { weight: 'warning' },
    });
    const none = { report: { cluster: 'none' } } as const;
    expect(statusOf({ members: { 1: none, 2: none } })).toMatchObject({
      level: 'protected',
      verdict: { weight: 'good' },
    });
  });

  test('leads from the first geo apply to the joins, and then to the second', () => {
    const config = { running: 'a', file: 'a', text: applyMark(TICKET) };
    const joined = { report: { config, heard: [] }, ticket: { obstacles, isHeldHere: false } };
    const unheard = { report: null, agoMs: null, isGeobooth: false, latest: unreachable };
    const ticket = { state: 'unknown', leader: null, term: 0, isHeldHere: false } as const;
    const first = statusOf({ ticket, members: { 1: joined, 2: unheard, 3: unheard } });
    expect(first.next).toEqual({ member: two, command: 'geo join' });
    const second = statusOf({ ticket, members: { 1: joined, 2: joined } });
    expect(second.next).toEqual({ member: one, command: 'geo apply FILE' });
    expect(JSON.stringify([first, second])).not.toContain('geo constraint');
  });
});
