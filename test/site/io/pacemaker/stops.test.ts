/** What the ring hears of stops at a Pacemaker site. */
import { expect, test } from 'vitest';
import { instantOf } from '../../../../core/base/instant.ts';
import type { ClusterPort, TicketStops } from '../../../../core/ring/member/ports.ts';
import type { ClusterTicketReport } from '../../../../core/ring/view/member-report.ts';
import { watchStops } from '../../../../site/io/pacemaker/stops.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { change } from '../cib-on-file.ts';

const report = (state: 'started' | 'stopped' | 'unknown'): ClusterTicketReport => ({
  resources: [{ id: 'web', state, reason: '' }],
  waitingFor: state === 'stopped' ? [] : [{ resource: 'web', reason: '' }],
  obstacles: [],
  longestStopMs: 20_000,
});
const unseen: ClusterTicketReport = { resources: [], waitingFor: [], obstacles: [] };

function site(first = report('stopped')) {
  const heard: TicketStops[] = [];
  const seen = { now: first };
  const port: ClusterPort = {
    load: (_tickets, done) => {
      done({ ok: true, value: new Map() });
    },
    commit: (changes, done) => {
      done(changes.map(({ ticket }) => ({ ticket, failure: null })));
    },
    setAttribute: () => undefined,
  };
  const watch = watchStops(port, {
    report: (tickets) => Promise.resolve(new Map(tickets.map((ticket) => [ticket, seen.now]))),
    clock: { now: () => instantOf(1000) },
    everyMs: 5,
  });
  watch.port.load(['T'], () => undefined);
  watch.port.onStops?.((_ticket, stops) => heard.push(stops));
  const commit = (granted: boolean): void => {
    watch.port.commit([change('T', granted)], () => undefined);
  };
  const hears = (count: number) => waitUntil('the ring to hear it', () => heard.length >= count);
  return { heard, seen, commit, hears, close: watch.close };
}

const calm = { longestMs: 22_000, isIdle: false };
const stopping = { until: 23_000, failure: null };

test('a lost ticket has stops under way until the cluster reports that all have ended', async () => {
  const { heard, seen, commit, hears, close } = site();
  await hears(1);
  commit(true);
  seen.now = report('started');
  commit(false);
  await hears(2);
  // An answer that does not come changes nothing.
  seen.now = unseen;
  await new Promise((resolve) => setTimeout(resolve, 30));
  expect(heard).toEqual([calm, { ...calm, stopping }]);
  seen.now = report('stopped');
  await hears(3);
  expect(heard.at(-1)).toEqual(calm);
  close();
});

test('a resource in an unknown state is not being stopped', async () => {
  const { heard, seen, hears, close } = site();
  seen.now = report('unknown');
  await hears(1);
  expect(heard).toEqual([calm]);
  close();
});

test('a cluster whose nodes are all in standby would run nothing', async () => {
  const { heard, hears, close } = site({ ...report('stopped'), isIdle: true });
  await hears(1);
  expect(heard).toEqual([{ ...calm, isIdle: true }]);
  close();
});
