// The catalogue of faults. A fault strikes the hosts that have a certain role at that moment, and returns its repair.
// A repair fixes only what the fault broke, and never helps geobooth. The benchmark uses this too, so it does not import vitest.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Disk } from './host-disks.ts';
import type { Lab } from './lab.ts';
import type { Repair } from './network.ts';
import type { Ledger } from './writes.ts';

/** A service under a ticket, as it is just before a fault. A suite may add what its own faults need. */
export interface Stage {
  readonly lab: Lab;
  readonly ledger: Ledger;
  readonly ticket: string;
  readonly sites: readonly string[];
  /** The hosts of the other votes: arbitrators, or the store of a witness. */
  readonly arbitrators: readonly string[];
  readonly holder: string;
}

export type Role<S extends Stage = Stage> = (stage: S) => readonly string[];

export const holder: Role = (stage) => [stage.holder];
export const sites: Role = (stage) => stage.sites;
export const arbitrators: Role = (stage) => stage.arbitrators;
export const members: Role = (stage) => [...stage.sites, ...stage.arbitrators];
export const except =
  <S extends Stage>(all: Role<S>, some: Role<S>): Role<S> =>
  (stage) =>
    all(stage).filter((one) => !some(stage).includes(one));
export const standbys: Role = except(sites, holder);
/** The first and the last standby are the same in a ring of two sites. */
export const standby: Role = (stage) => standbys(stage).slice(0, 1);
export const lastStandby: Role = (stage) => standbys(stage).slice(-1);

export type Fault<S extends Stage = Stage> = (stage: S) => Promise<Repair>;
/** A fault, or an action or a check that leaves nothing to repair. Only a fault returns a function. */
export type Step<S extends Stage = Stage> = (stage: S) => Promise<unknown>;

/** Takes the steps in turn. The repair ends their faults in the opposite order. */
export const inTurn =
  <S extends Stage>(...steps: readonly Step<S>[]): Fault<S> =>
  async (stage) => {
    const repairs: Repair[] = [];
    for (const step of steps) {
      const result = await step(stage);
      if (typeof result === 'function') repairs.unshift(result as Repair);
    }
    return async () => {
      for (const repair of repairs) await repair();
    };
  };

/** Takes the steps in turn, and repairs their faults before the next step. */
export const repaired =
  <S extends Stage>(...steps: readonly Step<S>[]): Step<S> =>
  async (stage) =>
    (await inTurn(...steps)(stage))();

/** Repairs the fault after that time, which counts from the moment at which it begins to strike. */
export const lasting =
  <S extends Stage>(ms: number, fault: Fault<S>): Step<S> =>
  async (stage) => {
    const [repair] = await Promise.all([fault(stage), sleep(ms)]);
    await repair();
  };

const atEach =
  <S extends Stage>(who: Role<S>, strike: (lab: Lab, host: string) => Promise<Repair>): Fault<S> =>
  async (stage) => {
    const repairs = await Promise.all(who(stage).map((host) => strike(stage.lab, host)));
    return async () => void (await Promise.all(repairs.map((repair) => repair())));
  };

export const powerCut = <S extends Stage>(who: Role<S>): Fault<S> =>
  atEach(who, async (lab, host) => {
    await lab.cutPower(host);
    return () => lab.restorePower(host);
  });

export const frozenDisk = <S extends Stage>(who: Role<S>, disk: Disk): Fault<S> =>
  atEach(who, (lab, host) => lab.freeze(host, disk));

/** A fault that one line of the shell causes, and another one repairs. */
export const byCommand = <S extends Stage>(who: Role<S>, line: string, repair?: string): Fault<S> =>
  atEach(who, async (lab, host) => {
    await lab.say(host, line);
    return async () => void (repair !== undefined && (await lab.say(host, repair)));
  });

export const stoppedDaemon = <S extends Stage>(who: Role<S>): Fault<S> =>
  byCommand(who, 'geo booth stop', 'geo booth start');

/** The repair does what systemd would do at once. */
export const killedDaemon = <S extends Stage>(who: Role<S>): Fault<S> =>
  byCommand(who, 'eval "$(booth status)" && kill -9 "$booth_pid"', 'geo booth start');

/** Clients still reach both sides. `match` is an expression of nftables that narrows the cut. */
export const cut =
  <S extends Stage>(one: Role<S>, other: Role<S>, match?: string): Fault<S> =>
  (stage) =>
    stage.lab.network.cut(one(stage), other(stage), match);

/** From all other members. */
export const cutOff = <S extends Stage>(who: Role<S>): Fault<S> => cut(who, except(members, who));

export const cutOneWay =
  <S extends Stage>(from: Role<S>, to: Role<S>, match?: string): Fault<S> =>
  (stage) =>
    stage.lab.network.cutOneWay(from(stage), to(stage), match);

/** Nothing that the TCP port of `server` sends reaches `client`. */
export const cutPort = <S extends Stage>(server: Role<S>, port: number, client: Role<S>) =>
  cutOneWay(server, client, `tcp sport ${String(port)}`);

/** Of the packets among these hosts. It leaves the delays of `network.disturb` in force. */
export const packetLoss = <S extends Stage>(among: Role<S>, percent: number): Fault<S> =>
  cutOneWay(among, among, `numgen random mod 100 < ${String(percent)}`);

export const limitedRate =
  <S extends Stage>(one: Role<S>, other: Role<S>, bitsPerSecond: number): Fault<S> =>
  (stage) =>
    stage.lab.network.limitRate(one(stage), other(stage), bitsPerSecond);

/** `geo move` to the first host of `to`, typed at the first host of `typedAt`. */
export const move =
  <S extends Stage>(to: Role<S> = standby, typedAt: Role<S> = holder): Step<S> =>
  (stage) =>
    stage.lab.say(typedAt(stage)[0], `geo move ${stage.ticket} ${to(stage)[0]}`);

/** Waits for a commit that begins from now on at one of these hosts. */
export const commitAt =
  <S extends Stage>(who: Role<S>): Step<S> =>
  (stage) =>
    stage.ledger.nextCommit(who(stage).map((name) => stage.lab.host(name).address));
