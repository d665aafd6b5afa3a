// Two sites with the shipped daemon and keeper, and a script that acts on them in simulated time. A holds the ticket.
import { outdatedBecause } from '../../../site/data/postgres/documents/notes.ts';
import { poolerName } from '../../../site/data/postgres/documents/poolers.ts';
import { PostgresFailure } from '../../../site/data/postgres/server/failure.ts';
import { UnknownOutcome } from '../../../site/data/postgres/operations/keepers.ts';
import { nextPoolerRecord, noPoolers } from '../../../site/data/postgres/decide/poolers.ts';
import { hostOf, strike } from '../../../site/simulation/strike.ts';
import { assertions } from '../checkers/assertions.ts';
import { mutualExclusion } from '../checkers/mutual-exclusion.ts';
import { keptDatabase } from '../database/database.ts';
import { runPlan } from '../run-seed.ts';

export const EXPIRE_MS = 10_000;
export const SITES = ['A', 'B'];
const [POLL_MS, SILENT_MS, LIMIT_MS] = [200, 5000, 600_000];

/** C is an arbitrator, and D a witness. One of them is a member at first. */
const planWith = (third) => ({
  seed: 1,
  faultKinds: [],
  recipes: [],
  hosts: [...SITES, 'C', 'D'].map((name) => ({
    name,
    role: SITES.includes(name) ? 'site' : 'arbitrator',
    clockRate: 1,
    wallOffsetMs: 0,
    uptimeMs: 1_000_000,
    stopMs: 0,
    ring: [...SITES, SITES.includes(name) ? third : name],
    isAbsent: ![...SITES, third].includes(name),
    isWitness: name === 'D',
  })),
  tickets: [
    {
      name: 'db',
      mode: 'automatic',
      hasHandler: false,
      prerequisite: null,
      expireMs: EXPIRE_MS,
      timeoutMs: 1000,
      retries: 3,
      renewalMs: 4500,
      acquireAfterMs: 0,
    },
  ],
  hasKey: false,
  latencyMs: 1,
  journalBytes: 4 << 20,
  faultsUntilMs: 3000,
  endsAtMs: LIMIT_MS,
  items: [
    // It starts the exchange of reports, which carry the notes of the keepers.
    { atMs: 100, kind: 'automate', host: 'A', ticket: 'db', stableMs: 86_400_000 },
    {
      atMs: 2000,
      kind: 'grant',
      host: 'A',
      ticket: 'db',
      isForced: false,
      isWaitingForCommit: true,
    },
  ],
});

const ENDED = 'the script has ended';

/** Returns the violations of the script, of the ledger of commits, and of mutual exclusion. */
export async function playOnDatabase(third, script): Promise<string[]> {
  let database;
  const { violations, counts } = await runPlan(planWith(third), {
    checkers: [assertions, mutualExclusion],
    actors: [
      (ring) => keptDatabase(ring, (world, all) => (database = { world, all })),
      (ring) => ({
        name: 'change',
        create: ({ report }) => {
          script(worldOf(ring, database, report)).then(
            () => report(ENDED),
            (thrown) => report(String(thrown.stack)),
          );
          return { observe: () => undefined };
        },
      }),
    ],
  });
  const texts = violations.map(({ text }) => text);
  return [
    ...(texts.length === 0 ? ['the script has not ended'] : texts.filter((one) => one !== ENDED)),
    ...Object.keys(counts).filter((one) => one.startsWith('losses')),
  ];
}

function worldOf(ring, { world: { ledger }, all }, report) {
  const { time } = ring;
  const sleep = (ms) =>
    new Promise<void>((resolve) =>
      time.after(ms, () => {
        ring.isSettling = true;
        resolve();
      }),
    );
  const until = async (isDone, limitMs) => {
    for (const endMs = time.nowMs() + limitMs; !(await isDone()); await sleep(POLL_MS))
      if (time.nowMs() >= endMs) return false;
    return true;
  };
  const isUp = (site) => hostOf(ring, site).running !== null;
  const sites = Object.fromEntries(
    all.map((one) => [one.site.name, Object.assign(one, { written: {}, poolers: noPoolers })]),
  );
  const noteOf = (site) =>
    site !== null && isUp(site) ? sites[site].keeper?.last?.note : undefined;
  const holder = () => SITES.find((site) => noteOf(site)?.role === 'primary') ?? null;
  const isCurrent = (at, site) =>
    noteOf(at)?.awaits.includes(sites[site].site.address) === true &&
    !hostOf(ring, at)
      .running.member.tickets.get('db')
      .state.copies?.behind.includes(hostOf(ring, site).member.id);
  const world = {
    ring,
    sites,
    report,
    sleep,
    until,
    isUp,
    noteOf,
    holder,
    isCurrent,
    isInSync: () => SITES.every((site) => site === holder() || isCurrent(holder(), site)),
    commitsWithin: (limitMs) => {
      const sinceMs = time.nowMs();
      return until(() => ledger.book.acknowledgedMs > sinceMs, limitMs);
    },
    /** Returns what switches the host on again. */
    cutPower: (host) => {
      const end = strike(ring, { kind: 'power-loss', host, draw: 0, forMs: Infinity });
      const one = sites[host];
      one.site.isDown = true;
      one.kill();
      return () => {
        one.site.isDown = false;
        end();
      };
    },
  };
  for (const one of Object.values(sites)) one.site.obey = (task) => obey(one, task, time.nowMs());
  void spreadPoolers(world);
  return world;
}

/** What the shell of the keeper does with its files. */
function obey(one, task, nowMs) {
  const written = Object.fromEntries(
    Object.keys(task.changes ?? {}).map((name) => [name, one.written[name] ?? null]),
  );
  const failure = outdatedBecause(task, { written, version: one.poolers.version });
  if (failure !== null) return { failure };
  if (task.kind === 'set') Object.assign(one.written, task.changes);
  if (task.kind === 'add-pooler' || task.kind === 'remove-pooler') {
    const others = one.poolers.poolers.filter((old) => poolerName(old) !== poolerName(task.pooler));
    one.poolers = {
      ...one.poolers,
      version: nowMs,
      poolers: task.kind === 'add-pooler' ? [...others, task.pooler] : others,
    };
  }
  return { written };
}

async function spreadPoolers(world) {
  const { sites, sleep, isUp } = world;
  for (;;) {
    await sleep(1000);
    const up = (world.isSpreadDelayed ? [] : SITES).filter(isUp).map((site) => sites[site]);
    const others = up.map(({ poolers }) => ({ note: { poolers } }));
    for (const one of up)
      one.poolers = nextPoolerRecord(one.poolers, { ring: { others }, holdFor: null });
  }
}

/** The keepers as a command at `self` reaches them. */
export const keepersAt = (world, self) => async () => {
  const { sites, until, noteOf, ring } = world;
  const note = async (site) => {
    if (noteOf(site) === undefined) throw new PostgresFailure(`${site} is silent`, 'keeper-silent');
    return { ...noteOf(site), poolers: sites[site].poolers };
  };
  const order = async (site, task) => {
    const { run, reply: last } = await note(site);
    const id = String(ring.time.count());
    sites[site].keeper.order = { id, after: last?.id ?? run, task };
    await until(() => noteOf(site)?.reply?.id !== last?.id, 4 * SILENT_MS);
    const reply = noteOf(site)?.reply;
    if (reply?.id !== id) throw new UnknownOutcome(`${site} has not answered`);
    if (reply.failure !== undefined) throw new PostgresFailure(reply.failure);
    if (task.kind === 'restart') world.onRestarted?.(site, task);
    return reply;
  };
  const holder = world.holder();
  return {
    ticket: 'db',
    self,
    holder,
    sites: SITES.toSorted((a, b) => Number(a === holder) - Number(b === holder)).map((site) => ({
      site,
      isBehind: site !== holder && !world.isCurrent(holder, site),
    })),
    note,
    order,
    until,
    isCurrent: async (at, site) => world.isCurrent(at, site),
  };
};
