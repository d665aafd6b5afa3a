// The simulator's ring with real files. Each daemon runs the shipped reload code, and operations reach it through the routes.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Check } from 'typebox/schema';
import { routes } from '../../../core/api/routes.ts';
import { err, ok, problem } from '../../../core/base/problem.ts';
import { readSettings } from '../../../core/cli/booth/daemon-arguments.ts';
import { resolveHere } from '../../../core/client/here/here.ts';
import { configFiles } from '../../../core/daemon/http/config-files.ts';
import { reloading } from '../../../core/daemon/reload/reload.ts';
import type { OperationContext } from '../../../core/operations/context.ts';
import { ringDocument } from '../../../core/ring/report/ring-snapshot.ts';
import { clockOf } from '../../../site/simulation/engine/daemon-ports.ts';
import { daemonScene, hand, startDaemon } from '../../../site/simulation/engine/daemon.ts';
import { createRing, runUntil } from '../../../site/simulation/engine/ring.ts';
import { readConfig } from '../../../site/simulation/ring-config.ts';
import { takeDown } from '../../../site/simulation/take-down.ts';
import { reportsOf, runControlPlanes } from '../control/control-plane.ts';
import { createOperators } from '../operators.ts';
import { grant, host as hostPlan } from '../scenarios/plan-of.ts';

const ROLES = { A: 'site', B: 'site', C: 'arbitrator', D: 'arbitrator', E: 'site' };
const NAMES = Object.keys(ROLES);
export const addressOf = (name: string) => `192.0.2.${11 + NAMES.indexOf(name)}`;
export const nameOf = (address: string) => NAMES.find((one) => addressOf(one) === address);
export const ticketLines = (name: string) =>
  `ticket = "${name}"\n  expire = 20\n  timeout = 1\n  retries = 3\n`;
const textOf = (names) =>
  [...names].map((name) => `${ROLES[name]} = ${addressOf(name)}\n`).join('') + ticketLines('db');

const offline = (name) =>
  err({ kind: 'offline', problems: [problem('host-offline', `${addressOf(name)} is down`)] });
const answerOf = (done) =>
  done.ok ? done : err({ kind: 'refused', problems: [done.error].flat() });

/** Starts these members, and grants the ticket db to A. `oldRelease`: they answer as release 0.6.0 does. */
export async function startRing(first: string, oldRelease = '') {
  const folder = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'geobooth-ops-'));
  const pathOf = (name) => join(folder, name, 'booth.conf');
  const stateOf = (name) => join(folder, name, 'state');
  const fileOf = (name) => readFileSync(pathOf(name), 'utf8');
  const violations: string[] = [];
  const runningAt = new Set<string>();
  let stops = 0;
  const ring = createRing({
    config: readConfig(textOf(NAMES)),
    seed: 1,
    key: null,
    hosts: NAMES.map((name) => hostPlan(name, ROLES[name])),
    latencyMs: 1,
    journalBytes: 1 << 20,
    observe: (seen) => {
      if (seen.kind === 'process' && ['crashed', 'refused'].includes(seen.what))
        violations.push(`the daemon of ${seen.host} has ${seen.what}: ${seen.why}`);
      if (seen.kind !== 'resource' || seen.ticket !== 'db') return;
      if (seen.state !== 'stopped') runningAt.add(seen.host);
      else if (runningAt.delete(seen.host)) stops += 1;
      if (runningAt.size > 1) violations.push(`the service runs at ${[...runningAt]}`);
    },
  });
  ring.deliver = (to, bytes) => hand(ring, to, (running) => running.receiveDatagram(bytes));
  runControlPlanes(ring);
  const operators = createOperators(ring);
  const daemons = new Map();
  const restarts = new Map();
  const due: (() => Promise<unknown>)[] = [];

  /** Lets the ring run until the work is done. */
  async function during(work: Promise<unknown>) {
    let isDone = false;
    void work.finally(() => (isDone = true));
    ring.isSettling = true;
    await runUntil(ring, ring.time.nowMs() + 10_000, () => isDone);
    return work;
  }

  /** The files are real, so simulated time stands still while a daemon reverts them. */
  async function pass(spanMs: number) {
    for (const until = ring.time.nowMs() + spanMs; ring.time.nowMs() < until;) {
      await runUntil(ring, until, () => due.length > 0);
      for (const work of due.splice(0)) await work();
    }
    // Members learn each other's revision numbers from their reports.
    const all = [...daemons.values()];
    const heard = all.map(({ files }) => files.inForce());
    for (const { files } of all) files.inForce(heard);
  }

  async function start(name: string) {
    const host = ring.hosts.get(name);
    const place = ['-c', pathOf(name), '--state-dir', stateOf(name), '--self', addressOf(name)];
    const settings = await readSettings(['-S', ...place, '--cluster', 'none'], null);
    if (!settings.ok) throw new Error(JSON.stringify(settings.error));
    host.config = settings.value.config;
    (restarts.get(name) ?? (() => startDaemon(ring, host)))();
    await runUntil(ring, ring.time.nowMs() + 5000, () => host.running !== null);
    const { running } = host;
    if (running === null) return;
    const idle = () => daemon.confirm({ fingerprint: 'none' });
    const daemon = reloading(settings.value, {
      running: {
        ...running,
        reload: (next, done) =>
          void during(new Promise((resolve) => running.reload(next, resolve))).then(done),
      },
      clock: clockOf(daemonScene(ring, host)),
      log: { write: () => undefined },
      onChange: () => undefined,
      defer: (afterMs, call) =>
        ring.time.after(afterMs, () => {
          if (host.running === running) due.push(() => (call(), idle()));
        }),
    });
    await idle();
    daemons.set(name, daemon);
  }

  async function stop(name: string) {
    // The history is written in the background, and a test must not depend on the speed of the disk.
    await daemons.get(name)?.written();
    daemons.delete(name);
    restarts.set(name, takeDown(ring, ring.hosts.get(name), { tornRate: 1, why: 'killed' }));
  }

  async function answer(name: string, route, { body }) {
    const [daemon, host] = [daemons.get(name), ring.hosts.get(name)];
    if (route.body !== undefined && !Check(route.body, body)) throw new Error('invalid request');
    if (oldRelease.includes(name) && body?.expected !== undefined)
      violations.push(`${name} of release 0.6.0 got a field that it rejects`);
    // A host that has never run a daemon has `geo host serve`.
    const served = restarts.has(name)
      ? undefined
      : configFiles({ path: pathOf(name), name: 'booth' }, null, () => null);
    const files = daemon?.files ?? served;
    if (files === undefined) return offline(name);
    if (route === routes.config) return answerOf(files.read());
    if (route === routes.pushConfig) return answerOf(await files.push(body.text, body.expected));
    if (route === routes.fingerprint) {
      const { history, ...older } = files.fingerprint();
      return ok(oldRelease.includes(name) ? older : { ...older, history });
    }
    if (daemon === undefined) return offline(name);
    return daemonAnswer(daemon, host, route, body);
  }

  async function daemonAnswer(daemon, host, route, body) {
    if (route === routes.reloadConfig) return answerOf(await daemon.reload(body));
    if (route === routes.confirmConfig) return answerOf(await daemon.confirm(body));
    if (route === routes.revertConfig) return answerOf(await daemon.revert(body));
    if (route === routes.reports) return ok(await during(reportsOf(host.running)));
    // The simulated members have no tokens.
    if (route === routes.security || route === routes.caller)
      return err({ kind: 'refused', problems: [problem('api-not-authorized', 'no token')] });
    if (route !== routes.ring) throw new Error(`no route ${route.url}`);
    const clock = clockOf(daemonScene(ring, host));
    return ok(ringDocument(host.running.member, { now: clock.now(), epochMs: clock.epochMs() }));
  }

  // Finding the own member searches all processes of the machine, which is slow.
  const heres = new Map();
  function hereAt(name: string) {
    const place = { configPath: pathOf(name), stateDir: stateOf(name), self: addressOf(name) };
    const key = name + fileOf(name);
    return heres.get(key) ?? heres.set(key, resolveHere(place)).get(key);
  }

  /** `onChange` gets each request that changes a member, with the function that delivers it. */
  function contextAt(name: string, onChange = (send) => send()): OperationContext {
    let last = Promise.resolve();
    const inTurn = (work) => (last = last.then(work));
    return {
      here: () => hereAt(name),
      knownHosts: undefined,
      ringOptions: '',
      requestTimeoutMs: 2000,
      inform: () => undefined,
      // The operator starts a new member when the command waits for it.
      waitFor: (what) => {
        const awaited = nameOf(what);
        if (awaited !== undefined && !first.includes(awaited) && !daemons.has(awaited))
          void inTurn(() => start(awaited));
      },
      clock: { nowMs: ring.time.nowMs, pause: (spanMs) => inTurn(() => pass(spanMs)) },
      isAnswering: async ({ address }) => daemons.has(nameOf(address.text)),
      reach: (address) => ({
        peer: async () => ok({ kind: 'local', socketPath: '' }),
        request: (route, input) => {
          const send = () => answer(nameOf(address), route, input);
          const isChange = route.method !== 'GET' && input.body.isTrial !== true;
          return inTurn(() => (isChange ? onChange(send, offline(nameOf(address))) : send()));
        },
      }),
    };
  }

  for (const name of NAMES) mkdirSync(stateOf(name), { recursive: true });
  for (const name of first) writeFileSync(pathOf(name), textOf(first));
  for (const name of first) await start(name);
  await pass(25_000);
  operators.act(grant('A'));
  await pass(3000);
  return {
    start,
    stop,
    pass,
    contextAt,
    fileOf,
    violations,
    runningAt,
    stops: () => stops,
    isUp: (name: string) => daemons.has(name),
    write: (name: string, text: string) => writeFileSync(pathOf(name), text),
    isActive: (name: string) => daemons.get(name).files.fingerprint().isActive,
    isChanging: (name: string) => ring.hosts.get(name).running.member.lists.isChanging,
    close: async () => {
      for (const name of [...daemons.keys()]) await stop(name);
      rmSync(folder, { recursive: true });
    },
  };
}
