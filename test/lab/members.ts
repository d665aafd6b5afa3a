// Runs members of a ring and their clients, either Debian's booth or geobooth.
import { join } from 'node:path';
import { distDirectory } from '../support/machine.ts';
import { type Daemon, startDaemon, untilServing } from '../support/ring-daemon.ts';
import type { CommandOptions, CommandOutcome } from '../support/run-command.ts';
import type { Host } from './host.ts';

/** `c`: Debian's booth; `geobooth`: the programs of this repository, built. */
export type ProgramKind = 'c' | 'geobooth';

/** The client programs that both kinds have. */
export type ClientProgram = 'booth' | 'geostore';

/** A running daemon. */
export interface Member {
  readonly kind: ProgramKind;
  readonly host: Host;
  readonly process: Daemon;
  /** All it logged so far. */
  log(): string;
}

/** Which daemon to start, where and with which configuration file. */
export interface MemberPlan {
  readonly kind: ProgramKind;
  readonly host: Host;
  readonly configuration: string;
  readonly role: 'site' | 'arbitrator';
  /** Further arguments. */
  readonly more?: readonly string[];
}

/** Absolute path of a program of the given kind. */
export const programPath = (kind: ProgramKind, program: 'boothd' | ClientProgram): string =>
  join(kind === 'c' ? '/usr/sbin' : distDirectory, program);

/** Links our programs on a host that has Debian's booth. They come first on the PATH, or replace booth's in /usr/sbin. */
export const installGeobooth = (host: Host, folder = '/usr/local/sbin'): Promise<string> =>
  host.say(
    `ln -sf ${distDirectory}/{geo,boothd,booth,geostore,booth-keygen,geobooth-arbitrator} ${folder}`,
  );

/** Where a geobooth member of this host keeps its state. */
export const stateDirectoryOf = (host: Host): string => join(host.folder, 'state');

/** The program and its arguments. */
export const daemonLine = ({
  kind,
  host,
  configuration,
  role,
  more = [],
}: MemberPlan): readonly [string, ...string[]] => {
  const common = [programPath(kind, 'boothd'), 'daemon', '-S', '-c', configuration] as const;
  if (kind === 'c') return common;
  // At a site geobooth drives Pacemaker through the same crm_ticket that C booth calls.
  const cluster = role === 'site' ? 'pacemaker' : 'none';
  return [...common, '--cluster', cluster, '--state-dir', stateDirectoryOf(host), ...more];
};

/** Starts a daemon in the foreground of its host; does not wait until it serves. */
export const startMember = async (plan: MemberPlan): Promise<Member> => {
  const { kind, host } = plan;
  const name = `the member at ${host.name}`;
  const process = await startDaemon({ name, host, command: daemonLine(plan) });
  return { kind, host, process, log: () => process.output() };
};

/** Runs `booth` or `geostore` of a kind at a host. `args` without the program's name. */
export const runClient = (
  kind: ProgramKind,
  host: Host,
  [program, ...args]: readonly [ClientProgram, ...string[]],
  options: CommandOptions = {},
): Promise<CommandOutcome> => host.exec(programPath(kind, program), args, options);

/** Waits until the member answers `booth list` of its own kind; fails at once, with its log, when it has ended. */
export const waitUntilServing = ({ host, kind, process }: Member): Promise<void> =>
  untilServing(
    process,
    async () => (await runClient(kind, host, ['booth', 'list', '-s', host.address])).code === 0,
    { timeoutMs: 90_000, everyMs: 250 },
  );

/** A line of `booth list`. `leader` is an address, `none` (revoked) or `NONE` (unknown). */
export interface ListedTicket {
  readonly ticket: string;
  readonly leader: string;
  /** As printed, local time of the server; null when there is no leader. */
  readonly expires: string | null;
}

const listLine =
  /^ticket: (\S+), leader: ([^,\s]+)(?:, expires: ([^(\n]*?))?(?: \(.*\))?(?: \[manual mode\])?$/;

/** Reads the text of `booth list`; a line that does not have booth's form throws. */
export const readList = (text: string): readonly ListedTicket[] =>
  text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => {
      const [, ticket, leader, expires = null] = listLine.exec(line) ?? [];
      if (ticket === undefined || leader === undefined) {
        throw new Error(`not a line of booth list: "${line}"`);
      }
      return { ticket, leader, expires };
    });
