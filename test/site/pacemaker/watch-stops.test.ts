/** What the ring hears about stops at a Pacemaker site. */
import { expect, test } from 'vitest';
import type { TicketStops } from '../../../core/ring/member/ports.ts';
import type { ClusterTicketReport } from '../../../core/ring/report/member-report.ts';
import { watchStops } from '../../../site/pacemaker/watch-stops.ts';
import { missing, virtualSite } from './virtual-site.ts';

type Resource = ClusterTicketReport['resources'][number];

const unseen: ClusterTicketReport = { resources: [], waitingFor: [], obstacles: [] };
const calm = { longestMs: 22_000, isIdle: false };
const stopping = { ...calm, stopping: { until: expect.any(Number), failure: null } };

/** A report shows the cluster as it was when the poll began, and arrives `reportMs` later. */
function watched(prepare: (site: ReturnType<typeof virtualSite>) => void = () => undefined) {
  const site = virtualSite();
  prepare(site);
  const heard: (TicketStops | 'answered')[] = [];
  const cluster = {
    web: { state: 'stopped' } as Pick<Resource, 'state'> & Partial<Resource>,
    more: {} as Partial<ClusterTicketReport>,
    isAnswering: true,
    reportMs: 100,
    polls: 0,
  };
  const reportOn = (ticket: string): ClusterTicketReport => {
    const isLeft = site.cib.ticket(ticket)?.granted !== true && cluster.web.state !== 'stopped';
    return {
      resources: [{ id: 'web', reason: '', ...cluster.web }],
      waitingFor: isLeft ? [{ resource: 'web', reason: '' }] : [],
      places: {
        active: ['stopped', 'unknown'].includes(cluster.web.state) ? [] : ['web on n1'],
        uncertain: cluster.web.state === 'unknown' ? ['web on n1'] : [],
      },
      obstacles: [],
      longestStopMs: 20_000,
      ...cluster.more,
    };
  };
  const { port, pollSoon } = watchStops(site.driver, {
    now: site.now,
    after: (ms, call) => {
      const due = site.time.after(ms, call);
      return () => site.time.cancel(due);
    },
    report: (tickets, done) => {
      cluster.polls += 1;
      const reports = tickets.map(
        (one) => [one, cluster.isAnswering ? reportOn(one) : unseen] as const,
      );
      site.time.after(cluster.reportMs, () => done(new Map(reports)));
    },
  });
  port.load(['T'], () => port.onStops?.((_ticket, stops) => heard.push(stops)));
  const commit = (granted: boolean): void => {
    port.commit([site.change('T', granted)], () => heard.push('answered'));
  };
  return { site, port, cluster, heard, commit, pollSoon, pass: site.pass };
}

const grantedBefore = ({ cib }: ReturnType<typeof virtualSite>): void => {
  cib.answer({ tool: 'crm_ticket', args: ['-t', 'T', '-g'], input: '' });
};

/** The site holds T, web runs, and the ring has heard all that. */
function holding(): ReturnType<typeof watched> {
  const all = watched();
  all.pass(1000);
  all.commit(true);
  all.cluster.web = { state: 'started' };
  all.pass(5000);
  expect(all.heard.splice(0)).toEqual([calm, 'answered']);
  return all;
}

test('a revoke is reported as stopping before it is answered, until the cluster shows that all has stopped', () => {
  const { cluster, heard, commit, pass } = holding();
  commit(false);
  expect(heard).toEqual([]);
  pass(5000);
  cluster.web = { state: 'stopped' };
  cluster.isAnswering = false;
  pass(30_000);
  expect(heard).toEqual([{ ...calm, stopping: { until: 28_000, failure: null } }, 'answered']);
  cluster.isAnswering = true;
  pass(1300);
  expect(heard.slice(2)).toEqual([calm]);
});

test('a poll that began before the revoke was stored does not end the stop', () => {
  const { site, cluster, heard, commit, pollSoon, pass } = holding();
  site.behave = () => 300;
  cluster.reportMs = 2000;
  commit(false);
  pollSoon();
  pass(10_000);
  expect(heard).toEqual([stopping, 'answered']);
});

test('resources count as stopping while the cluster does not store the revoke', () => {
  const { site, heard, commit, pass } = holding();
  site.behave = () => ({ code: 102, stdout: '', detail: 'not connected' });
  commit(false);
  pass(120_000);
  expect(heard).toEqual([stopping, 'answered']);
});

test('after a revoke during the first poll, the first report says stopping', () => {
  const { cluster, heard, commit, pass } = watched(grantedBefore);
  cluster.web = { state: 'started' };
  cluster.reportMs = 2000;
  pass(100);
  commit(false);
  pass(10_000);
  expect(heard).toEqual(['answered', stopping]);
});

test('a daemon that starts while resources stop reports nothing until it has seen them, and asks every second', () => {
  const { cluster, heard, commit, pass } = watched();
  cluster.web = { state: 'stopping' };
  cluster.isAnswering = false;
  pass(100);
  commit(false);
  pass(5000);
  expect(heard).toEqual(['answered']);
  cluster.isAnswering = true;
  pass(1300);
  expect(heard).toEqual(['answered', stopping]);
});

test('a new owner of a ticket that is revoked here stops nothing, and causes no poll', () => {
  const { cluster, heard, commit, pass } = watched();
  pass(5000);
  commit(false);
  pass(5000);
  expect(heard).toEqual([calm, 'answered']);
  expect(cluster.polls).toBe(1);
});

test('the revoke of a ticket that somebody granted by hand stops its resources', () => {
  const { site, cluster, heard, commit, pass } = watched();
  pass(1000);
  grantedBefore(site);
  cluster.web = { state: 'started' };
  pass(15_000);
  commit(false);
  pass(5000);
  expect(heard).toEqual([calm, stopping, 'answered']);
});

test.each([
  ['web: its stop failed', { state: 'failed', isFinal: true, wrong: 'its stop failed' }, {}],
  ['web: maintenance mode', { state: 'started' }, { cannotStop: 'maintenance mode' }],
  // The cluster is about to fence the node.
  [null, { state: 'failed' }, {}],
] as const)('the failure of a stop is %s', (failure, web, more) => {
  const { cluster, heard, commit, pass } = holding();
  commit(false);
  pass(3000);
  Object.assign(cluster, { web, more });
  pass(1300);
  expect(heard.findLast((one) => one !== 'answered')).toMatchObject({ stopping: { failure } });
});

test('a resource that was not probed since the start of the daemon gets the time of a stop', () => {
  const { cluster, heard, pass } = watched();
  cluster.web = { state: 'unknown' };
  pass(20_000);
  expect(heard).toEqual([stopping]);
  pass(5000);
  expect(heard).toEqual([stopping, calm]);
});

test('later on an unknown state neither begins a stop nor ends one', () => {
  const fresh = watched();
  fresh.pass(1000);
  fresh.cluster.web = { state: 'unknown' };
  fresh.pass(70_000);
  expect(fresh.heard).toEqual([calm]);
  const { cluster, heard, commit, pass } = holding();
  commit(false);
  pass(3000);
  cluster.web = { state: 'unknown' };
  pass(5000);
  expect(heard).toEqual([stopping, 'answered']);
});

test('a change of the configuration is reported at once, or as soon as the cluster answers again', () => {
  const { cluster, heard, pollSoon, pass } = holding();
  cluster.more = { longestStopMs: 90_000, isIdle: true };
  pollSoon();
  pass(200);
  expect(heard).toEqual([{ longestMs: 92_000, isIdle: true }]);
  cluster.more = { cannotStop: 'maintenance mode' };
  cluster.isAnswering = false;
  pollSoon();
  pass(3000);
  cluster.isAnswering = true;
  pass(1300);
  expect(heard.slice(1)).toEqual([{ ...calm, cannotStop: 'maintenance mode' }]);
});

test('constant changes of a large configuration keep the daemon polling for a fifth of the time', () => {
  const { cluster, pollSoon, pass } = holding();
  Object.assign(cluster, { reportMs: 1000, polls: 0 });
  for (let tenths = 0; tenths < 500; tenths += 1) {
    pollSoon();
    pass(100);
  }
  expect(cluster.polls).toBeGreaterThanOrEqual(10);
  expect(cluster.polls).toBeLessThanOrEqual(11);
});

test('a ticket that a reload adds is reported at once', () => {
  const { port, heard, pass } = holding();
  port.load(['U'], () => undefined);
  pass(200);
  expect(heard).toEqual([stopping]);
});

test('without cibadmin no stop is ever known, and none is waited for', () => {
  const { cluster, heard, pass } = watched((site) => {
    site.behave = ({ tool }) => (tool === 'cibadmin' ? missing : 10);
  });
  pass(1000);
  expect(heard).toEqual([{ longestMs: 0, isIdle: false }]);
  expect(cluster.polls).toBe(0);
});
