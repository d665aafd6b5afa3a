// Disturbs each operation on the database and the witness between any two of its steps, and checks the rules of a change.
import { err, ok, problem } from '../../../core/base/problem.ts';
import { addPooler, removePooler } from '../../../site/data/postgres/operations/poolers.ts';
import { changeSettings, restartServers } from '../../../site/data/postgres/operations/settings.ts';
import { nestedPorts, runOperation } from '../../../core/operations/runner.ts';
import {
  forgetSteps,
  planAddition,
  planUpdate,
} from '../../../core/operations/witness/plan-witness.ts';
import { hostOf, strike } from '../../../site/simulation/strike.ts';
import { EXPIRE_MS, keepersAt, playOnDatabase, SITES } from './database-ring.ts';

const FAILOVER_MS = 6 * EXPIRE_MS;

const valuesAt = ({ sites }, read) => SITES.map((site) => read(sites[site]));
const workMem = (world) => valuesAt(world, ({ written }) => written.work_mem ?? null);
const poolers = (world) =>
  valuesAt(world, (one) =>
    one.poolers.poolers
      .map(({ host }) => host)
      .toSorted()
      .join(),
  );
const pooler = (host) => ({ host, port: 6432, user: 'admin', password: 'secret', databases: [] });
const run = (operation) => runOperation(operation, nestedPorts(new AbortController().signal));

const hasWitness = ({ ring }, site) =>
  hostOf(ring, site).config.members.some(({ id }) => id === hostOf(ring, 'D').member.id);

/** A site without the settings of the witness cannot reach its store. */
function setSettings({ ring, sites }, site, settings) {
  sites[site].reconnect?.();
  const cut = { kind: 'cut', from: [site], to: ['D'], isOneWay: false };
  Object.assign(sites[site], { settings, reconnect: settings === null ? strike(ring, cut) : null });
}

/** The change of the members has its own enumeration. Here it needs both sites, and is one step. */
function witnessOperation(world, at, { plan, members, settings = 'new', needsAll = true }) {
  const { ring, isUp, sleep } = world;
  const offline = (sites) =>
    sites.filter((site) => !isUp(site)).map((site) => problem('host-offline', site));
  const list = (host) => strike(ring, { kind: 'members', host, ring: members, isReload: true });
  return {
    name: 'witness',
    survey: async () =>
      needsAll && offline(SITES).length > 0
        ? err(offline(SITES))
        : ok({
            sites: SITES,
            self: at,
            witness: 'D',
            url: 'https://store/bucket/key',
            isCreated: hostOf(ring, 'D').store.text !== null,
            members: { problems: [], after: ring.options.config },
          }),
    plan,
    perform: async ({ kind, site }) => {
      await sleep(100);
      if (kind === 'create') list('D');
      if (site !== undefined && isUp(site))
        setSettings(world, site, kind === 'store' ? settings : null);
      if (kind !== 'change-members') return kind === 'store' ? offline([site]) : [];
      if (offline(SITES).length > 0) return offline(SITES);
      for (const host of SITES) list(host);
      await sleep(2 * EXPIRE_MS);
      // The operator switches the former arbitrator off.
      list('C');
      return [];
    },
  };
}

const addition = (world, at) =>
  witnessOperation(world, at, { plan: planAddition, members: [...SITES, 'D'] });
const update = (world, at, settings) =>
  witnessOperation(world, at, { plan: planUpdate, settings, needsAll: false });
const settingsOf = (world) => valuesAt(world, ({ settings }) => settings);

/** The vote of a witness comes after its settings. */
const lacksSettings = (world) =>
  SITES.some((site) => hasWitness(world, site)) &&
  settingsOf(world).includes(null) &&
  'a site cannot reach a witness that is a member';

/** `fault` is checked after every run, and `leftBehind` after one that was not killed. */
export const operations = {
  'postgres config': {
    first: (world, at) => changeSettings(keepersAt(world, at), { work_mem: '16MB' }),
    second: (world, at) => changeSettings(keepersAt(world, at), { work_mem: '32MB' }),
    isComplete: (world) => workMem(world).every((value) => value === '16MB'),
    leftBehind: (world) => new Set(workMem(world)).size > 1 && 'the sites have different settings',
  },
  'postgres restart': {
    first: (world, at) => {
      world.restarted = [];
      world.onRestarted = (site, { expectsPrimary }) => {
        const isPrimary = world.noteOf(site).role === 'primary';
        if (isPrimary && !expectsPrimary)
          world.report('the step for a standby has restarted the primary');
        if (isPrimary && world.restarted.length === 0)
          world.report('the primary has restarted before its standby');
        world.restarted.push(site);
      };
      return restartServers(keepersAt(world, at));
    },
    second: (world, at) => changeSettings(keepersAt(world, at), { work_mem: '32MB' }),
    isComplete: ({ restarted }) => SITES.every((site) => restarted.includes(site)),
  },
  'postgres pooler add': {
    first: (world, at) => addPooler(keepersAt(world, at), pooler('one')),
    prepare: (world, other) => {
      // The site of the command has not heard of this pooler yet.
      world.sites[other].site.obey({ kind: 'add-pooler', pooler: pooler('earlier') });
      world.isSpreadDelayed = true;
    },
    second: (world, at) => addPooler(keepersAt(world, at), pooler('two')),
    isComplete: (world, hasSecond) =>
      poolers(world).every((list) => list === `earlier,one${hasSecond ? ',two' : ''}`),
  },
  'postgres pooler remove': {
    prepare: (world) => run(addPooler(keepersAt(world, 'A'), pooler('one'))),
    first: (world, at) => removePooler(keepersAt(world, at), pooler('one')),
    second: (world, at) => addPooler(keepersAt(world, at), pooler('two')),
    isComplete: (world, hasSecond) =>
      poolers(world).every((list) => list === (hasSecond ? 'two' : '')),
  },
  'witness add': {
    prepare: (world) => SITES.forEach((site) => setSettings(world, site, null)),
    first: addition,
    second: addition,
    isComplete: (world) => SITES.every((site) => hasWitness(world, site)),
    fault: lacksSettings,
    leftBehind: (world, { steps }) =>
      !steps.some(({ commits }) => commits) &&
      !hasWitness(world, 'A') &&
      settingsOf(world).includes('new') &&
      'a site keeps the credentials of a witness that was not added',
  },
  'witness add, repeated': {
    third: 'D',
    first: addition,
    second: (world, at) => update(world, at, 'new'),
    isComplete: (world) => settingsOf(world).every((one) => one === 'new'),
    fault: lacksSettings,
  },
  'witness update': {
    third: 'D',
    first: (world, at) => update(world, at, 'new'),
    second: (world, at) => update(world, at, 'other'),
    isComplete: (world) => settingsOf(world).every((one) => one === 'new'),
    fault: (world, outcome) =>
      lacksSettings(world) ||
      (outcome?.steps.length > 0 &&
        SITES.some((site) => world.isUp(site) && world.sites[site].settings !== 'new') &&
        'a running site lacks the new credentials'),
  },
  'witness remove, after the change of the members': {
    prepare: (world) => SITES.forEach((site) => setSettings(world, site, 'old')),
    first: (world, at) =>
      witnessOperation(world, at, {
        plan: (survey) => ({
          steps: forgetSteps(survey, world.sites[at].settings === null ? [] : ['D']),
          problems: [],
        }),
      }),
    second: (world, at) =>
      operations['witness remove, after the change of the members'].first(world, at),
    // A site that was down keeps them, and the command warns of that.
    isComplete: (world, _, victim) =>
      SITES.every((site) => site === victim || world.sites[site].settings === null),
  },
};

export const faults = [
  'the command is killed',
  'Ctrl-C',
  'the holder dies',
  'the holder dies, and the standby takes over',
  'the standby dies',
  'a second operation runs',
];

/** The command runs at the site that survives. False: it has fewer steps than `boundary`. */
async function disturb(world, { name, fault, boundary }) {
  const { third, prepare, first, second, leftBehind, fault: faultOf } = operations[name];
  const victim = fault.startsWith('the holder')
    ? 'A'
    : fault.startsWith('the standby')
      ? 'B'
      : null;
  const [at, other] = victim === 'A' ? ['B', 'A'] : ['A', 'B'];
  const check = (found) => found && world.report(found);
  check(!(await world.until(world.isInSync, FAILOVER_MS)) && 'the database does not start');
  await world.sleep(EXPIRE_MS / 2);
  if (third === 'D') for (const site of SITES) setSettings(world, site, 'old');
  await prepare?.(world, other);
  const controller = new AbortController();
  let kill;
  const killed = new Promise((resolve) => (kill = resolve));
  let [count, powerOn, hasSecond] = [0, null, false];
  const renew = async () => {
    if (count++ !== boundary) return [];
    if (fault === 'the command is killed') await new Promise(() => kill(null));
    if (fault === 'Ctrl-C') controller.abort();
    if (victim !== null) powerOn = world.cutPower(victim);
    if (fault.endsWith('takes over')) await world.until(() => world.holder() === at, FAILOVER_MS);
    hasSecond = fault === 'a second operation runs';
    // The commands of 0.6.0 do not lock the ring.
    if (hasSecond) await run(second(world, other));
    return [];
  };
  const ports = {
    ...nestedPorts(controller.signal),
    lock: async () => ok({ renew, release: async () => undefined }),
  };
  const outcome = await Promise.race([runOperation(first(world, at), ports), killed]);
  if (count <= boundary) return false;
  world.isSpreadDelayed = false;
  check(faultOf?.(world, outcome));
  if (outcome !== null) check(leftBehind?.(world, outcome));
  await checkCompletion(world, { name, at, victim, outcome, powerOn, hasSecond });
  return true;
}

async function checkCompletion(world, { name, at, victim, outcome, powerOn, hasSecond }) {
  const { first, isComplete } = operations[name];
  const check = (found) => found && world.report(found);
  check(!(await world.commitsWithin(FAILOVER_MS)) && 'the service has not come back');
  powerOn?.();
  check(!(await world.until(world.isInSync, FAILOVER_MS)) && 'the standby has not come back');
  await world.sleep(1000);
  const again = outcome?.state === 'done' ? outcome : await run(first(world, at));
  check(again.state !== 'done' && `the second run fails: ${again.problems[0]?.message}`);
  check(!isComplete(world, hasSecond, victim) && 'the change is not complete');
}

/** Stops at the first violation. */
export async function enumerate(name, chosen = faults) {
  let [trials, boundaries] = [0, Infinity];
  for (const fault of chosen)
    for (let boundary = 0; boundary < boundaries; boundary += 1) {
      const seen = { hasStruck: false };
      const [found] = await playOnDatabase(operations[name].third ?? 'C', async (world) => {
        seen.hasStruck = await disturb(world, { name, fault, boundary });
      });
      if (found !== undefined)
        return { trials, violation: `${fault}, before step ${boundary + 1}: ${found}` };
      if (seen.hasStruck) trials += 1;
      else boundaries = boundary;
    }
  return { trials, violation: null };
}
