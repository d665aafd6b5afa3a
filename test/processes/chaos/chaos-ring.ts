// A ring of our daemons on the hosts of a lab, and everything that can be done to it. What is done and what is seen
// of it is kept as evidence.
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Host } from '../../lab/host.ts';
import { createLab, type Lab } from '../../lab/lab.ts';
import { runClient, stateDirectoryOf } from '../../lab/members.ts';
import { withClusterShim } from '../../lab/plain-host.ts';
import { distDirectory, findFaketime } from '../../support/machine.ts';
import {
  type Daemon,
  daemonArguments,
  printConfiguration,
  startDaemon,
  writeKey,
} from '../../support/ring-daemon.ts';
import type { CommandOutcome } from '../../support/run-command.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { readLedger, type Evidence, type LifeEvent, type OperatorRequest } from './evidence.ts';
import { watchStoredTicket, type StoredTicketWatch } from './stored-ticket-watch.ts';
import { installLedgerSite } from './site-cib.ts';

export const TICKET = 'ticket-a';
const KEY = 'a secret that all members share';

/** The resources of each site, in the order in which they start. */
export const RESOURCES = ['first', 'second'] as const;

/** How long each resource of a site takes to stop, and how long it may take. */
export interface StopPlan {
  readonly takesMs: number;
  readonly timeoutMs: number;
}

/** What a ring is made of. */
export interface RingPlan {
  readonly seed: number;
  readonly siteCount: number;
  readonly arbitratorCount: number;
  readonly expireMs: number;
  readonly timeoutMs: number;
  /** Default: half of the lease. */
  readonly renewalMs?: number;
  /** null: not set. */
  readonly acquireAfterMs: number | null;
  /** One for each site. */
  readonly stops: readonly StopPlan[];
  /** The text of a `before-acquire-handler`. It is in /etc/booth, of which each host has its own. */
  readonly handler?: string;
  /** The folder of the programs that the members begin with; default: this build. */
  readonly dist?: string;
  readonly hasKey: boolean;
  /** Daemons run under libfaketime, so that their wall clock can be stepped. */
  readonly hasSteppedClocks: boolean;
}

/** A member as a process that comes and goes. */
export interface ChaosMember {
  readonly name: string;
  readonly role: 'site' | 'arbitrator';
  readonly host: Host;
  readonly life: readonly LifeEvent[];
  /** Output of all its daemons so far. */
  log(): string;
  isRunning(): boolean;
  isStopped(): boolean;
  /** Starts the daemon; nothing when it runs. With `dist` the member uses the programs in that folder from now on. */
  start(dist?: string): Promise<void>;
  /** Resolves when the newest daemon serves or has ended. */
  untilServing(): Promise<void>;
  /** SIGTERM to the daemon, as from a service manager. Resolves when it has ended. */
  endDaemon(): Promise<void>;
  /** Runs the member's own `geo` on its host, with the options that name its ring and its state. */
  geo(...words: readonly string[]): Promise<CommandOutcome>;
  /** Whether the stops of the site's resources fail from now on. */
  setStopsFailing(isFailing: boolean): Promise<void>;
  /** SIGKILL to the daemon alone: its guard and its agents live on. */
  killDaemon(): Promise<void>;
  stop(): void;
  resume(): void;
  /** Sets the daemon's wall clock so far off the machine's. */
  setClockOffset(offsetSecs: number): Promise<void>;
}

export interface AskOptions {
  readonly limitMs?: number;
  readonly isForced?: boolean;
}

export interface ChaosRing {
  readonly plan: RingPlan;
  readonly lab: Lab;
  readonly members: readonly ChaosMember[];
  readonly sites: readonly ChaosMember[];
  member(name: string): ChaosMember;
  /** Runs the client until it ends or the limit passes; what came of it is evidence. */
  ask(verb: 'grant' | 'revoke', site: string, options?: AskOptions): Promise<OperatorRequest>;
  /** The leader in the eyes of a member: an address, `none`, `NONE`; null when it does not answer. */
  leaderAt(member: ChaosMember): Promise<string | null>;
  /** Without outages: only the caller knows what it has done to the network. */
  evidence(): Promise<Evidence>;
  dispose(): Promise<void>;
}

/** Makes the hosts and starts all daemons; resolves when each serves. */
export const startChaosRing = async (plan: RingPlan): Promise<ChaosRing> => {
  const names = namesOf(plan);
  const lab = await createLab({
    boot: withClusterShim,
    seed: plan.seed,
    // Only packets between networks can be lost or delayed.
    hosts: names.map((name, index) => ({ name, address: `10.79.${String(index + 1)}.1` })),
  });
  let watch: StoredTicketWatch | null = null;
  const dispose = async (): Promise<void> => {
    try {
      await watch?.stop();
    } finally {
      await lab.dispose();
    }
  };
  try {
    const members = await Promise.all(lab.hosts.map((host) => makeMember(host, plan, lab.hosts)));
    const sites = members.filter(({ role }) => role === 'site');
    const files = sites.map(({ host }) => join(stateDirectoryOf(host), 'cib.xml'));
    watch = await watchStoredTicket(files, TICKET);
    await Promise.all(members.map((one) => one.start()));
    const ring = makeRing({ plan, lab, members, watch, dispose });
    for (const one of members) {
      await one.untilServing();
      if (!one.isRunning()) throw new Error(`${one.name} did not start: ${one.log()}`);
    }
    return ring;
  } catch (error) {
    await dispose();
    throw error;
  }
};

interface Parts {
  readonly plan: RingPlan;
  readonly lab: Lab;
  readonly members: readonly ChaosMember[];
  readonly watch: StoredTicketWatch;
  readonly dispose: () => Promise<void>;
}

const makeRing = ({ plan, lab, members, watch, dispose }: Parts): ChaosRing => {
  const requests: OperatorRequest[] = [];
  const sites = members.filter(({ role }) => role === 'site');
  const member = (name: string): ChaosMember => {
    const found = members.find((one) => one.name === name);
    if (found === undefined) throw new Error(`the ring has no member "${name}"`);
    return found;
  };
  return {
    plan,
    lab,
    members,
    sites,
    member,
    ask: async (verb, site, options = {}) => {
      const asked = await askOperator(member(site), verb, options);
      requests.push(asked);
      return asked;
    },
    leaderAt,
    evidence: async () => ({
      timings: plan,
      outages: [],
      longestStopMs: Object.fromEntries(
        sites.map(({ name }) => [name, RESOURCES.length * stopOf(plan, name).timeoutMs]),
      ),
      requests: requests.toSorted((a, b) => a.beganAtMs - b.beganAtMs),
      sites: await Promise.all(
        sites.map(async ({ name, host, life }, index) => ({
          site: name,
          life: [...life],
          stored: [...watch.statesOf(index)],
          ledger: readLedger(await readFile(ledgerOf(host), 'utf8').catch(() => '')),
        })),
      ),
    }),
    dispose,
  };
};

const leaderAt = async ({ host }: ChaosMember): Promise<string | null> => {
  const args = ['booth', 'list', '-c', configurationOf(host), '-s', host.address] as const;
  const { stdout } = await runClient('geobooth', host, args, { timeoutMs: 15_000 }).catch(() => ({
    stdout: '',
  }));
  return new RegExp(`ticket: ${TICKET}, leader: ([^,\\s]+)`).exec(stdout)?.[1] ?? null;
};

const askOperator = async (
  { host, name }: ChaosMember,
  verb: 'grant' | 'revoke',
  { limitMs = 60_000, isForced = false }: AskOptions,
): Promise<OperatorRequest> => {
  const beganAtMs = Date.now();
  const flags = verb === 'revoke' ? ['-w'] : ['-C', ...(isForced ? ['-F'] : [])];
  const words = ['-c', configurationOf(host), '-s', host.address, '--output-format', 'json'];
  const { code, stdout, stderr } = await runClient(
    'geobooth',
    host,
    ['booth', verb, ...flags, ...words, TICKET],
    { timeoutMs: limitMs },
  ).catch((error: unknown) => ({ code: null, stdout: '', stderr: String(error).slice(0, 80) }));
  if (stderr.includes('[usage]')) throw new Error(`booth ${verb} refused its arguments: ${stderr}`);
  const said = /"outcome": *"([^"]*)"/.exec(stdout)?.[1] ?? '';
  const isOpen =
    /outcome of the \w+ is unknown/.test(stdout + stderr) || (code !== 0 && code !== 1);
  // That nobody held it is the answer of one member, which may know less than the ring.
  const isDone = code === 0 && said === 'succeeded';
  return {
    verb,
    isForced,
    site: name,
    beganAtMs,
    endedAtMs: Date.now(),
    outcome: isDone ? 'done' : isOpen ? 'unknown' : 'refused',
    text: `${said} ${stderr.trim()}`,
  };
};

const namesOf = ({ siteCount, arbitratorCount }: RingPlan): readonly string[] => [
  ...Array.from({ length: siteCount }, (_, index) => `site${String(index + 1)}`),
  ...Array.from({ length: arbitratorCount }, (_, index) => `arbitrator${String(index + 1)}`),
];

const roleOf = (name: string): 'site' | 'arbitrator' =>
  name.startsWith('site') ? 'site' : 'arbitrator';

const stopOf = (plan: RingPlan, site: string): StopPlan => {
  const stop = plan.stops[namesOf(plan).indexOf(site)];
  if (stop === undefined) throw new Error(`the plan has no stop times for ${site}`);
  return stop;
};

const ticketLines = (plan: RingPlan): readonly string[] => [
  `ticket = "${TICKET}"`,
  `  expire = ${String(plan.expireMs)}ms`,
  `  timeout = ${String(plan.timeoutMs)}ms`,
  '  retries = 3',
  ...(plan.renewalMs === undefined ? [] : [`  renewal-freq = ${String(plan.renewalMs)}ms`]),
  ...(plan.acquireAfterMs === null ? [] : [`  acquire-after = ${String(plan.acquireAfterMs)}ms`]),
  ...(plan.handler === undefined ? [] : ['  before-acquire-handler = /etc/booth/handler']),
];

const configurationOf = (host: Host): string => join(host.folder, 'ring.conf');
const ledgerOf = (host: Host): string => join(host.folder, 'ledger');
const clockFileOf = (host: Host): string => join(host.folder, 'clock');
const ocfRootOf = (host: Host): string => join(host.folder, 'ocf');

/** Writes all files of a member. */
const prepareHost = async (host: Host, plan: RingPlan, hosts: readonly Host[]): Promise<void> => {
  const key = writeKey(join(host.folder, 'ring.key'), KEY);
  const text = printConfiguration({
    authfile: plan.hasKey ? key : null,
    members: hosts.map(({ name, address }) => [roleOf(name), address]),
    tickets: ticketLines(plan),
  });
  await writeFile(configurationOf(host), text);
  await writeFile(clockFileOf(host), '+0s\n');
  if (plan.handler !== undefined) await host.writeConfiguration('handler', plan.handler, 0o755);
  if (roleOf(host.name) === 'arbitrator') return mkdir(stateDirectoryOf(host), { mode: 0o700 });
  const site = {
    node: host.name,
    ticket: TICKET,
    resources: RESOURCES,
    folder: host.folder,
    ledger: ledgerOf(host),
    stopMs: stopOf(plan, host.name).takesMs,
    stopTimeoutMs: stopOf(plan, host.name).timeoutMs,
  };
  installLedgerSite(site, stateDirectoryOf(host));
};

const environmentOf = (host: Host, plan: RingPlan): Readonly<Record<string, string>> => ({
  OCF_ROOT: ocfRootOf(host),
  ...(plan.hasSteppedClocks
    ? {
        LD_PRELOAD: findFaketime() ?? '',
        FAKETIME_TIMESTAMP_FILE: clockFileOf(host),
        FAKETIME_NO_CACHE: '1',
        FAKETIME_DONT_FAKE_MONOTONIC: '1',
        DONT_FAKE_MONOTONIC: '1',
        NO_FAKE_STAT: '1',
      }
    : {}),
});

const startOn = (host: Host, plan: RingPlan, dist: string): Promise<Daemon> => {
  const { name, address } = host;
  const lockPath = join(host.folder, 'lock');
  const place = {
    config: configurationOf(host),
    address,
    stateDir: stateDirectoryOf(host),
    lockPath,
  };
  const command = [join(dist, 'boothd'), ...daemonArguments(place)];
  return startDaemon({
    name,
    host,
    command,
    env: environmentOf(host, plan),
    guardedLock: lockPath,
  });
};

const makeMember = async (
  host: Host,
  plan: RingPlan,
  hosts: readonly Host[],
): Promise<ChaosMember> => {
  await prepareHost(host, plan, hosts);
  const life: LifeEvent[] = [];
  const daemons: Daemon[] = [];
  let isStopped = false;
  let launched = Promise.resolve();
  let programs = plan.dist ?? distDirectory;
  const note = (kind: LifeEvent['kind']): void => void life.push({ atMs: Date.now(), kind });
  const running = (): Daemon | undefined => {
    const last = daemons.at(-1);
    return last?.end() === undefined ? last : undefined;
  };
  const end = async (signal: 'SIGKILL' | 'SIGTERM'): Promise<void> => {
    const daemon = running();
    if (daemon === undefined) return;
    daemon.signal(signal);
    note('killed');
    isStopped = false;
    await daemon.ended;
  };
  const launch = async (dist = programs): Promise<void> => {
    if (running() !== undefined) return;
    programs = dist;
    note('run');
    daemons.push(await startOn(host, plan, programs));
  };
  return {
    name: host.name,
    role: roleOf(host.name),
    host,
    life,
    log: () => daemons.map((one) => one.output()).join('--- started again ---\n'),
    isRunning: () => running() !== undefined,
    isStopped: () => isStopped,
    // One at a time: with two daemons, one could get the SIGSTOP and the other the SIGCONT.
    start: (dist) => (launched = launched.then(() => launch(dist))),
    untilServing: async () => {
      const isOver = (): boolean => running()?.output().includes('"event":"started"') ?? true;
      await waitUntil(`${host.name} to serve`, isOver, { timeoutMs: 60_000 });
    },
    killDaemon: () => end('SIGKILL'),
    endDaemon: () => end('SIGTERM'),
    geo: (...words) => {
      const place = ['-c', configurationOf(host), '--state-dir', stateDirectoryOf(host)];
      const options = { timeoutMs: 90_000, env: { OCF_ROOT: ocfRootOf(host) } };
      return host.exec(join(programs, 'geo'), [...words, ...place], options);
    },
    setStopsFailing: async (isFailing) => {
      for (const resource of RESOURCES) {
        const mark = join(host.folder, `${resource}.state.stuck`);
        await (isFailing ? writeFile(mark, '') : rm(mark));
      }
    },
    stop: () => {
      if (isStopped || running()?.signal('SIGSTOP') !== true) return;
      note('stopped');
      isStopped = true;
    },
    resume: () => {
      if (!isStopped) return;
      note('run');
      isStopped = false;
      running()?.signal('SIGCONT');
    },
    setClockOffset: async (offsetSecs) => {
      const sign = offsetSecs < 0 ? '-' : '+';
      await writeFile(clockFileOf(host), `${sign}${String(Math.abs(offsetSecs))}s\n`);
    },
  };
};
