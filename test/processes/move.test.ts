/**
 * Moves between two real sites with embedded clusters, judged by what their agents wrote down: whoever
 * is killed at whatever step, the group never runs at both sites, and the ticket ends at one of them.
 */
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { OperationDocument } from '../../core/api/documents.ts';
import type { MoveStepDocument } from '../../core/api/move-documents.ts';
import type { HistoryRecord } from '../../core/ring/history/record.ts';
import { startProcess } from '../support/background-process.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { PATIENT, TICKET } from './member-process.ts';
import { play, type ServicePlan, type ServiceRing } from './service-ring.ts';

function scenario(
  title: string,
  plan: Partial<ServicePlan>,
  run: (ring: ServiceRing) => Promise<void>,
): void {
  // Where nobody dies, no lease has to run out.
  const whole = { expireMs: 30_000, acquireAfterMs: 1000, ...plan };
  test.concurrent(title, () => play(whole, (ring) => untilKnown(ring, 3).then(() => run(ring))));
}

const stopsOf = (takesMs: number) => [{ takesMs, timeoutMs: 20_000 }];

interface Begun {
  readonly carrier: number;
  readonly id: string;
}

/** A daemon that has just been started, or a host in need, does not know at once who has the ticket. */
const untilKnown = (ring: ServiceRing, member: number) =>
  ring.until<{ state: string }>(member, `/tickets/${TICKET}`, ({ state }) => state === 'granted');

/** Asks a daemon to move the ticket, and does not wait. */
async function begin(ring: ServiceRing, carrier: number, to: number): Promise<Begun> {
  const body = { site: ring.addressOf(to), waitMs: 0 };
  const path = `/tickets/${TICKET}/move`;
  const begun = await ring.http(carrier, { method: 'POST', path, body });
  expect(begun.status, begun.text).toBe(202);
  return { carrier, id: (begun.body as OperationDocument).id };
}

const look = (ring: ServiceRing, { carrier, id }: Begun) =>
  ring.get<OperationDocument>(carrier, `/operations/${id}`);

/** The sites take the revoke and the grant by themselves, so the move may show both only with the next step. False: it has ended. */
async function isSeenAt(ring: ServiceRing, begun: Begun, step: MoveStepDocument['step']) {
  const passed = await waitUntil(
    `the move to be at ${step}`,
    async () => {
      const { state, steps = [] } = await look(ring, begun);
      const isThere = state === 'under-way' && steps.some((one) => one.step === step);
      return isThere || state === 'ended' ? { isThere } : null;
    },
    { ...PATIENT, everyMs: 10 },
  );
  return passed.isThere;
}

const untilEnded = (ring: ServiceRing, { carrier, id }: Begun) =>
  ring.until<OperationDocument>(carrier, `/operations/${id}`, ({ state }) => state === 'ended');

/** The ticket belongs to site 1. */
function prefer(ring: ServiceRing, failback: string): void {
  for (const member of ring.members)
    ring.addLocal(member, `prefer = ${TICKET} ${ring.addressOf(1)} ${failback}`);
}

const other = (site: number): number => (site === 1 ? 2 : 1);

/** The site at which the whole group runs, with nothing at the other. */
const untilSettled = (ring: ServiceRing): Promise<number> =>
  waitUntil(
    'the group to run at one site',
    () => [1, 2].find((site) => ring.isRunningAt(site) && ring.isStoppedAt(other(site))),
    PATIENT,
  );

/** Its stops are over within acquire-after, also where the guard has to begin them. */
const times = { expireMs: 8000, acquireAfterMs: 4000, stops: stopsOf(400) };

interface Killing {
  /** The daemon that carries the move out. */
  readonly carrier: (holder: number) => number;
  readonly victim: (holder: number) => number;
}

/** Moves that are not seen at their step go on to their end, and the next one is tried. */
const TRIES_MAX = 5;

async function beginUntil(
  ring: ServiceRing,
  carrier: Killing['carrier'],
  step: MoveStepDocument['step'],
): Promise<{ readonly holder: number; readonly begun: Begun }> {
  for (let tries = 0; tries < TRIES_MAX; tries += 1) {
    const holder = await untilSettled(ring);
    const asked = carrier(holder);
    await untilKnown(ring, asked);
    const begun = await begin(ring, asked, other(holder));
    // The check is soon over: who is to die then dies at once.
    if (step === 'check') return { holder, begun };
    // Asked again, because the answer was lost perhaps, it is the same.
    expect(await begin(ring, asked, other(holder))).toEqual(begun);
    if (await isSeenAt(ring, begun, step)) return { holder, begun };
    await untilEnded(ring, begun);
  }
  return expect.unreachable(`a move is seen at ${step}`);
}

async function killAtEachStep(ring: ServiceRing, { carrier, victim }: Killing) {
  for (const step of ['check', 'drain', 'revoke', 'grant', 'start'] as const) {
    const sinceMs = Date.now();
    const { holder, begun } = await beginUntil(ring, carrier, step);
    const [asked, killed] = [begun.carrier, victim(holder)];
    await ring.killDaemon(killed);
    if (asked === killed) await ring.startDaemon(killed);
    const { outcome, message, steps: taken } = await untilEnded(ring, begun);
    const told = `killed at ${step}: ${String(message)} ${JSON.stringify(taken)}`;
    expect(['succeeded', 'returned', 'stayed'], told).toContain(outcome);
    const leftAt = outcome === 'succeeded' ? other(holder) : holder;
    if (outcome === 'succeeded')
      expect(ring.actions(leftAt, sinceMs), told).toContain('start second');
    // A dead site loses the ticket to the ring. Its daemon starts only then, so that it does not race with its lease.
    const isFailover = leftAt === killed && asked !== killed;
    if (isFailover) await ring.untilRunning(other(killed));
    if (asked !== killed) await ring.startDaemon(killed);
    expect(await untilSettled(ring), told).toBe(isFailover ? other(killed) : leftAt);
  }
}

describeWith(['linux', 'geobooth-build'], 'a move', () => {
  const minuteMs = 60_000;
  scenario('for a drill begins by the calendar', {}, async (ring) => {
    // A site that got the ticket within the last minute, perhaps by a drill, begins none.
    const date = new Date(Math.ceil((Date.now() + 75_000) / minuteMs) * minuteMs);
    const day = date.toLocaleDateString('en', { weekday: 'long' });
    const time = date.toTimeString().slice(0, 5);
    ring.addLocal(1, `drill = ${TICKET} ${day} ${time} stay 1s target 60s`);
    await ring.say(1, 'booth reload');
    const { message } = await ring
      .member(1)
      .waitForEvent('drill-ended', { ...PATIENT, timeoutMs: 4 * minuteMs, everyMs: 1000 });
    expect(message).toContain('target 60 s, met');
    expect(await untilSettled(ring)).toBe(1);
  });

  // What the loss of the ticket would leave running stops all the same.
  const frozen = { stops: stopsOf(1000), lossPolicy: 'freeze' } as const;
  scenario('there, by geo, and back', frozen, async (ring) => {
    const [one, two] = [ring.addressOf(1), ring.addressOf(2)];
    const move = ['booth', 'ticket', 'move', TICKET, '--to'];
    const plan = await ring.geo(3, ...move, two, '--dry-run');
    expect(plan, plan.stderr).toMatchObject({ code: 0 });
    expect(plan.stdout).toContain(`stops at ${one}: first, second`);
    expect(plan.stdout).toContain('nothing prevents the move');
    const moved = await ring.geo(3, ...move, two);
    expect(moved, moved.stderr).toMatchObject({ code: 0 });
    expect(moved.stderr).toContain(`resources stopped at ${one}`);
    expect(moved.stderr).toContain(`${TICKET} is at ${two}\n`);
    const again = await ring.geo(3, ...move, two);
    expect(again).toMatchObject({ code: 1 });
    expect(again.stderr).toContain(`${two} already holds`);
    const back = await ring.geo(3, ...move, one, '--output-format json');
    expect(back, back.stderr).toMatchObject({ code: 0 });
    expect(JSON.parse(back.stdout)).toMatchObject({ outcome: 'succeeded', site: one, from: two });
    expect(await untilSettled(ring)).toBe(1);
    const history = await ring.say(3, `booth history ${TICKET} --output-format json`);
    const { events } = JSON.parse(history) as { readonly events: readonly HistoryRecord[] };
    const terms = (event: HistoryRecord['event']) =>
      events.filter((record) => record.event === event).map(({ site, term }) => [site, term]);
    expect(terms('move')).toEqual(terms('grant').slice(-2));
    const asker = `root over HTTP at ${ring.addressOf(3)}`;
    await ring.until<{ events: readonly HistoryRecord[] }>(
      2,
      `/history?ticket=${TICKET}`,
      (seen) => {
        const asked = seen.events.filter(({ by }) => by === asker).map(({ event }) => event);
        return asked.toSorted().join() === 'grant,grant,move,move,revoke,revoke';
      },
    );
  });

  scenario('that is ended with Ctrl-C returns', { stops: stopsOf(1500) }, async (ring) => {
    const words = ['booth', 'ticket', 'move', TICKET, '-c', ring.configOf(3)];
    const watching = await startProcess(join(distDirectory, 'geo'), words);
    await watching.waitForOutput(/both sites checked/, PATIENT);
    watching.signal('SIGINT');
    expect(await watching.ended).toMatchObject({ code: 1 });
    expect(watching.output()).toContain(`is at ${ring.addressOf(1)} again: cancelled by root`);
    expect(await untilSettled(ring)).toBe(1);
    expect(ring.ledger(2)).toEqual([]);
  });

  scenario(
    'of all tickets of a site',
    { ticket: ['ticket = "u"', 'ticket = "v"'] },
    async (ring) => {
      const [one, two] = [ring.addressOf(1), ring.addressOf(2)];
      const never = { method: 'GET', path: '/tickets/u/move' } as const;
      await waitUntil('the member to know that nobody has ever had the ticket', async () =>
        (await ring.http(3, never)).text.includes('no site holds u'),
      );
      for (const ticket of ['u', 'v']) {
        const path = `/tickets/${ticket}/grant`;
        const granted = await ring.http(3, { method: 'POST', path, body: { site: one } });
        expect(granted, granted.text).toMatchObject({ status: 200 });
      }
      const drained = await ring.geo(3, 'booth site drain', one);
      expect(drained, drained.stderr).toMatchObject({ code: 0 });
      for (const ticket of [TICKET, 'u', 'v'])
        expect(drained.stderr).toContain(`${ticket} is at ${two}\n`);
      const empty = await ring.geo(3, 'booth site drain', one);
      expect(empty).toMatchObject({ code: 0, stderr: `info: ${one} holds no ticket\n` });
      const misspelt = await ring.geo(3, 'booth site drain', ring.addressOf(3));
      expect(misspelt).toMatchObject({ code: 1, stderr: expect.stringContaining('is not a site') });
      expect(await untilSettled(ring)).toBe(2);

      prefer(ring, 'manual');
      const status = await ring.geo(2, 'status');
      expect(status, status.stderr).toMatchObject({ code: 0 });
      expect(status.stdout).toContain(
        `${TICKET} is not at its preferred site ${one}\n  on any member: geo move ${TICKET} ${one}\n`,
      );
    },
  );

  scenario('back to the preferred site after a failover', times, async (ring) => {
    await ring.killDaemon(1);
    await ring.untilRunning(2);
    prefer(ring, 'after-stable 3s');
    await ring.startDaemon(1);
    const { message } = await ring.member(1).waitForEvent('move-ended', PATIENT);
    expect(message).toContain(`is at ${ring.addressOf(1)}`);
    expect(await untilSettled(ring)).toBe(1);
  });

  scenario(
    'for a drill ends at home, also if its daemon dies',
    { network: '127.0.117' },
    async (ring) => {
      const drilled = await ring.geo(3, `booth drill ${TICKET} --stay 1s --target 60s`);
      expect(drilled, drilled.stderr).toMatchObject({ code: 0 });
      expect(drilled.stderr).toMatch(/worked at 127\.0\.117\.2 \(.*\n[^]*\(target 60 s, met\)\n$/);
      expect(await untilSettled(ring)).toBe(1);

      const planned = await ring.geo(3, 'booth drill', TICKET, '--at 03:00');
      expect(planned, planned.stderr).toMatchObject({ code: 0 });
      const list = () => ring.geo(3, 'booth drill');
      expect((await list()).stdout).toMatch(/to 127\.0\.117\.2 begins \S+ 03:00; to cancel it/);
      const second = await ring.geo(3, 'booth drill', TICKET);
      expect(second).toMatchObject({ code: 1, stderr: expect.stringContaining('planned already') });
      const calledOff = await ring.geo(3, 'booth drill', TICKET, '--cancel');
      expect(calledOff, calledOff.stderr).toMatchObject({ code: 0 });
      const file = join(ring.member(3).stateDir, 'drills.json');
      expect(readFileSync(file, 'utf8')).not.toContain('"callOff":null');
      expect((await list()).stdout).toContain('the drill did not begin');

      const again = await ring.geo(3, 'booth drill', TICKET, '--at 03:00');
      expect(again, again.stderr).toMatchObject({ code: 0 });
      // Not even root can replace a folder by a file.
      rmSync(file);
      mkdirSync(file);
      const unsaved = await ring.geo(3, 'booth drill', TICKET, '--cancel');
      expect(unsaved).toMatchObject({ code: 1, stderr: expect.stringContaining(file) });
      expect((await list()).stdout).not.toContain('to cancel it');
      rmSync(file, { recursive: true });
      await waitUntil('the saved cancellation', () => readFileSync(file, 'utf8') === '[]\n');

      const path = `/tickets/${TICKET}/drill`;
      const begun = await ring.http(3, { method: 'POST', path, body: { stayMs: 3_600_000 } });
      expect(begun.status, begun.text).toBe(202);
      const drill = { carrier: 3, id: (begun.body as OperationDocument).id };
      expect(await isSeenAt(ring, drill, 'stay')).toBe(true);
      expect(await untilSettled(ring)).toBe(2);
      await ring.killDaemon(3);
      await ring.startDaemon(3);
      expect(await untilEnded(ring, drill)).toMatchObject({ outcome: 'returned' });
      expect(await untilSettled(ring)).toBe(1);

      await waitUntil('the history to have both drills', async () => {
        const { stdout } = await ring.geo(3, 'booth history', TICKET);
        const drills = stdout.split('\n').filter((line) => /: (?:a )?drill by /.test(line));
        expect(drills, stdout).toEqual([
          expect.stringMatching(/drill by root.* ran at 127\.0\.117\.2 .*target 60 s, met/),
          expect.stringMatching(/drill by root has failed: .*was restarted/),
        ]);
        return drills;
      });
      const { body } = await ring.http(3, { path: `/tickets/${TICKET}/explain` });
      expect(body).toMatchObject({ since: { lastDrill: { isDone: false } } });
    },
  );

  scenario('whose target is killed at each step', times, (ring) =>
    killAtEachStep(ring, { carrier: () => 3, victim: other }),
  );

  scenario('whose holder is killed at each step', times, (ring) =>
    killAtEachStep(ring, { carrier: () => 3, victim: (holder) => holder }),
  );

  // Started again at once, it is back within its lease also on a busy machine.
  const long = { ...times, expireMs: 30_000 };
  scenario('whose own daemon is killed at each step', long, (ring) =>
    killAtEachStep(ring, { carrier: (holder) => holder, victim: (holder) => holder }),
  );
});
