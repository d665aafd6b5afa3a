// Interrupts each operation on booth.conf before each of its requests, in each way, and checks the rules of a change.
import { hasErrors } from '../../../core/base/problem.ts';
import { distributeConfig } from '../../../core/operations/config/config-operation.ts';
import { filesToSync } from '../../../core/operations/config/files-to-sync.ts';
import { changeMembers } from '../../../core/operations/members/member-operation.ts';
import { addressOf, nameOf, startRing, ticketLines } from './ring-members.ts';

/** `edit` is idempotent. `isOnDisk`: the operator edits the file first, as for `geo booth sync`. */
const syncWith =
  (edit, { isOnDisk = false, activates = true, skipOffline = false } = {}) =>
  async (ring, at, context, signal = new AbortController().signal) => {
    if (isOnDisk) ring.write(at, edit(ring.fileOf(at)));
    const found = await filesToSync(context, { activates, skipOffline, isForced: false }, null);
    const { wanted } = found.value;
    return distributeConfig(context, { ...wanted, text: edit(wanted.text) }, signal);
  };

const withTicket = (name) => (text) => (text.includes(name) ? text : text + ticketLines(name));
const lists = (text, name) => text.includes(`${addressOf(name)}\n`);
const member = (edit) => (_ring, _at, context, signal) =>
  changeMembers(context, { edit, isForced: false, isVoteOnly: false }, signal);

export const operations = {
  'sync --activate': {
    run: syncWith(withTicket('wanted'), { isOnDisk: true }),
    isIn: (text) => text.includes('wanted'),
    isAtomic: true,
  },
  'ticket tune': {
    run: syncWith((text) => text.replace('expire = 20', 'expire = 12')),
    isIn: (text) => text.includes('expire = 12'),
    isAtomic: true,
  },
  sync: {
    run: syncWith(withTicket('wanted'), { isOnDisk: true, activates: false }),
    isIn: (text) => text.includes('wanted'),
    onlyCopies: true,
  },
  'member add': {
    run: member({ kind: 'add', role: 'site', address: addressOf('E') }),
    isIn: (text) => lists(text, 'E'),
    addsMember: true,
  },
  'member remove': {
    first: 'ABCD',
    run: member({ kind: 'remove', address: addressOf('D') }),
    isIn: (text) => !lists(text, 'D'),
  },
  'member replace': {
    run: member({ kind: 'replace', address: addressOf('C'), by: addressOf('D') }),
    isIn: (text) => !lists(text, 'C') && lists(text, 'D'),
    addsMember: true,
  },
};

export const faults = [
  'the command is killed',
  'Ctrl-C',
  'an answer is lost',
  'the holder dies',
  'the standby dies',
  'a second operation runs',
];

/** Longer than an unconfirmed booth.conf stays, and than a failover takes. */
const [REVERT_MS, FAILOVER_MS] = [10_000, 45_000];

const membersAt = (ring, at) =>
  [...ring.fileOf(at).matchAll(/192\S+/g)].map(([one]) => nameOf(one));
const codesOf = (problems) => problems.map(({ code, message }) => `${code}: ${message}`).join('; ');

const victimOf = (fault) => ({ 'the holder dies': 'A', 'the standby dies': 'B' })[fault];

/** Boundary 2n is before request n, and 2n + 1 after it. null: the command has fewer requests. */
async function runWithFault(ring, { name, at, fault, boundary }) {
  const [other, victim] = [at === 'A' ? 'B' : 'A', victimOf(fault)];
  const isKilled = fault === 'the command is killed' || victim === at;
  const controller = new AbortController();
  let [count, hasSecond, kill] = [0, false, null];
  const killed = new Promise((resolve) => (kill = resolve));
  const strike = async () => {
    if (victim !== undefined) await ring.stop(victim);
    if (fault === 'Ctrl-C') controller.abort();
    // Without the lock, as after a partition, or from an older release.
    const second = () => syncWith(withTicket('second'))(ring, other, ring.contextAt(other));
    if (fault === 'a second operation runs') hasSecond = !hasErrors(await second());
    // Until the clusters have stored the second ticket, they refuse any file without it.
    if (hasSecond) await ring.pass(3000);
    if (isKilled) await new Promise(() => kill([]));
  };
  const context = ring.contextAt(at, async (send, lost) => {
    const isBefore = count++ === boundary;
    if (isBefore) await strike();
    if (isBefore && fault === 'an answer is lost') return lost;
    const answer = await send();
    if (count++ !== boundary) return answer;
    await strike();
    return fault === 'an answer is lost' ? lost : answer;
  });
  const running = operations[name].run(ring, at, context, controller.signal);
  const problems = await Promise.race([running, killed]);
  return count <= boundary ? null : { problems, hasSecond, isKilled };
}

async function checkInterruption(ring, { name, fault, boundary }, { problems, isKilled }) {
  const { first = 'ABC', isIn, isAtomic } = operations[name];
  const { violations } = ring;
  const isInUse = () =>
    [...first].some((one) => ring.isUp(one) && ring.isActive(one) && isIn(ring.fileOf(one)));
  const claimsNothing = problems.some(({ code }) => code === 'sync-not-activated');
  if (claimsNothing && isInUse())
    violations.push('the command says that nothing was activated, but a member uses the new file');
  const isUnconfirmed = isAtomic && boundary < 2 * first.length;
  if (isUnconfirmed && fault === 'Ctrl-C' && !claimsNothing)
    violations.push(`Ctrl-C has not undone the activation: ${codesOf(problems)}`);
  await ring.pass(victimOf(fault) === undefined ? REVERT_MS : FAILOVER_MS);
  if (ring.runningAt.size !== 1) violations.push('the service has not come back');
  if (isUnconfirmed && isKilled && isInUse())
    violations.push('a member keeps a booth.conf that nobody has confirmed');
}

async function checkRepetition(ring, { name, at, fault }, { hasSecond }) {
  const { run, isIn, onlyCopies } = operations[name];
  const { violations } = ring;
  if (victimOf(fault) !== undefined) await ring.start(victimOf(fault));
  await ring.pass(5000);
  const again = await run(ring, at, ring.contextAt(at), new AbortController().signal);
  if (hasErrors(again)) violations.push(`the repeated command fails: ${codesOf(again)}`);
  await ring.pass(REVERT_MS);
  for (const one of membersAt(ring, at)) {
    const text = ring.fileOf(one);
    if (!isIn(text) || text !== ring.fileOf(at) || !(onlyCopies || ring.isActive(one)))
      violations.push(`${one} lacks the change`);
    if (hasSecond && !text.includes('second')) violations.push(`${one} has lost the second change`);
    if (ring.isChanging(one)) violations.push(`${one} has not ended the change`);
  }
}

/** The command runs at `at`, and A holds the ticket. */
async function interrupt(scenario, oldRelease) {
  const { name, fault, boundary } = scenario;
  const { first = 'ABC', addsMember } = operations[name];
  const ring = await startRing(first, oldRelease);
  try {
    const outcome = await runWithFault(ring, scenario);
    if (outcome === null) return null;
    await checkInterruption(ring, scenario, outcome);
    await checkRepetition(ring, scenario, outcome);
    // A new member abstains at first, so the holder loses its quorum if the standby dies after the last survey.
    const hasNoQuorum = addsMember && victimOf(fault) === 'B' && boundary > 1;
    const mayStop = victimOf(fault) === 'A' || hasNoQuorum;
    if (ring.runningAt.size !== 1 || (!mayStop && ring.stops() > 0))
      ring.violations.push('the service has stopped without need');
    return ring.violations;
  } finally {
    await ring.close();
  }
}

/** Returns the number of cases, and the violations. */
export async function enumerate(name, at, fault, { oldRelease = '', lastBoundary = 40 } = {}) {
  const found: string[] = [];
  let cases = 0;
  // The state after one request is the state before the next one, unless its answer is lost.
  const stride = fault === 'an answer is lost' ? 1 : 2;
  for (
    let boundary = 0;
    boundary <= lastBoundary;
    boundary += boundary === 0 ? 1 : stride, cases += 1
  ) {
    const violations = await interrupt({ name, at, fault, boundary }, oldRelease);
    if (violations === null) break;
    found.push(...violations.map((text) => `${name} at ${at}, ${fault} at ${boundary}: ${text}`));
  }
  return { cases, violations: found };
}

/** B misses a change, perhaps makes `ownChanges` alone, and then runs the operation. */
export async function afterAbsence(name, ownChanges, oldRelease = '') {
  const { first = 'ABC', run } = operations[name];
  const ring = await startRing(first, oldRelease);
  try {
    await ring.stop('B');
    await syncWith(withTicket('missed'), { skipOffline: true })(ring, 'A', ring.contextAt('A'));
    await ring.start('B');
    await ring.pass(5000);
    for (let index = 0; index < ownChanges; index += 1) {
      const text = withTicket(`own${index}`)(ring.fileOf('B'));
      const choices = { activates: true, skipOffline: false, isForced: false };
      const wanted = { ...choices, text, key: null, members: [addressOf('B')], nodes: [] };
      await distributeConfig(ring.contextAt('B'), wanted, new AbortController().signal);
      await ring.pass(5000);
    }
    const problems = await run(ring, 'B', ring.contextAt('B'), new AbortController().signal);
    const losers = [...first].filter((one) => one !== 'B' && !ring.fileOf(one).includes('missed'));
    const codes = problems.filter(({ severity }) => severity === 'error').map(({ code }) => code);
    return { losers, codes: [...new Set(codes)] };
  } finally {
    await ring.close();
  }
}
