/** A ring of two sites and an arbitrator on this machine, of files that a release has left or that are written here. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../support/free-port.ts';
import {
  type Daemon,
  daemonArguments,
  isStarted,
  type LogLine,
  startDaemon,
  untilServing,
} from '../support/ring-daemon.ts';

/** Site, site, arbitrator; each has the folder of its number. */
export const members = [1, 2, 3] as const;
export type MemberNumber = (typeof members)[number];

export const addressOf = (member: MemberNumber): string => `127.0.213.${String(member)}`;

export interface Ports {
  /** Of the ring. */
  readonly ring: number;
  /** Of HTTPS. */
  readonly api: number;
  /** Where the webhook of the first site leads to. */
  readonly hook: number;
}

export interface Ring {
  readonly folder: string;
  readonly ports: Ports;
  /** Starts a member and waits until it serves. */
  readonly start: (member: MemberNumber) => Promise<void>;
  /** Kills the daemon and its guard. */
  readonly kill: (member: MemberNumber) => void;
  readonly log: (member: MemberNumber) => readonly LogLine[];
  /** Kills what still runs. */
  readonly close: () => void;
}

/** Free for UDP and TCP at all members. */
export async function freePorts(): Promise<Ports> {
  const addresses = members.map(addressOf);
  const ring = await freePort(addresses);
  const api = await freePort(addresses, [ring]);
  return { ring, api, hook: await freePort(addresses, [ring, api]) };
}

/** The daemons of `dist` for the members in `folder`; none runs yet. */
export function ringIn(folder: string, dist: string, ports: Ports): Ring {
  const running = new Map<MemberNumber, Daemon>();
  const pathOf = (member: MemberNumber, name: string): string => join(folder, String(member), name);
  const kill = (member: MemberNumber): void => void running.get(member)?.kill();
  return {
    folder,
    ports,
    start: async (member) => {
      const [config, lockPath] = [pathOf(member, 'ring.conf'), pathOf(member, 'lock')];
      const daemon = await startDaemon({
        name: `member ${String(member)}`,
        command: [join(dist, 'boothd'), ...daemonArguments({ config, lockPath })],
        cwd: join(folder, String(member)),
        logFile: pathOf(member, 'log'),
      });
      running.set(member, daemon);
      const isServing = (): boolean =>
        isStarted(lockPath) && existsSync(pathOf(member, 'state/api.sock'));
      await untilServing(daemon, isServing, { timeoutMs: 120_000, everyMs: 20 });
    },
    kill,
    log: (member) =>
      running
        .get(member)
        ?.log()
        .filter((line) => line.event !== undefined) ?? [],
    close: () => members.forEach(kill),
  };
}
