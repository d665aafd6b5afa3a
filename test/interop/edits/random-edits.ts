/** Generates the edits that people make to a ring file with MariaDB, its volume, and some side resources. */
import { stringify } from 'yaml';
import { seededRandom, type Random } from '../../../core/base/random.ts';

interface Named {
  name: string;
  was?: string;
  /** The name in the ring. null: it has not been applied yet. */
  applied: string | null;
  /** Raised by a change of a parameter. */
  version: number;
}

export interface Resource extends Named {
  readonly kind: 'volume' | 'database' | 'side';
  /** Stays the same through renames. */
  readonly id: string;
}

interface Ticket extends Named {
  readonly startAt: string;
  readonly resources: Resource[];
}

/** The first ticket has the volume and the database. */
export type Tickets = readonly [Ticket, Ticket];

export interface Edit {
  readonly kinds: readonly string[];
  readonly tickets: Tickets;
  readonly needsPrune: boolean;
}

const named = (name: string): Named => ({ name, applied: name, version: 0 });
const resource = (kind: Resource['kind'], id: string): Resource => ({ ...named(id), kind, id });

export const firstTickets: Tickets = [
  {
    ...named('shop'),
    startAt: 'paris',
    resources: [resource('volume', 'data'), resource('database', 'db'), resource('side', 'cache')],
  },
  { ...named('jobs'), startAt: 'lyon', resources: [resource('side', 'mailer')] },
];

const stopWithin = (timeout: string) => ({ stop: { timeout } });

/** The command of a side resource, which also identifies its process. */
export const sideCommand = ({ id, version }: Resource): string => `side-program ${id} v${version}`;

const definitions = {
  volume: ({ version }: Resource) => ({
    agent: 'ocf:heartbeat:Filesystem',
    parameters: {
      device: '/dev/mapper/shop',
      directory: '/var/lib/shop',
      fstype: 'ext4',
      options: `commit=${5 + version}`,
    },
    operations: stopWithin('10s'),
  }),
  database: ({ version }: Resource) => ({
    agent: 'ocf:heartbeat:mysql',
    parameters: {
      binary: '/usr/local/bin/watched-mariadbd',
      config: '/etc/shop.cnf',
      datadir: '/var/lib/shop',
      pid: '/run/mysqld/mysqld.pid',
      socket: '/run/mysqld/mysqld.sock',
      additional_parameters: `--max-connections=${50 + version}`,
    },
    operations: stopWithin('15s'),
  }),
  side: (side: Resource) => ({
    agent: 'ocf:geobooth:command',
    parameters: { command: `exec ${sideCommand(side)}` },
    operations: stopWithin('4s'),
  }),
};

export const fileText = (tickets: Tickets): string =>
  stringify({
    sites: { paris: '192.168.11.100', lyon: '192.168.22.100' },
    arbitrators: { cloud: '192.168.99.100' },
    tickets: Object.fromEntries(
      tickets.map(({ name, was, version, startAt, resources }) => [
        name,
        {
          was,
          failover: version % 2 === 0 ? '55s' : '60s',
          'start-at': startAt,
          resources: resources.map((one) => ({
            name: one.name,
            was: one.was,
            ...definitions[one.kind](one),
          })),
        },
      ]),
    ),
  });

export const pick = <T>(random: Random, items: readonly T[]): T =>
  items[Math.floor(random.next() * items.length)] as T;

/** The stop timeouts of more side resources would not fit into the failover time. */
const SIDES_MAX = 4;

/** Changes `tickets` in place. False: this file does not allow that edit. */
type Change = (tickets: Tickets) => boolean;

function changesWith(random: Random): Readonly<Record<string, Change>> {
  let serial = 0;
  const all = (tickets: Tickets, kind: Resource['kind']) =>
    tickets.flatMap(({ resources }) => resources).filter((one) => one.kind === kind);
  const insert = ({ resources }: Ticket, side: Resource, not = -1): boolean => {
    const places = [...resources.keys(), resources.length].filter((place) => place !== not);
    resources.splice(pick(random, places), 0, side);
    return true;
  };
  /** Takes a side resource out of a ticket that has another resource, and passes it on. */
  const take = (tickets: Tickets, then: (side: Resource, from: Ticket, at: number) => boolean) => {
    const choices = tickets
      .filter(({ resources }) => resources.length > 1)
      .flatMap((from) => from.resources.map((side, at) => ({ from, side, at })))
      .filter(({ side }) => side.kind === 'side');
    if (choices.length === 0) return false;
    const { from, side, at } = pick(random, choices);
    from.resources.splice(at, 1);
    return then(side, from, at);
  };
  const targets: Readonly<Record<string, (tickets: Tickets) => Named>> = {
    'the volume': (tickets) => pick(random, all(tickets, 'volume')),
    'the database': (tickets) => pick(random, all(tickets, 'database')),
    'a side resource': (tickets) => pick(random, all(tickets, 'side')),
    'the ticket of the database': ([ticket]) => ticket,
    'the other ticket': ([, ticket]) => ticket,
  };
  const rename = (one: Named, withWas: boolean): boolean => {
    one.name = `${one.name.replace(/-\d+$/, '')}-${(serial += 1)}`;
    delete one.was;
    if (withWas && one.applied !== null) one.was = one.applied;
    return true;
  };
  return {
    add: (tickets) =>
      all(tickets, 'side').length < SIDES_MAX &&
      insert(pick(random, tickets), { ...resource('side', `side${(serial += 1)}`), applied: null }),
    remove: (tickets) => take(tickets, () => true),
    reorder: (tickets) => take(tickets, (side, from, at) => insert(from, side, at)),
    'move to another ticket': (tickets) =>
      take(tickets, (side, from) => insert(tickets[from === tickets[0] ? 1 : 0], side)),
    ...Object.fromEntries(
      Object.entries(targets).flatMap(([what, find]): [string, Change][] => [
        [`change ${what}`, (tickets) => (find(tickets).version += 1) > 0],
        [`rename ${what}`, (tickets) => rename(find(tickets), false)],
        [`rename ${what} with was`, (tickets) => rename(find(tickets), true)],
      ]),
    ),
  };
}

const partsOf = (tickets: Tickets): Named[] => tickets.flatMap((one) => [one, ...one.resources]);

export const kindsOfEdits = Object.keys(changesWith(seededRandom(0)));

/** Makes these changes at once. A `was` stays in the file for some edits, as it would in Git. */
export function editorWith(random: Random): (current: Tickets, kinds: readonly string[]) => Edit {
  const changes = changesWith(random);
  return (current, kinds) => {
    const tickets = structuredClone(current);
    for (const part of partsOf(tickets)) {
      part.applied = part.name;
      if (random.next() < 0.3) delete part.was;
    }
    // A file allows at least one of the last two.
    const done = kinds.flatMap(
      (kind) => [kind, 'add', 'remove'].find((one) => changes[one](tickets)) ?? [],
    );
    const kept = new Set(partsOf(tickets).flatMap(({ name, was }) => [name, was]));
    const needsPrune = partsOf(current).some(({ name }) => !kept.has(name));
    return { kinds: done, tickets, needsPrune };
  };
}
