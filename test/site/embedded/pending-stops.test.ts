import { describe, expect, it } from 'vitest';
import { after } from '../../../core/base/instant.ts';
import type { XmlElement } from '../../../core/cluster/xml/element.ts';
import type { GuardWord } from '../../../site/embedded/contract.ts';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { type Host, boot, commit, finish, give, pass } from './host.ts';

const site = (status = ''): XmlElement =>
  cibDocument({
    resources: `<group id="web"><primitive id="ip" class="ocf" provider="geobooth" type="dummy"/>
      <primitive id="httpd" class="ocf" provider="geobooth" type="dummy"/></group>`,
    constraints: '<rsc_ticket id="c" ticket="T" rsc="web" loss-policy="stop"/>',
    status,
  });

const guarded = (options: Parameters<typeof boot>[1] = {}, status = ''): Host => {
  const host = boot(site(status), { ...options, isGuarded: true });
  give(host, { kind: 'guard-there', owed: [] });
  return host;
};

/** `owe T in 5000: httpd,ip`, `clear T`, … */
const told = (host: Host): readonly string[] =>
  host.words.map((word: GuardWord) => {
    if (word.kind === 'farewell') return 'farewell';
    if (word.kind === 'clear') return `clear ${word.ticket}`;
    const lists = word.stops?.map((stops) => stops.map(({ resource }) => resource).join(',')) ?? [];
    const drain = word.isDraining ? ' draining' : '';
    return `owe ${word.ticket} in ${word.actAt - host.now}${drain}: ${lists.join(' | ')}`;
  });

const leaseOf = (host: Host, spanMs: number) => ({ leaseUntil: after(host.now, spanMs) });

describe('the guard (R14)', () => {
  it('knows the deadline and what to stop before anything is started', () => {
    const host = guarded();
    host.isGuardListening = false;
    commit(host, 'T', true, leaseOf(host, 10_000));
    expect(told(host)).toEqual(['owe T in 10000: httpd,ip']);
    expect(host.calls).toEqual([]);
    give(host, { kind: 'guard-heard', word: 1 });
    expect(host.calls).toEqual(['start ip', 'start httpd']);
  });

  it('acts before the end of the lease if the stops need the time (R19)', () => {
    const host = guarded();
    const stopAt = after(host.now, 7000);
    commit(host, 'T', true, { ...leaseOf(host, 10_000), stopAt });
    expect(told(host)).toEqual(['owe T in 7000: httpd,ip']);
    pass(host, 6900);
    expect(host.calls).toEqual(['start ip', 'start httpd']);
    pass(host, 100);
    expect(host.calls.slice(2)).toEqual(['stop httpd', 'stop ip']);
  });

  it('and the ring hear how long the stops may take, the ring again when that changes', () => {
    const host = guarded();
    const stops = { kind: 'stops', ticket: 'T', stops: { longestMs: 40_000, isIdle: false } };
    expect(host.changes.filter(({ kind }) => kind === 'stops').at(-1)).toEqual(stops);
    host.changes.length = 0;
    const foreign = cibDocument({ resources: '', constraints: '' });
    give(host, { kind: 'configuration', foreign });
    expect(host.changes).toContainEqual({
      kind: 'stops',
      ticket: 'T',
      stops: { longestMs: 0, isIdle: false },
    });
  });

  it('and the ring hear that the only node is in standby', () => {
    const host = guarded();
    const standby =
      '<instance_attributes id="i"><nvpair id="s" name="standby" value="on"/></instance_attributes>';
    const nodes = `<node id="1" uname="alpha">${standby}</node>`;
    const constraints = '<rsc_ticket id="c" ticket="T" rsc="web" loss-policy="stop"/>';
    const resources = '<primitive id="web" class="ocf" provider="geobooth" type="dummy"/>';
    give(host, { kind: 'configuration', foreign: cibDocument({ resources, constraints, nodes }) });
    const stops = { longestMs: 20_000, isIdle: true };
    expect(host.changes).toContainEqual({ kind: 'stops', ticket: 'T', stops });
  });

  it('knows of a stop that hangs, and the ring with it', () => {
    const host = guarded({ answers: { 'stop ip': 1 } });
    commit(host, 'T', true, leaseOf(host, 60_000));
    host.changes.length = 0;
    const until = after(host.now, 42_000);
    commit(host, 'T', false);
    const told = host.changes.flatMap((change) =>
      change.kind === 'stops' ? [change.stops.stopping] : [],
    );
    expect(told[0]).toEqual({ until, failure: null });
    expect(told.at(-1)).toEqual({ until, failure: expect.stringMatching(/^ip: .*cleanup ip$/) });
  });

  it('hears of each renewal, without the list', () => {
    const host = guarded();
    commit(host, 'T', true, leaseOf(host, 10_000));
    host.words.length = 0;
    pass(host, 4000);
    commit(host, 'T', true, leaseOf(host, 10_000));
    expect(told(host)).toEqual(['owe T in 10000: ']);
    expect(host.calls).toEqual(['start ip', 'start httpd']);
  });

  it('hears signs while resources are being stopped, then that nothing is owed', () => {
    const host = guarded({ hanging: ['stop ip'] });
    commit(host, 'T', true, leaseOf(host, 2000));
    host.words.length = 0;
    commit(host, 'T', false);
    expect(told(host)).toEqual(['owe T in 3000 draining: ', 'owe T in 3000 draining: ip']);
    host.words.length = 0;
    pass(host, 2500);
    expect(host.words.map((word) => word.kind)).toEqual(['owe', 'owe']);
    host.words.length = 0;
    finish(host, 'stop ip');
    expect(told(host)).toEqual(['clear T']);
  });

  it.each([
    ['httpd', 20_000],
    ['ip', 40_000],
  ])('takes over from a stop of %s that hangs after %i ms, in time for the rest', (id, afterMs) => {
    const host = guarded({ hanging: [`stop ${id}`] });
    commit(host, 'T', true, leaseOf(host, 2000));
    const lostAt = host.now;
    commit(host, 'T', false);
    pass(host, 120_000);
    expect(host.words.at(-1)).toMatchObject({ kind: 'owe', actAt: after(lostAt, afterMs) });
  });

  it('is not owed anything for a ticket without a lease', () => {
    const host = guarded();
    commit(host, 'T', true, { leaseUntil: null });
    expect(told(host)).toEqual([]);
    expect(host.calls).toEqual(['start ip', 'start httpd']);
  });

  it('that is gone is told everything again when it is back; nothing is started meanwhile', () => {
    const host = guarded({ hanging: ['start ip'] });
    commit(host, 'T', true, leaseOf(host, 10_000));
    give(host, { kind: 'guard-gone' });
    finish(host, 'start ip');
    expect(host.calls).toEqual(['start ip']);
    host.words.length = 0;
    give(host, { kind: 'guard-there', owed: [] });
    expect(told(host)).toEqual(['owe T in 10000: httpd,ip']);
    expect(host.calls).toEqual(['start ip', 'start httpd']);
  });

  it('that has come after another one is waited for: its watchdog may be none', () => {
    const host = guarded({ hanging: ['start ip'] });
    commit(host, 'T', true, leaseOf(host, 10_000));
    give(host, { kind: 'guard-gone' });
    finish(host, 'start ip');
    host.isGuardListening = false;
    give(host, { kind: 'guard-there', owed: [] });
    expect(host.calls).toEqual(['start ip']);
    give(host, { kind: 'guard-heard', word: host.state.guard.lastWord });
    expect(host.calls).toEqual(['start ip', 'start httpd']);
  });

  it('that does not come back has the tickets given away, and keeps new ones from being taken', () => {
    const host = guarded();
    commit(host, 'T', true, leaseOf(host, 10_000));
    give(host, { kind: 'guard-gone' });
    give(host, { kind: 'successors', tickets: ['T'] });
    pass(host, 1900);
    // A second unusable guard does not restart the wait.
    give(host, { kind: 'guard-gone' });
    pass(host, 1000);
    expect(host.givenUp).toEqual([]);
    pass(host, 200);
    expect(host.givenUp).toEqual([['T']]);
    commit(host, 'T', false);
    pass(host, 10_000);
    expect(host.givenUp).toEqual([['T']]);
    const refused = commit(host, 'T', true, leaseOf(host, 10_000));
    expect(host.commits.get(refused)?.[0]?.failure?.code).toBe('guard-not-there');
    give(host, { kind: 'guard-there', owed: [] });
    const taken = commit(host, 'T', true, leaseOf(host, 10_000));
    expect(host.commits.get(taken)?.[0]?.failure).toBe(null);
    pass(host, 9000);
    expect(host.givenUp).toHaveLength(1);
  });

  it('that is back in time is as if it had never been gone', () => {
    const host = guarded();
    commit(host, 'T', true, leaseOf(host, 10_000));
    give(host, { kind: 'guard-gone' });
    pass(host, 2000);
    give(host, { kind: 'guard-there', owed: [] });
    pass(host, 7000);
    expect(host.givenUp).toEqual([]);
  });

  it('of an earlier daemon is cleared of what has been let go of, or is not known any more', () => {
    const host = boot(site(), { isGuarded: true, running: ['ip'], hanging: ['stop ip'] });
    give(host, { kind: 'guard-there', owed: ['T', 'gone'] });
    expect(told(host)).toEqual(['owe T in 3000 draining: ip', 'clear gone']);
    finish(host, 'stop ip');
    expect(told(host).at(-1)).toBe('clear T');
  });

  it('of an earlier daemon keeps its deadline until the ring speaks of the ticket', () => {
    const status = '<tickets><ticket_state id="T" granted="true"/></tickets>';
    const host = boot(site(status), { isGuarded: true, running: ['ip', 'httpd'] });
    give(host, { kind: 'guard-there', owed: ['T'] });
    expect(told(host)).toEqual([]);
    commit(host, 'T', true, leaseOf(host, 5000));
    expect(told(host)).toEqual(['owe T in 5000: httpd,ip']);
    expect(host.calls).toEqual([]);
  });

  it('keeps its time if a move turns back during a stop, and the daemon sleeps until the ring commits', () => {
    const status =
      '<tickets><ticket_state id="T" granted="true" standby="true" standby-for-move="true"/></tickets>';
    const host = boot(site(status), { isGuarded: true, running: ['ip'], hanging: ['stop ip'] });
    give(host, { kind: 'guard-there', owed: ['T'] });
    give(host, { kind: 'attribute', request: 1, ticket: 'T', name: 'standby', value: 'false' });
    pass(host, 2500);
    expect(told(host).at(-1)).toBe('owe T in 500 draining: httpd,ip');
    commit(host, 'T', true, leaseOf(host, 5000));
    expect(told(host).at(-1)).toBe('owe T in 5000: ');
  });

  it('that acted has everything looked at again', () => {
    const host = guarded();
    commit(host, 'T', true, leaseOf(host, 10_000));
    host.running.clear();
    commit(host, 'T', true, leaseOf(host, 20_000));
    give(host, { kind: 'guard-acted', ticket: 'T', detail: 'stopped httpd, ip' });
    expect(host.calls).toEqual(['start ip', 'start httpd', 'start ip', 'start httpd']);
    expect(host.logs.some(({ event }) => event === 'guard-acted')).toBe(true);
  });

  it('is bidden farewell', () => {
    const host = guarded();
    give(host, { kind: 'stop', stopResources: true });
    expect(told(host)).toEqual(['farewell']);
  });
});

describe('a holder without a guard, while no other site is ready', () => {
  const alone = (): Host => {
    const host = guarded();
    commit(host, 'T', true, leaseOf(host, 60_000));
    give(host, { kind: 'guard-gone' });
    pass(host, 3000);
    return host;
  };
  const isPaused = ({ state }: Host): boolean =>
    state.reportedStops.byTicket.get('T')?.cannotStop !== undefined;

  it('keeps the service, and declares that it cannot stop until the guard is back', () => {
    const host = alone();
    expect(isPaused(host)).toBe(true);
    pass(host, 30_000);
    expect(host.logs.filter(({ event }) => event === 'unguarded')).toHaveLength(1);
    give(host, { kind: 'guard-there', owed: [] });
    expect(isPaused(host)).toBe(false);
    expect(host.givenUp).toEqual([]);
    expect(host.calls).toEqual(['start ip', 'start httpd']);
  });

  it('gives the ticket up as soon as a site is ready', () => {
    const host = alone();
    give(host, { kind: 'successors', tickets: ['T'] });
    expect(host.givenUp).toEqual([['T']]);
    expect(isPaused(host)).toBe(false);
  });

  it('still stops the service when its lease ends', () => {
    const host = alone();
    pass(host, 57_000);
    expect([...host.running]).toEqual([]);
    expect(isPaused(host)).toBe(false);
  });

  it('sends each renewal, because a slow guard would act on the old deadline', () => {
    const host = alone();
    commit(host, 'T', true, leaseOf(host, 60_000));
    expect(told(host).at(-1)).toBe('owe T in 60000: ');
  });
});

it('a slow probe delays the stops of a lost ticket by one second at most', () => {
  const status = '<tickets><ticket_state id="T" granted="true"/></tickets>';
  const host = guarded({ running: ['ip', 'httpd'], hanging: ['monitor httpd'] }, status);
  commit(host, 'T', true, leaseOf(host, 10_000));
  commit(host, 'T', false);
  expect(host.state.guard.pendingStops.get('T')?.limitAt).toBe(after(host.now, 1000));
});

describe('a daemon that is stopped while there is no guard', () => {
  const stop = { kind: 'stop', stopResources: false } as const;
  const unguarded = (options: Parameters<typeof boot>[1] = {}): Host => {
    const host = guarded(options);
    commit(host, 'T', true, leaseOf(host, 10_000));
    give(host, { kind: 'guard-gone' });
    host.words.length = 0;
    return host;
  };

  it('waits for one, which is told all, and leaves everything running', () => {
    const host = unguarded();
    give(host, stop);
    pass(host, 2900);
    expect(host.isStopped).toBe(false);
    give(host, { kind: 'guard-there', owed: [] });
    expect(host.isStopped).toBe(true);
    expect(told(host)).toEqual(['owe T in 7100: httpd,ip', 'farewell']);
    expect(host.calls).toEqual(['start ip', 'start httpd']);
  });

  it('stops everything where none comes: nobody would at the end of the lease', () => {
    const host = unguarded();
    give(host, stop);
    pass(host, 3000);
    expect(host.calls.slice(2)).toEqual(['stop httpd', 'stop ip']);
    expect(host.isStopped).toBe(true);
    expect(host.logs.some(({ event }) => event === 'unguarded')).toBe(true);
  });

  it('goes on stopping what a lost ticket has left running', () => {
    const host = unguarded({ hanging: ['stop httpd'] });
    commit(host, 'T', false);
    give(host, stop);
    finish(host, 'stop httpd');
    expect(host.calls.slice(2)).toEqual(['stop httpd', 'stop ip']);
    expect(host.isStopped).toBe(true);
  });

  it('ends at once when nothing is held', () => {
    const host = guarded();
    give(host, { kind: 'guard-gone' });
    give(host, stop);
    expect(host.isStopped).toBe(true);
  });
});

describe('a lease that ends unnoticed', () => {
  it('stops the resources without a word from the ring', () => {
    const host = guarded();
    commit(host, 'T', true, leaseOf(host, 10_000));
    pass(host, 9_949);
    expect(host.calls).toEqual(['start ip', 'start httpd']);
    pass(host, 1);
    expect(host.calls.slice(-2)).toEqual(['stop httpd', 'stop ip']);
    expect(host.logs.some(({ event }) => event === 'lease-lapsed')).toBe(true);
  });

  it('is noticed before anything else that has queued up while the daemon was paused', () => {
    const host = guarded({ hanging: ['start ip'] });
    commit(host, 'T', true, leaseOf(host, 10_000));
    host.now = after(host.now, 60_000);
    finish(host, 'start ip');
    expect(host.calls).toEqual(['start ip', 'stop ip']);
  });

  it('starts them again when it is renewed after all', () => {
    const host = guarded();
    commit(host, 'T', true, leaseOf(host, 10_000));
    pass(host, 11_000);
    commit(host, 'T', true, leaseOf(host, 10_000));
    expect(host.calls.slice(-2)).toEqual(['start ip', 'start httpd']);
  });
});

describe('a renewal', () => {
  const leaseUntil = (host: Host, spanMs: number) => {
    const stopAt = after(host.now, spanMs);
    return { leaseUntil: stopAt, stopAt, issuedAt: host.now };
  };
  const renew = (host: Host, lease: ReturnType<typeof leaseUntil>) => {
    const change = { ticket: 'T', granted: true, owner: 42, term: 3, configName: 'booth' };
    give(host, { kind: 'renew', changes: [{ ...change, expiresEpochSecs: 0, ...lease }] });
  };

  it('keeps the resources running although the cluster takes it after the old deadline', () => {
    const host = guarded();
    commit(host, 'T', true, leaseUntil(host, 1000));
    host.now = after(host.now, 5000);
    renew(host, leaseUntil(host, 1000));
    expect(host.calls).toEqual(['start ip', 'start httpd']);
    pass(host, 1000);
    expect(host.calls.slice(2)).toEqual(['stop httpd', 'stop ip']);
  });

  it.each([
    ['is needed by a grant that arrives after its own deadline', false, 'grant-too-late'],
    ['lets such a grant be stored', true, undefined],
  ])('%s', (_title, isRenewed, code) => {
    const host = guarded();
    const lease = leaseUntil(host, 1000);
    pass(host, 5000);
    if (isRenewed) renew(host, leaseUntil(host, 1000));
    const request = commit(host, 'T', true, lease);
    expect(host.commits.get(request)?.[0]?.failure?.code).toBe(code);
    expect(host.state.cib.tickets.get('T')?.isGranted === true).toBe(isRenewed);
  });

  it('starts nothing before its grant, and then counts in place of that', () => {
    const host = guarded();
    const first = leaseUntil(host, 1000);
    host.now = after(host.now, 5000);
    renew(host, leaseUntil(host, 1000));
    expect(host.calls).toEqual([]);
    commit(host, 'T', true, first);
    expect(told(host)).toEqual(['owe T in 1000: httpd,ip']);
    expect(host.calls).toEqual(['start ip', 'start httpd']);
  });

  it('does not undo a revoke', () => {
    const host = guarded();
    commit(host, 'T', true, leaseUntil(host, 1000));
    commit(host, 'T', false);
    renew(host, leaseUntil(host, 1000));
    expect([...host.running]).toEqual([]);
  });
});
