import { expect, test } from 'vitest';
import { ticketReport, tiedResources } from '../../../site/cluster/ticket-report.ts';
import { snapshotOf } from '../../../site/embedded/snapshot.ts';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { type Host, boot, commit, give, pass } from './host.ts';

const pair = (name: string, value: string) =>
  `<nvpair id="${name}" name="${name}" value="${value}"/>`;
const meta = (name: string, value: string) =>
  `<meta_attributes id="m">${pair(name, value)}</meta_attributes>`;
const web = (inner = '') =>
  `<primitive id="web" class="ocf" provider="geobooth" type="dummy">${inner}</primitive>`;

function granted(answers: Record<string, number>, parts: Parameters<typeof cibDocument>[0] = {}) {
  const constraints = '<rsc_ticket id="c" ticket="T" rsc="web"/>';
  const host = boot(cibDocument({ resources: web(), constraints, ...parts }), { answers });
  commit(host, 'T', true);
  return host;
}

const promotable = {
  resources: `<clone id="db">${meta('promotable', 'true')}${web()}</clone>`,
  constraints: '<rsc_ticket id="c" ticket="T" rsc="db" rsc-role="Promoted"/>',
  nodes: `<node id="1" uname="alpha"><instance_attributes id="a">${pair('master-web', '5')}</instance_attributes></node>`,
};

/** The seconds at which the agent gets this call, including those before now. */
function timesOf(host: Host, call: string, seconds: number): number[] {
  const times: number[] = [];
  for (let second = 0; second <= seconds; second += 1) {
    for (const one of host.calls.splice(0)) if (one === call) times.push(second);
    pass(host, 1000);
  }
  return times;
}

function reportOf(host: Host) {
  const snapshot = snapshotOf(host.state, 1_800_000_000_000 + host.now);
  const tied = tiedResources(snapshot).get('T') ?? [];
  const heldBack = new Map([['web', { why: 'failed', hasFailed: true }]]);
  return ticketReport(snapshot, 'T', { tied, holds: new Map(), heldBack });
}

test('a failed start is repeated with growing pauses until it succeeds', () => {
  const host = granted({ 'start web': 1 });
  expect(timesOf(host, 'start web', 400)).toEqual([0, 15, 45, 105, 225, 345]);
  expect(reportOf(host).resources[0]?.failures?.count).toBe(6);
  host.answers.clear();
  pass(host, 120_000);
  expect(host.running).toContain('web');
  expect(reportOf(host).resources[0]?.failures?.count).toBe(6);
});

test.each([
  ['', '08:00:25 UTC'],
  [meta('failure-timeout', '10min'), '08:10:10 UTC'],
])('the report has the time of the next attempt (%#)', (inner, time) => {
  const { resources, obstacles } = reportOf(granted({ 'start web': 1 }, { resources: web(inner) }));
  expect(resources[0]?.wrong).toContain(time);
  expect(obstacles[0]?.message).toContain(time);
});

test.each([2, 3, 4, 5, 6])('a start that fails with code %i is not repeated', (code) => {
  const host = granted({ 'start web': code });
  expect(reportOf(host).resources[0]?.wrong).not.toContain('UTC');
  expect(timesOf(host, 'start web', 300)).toEqual([0]);
});

test('no start follows a failed stop', () => {
  const host = granted({ 'start web': 1, 'stop web': 1 });
  expect(reportOf(host).resources[0]?.wrong).not.toContain('UTC');
  host.answers.delete('start web');
  expect(timesOf(host, 'start web', 300)).toEqual([0]);
});

const onFail = (value: string) =>
  `<operations><op id="o" name="start" interval="0" on-fail="${value}"/></operations>`;

test.each([
  ['failure-timeout', { resources: web(meta('failure-timeout', '100s')) }, [0, 100, 200]],
  ['migration-threshold', { resources: web(meta('migration-threshold', '2')) }, [0, 15]],
  ['on-fail=stop', { resources: web(onFail('stop')) }, [0]],
  ['on-fail=block', { resources: web(onFail('block')) }, [0]],
  ['start-failure-is-fatal', { options: pair('start-failure-is-fatal', 'true') }, [0]],
])('%s decides if it is set', (_, parts, expected) => {
  expect(timesOf(granted({ 'start web': 1 }, parts), 'start web', 250)).toEqual(expected);
});

test('a site that has lost the ticket starts nothing, but can run it when it returns', () => {
  const host = granted({ 'start web': 1 });
  commit(host, 'T', false);
  host.answers.clear();
  expect(timesOf(host, 'start web', 60)).toEqual([0]);
  commit(host, 'T', true);
  expect(host.running).toContain('web');
});

test('a cleanup begins with the shortest pause again', () => {
  const host = granted({ 'start web': 1 });
  timesOf(host, 'start web', 110);
  give(host, { kind: 'cleanup', resource: 'web' });
  expect(timesOf(host, 'start web', 20)).toEqual([0, 15]);
});

test('a failed promotion is repeated at once, and then with pauses in which the resource runs unpromoted', () => {
  const host = granted({ 'promote web': 1 }, promotable);
  expect(timesOf(host, 'promote web', 110)).toEqual([0, 0, 15, 45, 105]);
  expect(host.running).toContain('web');
  expect(reportOf(host).resources[0]?.wrong).toContain('08:03:55 UTC');
  host.answers.clear();
  commit(host, 'T', false);
  commit(host, 'T', true);
  expect(host.promoted).toContain('web');
});
