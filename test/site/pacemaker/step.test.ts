/** Tools that are slow, fail, hang, are missing or print nonsense; most of it without cibadmin. */
import { describe, expect, test } from 'vitest';
import type { ClusterTicket } from '../../../core/ring/member/ports.ts';
import type { ToolCall } from '../../../site/pacemaker/contract.ts';
import { type Behaviour, missing, virtualSite } from './virtual-site.ts';

const answer = (code: number | null, detail = '', stdout = ''): Behaviour => ({
  code,
  detail,
  stdout,
});

const TIED_TO_A =
  '<cib><configuration><constraints><rsc_ticket id="c" rsc="db" ticket="a"/></constraints></configuration></cib>';

/** Without cibadmin each ticket behaves as its name says. */
function byName({ tool, args: [, ticket = '', verb] }: ToolCall): Behaviour {
  if (tool === 'cibadmin') return missing;
  if (ticket.startsWith('slow') && verb !== '-q') return 1000;
  if (ticket.startsWith('hang')) return 'hangs';
  if (ticket === 'fail') return answer(102, 'crm_ticket: no quorum');
  if (ticket === 'junk') return answer(0, '', 'no XML here');
  if (ticket === 'stubborn' && verb === '-r') return answer(0);
  return 10;
}

/** The first lines of crm_ticket's arguments: `crm_ticket -t db -g`. */
const verbs = (calls: readonly string[], ticket: string): readonly string[] =>
  calls.flatMap((call) => new RegExp(`^crm_ticket -t ${ticket} (-[gr])`).exec(call)?.[1] ?? []);

describe('calls of crm_ticket', () => {
  test('a failing crm_ticket is a failure, with the reason it gave', () => {
    const site = virtualSite(byName);
    site.commit(site.change('fail'));
    site.pass(1000);
    expect(site.outcomes.get('fail')).toContain('crm_ticket -t fail -g ended with code 102');
    expect(site.outcomes.get('fail')).toContain('no quorum');
  });

  test('a crm_ticket that is not there, too', () => {
    const site = virtualSite(() => missing);
    site.commit(site.change('db'));
    site.pass(1000);
    expect(site.outcomes.get('db')).toContain('cannot run it');
  });

  test('a value or a name with quotes and a command in it is one argument', () => {
    const asked: (readonly string[])[] = [];
    const site = virtualSite((call) => {
      asked.push(call.args);
      return byName(call);
    });
    const value = "'; touch owned; echo '";
    let failure: unknown = 'none yet';
    site.port.setAttribute({ ticket: 'db', name: 'repl', value }, (found) => (failure = found));
    site.pass(100);
    expect(failure).toBeNull();
    expect(asked).toEqual([['-t', 'db', '-S', 'repl', `--attr-value=${value}`]]);
    site.commit({ ...site.change('db'), configName: '$(touch owned)' });
    site.pass(100);
    expect(asked.flat()).toContain('--attr-value=$(touch owned)');
  });

  test('a slow ticket and a hanging one delay no other; the hanging one failed', () => {
    const site = virtualSite(byName);
    site.commit(site.change('slow'), site.change('hang'), site.change('db'));
    site.pass(60_000);
    expect([...site.outcomes]).toEqual([
      ['db', null],
      ['slow', null],
      ['hang', expect.stringContaining('no answer within 20 s')],
    ]);
  });
});

test('R6 a revoke waits neither for other tickets’ tools nor for its own ticket’s grant', () => {
  const site = virtualSite(byName);
  site.commit(...Array.from({ length: 8 }, (_, index) => site.change(`hang${String(index)}`)));
  site.pass(1000);
  site.commit(site.change('db'));
  site.pass(1000);
  expect([...site.outcomes]).toEqual([]);
  site.commit(site.change('db', false));
  site.pass(100);
  expect([...site.outcomes]).toEqual([['db', null]]);
  expect(verbs(site.calls, 'db')).toEqual(['-r']);
});

test('revokes of tickets that the cluster shows revoked do not start all at once', () => {
  const site = virtualSite(byName);
  const names = Array.from({ length: 100 }, (_, index) => `t${String(index)}`);
  site.port.load(names, () => undefined);
  site.pass(100);
  site.calls.length = 0;
  site.commit(...names.map((name) => site.change(name, false)));
  site.pass(11);
  expect(site.calls).toHaveLength(8);
  site.behave = (call) => (call.tool === 'cibadmin' ? missing : 4000);
  site.pass(200_000);
  expect(new Set(site.outcomes.values())).toEqual(new Set([null]));
  expect(site.outcomes.size).toBe(100);
});

test('a revoke ends the grant under way; the next grant comes after it', () => {
  const site = virtualSite(byName);
  const outcomes: boolean[] = [];
  for (const granted of [true, false, true]) {
    site.port.commit([site.change('slow', granted)], ([outcome]) =>
      outcomes.push(outcome?.failure === null),
    );
    site.pass(500);
  }
  site.pass(5000);
  expect(outcomes).toEqual([false, true, true]);
  expect(verbs(site.calls, 'slow')).toEqual(['-g', '-r', '-g']);
});

test('a revoke that the cluster does not show afterwards has failed; a renewal does not grant', () => {
  const site = virtualSite(byName);
  site.commit(site.change('stubborn'));
  site.pass(1000);
  const before = site.calls.length;
  site.commit(site.change('stubborn'));
  site.pass(1000);
  const renewal = site.calls.slice(before).filter((call) => call.startsWith('crm_ticket'));
  expect(renewal).toEqual([
    expect.stringMatching(/^crm_ticket -t stubborn --force -S owner /),
    'crm_ticket -t stubborn -q',
  ]);
  site.commit(site.change('stubborn', false));
  site.pass(1000);
  expect(site.outcomes.get('stubborn')).toContain('still granted');
});

describe('load', () => {
  const load = (answerOfAll: Behaviour) => {
    const site = virtualSite((call) => (call.args[0] === '-q' ? answerOfAll : byName(call)));
    site.cib.answer({
      tool: 'crm_ticket',
      args: ['-t', 'db', '-g', '-S', 'repl', 'OK'],
      input: '',
    });
    let loaded: ReadonlyMap<string, ClusterTicket> | string | null = null;
    site.port.load(
      ['db', 'absent'],
      (found) => (loaded = found.ok ? found.value : found.error.message),
    );
    site.pass(5000);
    return { loaded, calls: site.calls };
  };

  test('what the cluster stores of all tickets comes back at once; one it does not know is absent', () => {
    const state = { granted: true, attributes: new Map([['repl', 'OK']]) };
    const { loaded, calls } = load(10);
    expect(loaded).toEqual(new Map([['db', expect.objectContaining(state)]]));
    expect(calls).toEqual([expect.stringMatching(/^cibadmin /), 'crm_ticket -q']);
  });

  test('a cluster without any ticket is no failure', () => {
    expect(load(answer(105, 'No such device or address')).loaded).toEqual(new Map());
  });

  test.each([
    ['fails', answer(102, 'no quorum'), /^crm_ticket -q ended with code 102: no quorum/],
    ['prints nonsense', answer(0, '', 'no XML here'), /^crm_ticket -q: expected <tickets>/],
  ])('a crm_ticket that %s is told', (_how, exit, message) => {
    expect(load(exit).loaded).toMatch(message);
  });
});

describe('a renewal of many tickets', () => {
  const names = Array.from({ length: 200 }, (_, index) => `t${String(index)}`);
  const hold = (site: ReturnType<typeof virtualSite>): void => {
    site.port.load(names, () => undefined);
    site.pass(1000);
    site.commit(...names.map((name) => site.change(name)));
    site.pass(50_000);
    expect(new Set(site.outcomes.values())).toEqual(new Set([null]));
    site.calls.length = 0;
  };

  test('writes nothing where there is only crm_ticket; what the cluster forgets is granted again', () => {
    const site = virtualSite(byName);
    hold(site);
    site.commit(...names.map((name) => site.change(name)));
    site.pass(100);
    expect(new Set(site.outcomes.values())).toEqual(new Set([null]));
    expect(site.calls).toEqual([]);
    site.cib.answer({ tool: 'crm_ticket', args: ['-t', 't7', '-C'], input: '' });
    site.pass(10_100);
    expect(site.cib.ticket('t7')?.granted).toBe(true);
  });

  test('is one write with all dates where cibadmin must not write tickets; a daemon on another node reads them', () => {
    const site = virtualSite(({ args }) =>
      args[0] === '--version' ? answer(0, '', 'Pacemaker 3.0.0') : 10,
    );
    const ties = names.map((name) => `<rsc_ticket id="tie-${name}" ticket="${name}" rsc="web"/>`);
    const input = `<cib><configuration><constraints>${ties.join('')}</constraints></configuration></cib>`;
    site.cib.answer({ tool: 'cibadmin', args: ['--modify', '--xml-pipe'], input });
    site.driver.takeSeat({ ring: 'booth', kept: [], token: 'new' }, () => undefined);
    site.pass(100);
    hold(site);
    site.commit(...names.map((name) => site.change(name, true, 90_000)));
    site.pass(100);
    expect(site.calls).toEqual(['cibadmin --modify --xml-pipe']);
    let expiresS: number | null = null;
    site.port.load(names, (found) => {
      if (found.ok) expiresS = found.value.get('t7')?.expiresEpochSecs ?? null;
    });
    site.pass(100);
    expect(expiresS).toBeGreaterThan(1000);
    expect(expiresS).toBe((site.cib.leaseEndMs('t7') ?? 0) / 1000);
  });
});

test('renewals whose acks come 9 ms apart share a write', () => {
  const site = virtualSite();
  site.commit(site.change('a', true, 30_000), site.change('b', true, 30_000));
  site.pass(1000);
  let writes = 0;
  site.behave = ({ args }) => {
    if (args[0] === '--modify') writes += 1;
    return 10;
  };
  site.commit(site.change('a', true, 30_000));
  site.pass(9);
  site.commit(site.change('b', true, 30_000));
  site.pass(1000);
  expect([writes, ...site.outcomes.values()]).toEqual([1, null, null]);
});

test('a revoke is begun at once, unless the cluster has it already: then the ring gets its answer first', () => {
  const site = virtualSite();
  const callsAfter = (granted: boolean, ms: number): number => {
    site.pass(1000);
    site.calls.length = 0;
    site.commit(site.change('db', granted));
    site.pass(ms);
    return site.calls.length;
  };
  expect(callsAfter(true, 0)).toBe(1);
  expect(callsAfter(false, 0)).toBe(1);
  expect(callsAfter(false, 9)).toBe(0);
  expect(callsAfter(false, 10)).toBe(1);
  site.pass(1000);
  site.cib.answer({ tool: 'crm_ticket', args: ['-t', 'db', '-g', '--force'], input: '' });
  site.port.load(['db'], () => undefined);
  expect(callsAfter(false, 0)).toBe(1);
});

test('R6 a grant that waited for an earlier revoke is not taken for somebody else’s, and is revoked at once', () => {
  const site = virtualSite();
  site.port.load(['db'], () => undefined);
  site.pass(100);
  site.commit(site.change('db', false));
  site.pass(15);
  site.commit(site.change('db'));
  site.pass(11_000);
  expect(site.events).toEqual([]);
  site.calls.length = 0;
  site.commit(site.change('db', false));
  site.pass(0);
  expect(site.calls).toHaveLength(1);
});

test('renewals without an answer fail while there is time for another try before a lease ends', () => {
  const site = virtualSite();
  const renew = (): readonly (string | null)[] => {
    // A renewal waits 10 ms for others.
    site.commit(site.change('a', true, 30_030), site.change('b', true, 600_000));
    site.pass(10_020);
    return [...site.outcomes.values()];
  };
  expect(renew()).toEqual([null, null]);
  site.behave = () => 'hangs';
  const why = expect.stringMatching(/^cibadmin --modify did not finish: no answer within 10 s$/);
  expect(renew()).toEqual([why, why]);
  site.behave = () => 10;
  expect(renew()).toEqual([null, null]);
});

test('one by crm_ticket has no more time than that, and the end that is stored already is not taken back', () => {
  const site = virtualSite(({ args }) =>
    args[0] === '--version' ? answer(0, '', 'Pacemaker 3.0.0') : 10,
  );
  site.driver.takeSeat({ ring: 'booth', kept: [], token: 'new' }, () => undefined);
  site.pass(100);
  site.commit(site.change('a', true, 30_000));
  site.pass(15_000);
  site.behave = ({ tool }) => (tool === 'cibadmin' ? 10 : 'hangs');
  const renewed = site.change('a', true, 30_010);
  site.commit(renewed);
  site.pass(15_100);
  expect(site.outcomes.get('a')).toMatch(/^crm_ticket .* no answer within 15 s$/);
  expect(site.driver.state().tickets.get('a')?.held).toBe(renewed);
});

test('the end of a renewal is not taken back if its write only seemed to fail', () => {
  const site = virtualSite();
  site.cib.answer({ tool: 'cibadmin', args: ['--modify', '--xml-pipe'], input: TIED_TO_A });
  site.driver.takeSeat({ ring: 'booth', kept: [], token: 'new' }, () => undefined);
  site.port.load(['a'], () => undefined);
  site.pass(100);
  site.commit(site.change('a', true, 60_000));
  site.pass(30_500);
  const firstEndMs = site.cib.leaseEndMs('a') ?? NaN;
  site.behave = (call) => {
    site.behave = () => 10;
    site.cib.answer(call);
    return answer(null, 'the connection is gone');
  };
  site.commit(site.change('a', true, 60_000));
  site.pass(25_000);
  expect(site.outcomes.get('a')).toContain('the connection is gone');
  expect(site.cib.leaseEndMs('a')).toBeGreaterThan(firstEndMs + 25_000);
});

test('a tool that hangs once leaves time to take the seat, within what Pacemaker gives a start', () => {
  const site = virtualSite(({ args }) =>
    args[0] === '--query' && site.calls.length === 2 ? 'hangs' : 10,
  );
  let taken: unknown = null;
  site.driver.takeSeat({ ring: 'booth', kept: [], token: 'new' }, (found) => (taken = found));
  site.pass(10_000);
  expect(taken).toMatchObject({ isOwn: false, failure: null });
  const asked = site.calls.map((call) => call.split(' ')[1]);
  expect(asked).toEqual(['--version', '--query', '--query', '--modify']);
});

test('a daemon whose seat another host has taken writes nothing more, and says so once', () => {
  const site = virtualSite();
  const lost: number[] = [];
  const store = (value: string): void => {
    const pair = `<nvpair id="geobooth-seat-booth" name="geobooth-seat-booth" value="${value}"/>`;
    const set = `<cluster_property_set id="geobooth-seat-booth-set">${pair}</cluster_property_set>`;
    const input = `<cib><configuration><crm_config>${set}</crm_config></configuration></cib>`;
    site.cib.answer({ tool: 'cibadmin', args: ['--modify', '--xml-pipe'], input });
  };
  const [before, own, other] = [1, 2, 3].map(
    (digit) => `${String(digit).repeat(8)}-${'0'.repeat(27)}`,
  );
  store(before ?? '');
  site.driver.onSeatLost(() => void lost.push(site.now()));
  site.driver.takeSeat({ ring: 'booth', kept: [], token: own ?? '' }, () => undefined);
  site.pass(100);
  site.port.load(['a'], () => undefined);
  site.commit(site.change('a'));
  site.pass(20_000);
  // The copy of the CIB on this host may be behind for a moment.
  store(before ?? '');
  site.pass(20_000);
  expect(lost).toEqual([]);
  store(other ?? '');
  site.pass(10_100);
  expect(lost).toHaveLength(1);
  const calls = site.calls.length;
  site.commit(site.change('a', false));
  site.pass(60_000);
  expect(site.calls).toHaveLength(calls);
  expect(site.cib.ticket('a')?.granted).toBe(true);
  expect(site.events.filter(({ event }) => event === 'seat-lost')).toHaveLength(1);
});

describe('the memory that a daemon leaves in the cluster', () => {
  const tokenOf = (digit: number): string => `${String(digit).repeat(8)}-${'0'.repeat(27)}`;
  /** Starts a daemon, which stores `text` if there is one. Returns the memory that it has found. */
  function start(site: ReturnType<typeof virtualSite>, digit: number, text?: string): unknown {
    let found: unknown = 'no answer';
    const claim = { ring: 'booth', kept: [], token: tokenOf(digit) };
    site.driver.takeSeat(claim, ({ memory }) => (found = memory));
    site.pass(100);
    if (text !== undefined) site.driver.storeMemory(text, () => undefined);
    site.pass(100);
    return found;
  }

  test('reaches the next daemon, but none after one that has stored nothing', () => {
    const site = virtualSite();
    expect(start(site, 1, 'first')).toBeNull();
    expect(start(site, 2)).toBe('first');
    expect(start(site, 3)).toBeNull();
  });

  test('is reported as not stored if the cluster does not answer', () => {
    const site = virtualSite();
    start(site, 1);
    site.behave = () => 'hangs';
    let failure: unknown = null;
    site.driver.storeMemory('text', (found) => (failure = found?.message));
    site.pass(4100);
    expect(failure).toContain('no answer within 4 s');
  });
});

test('a daemon that starts learns when the cluster stops the resources', () => {
  const site = virtualSite();
  const input = `<cib><configuration><constraints><rsc_ticket id="tie" ticket="a" rsc="web"/></constraints></configuration></cib>`;
  site.cib.answer({ tool: 'cibadmin', args: ['--modify', '--xml-pipe'], input });
  site.port.load(['a'], () => undefined);
  site.pass(100);
  site.commit({
    ...site.change('a'),
    stopAt: site.change('a', true, 20_000).leaseUntil ?? site.now(),
  });
  site.pass(1000);
  let stopAtEpochMs: unknown = null;
  site.port.load(
    ['a'],
    (found) => (stopAtEpochMs = found.ok && found.value.get('a')?.stopAtEpochMs),
  );
  site.pass(100);
  expect(stopAtEpochMs).toBe(1_800_000_021_000);
});
