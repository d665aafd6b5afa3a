/**
 * Applies random edits of a ring file while a client writes to MariaDB, and interrupts every third one.
 * GEOBOOTH_EDITS_SEED chooses the edits, and GEOBOOTH_EDITS their number. With GEOBOOTH_EDITS_SKIP,
 * the ring is created from the file as it is after that many edits.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seededRandom } from '../../../core/base/random.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { buildRing, RING_FILE as FILE } from '../../lab/ring.ts';
import { untilSaid } from '../../lab/until.ts';
import { lyon, paris } from '../apply/ring-file.ts';
import { chapterAddresses, hostNames, labNeeds } from '../chapter/hosts.ts';
import {
  deckOf,
  editsFrom,
  fileText,
  firstTickets,
  pick,
  sideCommand,
  type Edit,
  type Tickets,
} from './random-edits.ts';
import { makeShop, sites, type Shop, type Site } from './shop.ts';

const seed = Number(process.env['GEOBOOTH_EDITS_SEED'] ?? 1);
const count = Number(process.env['GEOBOOTH_EDITS'] ?? 30);
const skipped = Number(process.env['GEOBOOTH_EDITS_SKIP'] ?? 0);

// Interruptions have their own random numbers, so that the edits of a seed do not depend on timing.
const nextEdit = editsFrom(seededRandom(seed));
const initial = Array.from({ length: skipped }, nextEdit).at(-1)?.tickets ?? firstTickets;
const random = seededRandom(seed + skipped + 1);
const faults = ['Ctrl-C', 'a power cut at the holder', 'a power cut at the standby'] as const;
type Fault = (typeof faults)[number];

let shop: Shop;

const otherThan = (site: Site): Site => (site === paris ? lyon : paris);
const optionsOf = ({ needsPrune }: Edit): string => (needsPrune ? '--force --prune' : '--force');
const violations = () => shop.ledger().filter((line) => line.includes('VIOLATION'));
const databaseStarts = () => shop.ledger().filter((line) => line.endsWith('database starts'));
const holder = () => databaseStarts().at(-1)?.split(' ')[1] as Site;
const output = () => readFileSync(`${shop.lab}/output`, 'utf8');

/** Runs the command in a process group of its own, as a terminal does. */
function startApply(runner: Site, edit: Edit) {
  writeFileSync(`${shop.lab}/output`, '');
  return shop.hosts.run(
    runner,
    `echo $$ >/run/apply.pid; exec setsid geo apply ${FILE} ${optionsOf(edit)} >>/run/lab/output 2>&1`,
  );
}

/** Returns false if the command had ended before the fault. Otherwise, all hosts are running again afterwards. */
async function applyInterrupted(runner: Site, edit: Edit, fault: Fault): Promise<boolean> {
  const victim = fault === 'a power cut at the holder' ? holder() : otherThan(holder());
  const [actionsBefore, eventsToPass] = [shop.ledger().length, pick(random, [1, 2, 2, 3, 4])];
  const steps = () => output().match(/\bstep \d+/g)?.length ?? 0;
  const command = { hasEnded: false };
  const running = startApply(runner, edit).finally(() => (command.hasEnded = true));
  const often = { timeoutMs: 400_000, everyMs: 10 };
  await waitUntil('the first step', () => command.hasEnded || steps() > 0, often);
  // The fault follows a random step of the command or action of an agent. A short edit has fewer of those.
  const latestMs = performance.now() + 1000 + random.next() * 4000;
  const isDue = () =>
    steps() + shop.ledger().length - actionsBefore >= eventsToPass || performance.now() > latestMs;
  await waitUntil('the moment of the fault', () => command.hasEnded || isDue(), often);
  await pause(random.next() * 300);
  if (command.hasEnded) {
    expect((await running).code).toBe(0);
    return false;
  }
  if (fault === 'Ctrl-C') await shop.hosts.run(runner, 'kill -INT -- -$(cat /run/apply.pid)');
  else await shop.cutPower(victim);
  const { code } = await running;
  console.log(
    `  ${fault}; the command ended with ${code} after:\n${output().trim().replaceAll(/^/gm, '    ')}`,
  );
  // Without `was`, the old service is removed on purpose, and only the command creates the new one.
  if (
    !edit.kinds.some((kind) => /^rename the (?:volume|database|ticket of the database)$/.test(kind))
  )
    await shop.nextCommit();
  if (fault !== 'Ctrl-C') {
    await shop.hosts.restorePower(victim);
    await untilSaid(shop.hosts, victim, 'geo booth health');
    await untilSaid(shop.hosts, runner, 'geo diff; test $? != 2');
  }
  return true;
}

/** Each ticket's programs run at its holder and nowhere else, with the parameters of the file. */
async function expectRunning(tickets: Tickets): Promise<void> {
  const list = await shop.hosts.say(paris, 'booth list');
  const leaders = tickets.map(({ name }) => list.match(`ticket: ${name}, leader: ([\\d.]+)`)?.[1]);
  expect(leaders, list).not.toContain(undefined);
  for (const site of sites) {
    const expected: string[] = [];
    for (const [index, { resources }] of tickets.entries()) {
      if (leaders[index] !== chapterAddresses[site]) continue;
      for (const one of resources)
        expected.push(
          {
            side: sideCommand(one),
            database: `max-connections=${50 + one.version}`,
            volume: `commit=${5 + one.version}`,
          }[one.kind],
        );
    }
    const found = await shop.hosts.say(
      site,
      `{ pgrep -af '^side-program'; pgrep -ax mariadbd; grep -h /var/lib/shop /proc/mounts; } || :`,
    );
    // The kernel does not show the default of ext4.
    const shown = found.replace(/ ext4 (?!.*commit=)/, ' commit=5 ');
    const running = shown.match(/side-program \S+ \S+|max-connections=\d+|commit=\d+/g) ?? [];
    expect(running.toSorted(), site).toEqual(expected.toSorted());
  }
}

/** The database and everything that it comes after. */
function basisOf([{ name, resources }]: Tickets): string {
  const last = resources.findIndex(({ kind }) => kind === 'database');
  return [name, ...resources.slice(0, last + 1).map((one) => `${one.name} ${one.version}`)].join();
}

async function applyEdit(before: Tickets, edit: Edit, fault: Fault | null): Promise<boolean> {
  const [runner, startsBefore] = [pick(random, sites), databaseStarts().length];
  console.log(`  at ${runner}: geo apply ${optionsOf(edit)}; the database is at ${holder()}`);
  // A resource can only go to a ticket at the same site. Removing one and adding a similar one could be such a move.
  const swaps = edit.kinds.filter((kind) => /^(?:add|remove|rename a side resource)$/.test(kind));
  if (edit.kinds.includes('move to another ticket') || (edit.needsPrune && swaps.length > 1))
    await shop.hosts.say(
      holder(),
      `geo booth ticket held ${before[1].name} || geo move ${before[1].name} ${chapterAddresses[holder()]}`,
    );
  shop.ring.save(fileText(edit.tickets));
  const isInterrupted = fault !== null && (await applyInterrupted(runner, edit, fault));
  if (fault === null || isInterrupted) expect((await startApply(runner, edit)).code).toBe(0);
  await shop.nextCommit();
  expect(await shop.lostCommits(holder()), 'lost commits').toHaveLength(0);
  expect(violations()).toEqual([]);
  await expectRunning(edit.tickets);
  expect((await shop.ring.diff(otherThan(runner), 0)).changes).toEqual([]);
  const restarts = databaseStarts().length - startsBefore;
  if (!isInterrupted || fault !== 'a power cut at the holder') {
    if (basisOf(before) === basisOf(edit.tickets)) expect(restarts, 'needless restarts').toBe(0);
    else if (!isInterrupted && edit.kinds.length === 1)
      expect(restarts, 'restarts').toBeLessThan(2);
  }
  return isInterrupted;
}

const evidence = (before: Tickets, edit: Edit): string =>
  [
    `Violations:\n${violations().join('\n')}`,
    `The file before:\n${fileText(before)}`,
    `The edited file:\n${fileText(edit.tickets)}`,
    `The last command:\n${output()}`,
    `The ledger:\n${shop.ledger().slice(-25).join('\n')}`,
  ].join('\n\n');

describeWith([...labNeeds, 'ocf-agents', 'mariadb'], `random edits with seed ${seed}`, () => {
  beforeAll(async () => {
    shop = await makeShop();
    await buildRing(shop.hosts, { members: hostNames, file: fileText(initial) });
    await shop.nextCommit();
  });
  afterAll(() => shop.dispose());

  test('lose no commit, and the same command finishes each', { timeout: 7_200_000 }, async () => {
    const drawFault = deckOf(random, faults);
    const wanted = Math.floor(count / 3);
    let [tickets, interrupted, fault] = [initial, 0, drawFault()];
    // A fault that comes too late for its edit is tried with the next one, if need be with additional edits.
    for (
      let number = 1;
      number <= count || (interrupted < wanted && number <= count + 5);
      number += 1
    ) {
      const edit = nextEdit();
      const title = `edit ${skipped + number}: ${edit.kinds.join(', ')}`;
      console.log(`${new Date().toISOString()} ${title}`);
      const isDue = interrupted < Math.min(wanted, Math.floor((number + 1) / 3));
      const isInterrupted = await applyEdit(tickets, edit, isDue ? fault : null).catch((cause) => {
        throw new Error(`${title}\n\n${evidence(tickets, edit)}`, { cause });
      });
      if (isInterrupted) [interrupted, fault] = [interrupted + 1, drawFault()];
      tickets = edit.tickets;
    }
    expect(interrupted).toBe(wanted);
    console.log(`${shop.acknowledged().length} commits, ${interrupted} interruptions`);
  });
});
