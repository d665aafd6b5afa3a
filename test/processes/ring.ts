// A ring of real daemons, with the files that an administrator would write. Members have numbers from 1, sites first. Each has
// its own folder with booth.conf, its local settings and its state. The demo uses this too, so it must not import Vitest.
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '../../core/base/assert.ts';
import type { TicketDocument } from '../../core/ring/report/ring-documents.ts';
import { guardsServing } from '../../site/guard/process.ts';
import { distDirectory } from '../support/machine.ts';
import { signalProcess } from '../support/process-tree.ts';
import {
  daemonArguments,
  printConfiguration,
  startDaemon,
  writeKey,
  type DaemonPlan,
} from '../support/ring-daemon.ts';
import { runCommand, type CommandOptions } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import { askHttp, localPlace, type Question } from './http-client.ts';
import {
  hasMemory,
  idOfAddress,
  keyOf,
  newestRecord,
  PATIENT,
  TICKET,
  waitForStart,
  type MemberProcess,
} from './member-process.ts';
import { onHosts, onLoopback, type Ground } from './ring-ground.ts';

export const KEY = 'a shared secret of the ring';

/** Most of the processor time of these tests goes into starting Node. Its cache of compiled code saves a fifth of that. */
const NODE_COMPILE_CACHE = join(distDirectory, '../node_modules/.cache/geobooth-compiled');

export interface RingPlan {
  /** The name of the configuration. The default is `ring`. */
  readonly name?: string;
  readonly sites?: number;
  readonly arbitrators?: number;
  /** The name of the first ticket. The default is `t`, which the functions that take none assume. */
  readonly ticketName?: string;
  /** The lines below `ticket = "t"`. */
  readonly ticket?: readonly string[];
  /** null: without authentication. */
  readonly key?: string | null;
  /** Each member has its own key file, under the same name. On hosts this is always so. */
  readonly hasOwnKeys?: boolean;
  /** The members with an embedded cluster. The others have none. */
  readonly embedded?: readonly number[];
  /** Members run on the hosts of a lab, whose network can have faults. This needs root. */
  readonly hasHosts?: boolean;
  /** Decides which packets between hosts are lost or delayed. */
  readonly seed?: number;
  /** `127.0.41` gives the addresses 127.0.41.1 and so on. The default is any free network. */
  readonly network?: string;
}

export interface StartOptions extends Pick<DaemonPlan, 'env' | 'logFile' | 'isDetached'> {
  /** They follow the usual arguments, and so override them. */
  readonly arguments?: readonly string[];
  /** Replaces the program `boothd`. */
  readonly command?: readonly string[];
}

export type Ring = Awaited<ReturnType<typeof makeRing>>;
type Files = ReturnType<typeof writeFiles>;

export const namesOf = ({ sites = 2, arbitrators = 1 }: RingPlan): readonly string[] => [
  ...Array.from({ length: sites }, (_, index) => `site${index + 1}`),
  ...Array.from({ length: arbitrators }, (_, index) => `arbitrator${index + 1}`),
];

/** Writes all files, and starts nothing. The caller must call `close`. */
export async function makeRing(plan: RingPlan = {}) {
  const ground = await (plan.hasHosts === true
    ? onHosts(namesOf(plan), plan.seed)
    : onLoopback(plan.name ?? 'ring', namesOf(plan), plan.network));
  const files = writeFiles(ground, plan);
  const daemons = daemonsOf(files, plan);
  const close = async (): Promise<void> => {
    await Promise.all(daemons.daemons.map((one) => one.kill()));
    // A guard outlives its daemon.
    for (const pid of files.members.map(files.stateDirOf).flatMap((one) => guardsServing(one)))
      signalProcess(pid, 'SIGKILL');
    await ground.remove();
  };
  return { ...files, ...daemons, ...commandsOf(files), ...questionsOf(files), close };
}

/** Resolves when all members vote. `prepare` may change their files before they start. */
export async function startRing(plan?: RingPlan, prepare?: (ring: Ring) => unknown): Promise<Ring> {
  const ring = await makeRing(plan);
  try {
    await prepare?.(ring);
    await ring.startAll();
    return ring;
  } catch (error) {
    await ring.close();
    throw error;
  }
}

function writeFiles({ folder, addresses, port, lab }: Ground, plan: RingPlan) {
  const { name = 'ring', key = KEY, sites = 2, embedded = [] } = plan;
  const { ticket = ['expire = 10', 'timeout = 1', 'retries = 3'] } = plan;
  const members = addresses.map((_, index) => index + 1);
  const nameOf = (member: number): string => namesOf(plan)[member - 1];
  const addressOf = (member: number): string => addresses[member - 1];
  const pathOf = (member: number, ...parts: string[]) => join(folder, nameOf(member), ...parts);
  const configOf = (member: number): string => pathOf(member, `${name}.conf`);
  const stateDirOf = (member: number): string => pathOf(member, 'state');
  const addLocal = (member: number, ...lines: readonly string[]): void =>
    appendFileSync(pathOf(member, `${name}.local.conf`), `${lines.join('\n')}\n`);
  const keys = keyFilesOf(plan, folder, pathOf);
  const text = printConfiguration({
    port,
    authfile: key === null ? null : keys.authfile,
    members: addresses.map((address, index) => [index < sites ? 'site' : 'arbitrator', address]),
    tickets: [`ticket = "${plan.ticketName ?? TICKET}"`, ...ticket],
  });
  for (const member of members) {
    if (key !== null) writeKey(keys.pathOf(member), key);
    writeFileSync(configOf(member), text);
    addLocal(member, `self = ${addressOf(member)}`, `state-dir = ${stateDirOf(member)}`);
    addLocal(member, `cluster = ${embedded.includes(member) ? 'embedded' : 'none'}`);
  }
  const setups = members.map(() => ({ programs: distDirectory, env: { NODE_COMPILE_CACHE } }));
  return {
    folder,
    addresses,
    port,
    lab,
    members,
    key: key === null ? null : keyOf(key),
    /** The booth.conf that all members begin with. */
    text,
    nameOf,
    addressOf,
    idOf: (member: number) => idOfAddress(addressOf(member)),
    pathOf,
    configOf,
    stateDirOf,
    keyPathOf: keys.pathOf,
    /** Appends lines to the member's local settings. */
    addLocal,
    editConfig: (edit: (text: string) => string, which: readonly number[] = members): void => {
      for (const path of which.map(configOf)) writeFileSync(path, edit(readFileSync(path, 'utf8')));
    },
    /** The folder of the member's programs and their environment. A change applies to what is started afterwards. */
    setupOf: (member: number): { programs: string; env: Record<string, string> } =>
      setups[member - 1],
  };
}

/** booth.conf has the same text everywhere. On loopback, programs run in the folder of their member. */
function keyFilesOf(plan: RingPlan, folder: string, at: (member: number, path: string) => string) {
  const own = (path: string) => (member: number) => at(member, path);
  if (plan.hasHosts === true)
    return { authfile: '/etc/booth/ring.key', pathOf: own('etc-booth/ring.key') };
  if (plan.hasOwnKeys === true) return { authfile: 'ring.key', pathOf: own('ring.key') };
  return { authfile: join(folder, 'key'), pathOf: (_member: number) => join(folder, 'key') };
}

function daemonsOf(files: Files, { embedded = [] }: RingPlan) {
  const daemons: MemberProcess[] = [];
  const argumentsOf = (member: number): readonly string[] => [
    ...daemonArguments({
      config: files.configOf(member),
      address: files.addressOf(member),
      stateDir: files.stateDirOf(member),
      lockPath: files.pathOf(member, 'lock.pid'),
    }),
    '--cluster',
    embedded.includes(member) ? 'embedded' : 'none',
  ];
  const launch = async (member: number, options: StartOptions = {}): Promise<MemberProcess> => {
    const { programs, env } = files.setupOf(member);
    const args = [...argumentsOf(member), ...(options.arguments ?? [])];
    const valueOf = (option: string): string => args[args.lastIndexOf(option) + 1];
    const [name, lockPath, stateDir] = [
      files.nameOf(member),
      valueOf('-l'),
      valueOf('--state-dir'),
    ];
    const daemon = await startDaemon({
      ...options,
      name,
      command: [...(options.command ?? [join(programs, 'boothd')]), ...args],
      env: { ...env, ...options.env },
      cwd: files.pathOf(member),
      host: files.lab?.host(name),
      guardedLock: valueOf('--cluster') === 'embedded' ? lockPath : undefined,
    });
    const record = (ticket = TICKET) => newestRecord(stateDir, ticket);
    daemons.push({ ...daemon, address: files.addressOf(member), stateDir, lockPath, record });
    return daemons[daemons.length - 1];
  };
  const start = async (member: number, options?: StartOptions): Promise<MemberProcess> => {
    const launched = await launch(member, options);
    await waitForStart(launched);
    return launched;
  };
  return {
    /** All that were ever started. */
    daemons: daemons as readonly MemberProcess[],
    /** The daemon that was started last for the member. */
    member: (member: number): MemberProcess => {
      const found = daemons.findLast(({ name }) => name === files.nameOf(member));
      assert(found !== undefined, `member ${member} was started`);
      return found;
    },
    argumentsOf,
    /** Does not wait until the daemon serves. */
    launch,
    start,
    /** Starts members without a journal, and waits until they vote. */
    startAll: async (which: readonly number[] = files.members): Promise<MemberProcess[]> => {
      const started = await Promise.all(which.map((member) => start(member)));
      await Promise.all(started.map(hasMemory));
      return started;
    },
  };
}

/** Runs programs as an operator at a member does. Each of `words` may hold several arguments, separated by spaces. */
function commandsOf(files: Files) {
  const run = (member: number, words: readonly string[], options: CommandOptions = {}) => {
    const [name, ...args] = words.flatMap((line) => line.split(' '));
    const { programs, env } = files.setupOf(member);
    const all = { timeoutMs: 120_000, ...options, env: { ...env, ...options.env } };
    const [program, host] = [join(programs, name), files.lab?.host(files.nameOf(member))];
    if (host !== undefined) return host.exec(program, args, all);
    return runCommand(program, args, { ...all, cwd: files.pathOf(member) });
  };
  const geo = (member: number, ...words: readonly string[]) =>
    run(member, ['geo', ...words, '-c', files.configOf(member)]);
  /** Returns the standard output of `geo`, and throws unless it succeeds. */
  const say = async (member: number, ...words: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await geo(member, ...words);
    if (code === 0) return stdout;
    throw new Error(`${files.nameOf(member)}: geo ${words.join(' ')}: ${stdout}${stderr}`);
  };
  const knownHostsOf = (member: number) => `--known-hosts ${files.pathOf(member, 'known-hosts')}`;
  return {
    run,
    geo,
    say,
    /** Repeats a command until it prints the text, in which lines are joined. Prefer `until`, which starts no program. */
    untilSaid: (member: number, line: string, expected: RegExp): Promise<string> =>
      waitUntil(
        `geo ${line} to say ${String(expected)}`,
        async () => {
          const { stdout, stderr } = await geo(member, line);
          if (expected.test(`${stdout}${stderr}`.replaceAll(/\s+/g, ' '))) return stdout + stderr;
          throw new Error(stdout + stderr);
        },
        { ...PATIENT, everyMs: 1500 },
      ),
    booth: (member: number, line: string, options?: CommandOptions) =>
      run(
        member,
        ['booth', line, '-c', files.configOf(member), '-s', files.addressOf(member)],
        options,
      ),
    /** The option that `trust` uses. */
    knownHostsOf,
    /** Lets `member` administer the others over HTTPS. */
    trust: async (member: number, others: readonly number[]): Promise<void> => {
      for (const other of others) {
        const input = await say(other, 'token create --right read,administer');
        const words = ['geo host auth', files.addressOf(other), knownHostsOf(member)];
        const { code, stderr } = await run(member, words, { input });
        assert(code === 0, stderr);
      }
    },
  };
}

/** Asks a member over its local socket. The first request costs as much as a command, and further ones almost nothing. */
function questionsOf(files: Files) {
  const http = (member: number, question: Question) =>
    askHttp(localPlace(files.stateDirOf(member)), question);
  const get = async <T>(member: number, path: string): Promise<T> => {
    const { status, body, text } = await http(member, { path });
    if (status !== 200) throw new Error(`${files.nameOf(member)}: ${path}: ${status} ${text}`);
    return body as T;
  };
  const until = <T>(member: number, path: string, isSo: (document: T) => unknown): Promise<T> =>
    waitUntil(
      `${path} at ${files.nameOf(member)} to meet ${String(isSo)}`,
      async () => {
        const document = await get<T>(member, path);
        if (isSo(document)) return document;
        throw new Error(JSON.stringify(document));
      },
      { ...PATIENT, everyMs: 200 },
    );
  return {
    http,
    get,
    until,
    ticketAt: (member: number, ticket = TICKET) =>
      get<TicketDocument>(member, `/tickets/${ticket}`),
    /** Waits until these members show the site as the holder. null: they show none. */
    untilLeader: async (site: number | null, at: readonly number[] = files.members) => {
      const address = site === null ? null : files.addressOf(site);
      for (const member of at)
        await until<TicketDocument>(
          member,
          `/tickets/${TICKET}`,
          ({ leader }) => leader === address,
        );
    },
  };
}
