import { describe, expect, it } from 'vitest';
import { after } from '../../../core/base/instant.ts';
import type { XmlElement } from '../../../core/cluster/xml/element.ts';
import type { TicketStops } from '../../../core/ring/member/ports.ts';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { type Host, boot, commit, finish, finishWrites, give, pass } from './host.ts';

const web = (): XmlElement =>
  cibDocument({
    resources: '<primitive id="web" class="ocf" provider="geobooth" type="dummy"/>',
    constraints: '<rsc_ticket id="c" ticket="T" rsc="web" loss-policy="stop"/>',
  });

const database = (): XmlElement =>
  cibDocument({
    resources: `<clone id="db-clone"><meta_attributes id="m"><nvpair id="p" name="promotable" value="true"/></meta_attributes>
      <primitive id="db" class="ocf" provider="geobooth" type="dummy"/></clone>`,
    constraints: `<rsc_ticket id="c" ticket="T" rsc="db-clone" rsc-role="Promoted" loss-policy="demote"/>
      <rsc_location id="l" rsc="db-clone" node="alpha" role="Promoted" score="100"/>`,
    nodes: `<node id="1" uname="alpha"><instance_attributes id="i"><nvpair id="s" name="master-db" value="10"/></instance_attributes></node>`,
  });

const service = (id: string, inside = ''): string =>
  `<primitive id="${id}" class="ocf" provider="geobooth" type="dummy">${inside}</primitive>`;
const stopTimeout = (seconds: number): string =>
  `<operations><op id="stop" name="stop" interval="0" timeout="${String(seconds)}s"/></operations>`;
const tied = (resources: string, more = ''): XmlElement =>
  cibDocument({
    resources,
    constraints: `<rsc_ticket id="c" ticket="T" rsc="web" loss-policy="stop"/>${more}`,
  });

const reported = (host: Host, ticket = 'T'): readonly TicketStops[] =>
  host.changes.flatMap((change) =>
    change.kind === 'stops' && change.ticket === ticket ? [change.stops] : [],
  );

describe('the stop times reported to the ring', () => {
  it('cover a ticket without resources, once', () => {
    const host = boot(web());
    give(host, { kind: 'watch', tickets: ['T', 'bare'] });
    give(host, { kind: 'watch', tickets: ['T', 'bare', 'added'] });
    expect(reported(host, 'bare')).toEqual([{ longestMs: 0, isIdle: false }]);
    expect(reported(host, 'added')).toEqual([{ longestMs: 0, isIdle: false }]);
  });

  it('are under way from the first report until the probes have ended', () => {
    const host = boot(web(), { hanging: ['monitor web'] });
    expect(reported(host).map(({ stopping }) => stopping?.failure)).toEqual([null]);
    finish(host, 'monitor web');
    expect(reported(host).at(-1)).toEqual({ longestMs: 20_000, isIdle: false });
  });

  it('are under way before a revoke is answered', () => {
    const host = boot(web(), { hanging: ['stop web'] });
    commit(host, 'T', true);
    host.isDiskSlow = true;
    const request = commit(host, 'T', false);
    expect(reported(host).at(-1)?.stopping).toBeDefined();
    expect(host.commits.has(request)).toBe(false);
    finishWrites(host);
    expect(host.commits.has(request)).toBe(true);
  });

  it('do not end with a failed demote, but with the stop that follows it', () => {
    const host = boot(database(), { answers: { 'demote db': 1 }, hanging: ['stop db'] });
    commit(host, 'T', true);
    expect(host.promoted).toContain('db');
    host.changes.length = 0;
    commit(host, 'T', false);
    expect(reported(host).filter(({ stopping }) => stopping === undefined)).toEqual([]);
    finish(host, 'stop db');
    expect(reported(host).at(-1)?.stopping).toBeUndefined();
  });

  it('name the resource that neither demotes nor stops', () => {
    const host = boot(database(), { answers: { 'demote db': 1, 'stop db': 1 } });
    commit(host, 'T', true);
    commit(host, 'T', false);
    expect(reported(host).at(-1)?.stopping?.failure).toMatch(/^db: .*cleanup db$/);
  });

  it('name that resource again when the ticket has returned and is lost once more', () => {
    const host = boot(database(), { answers: { 'demote db': 1, 'stop db': 1 } });
    for (const isGranted of [true, false, true, false]) commit(host, 'T', isGranted);
    expect(reported(host).at(-1)?.stopping?.failure).toMatch(/^db: .*cleanup db$/);
  });
});

describe('a site does not report that everything has stopped', () => {
  const expiring = `<meta_attributes id="f"><nvpair id="ft" name="failure-timeout" value="60s"/></meta_attributes>`;

  it('when the failure of a stop expires, but tries the stop again', () => {
    const host = boot(tied(service('web', expiring)), { answers: { 'stop web': 1 } });
    commit(host, 'T', true);
    host.changes.length = 0;
    commit(host, 'T', false);
    pass(host, 70_000);
    expect(reported(host).filter(({ stopping }) => stopping === undefined)).toEqual([]);
    host.answers.clear();
    pass(host, 60_000);
    expect([...host.running]).toEqual([]);
    expect(reported(host).at(-1)?.stopping).toBeUndefined();
  });

  it('when a change clears the failures of a resource, and does not repeat its failed stop', () => {
    const parameter = `<instance_attributes id="i"><nvpair id="p" name="state" value="/run/web"/></instance_attributes>`;
    const host = boot(web(), { answers: { 'start web': 1, 'stop web': 1 } });
    for (const isGranted of [true, false]) commit(host, 'T', isGranted);
    host.running.add('web');
    give(host, { kind: 'configuration', foreign: tied(service('web', parameter)) });
    pass(host, 10_000);
    expect(host.calls).toEqual(['start web', 'stop web']);
    expect(reported(host).at(-1)?.stopping).toBeDefined();
  });

  it('before it has stopped a deleted resource that it had found promoted', () => {
    const first = boot(database());
    commit(first, 'T', true);
    const host = boot(first.state.document, { running: ['db'], promoted: ['db'] });
    commit(host, 'T', true);
    give(host, { kind: 'configuration', foreign: cibDocument({}) });
    expect(host.calls).toEqual(['demote db', 'stop db']);
    expect(host.logs.map(({ event }) => event)).not.toContain('operation-failed');
  });

  it('before a probe shows that the guard has stopped a deleted resource', () => {
    const host = boot(web(), { answers: { 'stop web': 1 } });
    for (const isGranted of [true, false]) commit(host, 'T', isGranted);
    give(host, { kind: 'configuration', foreign: cibDocument({}) });
    give(host, { kind: 'guard-acted', ticket: 'T', detail: '' });
    expect(reported(host).at(-1)?.stopping).toBeDefined();
    host.running.clear();
    give(host, { kind: 'guard-acted', ticket: 'T', detail: '' });
    expect(reported(host).at(-1)?.stopping).toBeUndefined();
  });
});

describe('the declared time is enough', () => {
  it('for a stop that began before its timeout was lowered', () => {
    const host = boot(tied(service('web', stopTimeout(600))), { hanging: ['stop web'] });
    for (const isGranted of [true, false]) commit(host, 'T', isGranted);
    give(host, { kind: 'configuration', foreign: tied(service('web', stopTimeout(30))) });
    expect(reported(host).at(-1)?.longestMs).toBe(600_000);
    finish(host, 'stop web');
    expect(reported(host).at(-1)?.longestMs).toBe(30_000);
  });

  it('for a stop that an optional order puts after one of another ticket', () => {
    const more = `<rsc_ticket id="u" ticket="U" rsc="slow"/><rsc_order id="o" first="web" then="slow" kind="Optional"/>`;
    const host = boot(tied(service('web') + service('slow', stopTimeout(600)), more));
    expect(reported(host).at(-1)?.longestMs).toBe(620_000);
    expect(reported(host, 'U').at(-1)?.longestMs).toBe(600_000);
  });

  it('for the stop after a cleanup, which starts the time again', () => {
    const host = boot(web(), { answers: { 'stop web': 1 } });
    for (const isGranted of [true, false]) commit(host, 'T', isGranted);
    pass(host, 100_000);
    host.hanging.add('stop web');
    give(host, { kind: 'cleanup', resource: 'web' });
    expect(reported(host).at(-1)?.stopping).toEqual({
      until: after(host.now, 22_000),
      failure: null,
    });
  });

  it('for a promotion under way, which is cancelled and undone', () => {
    const host = boot(database(), { hanging: ['promote db'] });
    commit(host, 'T', true);
    commit(host, 'T', false);
    expect(host.calls).toEqual(['start db', 'promote db', 'demote db']);
    expect(reported(host).at(-1)?.stopping).toBeUndefined();
  });

  it('for a start under way, which is cancelled without counting as a failure', () => {
    const host = boot(web(), { hanging: ['start web'] });
    commit(host, 'T', true);
    commit(host, 'T', false);
    host.hanging.clear();
    commit(host, 'T', true);
    expect(host.calls).toEqual(['start web', 'stop web', 'start web']);
  });

  it('for the guard, which demotes and stops with the same timeouts', () => {
    const host = boot(database(), { isGuarded: true, hanging: ['demote db'] });
    give(host, { kind: 'guard-there', owed: [] });
    commit(host, 'T', true, { leaseUntil: after(host.now, 1000) });
    const demote = { action: 'demote', timeoutMs: 20_000 };
    expect(host.words[0]).toMatchObject({
      stops: [[{ action: 'stop', timeoutMs: 20_000, demote }]],
    });
    expect(reported(host).at(-1)?.longestMs).toBe(40_000);
    const lostAt = host.now;
    commit(host, 'T', false);
    pass(host, 60_000);
    expect(host.words.at(-1)).toMatchObject({ actAt: after(lostAt, 20_000) });
  });
});

it('a resource is promoted again after the recovery from a failed promote', () => {
  const host = boot(database(), { answers: { 'promote db': 1 }, hanging: ['stop db'] });
  commit(host, 'T', true);
  host.answers.clear();
  finish(host, 'stop db');
  expect(host.calls.slice(-3)).toEqual(['stop db', 'start db', 'promote db']);
});
