import { describe, expect, it } from 'vitest';
import { after } from '../../../core/base/instant.ts';
import { readCib } from '../../../core/cluster/cib/read/read.ts';
import type { XmlElement } from '../../../core/cluster/xml/element.ts';
import { drainOf } from '../../../site/embedded/drain.ts';
import { snapshotOf } from '../../../site/embedded/snapshot.ts';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { type Host, boot, commit, finish, finishWrites, give, pass } from './host.ts';

const primitive = (id: string, more = ''): string =>
  `<primitive id="${id}" class="ocf" provider="geobooth" type="dummy"><operations>
    <op id="${id}-m" name="monitor" interval="10s"/></operations>${more}</primitive>`;
const groupOf = (...ids: readonly string[]): string =>
  `<group id="web">${ids.map((id) => primitive(id)).join('')}</group>`;
const ticketOn = (resource: string, ticket = 'T'): string =>
  `<rsc_ticket id="c-${ticket}" ticket="${ticket}" rsc="${resource}" loss-policy="stop"/>`;

const gated = (state = ''): XmlElement =>
  cibDocument({
    resources: groupOf('ip', 'httpd'),
    constraints: ticketOn('web'),
    status: `<tickets>${state}</tickets>`,
  });
const grantedState = '<ticket_state id="T" granted="true" owner="42" term="2"/>';
const free = (id: string, more = ''): XmlElement => cibDocument({ resources: primitive(id, more) });

/** Resource `a` with the parameter. */
const withState = (state: string): XmlElement =>
  free(
    'a',
    `<instance_attributes id="i"><nvpair id="p" name="state" value="${state}"/></instance_attributes>`,
  );

const isGrantedOnDisk = (host: Host, ticket = 'T'): boolean => {
  const last = host.disk.at(-1);
  if (last === undefined) throw new Error('nothing is on disk');
  return readCib(last).cib.tickets.get(ticket)?.isGranted === true;
};
const failureOf = (host: Host, request: number): string | null | undefined => {
  const outcome = host.commits.get(request)?.[0];
  return outcome === undefined ? undefined : (outcome.failure?.message ?? null);
};
const viewOf = (host: Host, id: string) =>
  snapshotOf(host.state, 0).resources.find((view) => view.id === id);

describe('a ticket', () => {
  it('starts its group in order when granted, and stops it in reverse when revoked', () => {
    const host = boot(gated());
    expect(host.calls).toEqual([]);
    commit(host, 'T', true);
    expect(host.calls).toEqual(['start ip', 'start httpd']);
    expect(isGrantedOnDisk(host)).toBe(true);
    host.calls.length = 0;
    pass(host, 1500);
    commit(host, 'T', false);
    expect(host.calls).toEqual(['stop httpd', 'stop ip']);
    expect(isGrantedOnDisk(host)).toBe(false);
    expect(host.running.size).toBe(0);
  });

  it('is committed when it is on disk, and does not wait for resources (R13)', () => {
    const host = boot(gated(), { hanging: ['start ip', 'stop ip'] });
    host.isDiskSlow = true;
    const grant = commit(host, 'T', true);
    expect(failureOf(host, grant)).toBe(undefined);
    expect(host.calls).toEqual([]);
    finishWrites(host);
    expect(failureOf(host, grant)).toBe(null);
    expect(host.calls).toEqual(['start ip']);
    const revoke = commit(host, 'T', false);
    expect(failureOf(host, revoke)).toBe(null);
    expect(isGrantedOnDisk(host)).toBe(false);
    expect(drainOf(host.state, 'T', 0)).toMatchObject({ isDrained: false, waitingFor: ['ip'] });
  });

  it('lost while a resource starts: the start is cancelled, then all that started is stopped', () => {
    const host = boot(gated(), { hanging: ['start httpd'] });
    commit(host, 'T', true);
    commit(host, 'T', false);
    expect(host.calls).toEqual(['start ip', 'start httpd', 'stop httpd', 'stop ip']);
    expect(drainOf(host.state, 'T', 0)).toEqual({ isDrained: true });
  });

  it('begins to stop its resources before the revoke is on disk', () => {
    const host = boot(gated());
    commit(host, 'T', true);
    host.isDiskSlow = true;
    const revoke = commit(host, 'T', false);
    expect(host.calls.slice(-2)).toEqual(['stop httpd', 'stop ip']);
    expect(failureOf(host, revoke)).toBe(undefined);
    finishWrites(host);
    expect(failureOf(host, revoke)).toBe(null);
  });

  it('kept over a restart: its group is taken over whichever member is looked at first', () => {
    const host = boot(gated(grantedState), { running: ['ip', 'httpd'], hanging: ['monitor ip'] });
    commit(host, 'T', true);
    finish(host, 'monitor ip');
    expect(host.calls).toEqual([]);
    expect([...host.running]).toEqual(['ip', 'httpd']);
  });

  it('reports once when it has been let go of, and how long that took', () => {
    const host = boot(gated(), { hanging: ['stop ip'] });
    commit(host, 'T', true);
    commit(host, 'T', false);
    host.now = after(host.now, 700);
    finish(host, 'stop ip');
    const drained = host.changes.filter(({ kind }) => kind === 'drained');
    expect(drained).toEqual([{ kind: 'drained', ticket: 'T', tookMs: 700 }]);
  });

  it('that cannot be written is not granted, starts nothing, and can be tried again', () => {
    const host = boot(gated());
    host.diskFailure = true;
    const failed = commit(host, 'T', true);
    expect(failureOf(host, failed)).toBe('no space left on device');
    expect(host.calls).toEqual([]);
    const told = () => host.logs.filter(({ event }) => event === 'ticket-granted').length;
    expect(told()).toBe(0);
    expect(host.state.cib.tickets.get('T')?.isGranted).toBe(false);
    host.diskFailure = false;
    const again = commit(host, 'T', true);
    expect(failureOf(host, again)).toBe(null);
    expect(told()).toBe(1);
    expect(host.calls).toEqual(['start ip', 'start httpd']);
  });

  it('whose revoke cannot be written fails the commit but stops the resources', () => {
    const host = boot(gated());
    commit(host, 'T', true);
    host.diskFailure = true;
    const revoke = commit(host, 'T', false);
    expect(failureOf(host, revoke)).toBe('no space left on device');
    expect(host.calls.slice(-2)).toEqual(['stop httpd', 'stop ip']);
    // At the next attempt nothing runs any more.
    const again = commit(host, 'T', false);
    expect(host.commits.get(again)).toMatchObject([{ hasStopped: true }]);
    host.diskFailure = false;
    pass(host, 1100);
    expect(isGrantedOnDisk(host)).toBe(false);
    expect(failureOf(host, commit(host, 'T', false))).toBe(null);
  });

  it('renewed costs neither a plan nor a wait for the disk', () => {
    const host = boot(gated());
    commit(host, 'T', true);
    pass(host, 2000);
    host.isDiskSlow = true;
    const { transition } = host.state;
    const renewal = commit(host, 'T', true, { expiresEpochSecs: 1_900_000_000 });
    expect(failureOf(host, renewal)).toBe(null);
    expect(host.state.transition).toBe(transition);
    expect(host.writes).toEqual([]);
    host.isDiskSlow = false;
    pass(host, 1100);
    const onDisk = host.disk.at(-1);
    expect(onDisk === undefined ? null : readCib(onDisk).cib.tickets.get('T')?.expires).toBe(
      '1900000000',
    );
  });

  it('does not wait for the operations of another', () => {
    const document = cibDocument({
      resources: primitive('a') + primitive('b'),
      constraints: ticketOn('a', 'T') + ticketOn('b', 'U'),
    });
    const host = boot(document, { hanging: ['start a'] });
    commit(host, 'T', true);
    commit(host, 'U', true);
    commit(host, 'U', false);
    expect(host.calls).toEqual(['start a', 'start b', 'stop b']);
  });

  it('has its geo attributes stored durably', () => {
    const host = boot(gated());
    give(host, { kind: 'attribute', request: 7, ticket: 'T', name: 'colour', value: 'blue' });
    expect(host.attributes.get(7)).toBe(null);
    const stored = host.disk.at(-1);
    const attributes = stored && readCib(stored).cib.tickets.get('T')?.attributes;
    expect(attributes?.get('colour')).toBe('blue');
    give(host, { kind: 'attribute', request: 8, ticket: 'T', name: 'a b', value: 'x' });
    expect(host.attributes.get(8)?.code).toBe('cib-bad-ticket-attribute');
  });
});

describe('a restarted daemon', () => {
  it('adopts what runs under a granted ticket, and starts nothing until the ring confirms it (R8)', () => {
    const host = boot(gated(grantedState), { running: ['ip'] });
    expect(host.calls).toEqual([]);
    expect(viewOf(host, 'httpd')?.reason).toBe(
      'ticket T is granted here, but not confirmed by the ring yet (constraint c-T)',
    );
    commit(host, 'T', true);
    expect(host.calls).toEqual(['start httpd']);
  });

  it('goes on without touching anything when all is as it should be', () => {
    const host = boot(gated(grantedState), { running: ['ip', 'httpd'] });
    commit(host, 'T', true);
    pass(host, 60_000);
    expect(host.calls).toEqual([]);
    expect(viewOf(host, 'ip')).toMatchObject({ role: 'started', isFailed: false });
  });

  it('stops what runs without its ticket, in reverse order', () => {
    const host = boot(gated(), { running: ['ip', 'httpd'] });
    expect(host.calls).toEqual(['stop httpd', 'stop ip']);
    expect(drainOf(host.state, 'T', 0)).toEqual({ isDrained: true });
  });

  it('does not report letting go of a ticket under which nothing ran', () => {
    expect(boot(gated()).changes.filter(({ kind }) => kind === 'drained')).toEqual([]);
  });
});

describe('a failure', () => {
  it('found by the recurring monitor restarts the resource and those behind it', () => {
    const host = boot(gated());
    commit(host, 'T', true);
    host.calls.length = 0;
    host.running.delete('ip');
    pass(host, 10_500);
    expect(host.calls).toEqual(['stop httpd', 'stop ip', 'start ip', 'start httpd']);
    expect(host.changes).toContainEqual({
      kind: 'failure',
      resource: 'ip',
      reason: 'monitor interval=10s failed with code 7',
    });
    host.calls.length = 0;
    host.running.delete('httpd');
    pass(host, 10_500);
    expect(host.calls).toEqual(['stop httpd', 'start httpd']);
  });

  it('found by a monitor that was under way when people took over is theirs', () => {
    const host = boot(free('a'));
    host.hanging.add('monitor a');
    pass(host, 10_500);
    const options = '<nvpair id="o-m" name="maintenance-mode" value="true"/>';
    const foreign = cibDocument({ resources: primitive('a', ''), options });
    give(host, { kind: 'configuration', foreign });
    finish(host, 'monitor a');
    host.running.delete('a');
    pass(host, 30_000);
    expect(host.changes).not.toContainEqual(expect.objectContaining({ kind: 'failure' }));
  });

  it('to start is final by default, and a cleanup tries again', () => {
    const host = boot(free('a'), { answers: { 'start a': 1 } });
    expect(host.calls).toEqual(['start a', 'stop a']);
    expect(viewOf(host, 'a')?.reason).toMatch(/geo resource cleanup a/);
    host.answers.clear();
    give(host, { kind: 'cleanup', resource: 'a' });
    expect(host.calls).toEqual(['start a', 'stop a', 'start a']);
  });

  it.each([1, 5])('to start, with code %i, is forgotten with the parameters it had', (code) => {
    const host = boot(withState('/wrong'), { answers: { 'start a': code } });
    expect(host.calls).toEqual(['start a', 'stop a']);
    host.answers.clear();
    give(host, { kind: 'configuration', foreign: withState('/right') });
    expect(host.calls).toEqual(['start a', 'stop a', 'start a']);
    pass(host, 30_000);
    expect(host.running).toEqual(new Set(['a']));
  });

  it('to stop blocks, keeps the ticket undrained, and a cleanup tries again', () => {
    const host = boot(gated(), { answers: { 'stop ip': 1 } });
    commit(host, 'T', true);
    commit(host, 'T', false);
    pass(host, 60_000);
    expect(host.calls.filter((call) => call === 'stop ip')).toEqual(['stop ip']);
    expect(drainOf(host.state, 'T', 0)).toMatchObject({ isDrained: false, waitingFor: ['ip'] });
    expect(viewOf(host, 'ip')).toMatchObject({ isBlocked: true });
    host.answers.clear();
    give(host, { kind: 'cleanup', resource: 'ip' });
    expect(drainOf(host.state, 'T', 0)).toEqual({ isDrained: true });
  });

  it('is forgotten after failure-timeout', () => {
    const meta =
      '<meta_attributes id="m"><nvpair id="n1" name="failure-timeout" value="60s"/><nvpair id="n2" name="migration-threshold" value="1"/></meta_attributes>';
    const host = boot(free('a', meta));
    host.running.delete('a');
    pass(host, 11_000);
    expect(host.calls).toEqual(['start a', 'stop a']);
    pass(host, 61_000);
    expect(host.calls).toEqual(['start a', 'stop a', 'start a']);
  });
});

describe('a recurring monitor', () => {
  it('is written to the CIB once, and interrupted when its resource has to stop', () => {
    const host = boot(gated());
    commit(host, 'T', true);
    pass(host, 5000);
    const { revision } = host.state.disk;
    pass(host, 30_000);
    expect(host.state.disk.revision).toBe(revision);
    host.hanging.add('monitor httpd');
    pass(host, 10_000);
    expect(host.pending.size).toBe(1);
    commit(host, 'T', false);
    expect(host.calls.slice(-2)).toEqual(['stop httpd', 'stop ip']);
    expect(host.pending.size).toBe(0);
  });
});

describe('a changed configuration', () => {
  it('starts what is new and stops what is removed', () => {
    const host = boot(free('a'));
    give(host, { kind: 'configuration', foreign: free('b') });
    expect(host.calls.toSorted()).toEqual(['start a', 'start b', 'stop a']);
    expect(host.state.cib.nodeStates[0]?.history.map(({ resource }) => resource)).toEqual(['b']);
    pass(host, 30_000);
    expect(host.running).toEqual(new Set(['b']));
  });

  it('is refused when it has errors', () => {
    const host = boot(free('a'));
    give(host, { kind: 'configuration', foreign: { ...free('b'), name: 'bic' } });
    expect(host.calls).toEqual(['start a']);
    expect(host.logs.some(({ level }) => level === 'error')).toBe(true);
  });

  it('restarts a resource whose parameters changed, stopping it with the old ones', () => {
    const host = boot(withState('/old'), { hanging: ['stop a'] });
    give(host, { kind: 'configuration', foreign: withState('/new') });
    const [stop] = [...host.pending.values()];
    expect(stop?.environment['OCF_RESKEY_state']).toBe('/old');
    finish(host, 'stop a');
    expect(host.calls).toEqual(['start a', 'stop a', 'start a']);
  });
});

describe('an orderly stop', () => {
  it('leaves resources running and waits for what is under way', () => {
    const host = boot(gated(), { hanging: ['start ip'] });
    commit(host, 'T', true);
    give(host, { kind: 'stop', stopResources: false });
    expect(host.isStopped).toBe(false);
    finish(host, 'start ip');
    expect(host.isStopped).toBe(true);
    expect(host.calls).toEqual(['start ip']);
  });

  it('with stopResources stops all of them first', () => {
    const host = boot(gated(), { hanging: ['stop ip'] });
    commit(host, 'T', true);
    give(host, { kind: 'stop', stopResources: true });
    expect(host.isStopped).toBe(false);
    finish(host, 'stop ip');
    expect(host.isStopped).toBe(true);
    expect(host.calls.slice(-2)).toEqual(['stop httpd', 'stop ip']);
  });
});

describe('what an agent says of its host', () => {
  it('is in the status, and makes a new plan when it is new', () => {
    const host = boot(free('web'), { hanging: ['start web'] });
    const [callId] = [...host.pending.keys()];
    if (callId === undefined) throw new Error('the start is under way');
    const transitions = host.state.transition;
    const outcome = {
      status: 'done',
      returnCode: 0,
      exitReason: '',
      output: '',
      execMs: 1,
    } as const;
    const attributes = [
      { name: 'master-web', value: '5' },
      { name: 'gone', value: null },
    ];
    host.hanging.clear();
    host.running.add('web');
    give(host, { kind: 'operation-ended', callId, outcome: { ...outcome, attributes } });
    const known = readCib(host.state.document).cib.nodeStates[0]?.attributes;
    expect(known?.get('master-web')).toBe('5');
    expect(known?.has('gone')).toBe(false);
    expect(host.state.cib.nodeStates[0]?.attributes.get('master-web')).toBe('5');
    expect(host.state.transition).toBe(transitions + 1);
    expect(viewOf(host, 'web')).toMatchObject({ role: 'started' });
  });
});

describe('a promotable clone under a ticket for its promoted role', () => {
  const clone = `<clone id="db"><meta_attributes id="db-m"><nvpair id="db-p" name="promotable" value="true"/></meta_attributes>
    <primitive id="pg" class="ocf" provider="geobooth" type="dummy"><operations>
      <op id="pg-m" name="monitor" interval="10s" role="Unpromoted"/><op id="pg-p" name="monitor" interval="11s" role="Promoted"/>
    </operations></primitive></clone>`;
  const site = (state: string) =>
    cibDocument({
      resources: `${clone}<primitive id="ip" class="ocf" provider="geobooth" type="dummy"/>`,
      constraints: `<rsc_ticket id="c-T" rsc="db" rsc-role="Promoted" ticket="T"/>
        <rsc_colocation id="with" rsc="ip" with-rsc="db" with-rsc-role="Promoted" score="INFINITY"/>
        <rsc_order id="after" first="db" first-action="promote" then="ip" then-action="start"/>`,
      nodes: `<node id="1" uname="alpha"><instance_attributes id="na"><nvpair id="na-1" name="master-pg" value="5"/></instance_attributes></node>`,
      status: `<tickets>${state}</tickets>`,
    });

  it('runs after a cleanup during its start', () => {
    const host = boot(site('<ticket_state id="T" granted="false"/>'), { hanging: ['start ip'] });
    commit(host, 'T', true);
    give(host, { kind: 'cleanup', resource: 'ip' });
    finish(host, 'start ip');
    expect(host.running).toContain('ip');
    expect(host.calls).not.toContain('stop ip');
  });

  it('stays promoted after a cleanup during its promote', () => {
    const host = boot(site('<ticket_state id="T" granted="false"/>'), { hanging: ['promote pg'] });
    commit(host, 'T', true);
    give(host, { kind: 'cleanup', resource: 'pg' });
    finish(host, 'promote pg');
    expect([...host.promoted]).toEqual(['pg']);
    expect(host.calls).not.toContain('demote pg');
  });

  it('is promoted again if the ticket returns during its demote', () => {
    const host = boot(site('<ticket_state id="T" granted="false"/>'), { hanging: ['demote pg'] });
    commit(host, 'T', true);
    commit(host, 'T', false);
    commit(host, 'T', true);
    finish(host, 'demote pg');
    expect([...host.promoted]).toEqual(['pg']);
  });

  it('runs unpromoted without it, is promoted with it, and demoted when it is lost', () => {
    const host = boot(site('<ticket_state id="T" granted="false"/>'));
    expect(host.calls).toEqual(['start pg']);
    host.calls.length = 0;
    commit(host, 'T', true);
    expect(host.calls).toEqual(['promote pg', 'start ip']);
    expect(viewOf(host, 'pg')?.role).toBe('promoted');
    host.calls.length = 0;
    commit(host, 'T', false);
    expect(host.calls).toEqual(['stop ip', 'demote pg']);
    expect(viewOf(host, 'pg')?.role).toBe('started');
  });

  it('is not judged by a monitor of the role it is about to lose', () => {
    const host = boot(site('<ticket_state id="T" granted="true"/>'));
    commit(host, 'T', true);
    host.calls.length = 0;
    host.hanging.add('monitor pg').add('stop ip');
    pass(host, 12_000);
    commit(host, 'T', false);
    finish(host, 'monitor pg');
    pass(host, 30_000);
    finish(host, 'stop ip');
    pass(host, 30_000);
    expect(host.calls).toEqual(['stop ip', 'demote pg']);
    expect(viewOf(host, 'pg')).toMatchObject({ role: 'started', isFailed: false });
  });

  it('stays promoted while a restarted daemon waits to hear that the grant still stands (R8)', () => {
    const host = boot(site('<ticket_state id="T" granted="true"/>'), {
      running: ['pg', 'ip'],
      promoted: ['pg'],
    });
    expect(host.calls).toEqual([]);
    commit(host, 'T', true);
    expect(host.calls).toEqual([]);
    commit(host, 'T', false);
    expect(host.calls).toEqual(['stop ip', 'demote pg']);
  });

  it('has the guard stop what belongs to the promoted role before it', () => {
    const host = boot(site('<ticket_state id="T" granted="false"/>'), { isGuarded: true });
    give(host, { kind: 'guard-there', owed: [] });
    commit(host, 'T', true, { leaseUntil: after(host.now, 60_000) });
    const owed = host.words.flatMap((word) => (word.kind === 'owe' ? (word.stops ?? []) : []));
    expect(owed.map((list) => list.map(({ resource }) => resource))).toEqual([['ip', 'pg']]);
    expect(host.calls).toEqual(['start pg', 'promote pg', 'start ip']);
  });
});

describe('a clone that asks for notifications', () => {
  const site = (granted: boolean) =>
    cibDocument({
      resources: `<clone id="db"><meta_attributes id="db-m"><nvpair id="db-1" name="promotable" value="true"/><nvpair id="db-2" name="notify" value="true"/></meta_attributes>
        <primitive id="pg" class="ocf" provider="geobooth" type="dummy"/></clone>`,
      constraints: '<rsc_ticket id="c-T" rsc="db" rsc-role="Promoted" ticket="T"/>',
      nodes: `<node id="1" uname="alpha"><instance_attributes id="na"><nvpair id="na-1" name="master-pg" value="5"/></instance_attributes></node>`,
      status: `<tickets><ticket_state id="T" granted="${String(granted)}"/></tickets>`,
    });
  const heldUp = (host: Host): readonly (readonly string[])[] =>
    [...host.pending.values()].map(({ environment }) =>
      [
        'type',
        'operation',
        'key_operation',
        'start_resource',
        'promote_uname',
        'active_resource',
      ].map((name) => environment[`OCF_RESKEY_CRM_meta_notify_${name}`] ?? 'unset'),
    );

  it('is told after it has started, and before and after it is promoted', () => {
    const host = boot(site(true));
    commit(host, 'T', true);
    expect(host.calls).toEqual(['start pg', 'notify pg', 'notify pg', 'promote pg', 'notify pg']);
  });

  it('is told what happens, where, and what runs already', () => {
    const host = boot(site(false), { hanging: ['notify pg'] });
    expect(host.calls).toEqual(['start pg', 'notify pg']);
    expect(heldUp(host)).toEqual([['post', 'start', 'running', 'pg:0', ' ', ' ']]);
    finish(host, 'notify pg');
    host.hanging.add('notify pg');
    commit(host, 'T', true);
    expect(heldUp(host)).toEqual([['pre', 'promote', 'promote', ' ', 'alpha', 'pg:0']]);
    expect(host.calls).toEqual(['start pg', 'notify pg', 'notify pg']);
  });

  it('is told after what has happened though the plan was made anew meanwhile', () => {
    const host = boot(site(false), { hanging: ['start pg'] });
    const [callId] = [...host.pending.keys()];
    const outcome = {
      status: 'done',
      returnCode: 0,
      exitReason: '',
      output: '',
      execMs: 1,
    } as const;
    host.hanging.clear();
    host.running.add('pg');
    const attributes = [{ name: 'master-pg', value: '7' }];
    give(host, {
      kind: 'operation-ended',
      callId: callId ?? 0,
      outcome: { ...outcome, attributes },
    });
    expect(host.calls).toEqual(['start pg', 'notify pg']);
  });

  it('is not told before it is demoted for a lost ticket: nothing may delay that (R13)', () => {
    const host = boot(site(true));
    commit(host, 'T', true);
    host.calls.length = 0;
    commit(host, 'T', false);
    expect(host.calls).toEqual(['demote pg', 'notify pg']);
  });

  it('goes on whatever the agent answers', () => {
    const host = boot(site(true), { answers: { 'notify pg': 1 } });
    commit(host, 'T', true);
    expect(host.calls).toContain('promote pg');
    expect(viewOf(host, 'pg')).toMatchObject({ role: 'promoted', isFailed: false });
  });
});

describe('rules with dates', () => {
  // The host's clock begins at 2027-01-15T08:00:10Z.
  const later = `<date_expression id="d" operation="gt" start="2027-01-15T08:02:00Z"/>`;
  const dummy = (inside: string): string =>
    `<primitive id="web" class="ocf" provider="geobooth" type="dummy">${inside}</primitive>`;

  it('give a resource other parameters when the date comes', () => {
    const host = boot(
      cibDocument({
        resources:
          dummy(`<instance_attributes id="a"><nvpair id="m" name="fake" value="old"/></instance_attributes>
          <instance_attributes id="b"><rule id="r">${later}</rule><nvpair id="n" name="fake" value="new"/></instance_attributes>`),
      }),
    );
    expect(host.calls).toEqual(['start web']);
    pass(host, 105_000);
    expect(host.calls).toEqual(['start web']);
    pass(host, 10_000);
    expect(host.calls).toEqual(['start web', 'stop web', 'start web']);
    expect(host.state.members.get('web')?.primitive.instanceAttributes.get('fake')).toBe('new');
  });

  it('take a resource off the host when the date comes', () => {
    const constraints = `<rsc_location id="l" rsc="web"><rule id="r" score="-INFINITY">${later}</rule></rsc_location>`;
    const host = boot(cibDocument({ resources: dummy(''), constraints }));
    pass(host, 105_000);
    expect(host.calls).toEqual(['start web']);
    pass(host, 10_000);
    expect(host.calls).toEqual(['start web', 'stop web']);
  });
});

describe('a clone with parameters of its own', () => {
  it('gives them to its instances, and runs on undisturbed', () => {
    const host = boot(
      cibDocument({
        resources: `<clone id="c"><instance_attributes id="ca"><nvpair id="ca-1" name="fake" value="of the clone"/></instance_attributes>
          <primitive id="a" class="ocf" provider="geobooth" type="dummy"><operations><op id="a-m" name="monitor" interval="10s"/></operations></primitive></clone>`,
      }),
    );
    pass(host, 60_000);
    expect(host.calls).toEqual(['start a']);
  });
});
