// What geo apply plans or refuses when names and tickets change. test/simulation/changes plays the steps.
import { describe, expect, test } from 'vitest';
import { withSkippedSites } from '../../../core/cluster/cib/edit/apply-notes.ts';
import { planRing } from '../../../core/apply/ring/plan-ring.ts';
import { planApply } from '../../../core/operations/apply/plan-apply.ts';
import { problem, unlessForced } from '../../../core/base/problem.ts';
import {
  cibWith,
  factsFor,
  LYON,
  MEMBERS,
  PARIS,
  planned,
  ringPlan,
  surveyed,
  wanted,
} from './described.ts';

const resource = (name, more = '') => `{ name: ${name}, agent: 'ocf:geobooth:dummy', ${more} }`;
const file = (tickets) => `${MEMBERS}tickets: { ${tickets} }`;
const ticket = (name, resources, more = '') => `${name}: { resources: [${resources}], ${more} }`;

/** The hosts of a ring that has this file. */
function hostsWith(tickets, more = {}) {
  const text = file(tickets);
  const empty = `site = ${PARIS}\nsite = ${LYON}\narbitrator = 10.0.0.3\n`;
  const config = ringPlan(
    text,
    [0, 1, 2].map(() => ({ config: empty })),
  ).steps[0].action.to;
  const root = planned(cibWith(), wanted(text)).next;
  return [{ config, root }, { config, root, ...more }, { config }];
}

const kinds = ({ steps }) => steps.map(({ action }) => action.task?.kind ?? action.kind);
const behindAtParis = new Map([['web', [PARIS]]]);

describe('a renamed resource', () => {
  const hosts = hostsWith(ticket('web', [resource('a'), resource('b')]));
  const renamed = (more) => file(ticket('web', [resource('new', more), resource('b')]));

  test.each([
    ['without was or --prune', '', false, ['apply-conflict']],
    ['with --prune', '', true, []],
    ['with was', 'was: a', false, []],
  ])('%s', (_, more, prunes, codes) => {
    const plan = ringPlan(renamed(more), hosts, { prunes, holders: { web: LYON } });
    expect([plan.codes, kinds(plan)]).toEqual([codes, ['change', 'change']]);
  });

  test('is shown as one change', () => {
    expect(planned(hosts[0].root, wanted(renamed('was: a'))).differences).toMatchObject([
      { name: 'new', state: 'changed', details: [{ key: 'name', from: 'a', to: 'new' }] },
    ]);
  });

  test('keeps the constraints that were made by hand', () => {
    const root = cibWith(
      '<primitive id="a" class="ocf" provider="geobooth" type="dummy"/>',
      '<rsc_ticket id="t" ticket="web" rsc="a"/><rsc_location id="mine" rsc="a" node="host" score="5"/>',
    );
    const { next, problems } = planned(
      root,
      wanted(file(ticket('web', resource('new', 'was: a')))),
    );
    expect(problems).toEqual([]);
    expect(JSON.stringify(next)).toContain('["id","mine"],["rsc","new"]');
  });

  test('at a site of release 0.6.0, what comes after it is disabled until the new one exists', () => {
    const older = hostsWith(ticket('web', [resource('a'), resource('b')]), {
      hasTypedTasks: false,
    });
    const plan = ringPlan(renamed(''), older, { prunes: true, holders: { web: LYON } });
    expect(kinds(plan)).toEqual(['change', 'command', 'prune', 'configure']);
    expect(plan.steps[1].action.task.words).toEqual(['resource', 'disable', 'b', '--wait']);
    expect(ringPlan(renamed('was: a'), older).codes).toEqual(['release-differs']);
  });
});

describe('a renamed ticket', () => {
  const hosts = hostsWith(ticket('web', resource('a'), 'start-at: paris'));
  const renamed = file(ticket('db', resource('a'), 'was: web, start-at: paris'));

  test('goes to the site of the service, with the record of copies, before a resource needs it', () => {
    const { steps, codes } = ringPlan(renamed, hosts, {
      holders: { web: LYON },
      behind: behindAtParis,
    });
    expect(codes).toEqual([]);
    expect(steps.slice(1, 5)).toMatchObject([
      { action: { kind: 'grant', ticket: 'db', site: LYON } },
      { action: { kind: 'mark-copy', ticket: 'db', site: PARIS, isBehind: true } },
      { member: PARIS, action: { task: { formerTickets: { a: ['web'] } } } },
      { member: LYON, endsRound: true },
    ]);
  });

  test.each([
    ['no site holds it', hosts, { granted: new Set(['web']) }],
    [
      'a site runs release 0.6.0',
      hostsWith(ticket('web', resource('a')), { hasTypedTasks: false }),
      { holders: { web: LYON } },
    ],
    [
      'it has attr-prereq',
      hostsWith(ticket('web', resource('a'), 'attr-prereq: auto x eq 1')),
      { holders: { web: LYON } },
    ],
  ])('is refused if %s', (_, present, ring) => {
    expect(ringPlan(renamed, present, ring).codes).toEqual(['apply-conflict']);
  });

  test.each([
    ['the same agent', resource('b')],
    ['another agent', "{ name: b, agent: 'ocf:geobooth:command', parameters: { command: x } }"],
  ])('without was, and with %s, does not start on data that is behind', (_, successor) => {
    const text = file(ticket('db', successor, 'start-at: paris'));
    const { problems } = ringPlan(text, hosts, {
      prunes: true,
      holders: { web: LYON },
      behind: behindAtParis,
    });
    expect(problems[0]).toMatchObject({ code: 'apply-conflict', severity: 'error' });
  });
});

describe('a resource that goes to another ticket', () => {
  const hosts = hostsWith(`${ticket('web', resource('a'))}, db: {}`);
  const moved = (name) => file(`web: {}, ${ticket('db', resource(name))}`);

  test.each([
    [PARIS, []],
    [LYON, ['apply-conflict']],
  ])('needs both tickets at one site: the new one at %s', (db, codes) => {
    expect(ringPlan(moved('a'), hosts, { holders: { web: PARIS, db } }).codes).toEqual(codes);
  });

  test('under a new name, is created only in the next round, and is not taken for a service that was started by hand', () => {
    const present = hosts.with(0, { ...hosts[0], runningOutside: ['b'] });
    const plan = ringPlan(moved('b'), present, { prunes: true, holders: { web: PARIS, db: LYON } });
    expect(plan.steps).toMatchObject([
      { member: LYON, action: { task: { scope: ['web'] } } },
      { member: PARIS, action: { task: { scope: ['web'] } }, endsRound: true },
    ]);
    expect(plan.interruptions).toEqual([]);
  });
});

describe('a resource with a new name, while another ticket replaces one with the same agent', () => {
  const at = (name, state) => resource(name, state ? `parameters: { state: ${state} }` : '');

  test.each([
    ['needs no other ticket if its definition is unchanged', ['/a', '/b'], at('new', '/a'), []],
    [
      'needs no other ticket if its agent is named by its type',
      ['/a', '/b'],
      at('new', '/a').replace('ocf:geobooth:', ''),
      [],
    ],
    ['needs both tickets if its parameters change', ['/a', '/b'], at('new', '/c'), ['db']],
    ['needs both tickets if it has the other parameters', ['/a', '/b'], at('new', '/b'), ['db']],
    ['needs both tickets if both old definitions are equal', [], at('new'), ['db']],
    [
      'needs both tickets if its agent has another provider',
      ['/a', '/b'],
      at('new', '/a').replace('geobooth', 'heartbeat'),
      ['db'],
    ],
  ])('%s', (_, [a, b], successor, former) => {
    const hosts = hostsWith(`${ticket('web', at('a', a))}, ${ticket('db', at('b', b))}`);
    const text = file(`${ticket('web', successor)}, ${ticket('db', at('more', '/d'))}`);
    const { steps } = ringPlan(text, hosts, { prunes: true, holders: { web: PARIS, db: LYON } });
    const change = steps.find(({ action }) => action.task?.scope.includes('web'));
    expect(change.action.task.formerTickets.new ?? []).toEqual(former);
  });
});

describe('a site that is skipped', () => {
  const present = `${ticket('web', resource('a'))}, db: {}`;
  const hosts = hostsWith(present);

  function planWithoutLyon(tickets) {
    const ring = wanted(file(tickets), true);
    const survey = surveyed(ring, hosts, { web: PARIS, db: PARIS });
    const members = survey.members.map((one) =>
      one.address === LYON ? { ...one, access: 'silent', hosts: [] } : one,
    );
    const factsFor = () => ({
      rivals: 0,
      hasWitness: false,
      roundTripMs: 1,
      flushMs: 1,
      limit: null,
    });
    return planRing({ ...survey, members, file: ring, factsFor, prunes: true, skipsOffline: true });
  }

  test('is noted for the tickets that change, in the same write', () => {
    const { steps } = planWithoutLyon(`${ticket('web', [resource('a'), resource('b')])}, db: {}`);
    expect(steps.map(({ action }) => action.task.skippedSites)).toEqual([{ web: [LYON], db: [] }]);
  });

  test('is not noted if nothing changes', () => {
    expect(planWithoutLyon(present).steps).toEqual([]);
  });

  test.each(['a', 'b'])('keeps a service from going to another ticket as %s', (name) => {
    const { problems } = planWithoutLyon(`web: {}, ${ticket('db', resource(name))}`);
    expect(problems).toMatchObject([{ code: 'apply-conflict' }]);
  });

  test('stays noted until a survey shows that it has caught up', () => {
    const text = file(`${ticket('web', [resource('a'), resource('b')])}, db: {}`);
    const root = withSkippedSites(planned(hosts[0].root, wanted(text)).next, { web: [LYON] }, 1);
    const notes = (lyon) =>
      ringPlan(text, [{ ...hosts[0], root }, { ...hosts[1], root: lyon }, hosts[2]]).steps.map(
        ({ action }) => action.task.skippedSites.web,
      );
    expect([notes(hosts[1].root), notes(root)]).toEqual([[[LYON]], [[], []]]);
  });
});

test('a renamed resource or ticket is not shown as something that stays', () => {
  const hosts = hostsWith(ticket('web', resource('a')));
  const text = file(ticket('db', resource('b', 'was: a'), 'was: web'));
  const { differences } = ringPlan(text, hosts, { holders: { web: PARIS } });
  expect(differences.filter(({ state }) => state === 'unlisted')).toEqual([]);
});

test.each([
  ['of one ticket can', (a, b) => ticket('web', [a, b]), []],
  [
    'of two tickets cannot',
    (a, b) => `${ticket('web', a)}, ${ticket('db', b)}`,
    ['edit-duplicate', 'edit-duplicate'],
  ],
])('two resources %s exchange a unique value', (_, tickets, codes) => {
  const fileWith = (a, b) =>
    wanted(
      file(
        tickets(
          resource('a', `parameters: { state: ${a} }`),
          resource('b', `parameters: { state: ${b} }`),
        ),
      ),
    );
  const { next, problems } = planned(
    planned(cibWith(), fileWith('/1', '/2')).next,
    fileWith('/2', '/1'),
  );
  expect(problems.map(({ code }) => code)).toEqual(codes);
  if (codes.length === 0) expect(planned(next, fileWith('/2', '/1')).differences).toEqual([]);
});

test('a ticket that replaces another is granted in the round that adds it to booth.conf', () => {
  const text = file(ticket('db', resource('b'), 'start-at: paris'));
  const plan = ringPlan(text, hostsWith(ticket('web', resource('a'))), {
    prunes: true,
    holders: { web: LYON },
  });
  const round = plan.steps.slice(0, plan.steps.findIndex(({ endsRound }) => endsRound) + 1);
  expect(kinds({ steps: round })).toEqual(['activate', 'change', 'change', 'grant']);
  expect(plan.differences.find(({ kind }) => kind === 'grant').remark).toContain('lyon');
});

test.each([
  ['websiet', ['apply-value']],
  ['website', []],
  ['fence-device', []],
])('ignore: %s is reported only if it resembles what it fails to cover', (name, codes) => {
  const tickets = (resources: string) =>
    `${MEMBERS}tickets: { web: { resources: [${resources}] } }\n`;
  const { next: root } = planned(
    cibWith(),
    wanted(tickets('{ name: website, agent: ocf:geobooth:dummy }')),
  );
  expect(ringPlan(`${tickets('')}ignore: [${name}]`, [{ root }, { root }]).codes).toEqual(codes);
});

test.each([
  [
    'is',
    unlessForced(problem('apply-conflict', ''), false),
    ['apply-conflict', 'apply-interrupts'],
  ],
  ['is not', problem('apply-conflict', ''), ['apply-conflict']],
])(
  '--force for an interruption %s suggested, as it would override the other error or not',
  (_, found, codes) => {
    const next = wanted(file(ticket('db', resource('b'))), true);
    const hosts = hostsWith(`${ticket('web', resource('a'))}, ${ticket('db', resource('b'))}`);
    const input = { ...surveyed(next, hosts, { web: LYON }), file: next, factsFor, prunes: true };
    const { problems } = planApply({ stage: 'running', input, problems: [found] });
    expect(problems.map(({ code }) => code)).toEqual(codes);
  },
);
