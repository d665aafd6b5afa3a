import { describe, expect, it } from 'vitest';
import { after } from '../../../core/base/instant.ts';
import type { TicketDrain } from '../../../core/cluster/cib/cluster-report.ts';
import type { XmlElement } from '../../../core/cluster/xml/element.ts';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { type Host, boot, commit, finish, give, pass } from './host.ts';

const primitive = (id: string, more = ''): string =>
  `<primitive id="${id}" class="ocf" provider="geobooth" type="dummy"><operations>
    <op id="${id}-m" name="monitor" interval="10s"/>${more}</operations></primitive>`;
const stopOp = (id: string, timeout: string): string =>
  `<op id="${id}-t" name="stop" interval="0" timeout="${timeout}"/>`;
const web = `<group id="web">${primitive('ip')}${primitive('httpd', stopOp('httpd', '30s'))}</group>`;
const gated = (resources = web, rsc = 'web'): XmlElement =>
  cibDocument({
    resources,
    constraints: `<rsc_ticket id="c" ticket="T" rsc="${rsc}" loss-policy="stop"/>`,
    status: '<tickets><ticket_state id="T" granted="false"/></tickets>',
  });

/** The last report on ticket T. */
const lossIn = (host: Host): TicketDrain | undefined =>
  host.reports.at(-1)?.drains.find(({ ticket }) => ticket === 'T');
const eventsIn = (host: Host, event: string): readonly string[] =>
  host.logs.filter((line) => line.event === event).map(({ message }) => message);
const at = (host: Host): number => 1_800_000_000_000 + host.now;

describe('what is told of a lost ticket', () => {
  it('is what may still run, and why, until the last resource has stopped', () => {
    const host = boot(gated(), { hanging: ['stop httpd', 'stop ip'] });
    commit(host, 'T', true);
    expect(host.reports).toEqual([]);
    const lostEpochMs = at(host);
    commit(host, 'T', false);
    const since = new Date(lostEpochMs).toISOString();
    expect(lossIn(host)).toEqual({
      ticket: 'T',
      lostEpochMs,
      tookMs: null,
      waitingFor: [
        {
          resource: 'httpd',
          reason: `its stop has been running since ${since} (timeout 30 s)`,
          isBlocked: false,
        },
        { resource: 'ip', reason: 'it is waiting to be stopped', isBlocked: false },
      ],
    });
    pass(host, 2500);
    finish(host, 'stop httpd');
    expect(lossIn(host)?.waitingFor.map(({ resource }) => resource)).toEqual(['ip']);
    pass(host, 700);
    finish(host, 'stop ip');
    expect(lossIn(host)).toEqual({ ticket: 'T', lostEpochMs, tookMs: 3200, waitingFor: [] });
    expect(eventsIn(host, 'ticket-drained')).toEqual([
      'all resources of ticket T have stopped, 3200 ms after it was lost',
    ]);
    expect(host.changes).toContainEqual({ kind: 'drained', ticket: 'T', tookMs: 3200 });
  });

  it('counts from the end of its lease, also where nobody was there to see that', () => {
    const host = boot(gated(), { hanging: ['stop httpd'] });
    commit(host, 'T', true, { leaseUntil: after(host.now, 5000) });
    // The daemon was paused until long after the end of the lease.
    host.now = after(host.now, 12_000);
    give(host, { kind: 'wake' });
    expect(lossIn(host)).toMatchObject({ lostEpochMs: at(host) - 7000, tookMs: null });
    pass(host, 500);
    finish(host, 'stop httpd');
    expect(lossIn(host)).toMatchObject({ tookMs: 7500 });
  });

  it('names a stop that failed, and says so once in the log', () => {
    const host = boot(gated(), { answers: { 'stop httpd': 1 } });
    commit(host, 'T', true);
    commit(host, 'T', false);
    const reason =
      'blocked: its stop on alpha failed (code 1, error); fix the cause, then run: geo resource cleanup httpd';
    expect(lossIn(host)).toMatchObject({
      tookMs: null,
      waitingFor: [
        { resource: 'httpd', reason, isBlocked: true },
        { resource: 'ip', isBlocked: false },
      ],
    });
    expect(eventsIn(host, 'ticket-not-drained')).toEqual([
      `resource httpd may still run although ticket T no longer allows that here: ${reason}`,
    ]);
    pass(host, 60_000);
    expect(eventsIn(host, 'ticket-not-drained')).toHaveLength(1);
    // After a cleanup the stop is tried again.
    host.answers.clear();
    give(host, { kind: 'cleanup', resource: 'httpd' });
    expect(lossIn(host)?.waitingFor).toEqual([]);
    expect(lossIn(host)?.tookMs).toBeGreaterThanOrEqual(60_000);
  });

  it('names a stop whose failure is to be ignored as stopped, as its on-fail says', () => {
    const ignored = primitive('httpd', '<op id="s" name="stop" interval="0" on-fail="ignore"/>');
    const host = boot(gated(ignored, 'httpd'), { answers: { 'stop httpd': 1 } });
    commit(host, 'T', true);
    commit(host, 'T', false);
    expect(lossIn(host)).toMatchObject({ tookMs: 0, waitingFor: [] });
    expect(eventsIn(host, 'ticket-not-drained')).toEqual([]);
  });

  it('is nothing where nothing ran', () => {
    const host = boot(gated());
    commit(host, 'T', false);
    pass(host, 5000);
    expect(host.reports).toEqual([]);
  });

  it('goes on under the next daemon from when it was lost', () => {
    const losses = [{ ticket: 'T', lostEpochMs: 1_800_000_004_000, tookMs: null, waitingFor: [] }];
    const host = boot(gated(), { running: ['ip', 'httpd'], hanging: ['stop ip'], losses });
    expect(lossIn(host)).toMatchObject({ lostEpochMs: 1_800_000_004_000, tookMs: null });
    pass(host, 1000);
    finish(host, 'stop ip');
    expect(lossIn(host)).toMatchObject({ lostEpochMs: 1_800_000_004_000, tookMs: 7000 });
  });

  it('of what the guard has let go of meanwhile stays told', () => {
    const loss = { ticket: 'T', lostEpochMs: 1_799_999_000_000, tookMs: 3100, waitingFor: [] };
    const host = boot(gated(), { losses: [loss] });
    expect(lossIn(host)).toEqual(loss);
    expect(host.reports).toHaveLength(1);
  });
});

describe('a site that comes up without the ticket', () => {
  const more = Array.from({ length: 30 }, (_, index) => primitive(`other${String(index)}`)).join(
    '',
  );

  it('stops what runs under it before it starts anything', () => {
    const host = boot(gated(`${more}${web}`), { running: ['ip', 'httpd'] });
    expect(host.calls.slice(0, 2)).toEqual(['stop httpd', 'stop ip']);
    expect(host.calls).toHaveLength(32);
    expect(lossIn(host)).toMatchObject({ tookMs: 0 });
  });

  it('does so whatever else hangs', () => {
    const hanging = Array.from({ length: 20 }, (_, index) => `monitor other${String(index)}`);
    const host = boot(gated(`${more}${web}`), { running: ['ip', 'httpd'], hanging });
    expect(host.calls).toEqual(['stop httpd', 'stop ip']);
  });

  it.each([
    ['fails to stop', { answers: { 'stop httpd': 1 } }, web],
    ['cannot be looked at', { answers: { 'monitor httpd': 4, 'stop httpd': 1 } }, web],
    [
      'is not managed',
      {},
      `<group id="web"><meta_attributes id="m"><nvpair id="n" name="is-managed" value="false"/></meta_attributes>${primitive('ip')}${primitive('httpd')}</group>`,
    ],
  ])('starts the rest when what runs under it %s', (_, options, group) => {
    const host = boot(gated(`${more}${group}`), { running: ['ip', 'httpd'], ...options });
    expect(host.calls.filter((call) => call.startsWith('start other'))).toHaveLength(30);
    expect(host.calls).not.toContain('start httpd');
  });
});
