/** Which agents are known to replicate nothing between sites. */
import { expect, test } from 'vitest';
import { readCib } from '../../../../core/cluster/cib/read/read.ts';
import {
  replicationDoubts,
  replicationWarnings,
  unwatchedDrbd,
} from '../../../../core/cluster/scheduler/ticket-loss/replication.ts';
import { ok } from '../../../../core/base/problem.ts';
import { instantOf } from '../../../../core/base/instant.ts';
import { clusterReports } from '../../../../site/io/cluster-report.ts';
import { snapshotOfCib } from '../../../../site/pacemaker/snapshot.ts';
import { stopsIn } from '../../../../site/pacemaker/stops.ts';
import { cibDocument } from '../cib/cib-text.ts';
import { assert } from '../../../../core/base/assert.ts';
import { boot } from '../../../site/embedded/host.ts';
import { openDesk } from '../../ring/member/desk.ts';
import { ownObstacles } from '../../../../core/ring/report/own-obstacles.ts';

const pairs = (kind: string, id: string, text = '') =>
  `<${kind} id="${id}">${text
    .split(' ')
    .filter(Boolean)
    .map((pair) => pair.split('='))
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join('')}</${kind}>`;

interface Setup {
  readonly parameters?: string;
  readonly meta?: string;
  readonly clone?: string | null;
  readonly tie?: string;
  readonly volume?: true;
}

const cibWith = (agent: string, setup?: Setup) => readCib(documentWith(agent, setup)).cib;

function documentWith(
  agent: string,
  {
    parameters,
    meta,
    clone = 'promotable=true',
    tie = 'rsc-role="Promoted" loss-policy="demote"',
    volume,
  }: Setup = {},
) {
  const [provider, type] = agent.split(':');
  const primitive = `<primitive id="data" class="ocf" provider="${provider}" type="${type}">${pairs('instance_attributes', 'p', parameters)}${pairs('meta_attributes', 'm', meta)}</primitive>`;
  const top = clone === null ? 'data' : 'top';
  return cibDocument({
    resources:
      (clone === null
        ? primitive
        : `<clone id="top">${primitive}${pairs('meta_attributes', 'c', clone)}</clone>`) +
      (volume ? '<primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem"/>' : ''),
    constraints:
      `<rsc_ticket id="t" ticket="db" rsc="${top}" ${tie}/>` +
      (volume
        ? `<rsc_ticket id="tf" ticket="db" rsc="fs"/><rsc_order id="o" first="fs" then="${top}"/>`
        : ''),
  });
}

test.each<[string, Setup, 'nothing' | 'unknown' | 'no doubt']>([
  ['heartbeat:mysql', {}, 'nothing'],
  ['heartbeat:mysql', { clone: 'promotable=true clone-max=3' }, 'nothing'],
  ['heartbeat:mysql', { tie: '' }, 'nothing'],
  ['heartbeat:mysql', { tie: 'rsc-role="Promoted" loss-policy="freeze"' }, 'nothing'],
  ['heartbeat:mysql', { tie: '', volume: true }, 'no doubt'],
  ['heartbeat:mysql', { tie: '', clone: null }, 'no doubt'],
  ['heartbeat:mysql', { meta: 'assume-replicated=true' }, 'no doubt'],
  ['heartbeat:mysql', { meta: 'assume-replicated=false' }, 'nothing'],
  ['heartbeat:mariadb', {}, 'nothing'],
  ['heartbeat:galera', {}, 'nothing'],
  ['heartbeat:redis', {}, 'nothing'],
  ['heartbeat:redis', { clone: 'promotable=true assume-replicated=true' }, 'no doubt'],
  ['heartbeat:rabbitmq-server-ha', {}, 'nothing'],
  ['heartbeat:rabbitmq-cluster', { clone: '', tie: '' }, 'nothing'],
  ['heartbeat:pgsql', {}, 'nothing'],
  ['heartbeat:pgsql', { parameters: 'rep_mode=async' }, 'unknown'],
  ['heartbeat:pgsql', { parameters: 'rep_mode=sync', tie: '' }, 'nothing'],
  ['heartbeat:pgsqlms', {}, 'unknown'],
  ['heartbeat:Stateful', {}, 'no doubt'],
  ['linbit:drbd', {}, 'no doubt'],
  ['geobooth:postgres', {}, 'no doubt'],
  ['other:mysql', {}, 'no doubt'],
])('%s with %j: %s', (agent, setup, expected) => {
  const cib = cibWith(agent, setup);
  const doubts = replicationDoubts(cib).get('db') ?? [];
  expect(doubts.map(({ cause }) => (cause === null ? 'unknown' : 'nothing'))).toEqual(
    expected === 'no doubt' ? [] : [expected],
  );
  expect(replicationWarnings(cib).map(({ code }) => code)).toEqual(
    expected === 'nothing' ? ['not-replicated'] : [],
  );
});

test('the override of a resource of the ring file belongs in that file, because geo apply would undo a command', () => {
  const overrideOf = (setup: Setup) =>
    replicationDoubts(cibWith('heartbeat:redis', setup)).get('db')?.[0]?.override;
  expect(overrideOf({})).toContain('geo resource meta data assume-replicated=true');
  expect(overrideOf({ meta: 'geobooth-applied=true' })).toContain('ring file');
});

test('a Pacemaker site passes the reason on to its elections, and does not confirm what it cannot know', async () => {
  const reportOf = async (agent: string) => {
    const snapshot = ok(snapshotOfCib(cibWith(agent), '', 1001));
    const report = (await clusterReports(() => Promise.resolve(snapshot))(['db'])).get('db');
    assert(report !== undefined, 'the cluster was asked about the ticket');
    return report;
  };
  const stopsOf = async (agent: string) =>
    stopsIn(await reportOf(agent), null, { now: instantOf(0), phase: 'revoked' })?.stops;
  expect(await stopsOf('heartbeat:galera')).toHaveProperty('unreplicated');
  expect(await stopsOf('heartbeat:pgsqlms')).not.toHaveProperty('unreplicated');
  expect((await reportOf('heartbeat:pgsqlms')).warnings).toMatchObject([{ code: 'not-confirmed' }]);
});

test('an embedded site passes it on too, and its report refuses a move with codes that all releases know', () => {
  const stops = boot(documentWith('heartbeat:mysql'), {}).state.reportedStops.byTicket.get('db');
  assert(stops !== undefined, 'the cluster has reported its stops');
  const { member, moment } = openDesk({});
  const [slot] = member.tickets.values();
  const [other] = member.peers.keys();
  assert(slot !== undefined && other !== undefined, 'the ring has a ticket and another member');
  member.stops.set(slot.config.name, stops);
  const codesAfter = (id: typeof other) => {
    slot.state = {
      ...slot.state,
      abstainUntil: null,
      holder: { kind: 'member', id, term: 1, isReleased: false },
    };
    return ownObstacles(member, moment(), slot).map(({ code }) => code);
  };
  expect(codesAfter(other)).toEqual(['resource-invalid', 'takeover-excluded']);
  expect(codesAfter(member.setup.self.id)).toEqual([]);
});

test.each([
  ['linbit:drbd', {}, ['r0']],
  ['linbit:drbd', { meta: 'assume-replicated=true' }, []],
  ['geobooth:drbd', {}, []],
])('%s with %j leaves these DRBD resources without a keeper: %j', (agent, setup, names) => {
  const cib = cibWith(agent, { parameters: 'drbd_resource=r0', ...setup });
  expect(unwatchedDrbd(cib, 'db')).toEqual(names);
});
