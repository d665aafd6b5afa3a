/**
 * Moves between two real sites with embedded clusters, judged by what their agents wrote down: whoever
 * is killed at whatever step, the group never runs at both sites, and the ticket ends at one of them.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import type { OperationDocument } from '../../core/api/documents.ts';
import type { MoveStepDocument } from '../../core/api/move-documents.ts';
import type { HistoryRecord } from '../../core/ring/history/record.ts';
import { startProcess } from '../support/background-process.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { runCommand } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import {
  startDeadManRing,
  type DeadManPlan,
  type DeadManRing,
  type SiteNumber,
} from './dead-man-ring.ts';
import { askHttp, localPlace, type Question } from './http-client.ts';
import { TICKET } from './member-process.ts';

const LONG = { timeoutMs: 60_000, everyMs: 20 };

const geo = (words: readonly string[]) =>
  runCommand(join(distDirectory, 'geo'), words, { timeoutMs: 90_000 });

/** The daemon that is asked. */
const at = (ring: DeadManRing, member: number): readonly string[] => [
  ...['--state-dir', ring.daemonOf(member).stateDir],
];

const ask = (ring: DeadManRing, member: number, question: Question) =>
  askHttp(localPlace(ring.daemonOf(member).stateDir), question);

// Each has a ring of its own, and mostly waits for it.
vi.setConfig({ maxConcurrency: 3 });

type Plan = Partial<DeadManPlan> & { readonly network: string };

function story(title: string, plan: Plan, tell: (ring: DeadManRing) => Promise<void>): void {
  test.concurrent(
    title,
    async () => {
      // Where nobody dies no lease has to run out.
      const times = { expireMs: 30_000, acquireAfterMs: 1000 };
      const ring = await startDeadManRing({ name: 'move', ...times, ...plan });
      try {
        await untilKnown(ring, 3);
        await ring.judge(() => tell(ring));
      } finally {
        await ring.close();
      }
    },
    300_000,
  );
}

interface Begun {
  readonly carrier: number;
  readonly id: string;
}

/** A daemon that has just been started, or a host in need, does not know at once who has the ticket. */
const untilKnown = (ring: DeadManRing, member: number) =>
  waitUntil(
    'the member to know who has the ticket',
    async () =>
      (await ask(ring, member, { path: `/tickets/${TICKET}` })).text.includes('"granted"'),
    { ...LONG, everyMs: 100 },
  );

/** Asks a daemon to move the ticket, and does not wait. */
async function begin(ring: DeadManRing, carrier: number, to: SiteNumber): Promise<Begun> {
  const body = { site: ring.ring.addressOf(to), waitMs: 0 };
  const path = `/tickets/${TICKET}/move`;
  const begun = await ask(ring, carrier, { method: 'POST', path, body });
  expect(begun.status, begun.text).toBe(202);
  return { carrier, id: (begun.body as OperationDocument).id };
}

async function look(ring: DeadManRing, { carrier, id }: Begun): Promise<OperationDocument> {
  const { status, body, text } = await ask(ring, carrier, { path: `/operations/${id}` });
  if (status !== 200) throw new Error(text);
  return body as OperationDocument;
}

/** False: the step was over before anybody has seen it, or never came. */
async function isSeenAt(ring: DeadManRing, begun: Begun, step: MoveStepDocument['step']) {
  const passed = await waitUntil(
    `the move to be at ${step}`,
    async () => {
      const { state, steps = [] } = await look(ring, begun);
      const isThere = steps.at(-1)?.step === step && state === 'under-way';
      const isPast = state === 'ended' || steps.some((one) => one.step === step);
      return isThere || isPast ? { isThere } : null;
    },
    { ...LONG, everyMs: 10 },
  );
  return passed.isThere;
}

const untilEnded = (ring: DeadManRing, begun: Begun): Promise<OperationDocument> =>
  waitUntil(
    'the move to end',
    async () => {
      const now = await look(ring, begun);
      if (now.state === 'ended') return now;
      throw new Error(JSON.stringify(now));
    },
    { ...LONG, everyMs: 200 },
  );

/** The ticket belongs to site 1. */
function prefer({ ring }: DeadManRing, failback: string): void {
  const path = ring.config.replace('.conf', '.local.conf');
  writeFileSync(path, `prefer = ${TICKET} ${ring.addressOf(1)} ${failback}\n`);
}

const other = (site: SiteNumber): SiteNumber => (site === 1 ? 2 : 1);

/** The site at which the whole group runs, with nothing at the other. */
async function untilSettled(ring: DeadManRing): Promise<SiteNumber> {
  const isAll = (site: SiteNumber, action: string): boolean => {
    const last = ['first', 'second'].map((name) =>
      ring.ledger(site).findLast(({ resource }) => resource === name),
    );
    const isSo = last.every((line) => line?.action === action && line.edge === 'end');
    return isSo || (action === 'stop' && last.every((line) => line === undefined));
  };
  const sites = [1, 2] as const;
  return waitUntil(
    'the group to run at one site',
    () => sites.find((site) => isAll(site, 'start') && isAll(other(site), 'stop')),
    LONG,
  );
}

/** Its stops are over within acquire-after, also where the guard has to begin them. */
const times = { expireMs: 8000, acquireAfterMs: 4000, stopMs: 400 };

interface Killing {
  /** The daemon that carries the move out. */
  readonly carrier: (holder: SiteNumber) => number;
  readonly victim: (holder: SiteNumber) => SiteNumber;
}

/** Moves that are not seen at their step go on to their end, and the next one is tried. */
const TRIES_MAX = 5;

async function beginUntil(
  ring: DeadManRing,
  carrier: Killing['carrier'],
  step: MoveStepDocument['step'],
): Promise<{ readonly holder: SiteNumber; readonly begun: Begun }> {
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

async function killAtEachStep(ring: DeadManRing, { carrier, victim }: Killing) {
  for (const step of ['check', 'drain', 'revoke', 'grant', 'start'] as const) {
    const { holder, begun } = await beginUntil(ring, carrier, step);
    const [asked, killed] = [begun.carrier, victim(holder)];
    await ring.killDaemon(killed);
    if (asked === killed) await ring.startDaemon(killed);
    const { outcome, message, steps: taken } = await untilEnded(ring, begun);
    // A holder that was gone before it could be told to stop loses the ticket to the ring.
    const isFailover = outcome === 'stayed' && killed === holder && asked !== killed;
    if (isFailover) await ring.untilRunning(other(holder));
    if (asked !== killed) await ring.startDaemon(killed);
    const end = await untilSettled(ring);
    const told = `killed at ${step}: ${String(message)} ${JSON.stringify(taken)}`;
    expect(['succeeded', 'returned', 'stayed'], told).toContain(outcome);
    expect(end, told).toBe(outcome === 'succeeded' || isFailover ? other(holder) : holder);
    ring.expectApart();
  }
}

describeWith(['linux', 'geobooth-build'], 'a move', () => {
  // What the loss of the ticket would leave running stops all the same.
  const frozen = { network: '127.0.110', stopMs: 1000, lossPolicy: 'freeze' } as const;
  story('there, by geo, and back', frozen, async (ring) => {
    const [one, two] = [ring.ring.addressOf(1), ring.ring.addressOf(2)];
    const move = ['booth', 'ticket', 'move', TICKET, '--to'];
    const plan = await geo([...move, two, '--dry-run', ...at(ring, 3)]);
    expect(plan, plan.stderr).toMatchObject({ code: 0 });
    expect(plan.stdout).toContain(`stops at ${one}: first, second`);
    expect(plan.stdout).toContain('nothing prevents the move');
    const moved = await geo([...move, two, ...at(ring, 3)]);
    expect(moved, moved.stderr).toMatchObject({ code: 0 });
    expect(moved.stderr).toContain(`resources stopped at ${one}`);
    expect(moved.stderr).toContain(`${TICKET} is at ${two}\n`);
    const again = await geo([...move, two, ...at(ring, 3)]);
    expect(again).toMatchObject({ code: 1 });
    expect(again.stderr).toContain(`${two} already holds`);
    const back = await geo([...move, one, ...at(ring, 3), '--output-format', 'json']);
    expect(back, back.stderr).toMatchObject({ code: 0 });
    expect(JSON.parse(back.stdout)).toMatchObject({ outcome: 'succeeded', site: one, from: two });
    expect(await untilSettled(ring)).toBe(1);
    const words = ['booth', 'history', TICKET, '--output-format', 'json', ...at(ring, 3)];
    const history = await geo(words);
    const { events } = JSON.parse(history.stdout) as { readonly events: readonly HistoryRecord[] };
    const terms = (event: HistoryRecord['event']) =>
      events.filter((record) => record.event === event).map(({ site, term }) => [site, term]);
    expect(terms('move')).toEqual(terms('grant').slice(-2));
    const asker = `root over HTTP at ${ring.ring.addressOf(3)}`;
    await waitUntil('the holder to know who asked for both moves', async () => {
      const there = await geo([...words.slice(0, -at(ring, 3).length), ...at(ring, 2)]);
      const seen = JSON.parse(there.stdout) as { readonly events: readonly HistoryRecord[] };
      const asked = seen.events.filter(({ by }) => by === asker).map(({ event }) => event);
      const both = ['grant', 'grant', 'move', 'move', 'revoke', 'revoke'];
      expect(asked.toSorted(), there.stdout).toEqual(both);
      return asked;
    });
    // The stops take longer than acquire-after: by hand both sites would have run.
    ring.expectApart();
  });

  story(
    'that is ended with Ctrl-C returns',
    { network: '127.0.114', stopMs: 1500 },
    async (ring) => {
      const words = ['booth', 'ticket', 'move', TICKET, ...at(ring, 3)];
      const watching = await startProcess(join(distDirectory, 'geo'), words);
      await watching.waitForOutput(/both sites checked/, LONG);
      watching.signal('SIGINT');
      expect(await watching.ended).toMatchObject({ code: 1 });
      expect(watching.output()).toContain('is at 127.0.114.1 again: cancelled by root');
      expect(await untilSettled(ring)).toBe(1);
      expect(ring.ledger(2)).toEqual([]);
    },
  );

  const more = ['ticket = "u"', 'ticket = "v"'];
  story('of all tickets of a site', { network: '127.0.115', more }, async (ring) => {
    const [one, two] = [ring.ring.addressOf(1), ring.ring.addressOf(2)];
    const never = { method: 'GET', path: '/tickets/u/move' } as const;
    await waitUntil('the member to know that nobody has ever had the ticket', async () =>
      (await ask(ring, 3, never)).text.includes('no site holds u'),
    );
    for (const ticket of ['u', 'v']) {
      const path = `/tickets/${ticket}/grant`;
      const granted = await ask(ring, 3, { method: 'POST', path, body: { site: one } });
      expect(granted, granted.text).toMatchObject({ status: 200 });
    }
    const drained = await geo(['booth', 'site', 'drain', one, ...at(ring, 3)]);
    expect(drained, drained.stderr).toMatchObject({ code: 0 });
    for (const ticket of [TICKET, 'u', 'v'])
      expect(drained.stderr).toContain(`${ticket} is at ${two}\n`);
    const empty = await geo(['booth', 'site', 'drain', one, ...at(ring, 3)]);
    expect(empty).toMatchObject({ code: 0, stderr: `info: ${one} holds no ticket\n` });
    const misspelt = await geo(['booth', 'site', 'drain', ring.ring.addressOf(3), ...at(ring, 3)]);
    expect(misspelt).toMatchObject({ code: 1, stderr: expect.stringContaining('is not a site') });
    expect(await untilSettled(ring)).toBe(2);
    ring.expectApart();

    prefer(ring, 'manual');
    const status = await geo(['status', '-c', ring.ring.config, '--self', two, ...at(ring, 2)]);
    expect(status, status.stderr).toMatchObject({ code: 0 });
    expect(status.stdout).toContain(
      `${TICKET} is not at its preferred site ${one}\n  on any member: geo move ${TICKET} ${one}\n`,
    );
  });

  story('home, once a failover is over', { network: '127.0.116', ...times }, async (ring) => {
    await ring.killDaemon(1);
    await ring.untilRunning(2);
    prefer(ring, 'after-stable 3s');
    await ring.startDaemon(1);
    const { message } = await ring.holder().waitForEvent('move-ended', LONG);
    expect(message).toContain('is at 127.0.116.1');
    expect(await untilSettled(ring)).toBe(1);
    ring.expectApart();
  });

  story(
    'for a drill ends at home, also if its daemon dies',
    { network: '127.0.117' },
    async (ring) => {
      const words = ['booth', 'drill', TICKET, '--stay', '1s', '--target', '60s', ...at(ring, 3)];
      const drilled = await geo(words);
      expect(drilled, drilled.stderr).toMatchObject({ code: 0 });
      expect(drilled.stderr).toMatch(/worked at 127\.0\.117\.2 \(.*\n[^]*\(target 60 s, met\)\n$/);
      expect(await untilSettled(ring)).toBe(1);

      const planned = await geo(['booth', 'drill', TICKET, '--at', '03:00', ...at(ring, 3)]);
      expect(planned, planned.stderr).toMatchObject({ code: 0 });
      const list = () => geo(['booth', 'drill', ...at(ring, 3)]);
      expect((await list()).stdout).toMatch(/to 127\.0\.117\.2 begins \S+ 03:00; to cancel it/);
      const second = await geo(['booth', 'drill', TICKET, ...at(ring, 3)]);
      expect(second).toMatchObject({ code: 1, stderr: expect.stringContaining('planned already') });
      const calledOff = await geo(['booth', 'drill', TICKET, '--cancel', ...at(ring, 3)]);
      expect(calledOff, calledOff.stderr).toMatchObject({ code: 0 });
      const file = join(ring.daemonOf(3).stateDir, 'drills.json');
      expect(readFileSync(file, 'utf8')).not.toContain('"callOff":null');
      expect((await list()).stdout).toContain('the drill did not begin');

      const again = await geo(['booth', 'drill', TICKET, '--at', '03:00', ...at(ring, 3)]);
      expect(again, again.stderr).toMatchObject({ code: 0 });
      // Not even root can replace a folder by a file.
      rmSync(file);
      mkdirSync(file);
      const unsaved = await geo(['booth', 'drill', TICKET, '--cancel', ...at(ring, 3)]);
      expect(unsaved).toMatchObject({ code: 1, stderr: expect.stringContaining(file) });
      expect((await list()).stdout).not.toContain('to cancel it');
      rmSync(file, { recursive: true });
      await waitUntil('the saved cancellation', () => readFileSync(file, 'utf8') === '[]\n');

      const path = `/tickets/${TICKET}/drill`;
      const begun = await ask(ring, 3, { method: 'POST', path, body: { stayMs: 3_600_000 } });
      expect(begun.status, begun.text).toBe(202);
      const drill = { carrier: 3, id: (begun.body as OperationDocument).id };
      expect(await isSeenAt(ring, drill, 'stay')).toBe(true);
      expect(await untilSettled(ring)).toBe(2);
      await ring.killDaemon(3);
      await ring.startDaemon(3);
      expect(await untilEnded(ring, drill)).toMatchObject({ outcome: 'returned' });
      expect(await untilSettled(ring)).toBe(1);
      ring.expectApart();

      await waitUntil('the history to have both drills', async () => {
        const { stdout } = await geo(['booth', 'history', TICKET, ...at(ring, 3)]);
        const drills = stdout.split('\n').filter((line) => /: (?:a )?drill by /.test(line));
        expect(drills, stdout).toEqual([
          expect.stringMatching(/drill by root.* ran at 127\.0\.117\.2 .*target 60 s, met/),
          expect.stringMatching(/drill by root has failed: .*was restarted/),
        ]);
        return drills;
      });
      const { body } = await ask(ring, 3, { path: `/tickets/${TICKET}/explain` });
      expect(body).toMatchObject({ since: { lastDrill: { isDone: false } } });
    },
  );

  const minuteMs = 60_000;
  story('for a drill begins by the calendar', { network: '127.0.239' }, async (ring) => {
    // A site that got the ticket within the last minute, perhaps by a drill, begins none.
    const date = new Date(Math.ceil((Date.now() + 75_000) / minuteMs) * minuteMs);
    const day = date.toLocaleDateString('en', { weekday: 'long' });
    const time = date.toTimeString().slice(0, 5);
    const file = ring.ring.config.replace('.conf', '.local.conf');
    writeFileSync(file, `drill = ${TICKET} ${day} ${time} stay 1s target 60s\n`);
    const reloaded = await geo(['booth', 'reload', ...at(ring, 1)]);
    expect(reloaded, reloaded.stderr).toMatchObject({ code: 0 });
    const { message } = await ring
      .holder()
      .waitForEvent('drill-ended', { ...LONG, timeoutMs: 3 * minuteMs });
    expect(message).toContain('target 60 s, met');
    expect(await untilSettled(ring)).toBe(1);
    ring.expectApart();
  });

  story('whose target is killed at each step', { network: '127.0.111', ...times }, (ring) =>
    killAtEachStep(ring, { carrier: () => 3, victim: other }),
  );

  story('whose holder is killed at each step', { network: '127.0.112', ...times }, (ring) =>
    killAtEachStep(ring, { carrier: () => 3, victim: (holder) => holder }),
  );

  // Started again at once, it is back within its lease also on a busy machine.
  const long = { network: '127.0.113', ...times, expireMs: 30_000 };
  story('whose own daemon is killed at each step', long, (ring) =>
    killAtEachStep(ring, { carrier: (holder) => holder, victim: (holder) => holder }),
  );
});
