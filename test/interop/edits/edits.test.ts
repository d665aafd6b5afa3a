/** Applies edits of a ring file while a client writes to MariaDB, and interrupts some. GEOBOOTH_SEED also chooses their details. */
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect } from 'vitest';
import { seededRandom } from '../../../core/base/random.ts';
import {
  byCommand,
  holder,
  inTurn,
  powerCut,
  standby,
  type Fault,
  type Role,
  type Stage,
} from '../../lab/faults.ts';
import { playOrdeal, type Subject, type Trial } from '../../lab/ordeal.ts';
import { buildRing, RING_FILE } from '../../lab/ring.ts';
import { untilSaid } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { arbitrator, chapterAddresses, hostNames, labNeeds, sites } from '../chapter/hosts.ts';
import {
  editorWith,
  fileText,
  firstTickets,
  kindsOfEdits,
  pick,
  sideCommand,
  type Edit,
  type Tickets,
} from './random-edits.ts';
import { makeShop, type Shop } from './shop.ts';

const seed = Number(process.env['GEOBOOTH_SEED'] || 1);
// Interruptions have their own random numbers, so that the edits of a seed do not depend on timing.
const [edited, random] = [editorWith(seededRandom(seed)), seededRandom(seed + 1)];

let shop: Shop;
/** The two latest versions of the file. */
let [former, current] = [firstTickets, firstTickets];

/** While the command runs. */
interface Applying extends Stage {
  readonly runner: string;
}

const runner: Role<Applying> = (stage) => [stage.runner];
const powerCutAt = (who: Role) =>
  inTurn(powerCut(who), (stage) => Promise.resolve(shop.forgetMount(who(stage)[0])));
const interruptions = {
  'Ctrl-C': byCommand(runner, 'kill -INT -- -$(cat /run/apply.pid) || true'),
  'a power cut at the holder': powerCutAt(holder),
  'a power cut at the standby': powerCutAt(standby),
} satisfies Record<string, Fault<Applying>>;
type Interruption = keyof typeof interruptions;

const optionsOf = ({ needsPrune }: Edit): string => (needsPrune ? '--force --prune' : '--force');
const databaseStarts = () => shop.notes().filter((line) => line.endsWith('database starts')).length;
const output = () => readFileSync(`${shop.lab}/output`, 'utf8');

/** Runs the command in a process group of its own, as a terminal does. */
function startApply(stage: Applying, edit: Edit) {
  writeFileSync(`${shop.lab}/output`, '');
  return stage.lab.run(
    stage.runner,
    `echo $$ >/run/apply.pid; exec setsid geo apply ${RING_FILE} ${optionsOf(edit)} >>/run/lab/output 2>&1`,
  );
}

/** Returns false if the command had ended before the fault. Otherwise, all hosts are running again afterwards. */
async function applyInterrupted(
  stage: Applying,
  edit: Edit,
  fault: Interruption,
): Promise<boolean> {
  const [actionsBefore, eventsToPass] = [shop.notes().length, pick(random, [1, 2, 2, 3, 4])];
  const steps = () => output().match(/\bstep \d+/g)?.length ?? 0;
  const command = { hasEnded: false };
  const running = startApply(stage, edit).finally(() => (command.hasEnded = true));
  const often = { timeoutMs: 400_000, everyMs: 10 };
  await waitUntil('the first step', () => command.hasEnded || steps() > 0, often);
  // The fault follows a random step of the command or action of an agent. A short edit has fewer of those.
  const latestMs = performance.now() + 1000 + random.next() * 4000;
  const isDue = () =>
    steps() + shop.notes().length - actionsBefore >= eventsToPass || performance.now() > latestMs;
  await waitUntil('the moment of the fault', () => command.hasEnded || isDue(), often);
  await pause(random.next() * 300);
  if (command.hasEnded) {
    expect((await running).code).toBe(0);
    return false;
  }
  const repair = await interruptions[fault](stage);
  console.log(`the command ended with ${(await running).code} after:\n${output()}`);
  // Without `was`, the old service is removed on purpose, and only the command creates the new one.
  if (
    !edit.kinds.some((kind) => /^rename the (?:volume|database|ticket of the database)$/.test(kind))
  )
    await shop.client.nextCommit();
  await repair();
  if (fault === 'Ctrl-C') return true;
  for (const site of sites) await untilSaid(stage.lab, site, 'geo booth health');
  await untilSaid(stage.lab, stage.runner, 'geo diff; test $? != 2');
  return true;
}

/** Each ticket's programs run at its holder and nowhere else, with the parameters of the file. */
async function expectRunning(tickets: Tickets): Promise<void> {
  const list = await shop.hosts.say(sites[0], 'booth list');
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

/** Returns whether the fault came in time. */
async function applyEdit(stage: Applying, edit: Edit, fault?: Interruption): Promise<boolean> {
  const { lab, holder: site } = stage;
  const startsBefore = databaseStarts();
  console.log(`at ${stage.runner}: geo apply ${optionsOf(edit)}; the database is at ${site}`);
  // A resource can only go to a ticket at the same site. Removing one and adding a similar one could be such a move.
  const swaps = edit.kinds.filter((kind) => /^(?:add|remove|rename a side resource)$/.test(kind));
  if (edit.kinds.includes('move to another ticket') || (edit.needsPrune && swaps.length > 1))
    await lab.say(
      site,
      `geo booth ticket held ${former[1].name} || geo move ${former[1].name} ${chapterAddresses[site]}`,
    );
  for (const host of sites) lab.write(host, 'etc-booth/ring.yaml', fileText(edit.tickets));
  const isInterrupted = fault !== undefined && (await applyInterrupted(stage, edit, fault));
  if (fault === undefined || isInterrupted) expect((await startApply(stage, edit)).code).toBe(0);
  await shop.client.nextCommit();
  expect(shop.notes().filter((line) => line.includes('VIOLATION'))).toEqual([]);
  await expectRunning(edit.tickets);
  const [other] = sites.filter((one) => one !== stage.runner);
  expect(
    JSON.parse(await lab.say(other, `geo diff ${RING_FILE} --json 2>/dev/null`)).changes,
  ).toEqual([]);
  const restarts = databaseStarts() - startsBefore;
  if (!isInterrupted || fault !== 'a power cut at the holder') {
    if (basisOf(former) === basisOf(edit.tickets)) expect(restarts, 'needless restarts').toBe(0);
    else if (!isInterrupted && edit.kinds.length === 1)
      expect(restarts, 'restarts').toBeLessThan(2);
  }
  return isInterrupted;
}

/** In the search, a fault may come too late for a short edit. */
function trialOf(kinds: readonly string[], fault?: Interruption): [string, Trial] {
  const play = async (stage: Stage) => {
    const edit = edited(current, kinds);
    [former, current] = [current, edit.tickets];
    const isInterrupted = await applyEdit({ ...stage, runner: pick(random, sites) }, edit, fault);
    if (process.env['GEOBOOTH_SEED'] !== undefined) return;
    expect([edit.kinds, isInterrupted]).toEqual([kinds, fault !== undefined]);
  };
  const name = kinds.join(', ');
  return [fault === undefined ? name : `${name}, interrupted by ${fault}`, { steps: [play] }];
}

/** Each kind occurs. Those that may restart the database occur alone, so that its restarts can be counted. */
const trials = [
  trialOf(['change a side resource', 'change the other ticket']),
  trialOf(['rename a side resource', 'rename the other ticket with was']),
  trialOf(['rename a side resource with was', 'rename the other ticket']),
  ...kindsOfEdits.filter((kind) => /volume|database/.test(kind)).map((kind) => trialOf([kind])),
  ...['reorder', 'add', 'move to another ticket', 'remove'].map((kind) => trialOf([kind])),
  trialOf(['change the volume', 'rename the database with was', 'add'], 'Ctrl-C'),
  trialOf(['rename the database'], 'a power cut at the standby'),
  trialOf(
    ['change the database', 'rename the ticket of the database with was'],
    'a power cut at the holder',
  ),
];

const faults = [undefined, ...Object.keys(interruptions)] as (Interruption | undefined)[];
const threeKinds = () => [1, 2, 3].map(() => pick(random, kindsOfEdits));
const searched = [
  ...kindsOfEdits.map((kind) => [kind]),
  ...Array.from({ length: 6 }, threeKinds),
].flatMap((kinds) => faults.map((fault) => trialOf(kinds, fault)));

const subject = (): Subject => ({
  settle: async () => {
    const { address } = await shop.client.nextCommit();
    const [site] = sites.filter((one) => chapterAddresses[one] === address);
    const ticket = current[0].name;
    return {
      lab: shop.hosts,
      ledger: shop.client,
      ticket,
      sites,
      arbitrators: [arbitrator],
      holder: site,
    };
  },
  lost: (stage) => shop.client.lostAt(chapterAddresses[stage.holder]),
  diagnose: () =>
    Promise.resolve(
      [
        `The file before:\n${fileText(former)}`,
        `The edited file:\n${fileText(current)}`,
        `The last command:\n${output()}`,
        `The notes:\n${shop.notes().slice(-25).join('\n')}`,
      ].join('\n\n'),
    ),
});

describeWith([...labNeeds, 'ocf-agents', 'mariadb'], 'edits of a ring file', () => {
  beforeAll(async () => {
    shop = await makeShop();
    await buildRing(shop.hosts, { members: hostNames, file: fileText(firstTickets) });
  });
  afterAll(() => shop.dispose());

  playOrdeal({
    subject,
    trials: Object.fromEntries(trials),
    searched: Object.fromEntries(searched),
  });
});
