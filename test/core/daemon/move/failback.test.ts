/** `after-stable` requires a site that has been ready for the whole period. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { err, ok, problem } from '../../../../core/base/problem.ts';
import { watchFailback } from '../../../../core/daemon/move/failback.ts';
import { orderMove, planDocument } from '../../../../core/daemon/move/plan-move.ts';
import type { SiteObservation } from '../../../../core/ring/move/model.ts';
import { openDesk } from '../../ring/member/desk.ts';

const reportWith = (...codes: readonly string[]): SiteObservation => {
  const obstacles = codes.map((code) => ({ code, message: code }));
  const ticket = { ticket: 'db', isHeldHere: false, resources: [], waitingFor: [], obstacles };
  return { kind: 'report', ticket };
};

/** This member is the preferred site with `after-stable 120s`, and B holds the ticket. */
function startWatch() {
  vi.useFakeTimers();
  const desk = openDesk();
  const { member, moment } = desk;
  const { self } = member.setup;
  const site = { report: Promise.resolve(reportWith()), moves: 0 };
  const observe = async ({ id }: typeof self) => (id === self.id ? site.report : reportWith());
  const knowledge = { member, moment, observe };
  const failback = { kind: 'automatic', stableMs: 120_000, window: null } as const;
  const stop = watchFailback({
    member,
    moment,
    prefer: () => [{ ticket: 'db', site: self.address.text, failback }],
    log: { write: () => undefined },
    moves: {
      plan: async (wanted) => {
        const order = await orderMove(knowledge, { ...wanted, user: '' });
        return order.ok ? ok(await planDocument(knowledge, order.value)) : order;
      },
      begin: async () => {
        site.moves += 1;
        return err(problem('move-under-way', 'only counted'));
      },
    },
  });
  onTestFinished(() => {
    stop();
    vi.useRealTimers();
  });
  const renewal = { command: 'heartbeat', leader: desk.id('B'), term: 7, validFor: 10 } as const;
  const pass = async (seconds: number, { isPaused = false } = {}): Promise<void> => {
    for (let second = 0; second < seconds; second += 1) {
      desk.wait(1000);
      desk.hear(desk.bytes('B', renewal));
      if (!isPaused) await vi.advanceTimersToNextTimerAsync();
    }
  };
  return { member, site, pass };
}

type Interruption = (watch: ReturnType<typeof startWatch>) => Promise<void>;

const reporting =
  (report: SiteObservation): Interruption =>
  async ({ site, pass }) => {
    site.report = Promise.resolve(report);
    await pass(15);
    site.report = Promise.resolve(reportWith());
  };

test('the ticket returns to a site that has been ready for the whole period', async () => {
  const { site, pass } = startWatch();
  await pass(119);
  expect(site.moves).toBe(0);
  await pass(15);
  expect(site.moves).toBe(1);
});

test.each<readonly [string, Interruption]>([
  ['the site was in standby', reporting(reportWith('site-standby'))],
  ['the ticket was in standby', reporting(reportWith('ticket-standby'))],
  ['the site abstained', reporting(reportWith('abstaining'))],
  ['the site gave no report', reporting({ kind: 'silent', reason: 'timeout' })],
  ['the daemon was paused', ({ pass }) => pass(40, { isPaused: true })],
  [
    'a report took very long',
    async ({ site, pass }) => {
      let answer = (_: SiteObservation): void => undefined;
      site.report = new Promise((resolve) => (answer = resolve));
      await pass(40);
      answer(reportWith());
    },
  ],
  [
    'a health check failed for one second',
    async ({ member, pass }) => {
      member.unfit = 'the uplink is down';
      await pass(1);
      member.unfit = null;
    },
  ],
])('the period starts again after %s', async (_, interrupt) => {
  const watch = startWatch();
  await watch.pass(50);
  await interrupt(watch);
  await watch.pass(119);
  expect(watch.site.moves).toBe(0);
  await watch.pass(25);
  expect(watch.site.moves).toBe(1);
});
