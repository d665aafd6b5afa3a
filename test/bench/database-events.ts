// What happens to a database in the part `postgres`.
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { otherThan, type Site } from '../interop/postgres/database-hosts.ts';
import * as faults from '../lab/faults.ts';
import { holder, inTurn, lasting, members, type Stage, type Step } from '../lab/faults.ts';
import type { Manager } from './database-managers.ts';

export interface Contender extends Manager {
  readonly name: string;
  primary: Site;
}

export interface Run extends Stage {
  readonly at: Contender;
  /** Counts the repetitions of the event. */
  readonly run: number;
}

export interface Event {
  readonly what: string;
  /** A fault is repaired once the client commits again. A move returns the new primary. */
  readonly strike: Step<Run>;
}

export const move: Event = {
  what: 'planned move',
  strike: ({ at }) => at.move(at.primary).then(() => otherThan(at.primary)),
};

export const powerCut: Event = {
  what: 'power cut',
  strike: inTurn<Run>(
    (stage) => Promise.resolve(() => stage.at.afterBoot(stage.holder as Site)),
    faults.powerCut(holder),
  ),
};

export const cutOff: Event = { what: 'holder cut off', strike: faults.cutOff(holder) };

export const cutOffFor = (seconds: number): Event => ({
  what: `holder cut off for ${String(seconds)} s`,
  strike: lasting(1000 * seconds, faults.cutOff(holder)),
});

/** The time counts only once the fault is in force. */
const forEightSeconds = (fault: Step): Step => faults.repaired(fault, () => sleep(8000));

export const allLinksDown: Event = {
  what: 'all links down for 8 s',
  strike: forEightSeconds(faults.cut(members, members)),
};

/** That disk also has the configuration and the logs. */
export const stalledJournals: Event = {
  what: 'disks of all journals stalled for 8 s',
  strike: forEightSeconds(faults.frozenDisk(members, 'system')),
};

/** Each member in turn, and then all at once. The daemons stay away for longer than the short lease, as in a slow upgrade. */
export const restart: Event = {
  what: 'restart of daemons',
  strike: faults.byCommand<Run>(
    (stage) => members(stage).filter((_, index) => [index, 3].includes(stage.run % 4)),
    'geo booth stop && sleep 4 && geo booth start',
  ),
};

export const overload = (minutes: number): Event => ({
  what: `${String(minutes)} min with busy cores and 1 % loss`,
  strike: inTurn(
    faults.packetLoss(members, 1),
    faults.byCommand(
      () => Array<string>(2 * availableParallelism()).fill('client'),
      `timeout ${String(60 * minutes)} sha256sum /dev/zero >/dev/null 2>&1 &`,
    ),
    () => sleep(60_000 * minutes),
  ),
});
