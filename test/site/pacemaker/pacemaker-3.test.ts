/** A site whose Pacemaker holds an election after most changes of its status, and whose configuration is restored. */
import { expect, test } from 'vitest';
import { ringPropertyText } from '../../../core/cluster/cib/edit/ring-property.ts';
import { moveStandby } from '../../../core/ring/wire/extended-requests.ts';
import { seatToken } from '../../../site/pacemaker/seat.ts';
import { virtualSite } from './virtual-site.ts';

const RANDOM = '00000000-0000-4000-8000-000000000000';
const tokenAt = (secs: number): string => seatToken(1000 * secs, RANDOM);
const modify = ['--modify', '--xml-pipe'];

function holder() {
  const site = virtualSite(({ args }) =>
    args[0] === '--version' ? { code: 0, stdout: 'Pacemaker 3.0.0\n', detail: '' } : 10,
  );
  const push = (input: string): void =>
    void site.cib.answer({ tool: 'cibadmin', args: modify, input });
  const query = (path: string): string =>
    site.cib.answer({ tool: 'cibadmin', args: ['--query', '--xpath', path], input: '' }).stdout;
  const standby = (word: keyof typeof moveStandby): { failure?: string | null } => {
    const outcome: { failure?: string | null } = {};
    const change = { ticket: 'a', name: 'standby', value: moveStandby[word] };
    site.port.setAttribute(change, (found) => (outcome.failure = found?.code ?? null));
    return outcome;
  };
  push(
    '<cib><configuration><constraints><rsc_ticket id="c" rsc="db" ticket="a"/></constraints></configuration></cib>',
  );
  site.driver.takeSeat({ ring: 'booth', kept: [], token: tokenAt(2000) }, () => undefined);
  site.pass(100);
  site.port.load(['a'], () => undefined);
  site.pass(100);
  site.commit(site.change('a'));
  site.pass(1000);
  const logged = (name: string) => site.events.filter(({ event }) => event === name);
  return { site, push, query, standby, logged };
}

test('the standby of a move is written by crm_ticket, in the order of the requests', () => {
  const { site, standby } = holder();
  const begun = standby('begin');
  site.pass(100);
  expect([begun.failure, site.cib.ticket('a')?.standby]).toEqual([null, true]);
  standby('end');
  standby('begin');
  standby('end');
  site.pass(1000);
  expect(site.cib.ticket('a')).toMatchObject({ granted: true, standby: false });
  expect(site.calls.filter((call) => call.startsWith('cibadmin --modify --xpath'))).toEqual([]);
});

test('a move does not end the standby of an operator', () => {
  const { site, standby } = holder();
  const args = ['-t', 'a', '-S', 'standby', '--attr-value=true'];
  site.cib.answer({ tool: 'crm_ticket', args, input: '' });
  const outcomes = [standby('begin'), standby('end')];
  site.pass(1000);
  expect(outcomes).toEqual([{ failure: null }, { failure: null }]);
  expect(site.cib.ticket('a')?.standby).toBe(true);
});

test.each([5, 15])(
  'a revoke after %i ms cancels the standby, which would write the grant back',
  (ms) => {
    const { site, standby } = holder();
    const begun = standby('begin');
    site.pass(ms);
    site.commit(site.change('a', false));
    site.pass(1000);
    expect(begun.failure).toBe('ticket-write-replaced');
    expect(site.cib.ticket('a')).toMatchObject({ granted: false, standby: false });
  },
);

test('an expired date from a restored configuration is logged and corrected', () => {
  const { site, push, query, logged } = holder();
  expect(logged('lease-in-configuration')).toHaveLength(1);
  const saved = `<cib><configuration>${query('/cib/configuration/constraints')}</configuration></cib>`;
  for (let renewals = 0; renewals < 3; renewals += 1) {
    site.pass(25_000);
    site.commit(site.change('a'));
  }
  site.pass(1000);
  const endMs = site.cib.leaseEndMs('a');
  expect(logged('lease-end-outdated')).toEqual([]);
  push(saved);
  site.pass(11_000);
  expect(logged('lease-end-outdated')).toMatchObject([
    { level: 'warning', fields: { ticket: 'a' } },
  ]);
  expect(site.cib.leaseEndMs('a')).toBe(endMs);
});

test('a daemon whose clock is behind still replaces the seat for good', () => {
  const { site } = holder();
  let token = '';
  site.driver.takeSeat(
    { ring: 'booth', kept: [], token: tokenAt(1000) },
    (taken) => ({ token } = taken),
  );
  site.pass(100);
  expect(token).toBe(tokenAt(2001));
});

test.each([
  ['an earlier daemon', tokenAt(1000), false],
  ['a later daemon', tokenAt(3000), true],
  ['an earlier release, whose age is unknown', RANDOM, true],
])('the seat of %s', (_, token, isLost) => {
  const { site, push, query, logged } = holder();
  site.driver.storeMemory('votes', () => undefined);
  site.pass(100);
  const old = { 'geobooth-seat-booth': token, 'geobooth-memory-booth': `${token}:old` };
  push(ringPropertyText('booth', old));
  site.pass(11_000);
  expect(logged('seat-lost')).toHaveLength(Number(isLost));
  const memory = isLost ? `${token}:old` : `${tokenAt(2000)}:votes`;
  expect(query("//nvpair[@id='geobooth-memory-booth']")).toContain(`value="${memory}"`);
});
