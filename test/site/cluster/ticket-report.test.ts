/** The report of a cluster on a ticket, for different CIBs. */
import { expect, test } from 'vitest';
import type { Cib } from '../../../core/cluster/cib/model.ts';
import { ok } from '../../../core/base/problem.ts';
import { withTicketChange } from '../../../core/cluster/scheduler/result/change.ts';
import { clusterReports } from '../../../site/io/cluster-report.ts';
import { snapshotOfCib } from '../../../site/pacemaker/snapshot.ts';
import { cibOfCluster } from '../../core/cluster/scheduler/cluster.ts';
import { cibOf, type Site } from '../../core/cluster/scheduler/site.ts';

const web: Site = {
  resources: ['web: ip page'],
  tickets: ['T web'],
  history: { ip: 'probe=7', page: 'probe=7' },
};
const finalFailure = 'fail-count-ip#start_0=INFINITY last-failure-ip#start_0=1000';

const rows: readonly (readonly [string, Site, readonly string[]])[] = [
  ['all would run', web, []],
  [
    'nothing is tied to it',
    { ...web, tickets: [] },
    ['nothing-tied: no resource is tied to the ticket'],
  ],
  [
    'it is in standby here',
    { ...web, states: ['T standby'] },
    ['ticket-standby: the ticket is in standby'],
  ],
  [
    'a failure that is final, and what needs it',
    { ...web, history: { ip: 'start=1 stop', page: 'probe=7' }, transient: finalFailure },
    [
      'resource-failed: ip cannot run: its start on alpha failed (code 1, error); once that is fixed, "geo resource cleanup ip" on alpha lets it run there again',
      'resource-held-back: page cannot run: ip, which comes before it in group web, is not running',
    ],
  ],
  [
    'it needs another ticket as well',
    { ...web, tickets: ['T web', 'U page'] },
    ['resource-held-back: page cannot run: ticket U is not granted here (constraint t1)'],
  ],
  [
    'it is told to be stopped',
    { ...web, meta: { page: 'target-role=Stopped' } },
    ['resource-held-back: page cannot run: it is disabled (target-role=Stopped)'],
  ],
];

const reportOn = (site: Site, hasQuorum = true) => reportIn({ ...cibOf(site), hasQuorum });
const reportIn = async (cib: Cib) => {
  const report = clusterReports(() => Promise.resolve(ok(snapshotOfCib(cib, '', 1001))));
  return (await report(['T'])).get('T');
};

test.each(rows)('%s', async (_, site, obstacles) => {
  const found = await reportOn(site);
  expect(found?.obstacles.map(({ code, message }) => `${code}: ${message}`)).toEqual(obstacles);
});

test('a cluster whose nodes are all in standby names the command that ends it', async () => {
  const nodeAttributes = 'standby=on';
  const [found] = (await reportOn({ ...web, nodeAttributes }))?.obstacles ?? [];
  expect(found).toMatchObject({ code: 'resource-held-back', next: 'geo node unstandby' });
});

test('what still runs although the ticket has gone is waited for, last started first', async () => {
  const site: Site = { ...web, history: { ip: 'start monitor', page: 'start monitor' } };
  const found = await reportOn(site);
  expect(found?.waitingFor.map(({ resource }) => resource)).toEqual(['page', 'ip']);
  expect(found?.resources.map(({ id, state }) => `${id} ${state}`)).toEqual([
    'ip started',
    'page started',
  ]);
});

test('standby stops what a loss would leave running, and only demotes what is tied by its promoted role', async () => {
  const history = { ip: 'start monitor', page: 'start monitor' };
  const on = (tickets: readonly string[], states = ['T granted']) =>
    reportOn({ ...web, history, tickets, states });
  const reason = expect.any(String) as string;
  expect((await on(['T web freeze']))?.standby).toEqual({
    isOn: false,
    running: ['page', 'ip'].map((resource) => ({ resource, reason })),
    harsh: ['ip (loss-policy=freeze)', 'page (loss-policy=freeze)'],
  });
  expect((await on(['T web Promoted'], ['T standby']))?.standby).toEqual({
    isOn: true,
    running: [],
    harsh: [],
  });
});

test('a cluster without quorum starts nothing', async () => {
  const found = await reportOn(web, false);
  const said = found?.obstacles.map(({ message }) => message) ?? [];
  expect(said[0]).toContain('has no quorum');
  expect(said[1]).toBe('ip cannot run: the cluster has no quorum');
});

test.each([
  ['', true, 'is not promoted: no instance has a promotion score, so none is promoted'],
  [
    'master-db=-10',
    true,
    'is not promoted: the best promotion score is -10, so no instance is promoted',
  ],
  ['master-db=10', true, undefined],
  // An agent may wait for the ticket before it sets a score.
  ['', false, undefined],
])('a database with the attributes "%s", granted: %s', async (transient, isGranted, wrong) => {
  const cib = cibOfCluster({
    resources: ['db-clone = db'],
    meta: { 'db-clone': 'promotable=true' },
    constraints: '<rsc_ticket id="c" ticket="T" rsc="db-clone" rsc-role="Promoted"/>',
    nodes: { a: { db: 'start' }, b: { db: 'start' } },
    transient: { a: transient },
  });
  const found = await reportIn(withTicketChange(cib, ['T'], isGranted ? 'grant' : 'revoke'));
  expect(found?.resources).toMatchObject([{ id: 'db', state: 'started', isUnpromoted: true }]);
  expect(found?.resources[0]?.wrong).toBe(wrong);
  expect(found?.obstacles.flatMap(({ next }) => next ?? [])).toEqual(
    wrong === undefined ? [] : ['geo resource debug-monitor db'],
  );
});
