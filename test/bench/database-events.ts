// What happens to a database in the part `postgres`.
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { hostNames } from '../interop/chapter/hosts.ts';
import { otherThan, type Site } from '../interop/postgres/database-hosts.ts';
import type { Manager } from './database-managers.ts';

export interface Contender extends Manager {
  readonly name: string;
  primary: Site;
}

export interface Event {
  readonly what: string;
  readonly strike: (at: Contender, run: number) => Promise<unknown>;
  readonly repair?: (at: Contender, former: Site) => Promise<unknown>;
}

export const move: Event = {
  what: 'planned move',
  strike: (at) => at.move(at.primary).then(() => otherThan(at.primary)),
};

export const powerCut: Event = {
  what: 'power cut',
  strike: ({ hosts, primary }) => hosts.cutPower(primary),
  repair: (at, former) => at.boot(former),
};

export const cutOff: Event = {
  what: 'holder cut off',
  strike: ({ hosts, primary }) => hosts.network.cut(primary, hostNames),
  repair: ({ hosts }) => hosts.network.heal(),
};

/** Both changes of the rules take equally long, so the time counts from the beginning of the first. */
export const cutOffFor = (seconds: number): Event => ({
  what: `holder cut off for ${String(seconds)} s`,
  strike: async (at, run) => {
    await Promise.all([sleep(1000 * seconds), cutOff.strike(at, run)]);
    await at.hosts.network.heal();
  },
});

export const allLinksDown: Event = {
  what: 'all links down for 8 s',
  strike: ({ hosts }) =>
    hosts.network
      .cut(hostNames, hostNames)
      .then(() => sleep(8000))
      .then(() => hosts.network.heal()),
};

/** That disk also has the configuration and the logs. */
export const stalledJournals: Event = {
  what: 'disks of all journals stalled for 8 s',
  strike: async ({ hosts }) => {
    const thaws = await Promise.all(hostNames.map((host) => hosts.freeze(host, 'system')));
    await sleep(8000);
    await Promise.all(thaws.map((thaw) => thaw()));
  },
};

/** Each member in turn, and then all at once. The daemons stay away for longer than the short lease, as in a slow upgrade. */
export const restart: Event = {
  what: 'restart of daemons',
  strike: ({ hosts }, run) =>
    Promise.all(
      hostNames
        .filter((_, index) => [index, 3].includes(run % 4))
        .map((host) => hosts.say(host, 'geo booth stop && sleep 4 && geo booth start')),
    ),
};

export const overload = (minutes: number): Event => ({
  what: `${String(minutes)} min with busy cores and 1 % loss`,
  strike: async ({ hosts }) => {
    await hosts.network.cutOneWay(hostNames, hostNames, 'numgen random mod 100 == 0');
    for (let index = 0; index < 2 * availableParallelism(); index += 1)
      await hosts.say(
        'client',
        `timeout ${String(60 * minutes)} sha256sum /dev/zero >/dev/null 2>&1 &`,
      );
    await sleep(60_000 * minutes);
  },
  repair: ({ hosts }) => hosts.network.heal(),
});
