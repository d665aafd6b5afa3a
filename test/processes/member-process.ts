/**
 * Our daemons as processes on loopback addresses: one temporary folder a ring, every member with a
 * state directory and a lock file of its own. Everything started here is ended by `close`.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '../../core/base/assert.ts';
import { parseAddress, memberIdOfAddress, type MemberId } from '../../core/base/address.ts';
import { readJournal } from '../../core/daemon/journal/journal-format.ts';
import { loadKey, type AuthKey } from '../../core/ring/wire/authentication.ts';
import { freePort } from '../support/free-port.ts';
import { distDirectory } from '../support/requirements.ts';
import {
  type Daemon,
  daemonArguments,
  type LogLine,
  printConfiguration,
  startDaemon,
  untilServing,
  writeKey,
} from '../support/ring-daemon.ts';
import { runCommand, type CommandOutcome } from '../support/run-command.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';

export interface MemberProcess extends Daemon {
  readonly address: string;
  readonly stateDir: string;
  readonly lockPath: string;
  /** The newest journal record of the ticket. */
  record(ticket?: string): Readonly<Record<string, unknown>>;
}

export interface RingOptions {
  readonly name: string;
  /** The network of the file: `127.0.41` gives members 127.0.41.1 (site), .2 (site), .3 (arbitrator). */
  readonly network: string;
  /** null: without authfile. */
  readonly key: string | null;
  /** Lines below `ticket = "t"`. */
  readonly ticket?: readonly string[];
  readonly sites?: number;
  readonly arbitrators?: number;
}

export interface StartOptions {
  readonly env?: Readonly<Record<string, string>>;
  /** After the usual arguments, so that these count. */
  readonly arguments?: readonly string[];
  /** Program and arguments in front of the daemon's; default: the daemon of the build. */
  readonly command?: readonly string[];
}

export interface Ring {
  readonly folder: string;
  readonly port: number;
  readonly key: AuthKey | null;
  readonly config: string;
  readonly addresses: readonly string[];
  addressOf(member: number): string;
  idOf(member: number): MemberId;
  stateDirOf(member: number): string;
  lockPathOf(member: number): string;
  /** The daemon that `start` has started last for the member. */
  member(member: number): MemberProcess;
  /** Runs `geo` with the ring's configuration and the member's state directory. */
  geo(member: number, ...words: readonly string[]): Promise<CommandOutcome>;
  /** The command line of a daemon, for members started in another way. */
  argumentsOf(member: number): readonly string[];
  /** Starts member 1, 2, 3 …, and waits until its lock file says that it runs. */
  start(member: number, options?: StartOptions): Promise<MemberProcess>;
  /** All of them, and waits until they vote. */
  startAll(): Promise<readonly MemberProcess[]>;
  /** Kills what still runs and removes the folder. */
  close(): Promise<void>;
}

export const TICKET = 't';

export const idOfAddress = (text: string): MemberId => {
  const address = parseAddress(text);
  assert(address !== null, `${text} is an address`);
  return memberIdOfAddress(address);
};

/** Writes the configuration of a ring; nothing is started yet. */
export async function makeRing(options: RingOptions): Promise<Ring> {
  const { network, sites = 2, arbitrators = 1 } = options;
  const folder = await makeTemporaryDirectory(options.name);
  const addresses = Array.from(
    { length: sites + arbitrators },
    (_, index) => `${network}.${String(index + 1)}`,
  );
  const port = await freePort(addresses);
  const config = join(folder.path, 'ring.conf');
  const text = printConfiguration({
    port,
    authfile: options.key === null ? null : writeKey(join(folder.path, 'authkey'), options.key),
    members: addresses.map((address, index) => [index < sites ? 'site' : 'arbitrator', address]),
    tickets: [
      `ticket = "${TICKET}"`,
      ...(options.ticket ?? ['expire = 6', 'timeout = 1', 'retries = 3']),
    ],
  });
  writeFileSync(config, text);
  const daemons: MemberProcess[] = [];
  const addressOf = (member: number): string => {
    const address = addresses[member - 1];
    assert(address !== undefined, `member ${String(member)} is configured`);
    return address;
  };
  const placeOf = (member: number) => placeIn(folder.path, addressOf(member));
  const argumentsOf = (member: number) => [
    ...daemonArguments({ ...placeOf(member), config }),
    '--cluster',
    'none',
  ];
  const start = async (member: number, more: StartOptions = {}): Promise<MemberProcess> => {
    const args = [...argumentsOf(member), ...(more.arguments ?? [])];
    const started = await startMember(addressOf(member), folder.path, args, more);
    daemons.push(started);
    await waitForStart(started);
    return started;
  };
  return {
    folder: folder.path,
    port,
    key: options.key === null ? null : keyOf(options.key),
    config,
    addresses,
    addressOf,
    idOf: (member) => idOfAddress(addressOf(member)),
    stateDirOf: (member) => placeOf(member).stateDir,
    lockPathOf: (member) => placeOf(member).lockPath,
    argumentsOf,
    member: (member) => {
      const found = daemons.findLast(({ address }) => address === addressOf(member));
      assert(found !== undefined, `member ${String(member)} was started`);
      return found;
    },
    geo: (member, ...words) => {
      const place = ['-c', config, '--state-dir', placeOf(member).stateDir];
      return runCommand(join(distDirectory, 'geo'), [...words, ...place], { timeoutMs: 60_000 });
    },
    start,
    startAll: async () => {
      const members = await Promise.all(addresses.map((_, index) => start(index + 1)));
      await Promise.all(members.map(hasMemory));
      return members;
    },
    close: async () => {
      await Promise.all(daemons.map((member) => member.kill()));
      await folder.remove();
    },
  };
}

const placeIn = (folder: string, address: string) => ({
  address,
  stateDir: join(folder, `state-${address}`),
  lockPath: join(folder, `lock-${address}.pid`),
});

/** Starts a daemon and does not wait for it to serve. */
export async function startMember(
  address: string,
  folder: string,
  args: readonly string[],
  { env = {}, command = [join(distDirectory, 'boothd')] }: Omit<StartOptions, 'arguments'> = {},
): Promise<MemberProcess> {
  const place = placeIn(folder, address);
  mkdirSync(folder, { recursive: true });
  const isGuarded = args.lastIndexOf('embedded') > args.lastIndexOf('none');
  const daemon = await startDaemon({
    name: address,
    command: [...command, ...args],
    env,
    ...(isGuarded ? { guardedLock: place.lockPath } : {}),
  });
  return { ...daemon, ...place, record: (ticket = TICKET) => newestRecord(place.stateDir, ticket) };
}

/** Waits until the lock file reports that this daemon has started. */
export function waitForStart(member: MemberProcess): Promise<void> {
  const mark = `booth_pid=${String(member.pid)} booth_state=started`;
  const isMarked = (): boolean => readFileSync(member.lockPath, 'utf8').includes(mark);
  return untilServing(member, isMarked, { timeoutMs: 60_000, everyMs: 20 });
}

/** Waits until a member without memory has heard from all others and may vote (R7). */
export const hasMemory = (member: MemberProcess): Promise<LogLine> =>
  member.waitForEvent('abstention-ended', { timeoutMs: 20_000, everyMs: 20 });

/** All that the journal has of a ticket, oldest first. */
export const recordsOf = (stateDir: string, ticket: string) =>
  readJournal(readFileSync(join(stateDir, 'journal'))).entries.filter(
    (entry) => entry['ticket'] === ticket,
  );

/** What the journal says of a ticket at this moment. */
export function newestRecord(stateDir: string, ticket: string): Readonly<Record<string, unknown>> {
  const found = recordsOf(stateDir, ticket).at(-1);
  assert(found !== undefined, `the journal in ${stateDir} knows ${ticket}`);
  return found;
}

/** A key of these characters. */
export function keyOf(text: string): AuthKey {
  const loaded = loadKey(new TextEncoder().encode(text));
  assert(loaded.ok, 'a usable key');
  return loaded.value;
}
