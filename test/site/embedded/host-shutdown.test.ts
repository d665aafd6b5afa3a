// What a site does when its host shuts down.
import { expect, it } from 'vitest';
import { after } from '../../../core/base/instant.ts';
import { moveStandby } from '../../../core/ring/wire/extended-requests.ts';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { type Host, type HostOptions, boot, commit, finish, give, pass } from './host.ts';

const primitive = (id: string): string =>
  `<primitive id="${id}" class="ocf" provider="geobooth" type="dummy"/>`;
const tie = (ticket: string, resource: string): string =>
  `<rsc_ticket id="c-${ticket}" ticket="${ticket}" rsc="${resource}" loss-policy="stop"/>`;
const site = cibDocument({
  resources: `<group id="web">${primitive('ip')}${primitive('httpd')}</group>${primitive('db')}${primitive('free')}`,
  constraints: `${tie('T', 'web')}${tie('U', 'db')}`,
});

/** A site that runs all its resources under leases of a minute, and is told that its host shuts down. */
function leaving(options: HostOptions = {}): Host {
  const host = boot(site, options);
  for (const ticket of ['T', 'U']) {
    commit(host, ticket, true, { leaseUntil: after(host.now, 60_000) });
  }
  host.calls.length = 0;
  give(host, { kind: 'leave' });
  return host;
}
const hasLeft = ({ changes }: Host): boolean => changes.some(({ kind }) => kind === 'left');

it('resources stop in order under their ticket, which goes away when none runs any more', () => {
  const host = leaving({ hanging: ['stop ip', 'stop free'] });
  expect(host.calls.toSorted()).toEqual(['stop db', 'stop free', 'stop httpd', 'stop ip']);
  expect(host.calls.indexOf('stop httpd')).toBeLessThan(host.calls.indexOf('stop ip'));
  expect(host.givenUp).toEqual([['U']]);
  finish(host, 'stop ip');
  expect(host.givenUp).toEqual([['U'], ['T']]);
  for (const ticket of ['T', 'U']) commit(host, ticket, false);
  expect(hasLeft(host)).toBe(false);
  finish(host, 'stop free');
  expect(hasLeft(host)).toBe(true);
  give(host, { kind: 'stop', stopResources: false });
  expect(host.isStopped).toBe(true);
  expect(host.running).toEqual(new Set());
});

it('a ticket whose move begins meanwhile is given away too', () => {
  const host = leaving({ hanging: ['stop db'] });
  const value = moveStandby.begin;
  give(host, { kind: 'attribute', request: 900, ticket: 'U', name: 'standby', value });
  expect(host.givenUp).toEqual([['T']]);
  finish(host, 'stop db');
  expect(host.givenUp).toEqual([['T'], ['U']]);
});

it('a renewal is stored meanwhile, a grant is refused', () => {
  const host = leaving({ hanging: ['stop db'] });
  const renewal = commit(host, 'U', true, { leaseUntil: after(host.now, 90_000) });
  expect(host.commits.get(renewal)).toMatchObject([{ failure: null }]);
  commit(host, 'T', false);
  const grant = commit(host, 'T', true, { leaseUntil: after(host.now, 90_000) });
  expect(host.commits.get(grant)).toMatchObject([{ failure: { code: 'host-stopping' } }]);
  expect(host.calls).not.toContain('start ip');
});

it('a ticket whose resource does not stop is kept until its lease ends', () => {
  const host = leaving({ answers: { 'stop db': 1 } });
  expect(host.givenUp).toEqual([['T']]);
  commit(host, 'T', false);
  expect(hasLeft(host)).toBe(true);
  pass(host, 30_000);
  expect(host.givenUp).toEqual([['T']]);
});

it('a stop that not even a signal ends is not waited for', () => {
  const host = leaving({ hanging: ['stop db'] });
  expect(hasLeft(host)).toBe(false);
  pass(host, 34_000);
  expect(hasLeft(host)).toBe(false);
  pass(host, 2000);
  expect(hasLeft(host)).toBe(true);
  expect(host.givenUp).toEqual([['T']]);
});

it('a site without tickets and resources leaves at once, and a manual ticket stays', () => {
  const empty = boot(cibDocument({}));
  give(empty, { kind: 'leave' });
  expect(hasLeft(empty)).toBe(true);
  const manual = boot(site);
  commit(manual, 'T', true);
  give(manual, { kind: 'leave' });
  expect(manual.running).toEqual(new Set());
  expect(manual.givenUp).toEqual([]);
  expect(hasLeft(manual)).toBe(true);
});
