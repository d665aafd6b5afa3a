import { describe, expect, test } from 'vitest';
import { lockAfter } from '../../../core/api/apply-lock.ts';
import { exportRing } from '../../../core/apply/ring/export-ring.ts';
import { disableResources, setMeta } from '../../../core/cluster/cib/edit/meta.ts';
import {
  cibWith,
  CONFIG,
  LYON,
  MEMBERS,
  PARIS,
  planned,
  ringPlan,
  wanted,
  surveyed,
} from './described.ts';

const web = (fields: string) => `${MEMBERS}tickets: { web: { ${fields} } }`;
const everywhere = (config: string) => [{ config }, { config }, { config }];
const service = (name: string) => `resources: [{ name: ${name}, agent: ocf:geobooth:dummy }]`;

test('each ticket changes at its standby before its holder', () => {
  const text = `${MEMBERS}tickets: { web: { ${service('a')} }, db: { ${service('b')} } }`;
  const { steps } = ringPlan(text, everywhere(`${CONFIG}ticket = db\n`), {
    holders: { web: PARIS, db: LYON },
  });
  expect(steps.map(({ action }) => [action.member, ...action.task.scope])).toEqual([
    [PARIS, 'db'],
    [LYON, 'web'],
    [PARIS, 'web'],
    [LYON, 'db'],
  ]);
});

test.each([
  ['no site holds the ticket', {}, false, ['lyon']],
  ['the other site holds it', { web: PARIS }, false, ['lyon']],
  ['the other site holds it, and has the resource', { web: PARIS }, true, []],
  ['its own site holds it', { web: LYON }, false, []],
])(
  'the interruptions of a service that was started by hand, if %s',
  (_, holders, hasIt, places) => {
    const text = web(service('a'));
    const root = hasIt ? planned(cibWith(), wanted(text)).next : cibWith();
    const { interruptions } = ringPlan(text, [{ root }, { runningOutside: ['a'] }], { holders });
    expect(interruptions.map(({ place }) => place)).toEqual(places);
  },
);

test('a ticket is not pruned while it is the second ticket of a resource', () => {
  const ties = ['web', 'db']
    .map((ticket) => `<rsc_ticket id="${ticket}" ticket="${ticket}" rsc="h"/>`)
    .join('');
  const root = cibWith('<primitive id="h" class="ocf" provider="geobooth" type="dummy"/>', ties);
  const config = ringPlan(`${MEMBERS}tickets: { web: {}, db: {} }`).steps[0].action.to;
  expect(
    ringPlan(web(''), [{ config, root }, { config }, { config }], { prunes: true }).codes,
  ).toEqual(['apply-conflict']);
});

describe('booth.conf', () => {
  test('keeps its times when a later measurement is slower', () => {
    const { to: text } = ringPlan(web('failover: 5s')).steps[0].action;
    expect(ringPlan(web('failover: 5s'), everywhere(text), { flushMs: 900 })).toMatchObject({
      steps: [],
      codes: [],
    });
    expect(ringPlan(web('failover: 5s'), [], { flushMs: 900 }).codes).toEqual([
      'failover-time-impossible',
    ]);
  });

  test('keeps the times of a ticket that is renamed', () => {
    const { to: text } = ringPlan(web('failover: 5s')).steps[0].action;
    const renamed = web('was: web, failover: 5s').replace('web:', 'shop:');
    const { steps } = ringPlan(renamed, everywhere(text), { flushMs: 900 });
    const [first, second] = steps[0].action.to.match(/short-lease.*/g);
    expect(second).toBe(first);
  });

  test('keeps comments, defaults, and tickets that were made by hand', () => {
    const config = `${CONFIG.replace('ticket = web', 'ticket = __defaults__\n timeout = 2\nticket = web')}# why\n expire = 70\nticket = mine\n`;
    expect(ringPlan(web('expire: 70s, timeout: 2000ms'), everywhere(config)).steps).toEqual([]);
    const { steps } = ringPlan(web('expire: 80'), everywhere(config), { prunes: true });
    expect(steps).toMatchObject([
      { action: { to: config.replace('# why\n expire = 70', '  expire = 80\n# why') } },
    ]);
  });

  test.each(['ticket = mine\n', 'maxtimeskew = 9\n'])(
    'is not overwritten if one site has %j',
    (line) => {
      expect(ringPlan(web('expire: 900'), [{}, { config: CONFIG + line }]).codes).toEqual([
        'apply-conflict',
      ]);
    },
  );

  test('a new handler counts as an interruption of a held ticket', () => {
    expect(
      ringPlan(web('before-acquire-handler: /bin/true'), [], { holders: { web: LYON } })
        .interruptions,
    ).toMatchObject([{ member: LYON }]);
  });
});

describe('PostgreSQL', () => {
  const text = web('start-at: paris, postgres: {}');
  const server = {
    ticket: 'web',
    isKnown: false,
    version: 15,
    fault: null,
    primaryFault: null,
    data: { folder: '/data', system: '1', isCopy: false, hasClients: false },
    settings: {},
    changes: {},
    restarts: [],
  };
  const fresh = { servers: [server] };
  const setUp = {
    root: planned(cibWith(), wanted(text)).next,
    servers: [{ ...server, isKnown: true }],
  };

  test.each([
    [{ isCopy: true }, [], 0],
    [{ isCopy: true, system: '2' }, ['postgres-data-in-the-way'], 0],
    [{ isCopy: true, hasClients: true }, [], 1],
  ])('a new standby whose data has %j', (data, codes, interruptions) => {
    const plan = ringPlan(
      text,
      [setUp, { servers: [{ ...server, data: { ...server.data, ...data } }] }],
      { holders: { web: PARIS } },
    );
    expect([plan.codes, plan.interruptions.length]).toEqual([codes, interruptions]);
  });

  test.each([
    ['a setting', [{ ...server, isKnown: true, changes: { jit: 'off' } }], setUp.root, []],
    ['the setup', [server], cibWith(), ['apply-conflict']],
  ])('%s while a site is down', (_, servers, root, codes) => {
    const plan = ringPlan(text, [{ root, servers }, { isSilent: true }], {
      holders: { web: PARIS },
    });
    expect(plan.steps.some(({ action }) => action.task?.kind === 'database')).toBe(true);
    expect(plan.codes).toEqual(codes);
  });

  const having = (minCopies: number, slots: string[] = [], host = setUp) => ({
    ...host,
    servers: [{ ...host.servers[0], options: { minCopies, slots } }],
  });

  test.each([
    ['min-copies: 2', having(1, [], fresh), ['primary', 'standby', 'options'], []],
    ['slots: [a]', having(2), ['options'], []],
    ['slots: []', having(1, ['a']), ['options'], []],
    ['min-copies: 2, slots: [b, a]', having(2, ['a', 'b']), [], []],
    ['', having(2, ['a']), [], []],
    ['min-copies: 3', having(1), [], ['postgres-settings']],
    ['max-lag: 1MB', having(2), [], ['postgres-settings']],
    ['slots: a', setUp, [], ['postgres-settings']],
  ])('the options { %s } (%#)', (keys, host, ...expected) => {
    const plan = ringPlan(web(`start-at: paris, postgres: { ${keys} }`), [host, host], {
      holders: { web: PARIS },
      replacesData: true,
    });
    expect([plan.steps.flatMap(({ action }) => action.task?.job ?? []), plan.codes]).toEqual(
      expected,
    );
  });

  test('a minimum waits for the round after the end of asynchronous replication', () => {
    const { next: root } = planned(cibWith(), wanted(web('postgres: { max-lag: 1MB }')));
    const host = having(1, [], { ...setUp, root });
    const plan = ringPlan(web('postgres: { min-copies: 2 }'), [host, host], {
      holders: { web: PARIS },
    });
    expect(plan.steps.length).toBeGreaterThan(0);
    expect(plan.steps.filter(({ action }) => action.task?.job === 'options')).toEqual([]);
  });

  test('a site that is skipped counts for the minimum', () => {
    const hosts = [having(2), { isSilent: true }];
    const plan = ringPlan(web('postgres: { min-copies: 2, slots: [a] }'), hosts, {
      holders: { web: PARIS },
    });
    expect(plan.codes).toEqual([]);
  });

  test('a minimum above the current sites is an interruption', () => {
    const plan = ringPlan(web('postgres: { min-copies: 2 }'), [having(1), having(1)], {
      holders: { web: PARIS },
      behind: new Map([['web', [LYON]]]),
    });
    expect(plan.interruptions).toMatchObject([
      { what: expect.stringContaining('stop the commits') },
    ]);
  });

  test("the holder's options are exported", () => {
    const survey = surveyed(wanted(MEMBERS), [having(1), having(2, ['a'])], { web: LYON });
    expect(exportRing(survey, () => false).content.tickets.web.postgres).toMatchObject({
      'min-copies': '2',
      slots: ['a'],
    });
  });

  test('a change by hand to its resource shows', () => {
    const { root } = setMeta(
      setUp.root,
      'postgres-web',
      new Map([['kill-at-deadline', 'false']]),
    ).value;
    expect(ringPlan(text, [setUp, { ...setUp, root }]).differences.at(-1)).toMatchObject({
      name: 'postgres-web',
      state: 'unlisted',
    });
  });

  test('a setting from a file is not exported', () => {
    const root = planned(
      cibWith(),
      wanted(web('postgres: { settings: { app.salt: { file: secret } } }')),
    ).next;
    const host = {
      root,
      servers: [{ ...server, isKnown: true, settings: { 'app.salt': 'planted' } }],
    };
    expect(
      exportRing(surveyed(wanted(MEMBERS), [host, host]), () => false).content.tickets.web.postgres
        .settings,
    ).toEqual({ 'app.salt': { keep: 'true' } });
  });

  test.each([
    ['a new ring', [fresh, fresh], {}, [`primary ${PARIS}`, `standby ${LYON}`], []],
    ['a wiped start-at', [fresh, setUp], { web: LYON }, [`standby ${PARIS}`], []],
    ['sites that are set up', [setUp, setUp], { web: LYON }, [], []],
    [
      'a setup that was killed',
      [{ ...setUp, root: disableResources(setUp.root, ['postgres-web-clone']).value.root }, fresh],
      { web: PARIS },
      [`primary ${PARIS}`, `standby ${LYON}`],
      [],
    ],
    ['a wiped holder', [fresh, setUp], { web: PARIS }, [], ['postgres-wrong-site']],
    ['a holder that is not start-at', [fresh, fresh], { web: LYON }, [], ['postgres-wrong-site']],
  ])('--replace-data with %s', (_, hosts, holders, ...expected) => {
    const plan = ringPlan(text, hosts, { holders, replacesData: true });
    expect([
      plan.steps.map(({ action }) => `${action.task.job} ${action.member}`),
      plan.codes,
    ]).toEqual(expected);
  });
});

test.each([
  ['take', 99, false, 'first'],
  ['take', 100, false, 'second'],
  ['take', 100, true, 'first'],
  ['renew', 100, false, 'first'],
  ['release', 0, false, 'first'],
])(
  'a second run that wants to %s a lock at %i ms, with a running change: %s',
  (action, nowMs, isChanging, holder) => {
    expect(
      lockAfter(
        { run: 'first', host: 'a', untilMs: 100 },
        { action, run: 'second', host: 'b' },
        { nowMs, isChanging },
      ).run,
    ).toBe(holder);
  },
);
