// Applies an edited ring file to a simulated ring, lets one fault strike, and checks the four rules of a change.
import { editedFile, firstFile, servicesOf } from './ring-files.ts';
import { SimulatedRing } from './simulated-ring.ts';

export const faults = ['runner', 'task', 'stalled task', 'holder', 'standby', 'move'] as const;

export interface Trial {
  readonly seed: number;
  /** `embedded` or `pacemaker`, for each site. */
  readonly kinds: readonly string[];
  readonly edits: readonly string[];
  /** `apart`: the tickets are at different sites. `away`: both have left `start-at`. `behind`: and the data there is behind. */
  readonly placement: 'home' | 'apart' | 'away' | 'behind';
  /** It strikes at the point with this number. */
  readonly fault?: { readonly kind: (typeof faults)[number]; readonly at: number };
}

export function chooser(seed: number) {
  let state = seed;
  return (count: number) => {
    state = (Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) + 0x9e3779b9) >>> 0;
    return (state >>> 8) % count;
  };
}

async function placedRing({ seed, kinds, placement }: Trial) {
  const ring = new SimulatedRing(kinds, chooser(seed + 1));
  const { state, problems } = await ring.apply(firstFile());
  if (state !== 'done') throw new Error(JSON.stringify(problems));
  const [paris, lyon] = ring.sites;
  if (placement !== 'home') ring.give('shop', lyon);
  if (placement === 'away' || placement === 'behind') ring.give('mail', lyon);
  if (placement === 'behind') ring.tickets.get('shop').behind = [paris.address];
  ring.settle();
  return ring;
}

/** Rules 1 and 2, after each action of an agent. */
function watch(ring, { placement }: Trial, [before, after], seen) {
  const original = new Set(before.keys());
  const hasOldData = (site, service) =>
    placement === 'behind' && site.name === 'paris' && before.get(service)?.ticket.name === 'shop';
  ring.observe = (site, action, service) => {
    const violate = (rule, text) => seen.violations.add(`${rule}: ${text} at ${site.name}`);
    if (action === 'stop') seen.stops.push(service);
    if (action === 'start') {
      if (ring.sites.some((other) => other !== site && other.running.has(service)))
        violate('runs twice', service);
      if (hasOldData(site, service)) violate('starts on old data', service);
    }
    for (const one of site.running) {
      const firsts = [before, after].flatMap((file) =>
        file.has(one) ? [file.get(one).first] : [],
      );
      if (firsts.every((first) => first !== null && !site.running.has(first)))
        violate('runs without what it comes after', one);
    }
    const isVolumeLost = action === 'stop' && before.get(service)?.kind === 'volume';
    if (isVolumeLost && !seen.hasStruck)
      for (const one of original)
        if (before.get(one).first === service && site.running.has(one))
          violate('loses its volume', one);
    if (action === 'stop') original.delete(service);
  };
}

/** A second operator moves one ticket after the other. As in the ring, a move returns if its service does not start. */
function moveEachTicket(ring, from, to) {
  const countRunning = () => ring.sites.reduce((sum, { running }) => sum + running.size, 0);
  for (const [name, ticket] of ring.tickets) {
    if (ticket.holder !== from || ticket.behind.includes(to.address)) continue;
    const before = countRunning();
    ring.give(name, to);
    ring.settle();
    if (countRunning() < before) ring.give(name, from);
    ring.settle();
  }
}

function arm(ring, { fault }: Trial, seen) {
  const holder = ring.tickets.get('shop').holder;
  const standby = ring.sites.find((site) => site !== holder);
  ring.strike = (point) => {
    if (seen.points.push(point) - 1 !== fault?.at) return null;
    seen.hasStruck = true;
    if (fault.kind === 'holder') ring.powerOff(holder);
    if (fault.kind === 'standby') ring.powerOff(standby);
    if (fault.kind === 'stalled task') ring.pass(45_000);
    if (fault.kind === 'move') moveEachTicket(ring, holder, standby);
    if (fault.kind !== 'runner' && fault.kind !== 'task') ring.settle();
    return fault.kind === 'runner' || fault.kind === 'task' ? fault.kind : null;
  };
}

/** The services that the change is not meant to stop. One that goes to another ticket under a new name is removed and created. */
const lasting = (before, after) =>
  [...after.values()].flatMap(({ service, name, was = name, ticket }) => {
    const old = before.get(service);
    const isSameTicket = [ticket.name, ticket.was].includes(old?.ticket.name);
    return old !== undefined && (was === old.name || isSameTicket) ? service : [];
  });

/** The manual asks for both tickets of a resource at one site. If an operator has moved one away, the refusal says how to undo that. */
async function repeat(ring, file, { fault }: Trial) {
  const outcome = await ring.apply(file);
  const moves = outcome.problems.flatMap(({ message }) => {
    const advice = /first run: geo move (\S+) (\S+)$/.exec(message);
    return advice === null || fault?.kind !== 'move' ? [] : [advice];
  });
  for (const [, ticket, name] of moves)
    ring.give(
      ticket,
      ring.sites.find((site) => site.name === name),
    );
  return moves.length === 0 ? outcome : ring.apply(file);
}

export async function playTrial(trial: Trial) {
  const file = editedFile(trial.edits, chooser(trial.seed));
  const [before, after] = [servicesOf(firstFile()), servicesOf(file)];
  const ring = await placedRing(trial);
  const seen = { violations: new Set(), points: [], stops: [], hasStruck: false };
  const isUp = (service) => ring.sites.some(({ running }) => running.has(service));
  const requireUp = (services, rule) => {
    for (const one of services) if (!isUp(one)) seen.violations.add(`${rule}: ${one}`);
  };
  watch(ring, trial, [before, after], seen);
  arm(ring, trial, seen);
  const first = await ring.apply(file);
  ring.strike = () => null;
  const result = { file, first, points: seen.points, stops: [...seen.stops] };
  if (first.state === 'refused') return { ...result, violations: [...seen.violations] };
  // Rule 3. Without a good copy, the service has to wait for its site.
  ring.pass(60_000);
  const dead = ring.sites.filter((site) => !site.isUp);
  if (trial.placement !== 'behind') requireUp(lasting(before, after), 'stays down');
  for (const site of dead) ring.boot(site);
  ring.pass(60_000);
  requireUp(lasting(before, after), 'stays down');
  // Rule 4.
  const second = await repeat(ring, file, trial);
  if (second.state !== 'done')
    seen.violations.add(
      `cannot be completed: ${second.problems.map(({ message }) => message).join('; ')}`,
    );
  else {
    if (first.state === 'done' && second.steps.length > 0) seen.violations.add('ends too early');
    requireUp(after.keys(), 'is not started');
    for (const one of before.keys())
      if (!after.has(one) && isUp(one)) seen.violations.add(`is not stopped: ${one}`);
  }
  return { ...result, violations: [...seen.violations] };
}

/** Plays the trial without a fault, and then with each fault at each of the chosen points. Returns what has gone wrong. */
export async function enumerate(trial: Trial, choosePoints: (points: string[]) => number[]) {
  const calm = await playTrial(trial);
  const found = calm.violations.map((violation) => ({ violation, trial }));
  for (const kind of faults)
    for (const at of choosePoints(calm.points)) {
      const faulty = { ...trial, fault: { kind, at } };
      const { violations } = await playTrial(faulty);
      found.push(...violations.map((violation) => ({ violation, trial: faulty })));
    }
  return { calm, found };
}
