/** The faults and the operator's actions that a schedule may contain. Each counts as one fault, a repair too. */
import { isBehind } from '../../../core/ring/wire/copies.ts';
import {
  COPY_REQUESTS,
  MEMBERS,
  NAMES,
  type Name,
  SITES,
  STOP_MS,
  type Site,
  otherSite,
  TICKET,
  REVOKE_REQUEST,
} from './bounds.ts';
import { type Cluster, type ClusterChange, isChangeWaiting } from './cluster.ts';
import { isActive, withExcuse, withLostJournal } from './oracle.ts';
import type { StartKind } from './starts.ts';
import { keyedEvent } from './transitions.ts';
import { CUTS, type Cut, type World, give, grantEvent } from './world.ts';
import { isSiteRemoved, MEMBER_FAULTS } from './member-faults.ts';

export type FaultKind =
  | StartKind
  | Exclude<ClusterChange, 'repair'>
  | 'exit'
  | 'stall'
  | 'cut'
  | 'drop'
  | 'suspend'
  | 'grant'
  | 'force'
  | 'revoke'
  | 'move'
  | 'pass-on'
  | 'abandon'
  | 'older'
  | 'members'
  | 'copy';

export interface Fault {
  readonly kind: FaultKind;
  readonly text: string;
  readonly isPossible: (world: World) => boolean;
  readonly strike: (world: World) => void;
}

/** The next fault may strike at the same instant. */
export function strike(world: World, fault: Fault): void {
  fault.strike(world);
  world.isNews = true;
}

const isQuiet = ({ queue }: World): boolean => queue.length === 0;
const isAwake = (world: World, name: Name): boolean => isQuiet(world) && world.suspended !== name;

const drop: Fault = {
  kind: 'drop',
  text: 'the next message is lost',
  isPossible: (world) => !isQuiet(world),
  strike: ({ queue }) => void queue.shift(),
};

function cutText(cut: Cut): string {
  if (cut === 'none') return 'the network heals';
  return cut.length === 1 ? `only ${cut} is isolated` : `only the link ${cut} is cut`;
}

const cutOf = (cut: Cut): Fault => ({
  kind: 'cut',
  text: cutText(cut),
  isPossible: (world) => isQuiet(world) && world.cut !== cut && !isSiteRemoved(world),
  strike: (world) => {
    world.cut = cut;
  },
});

const START_TEXTS: Readonly<Record<StartKind, string>> = {
  restart: 'restarts',
  reboot: 'reboots',
  'lost-journal': 'reboots without its journal',
  'slow-look': 'restarts, and is slow to read its cluster',
  'node-move': 'moves its daemon to another node',
  'node-crash': 'crashes, and its daemon starts on another node',
};

function startOf(name: Name, how: StartKind): Fault {
  const event = keyedEvent({ kind: 'start', how });
  return {
    kind: how,
    text: `${name} ${START_TEXTS[how]}`,
    isPossible: (world) => isAwake(world, name),
    strike: (world) => {
      const { cluster } = world.hosts[name].host;
      // Only a Pacemaker site has nodes. It holds no change back, and the new daemon takes the change for acknowledged.
      if (how === 'node-crash' && name !== 'X' && cluster !== null && isChangeWaiting(cluster))
        world.ledger = withExcuse(world.ledger, name, 'unacknowledged-change');
      if (how === 'lost-journal' || how === 'node-crash')
        world.ledger = withLostJournal(world.ledger, name);
      give(world, name, event);
    },
  };
}

function changeOf(
  site: Site,
  change: ClusterChange,
  text: string,
  isPossible: (cluster: Cluster) => boolean,
): Fault {
  const event = keyedEvent({ kind: 'change', change });
  return {
    kind: change === 'repair' ? 'failing-stop' : change,
    text: `${site}: ${text}`,
    isPossible: (world) => {
      const { cluster } = world.hosts[site].host;
      return isAwake(world, site) && cluster !== null && isPossible(cluster);
    },
    strike: (world) => give(world, site, event),
  };
}

const changesOf = (site: Site): readonly Fault[] => [
  changeOf(site, 'maintenance', 'maintenance on', ({ wanted }) => !wanted.isInMaintenance),
  changeOf(site, 'maintenance', 'maintenance off', ({ wanted }) => wanted.isInMaintenance),
  changeOf(
    site,
    'killable',
    'may be killed',
    ({ wanted, service }) => wanted.plannedMs === undefined && service === 'running',
  ),
  changeOf(site, 'longer-stop', 'longer stop', ({ wanted }) => wanted.stopMs === STOP_MS[site]),
  changeOf(site, 'failing-stop', 'the stop will fail', ({ service }) => service === 'stopping'),
  changeOf(site, 'repair', 'the failed stop is repaired', ({ service }) => service === 'failed'),
];

const suspensionsOf = (site: Site): readonly Fault[] => [
  {
    kind: 'suspend',
    text: `${site} is suspended`,
    isPossible: (world) => isQuiet(world) && world.suspended === null,
    strike: (world) => {
      const { host } = world.hosts[site];
      world.suspended = site;
      if (isActive(host) || host.cluster?.stored.granted === true)
        world.ledger = withExcuse(world.ledger, site, 'suspended-machine');
    },
  },
  {
    kind: 'suspend',
    text: `${site} is resumed`,
    isPossible: (world) => isQuiet(world) && world.suspended === site,
    strike: (world) => {
      world.suspended = null;
    },
  },
];

const REVOKE = keyedEvent({ kind: 'request', input: { kind: 'revoke', request: REVOKE_REQUEST } });
const [GRANT, FORCE] = [grantEvent('plain'), grantEvent('forced')];

function requestsOf(site: Site): readonly Fault[] {
  const isPossible = (world: World): boolean => isAwake(world, site);
  const successor = MEMBERS[otherSite(site)].id;
  const handOver = keyedEvent({
    kind: 'request',
    input: { kind: 'revoke', request: 5, successor },
  });
  const passOn = keyedEvent({ kind: 'request', input: { kind: 'pass-on', successor } });
  const request = (kind: FaultKind, text: string, event: typeof GRANT): Fault => ({
    kind,
    text,
    isPossible,
    strike: (world) => give(world, site, event),
  });
  const move = (kind: FaultKind, how: string, event: typeof GRANT): Fault => ({
    kind,
    text: `move from ${site} to ${otherSite(site)}${how}`,
    isPossible: (world) => isPossible(world) && world.hosts[site].host.ticket.lease !== null,
    strike: (world) => {
      world.movingTo = otherSite(site);
      give(world, site, event);
    },
  });
  return [
    request('grant', `grant at ${site}`, GRANT),
    request('force', `forced grant at ${site}`, FORCE),
    request('revoke', `revoke at ${site}`, REVOKE),
    move('move', '', handOver),
    move('pass-on', ' in one step', passOn),
  ];
}

/** The service at this site asks to continue without the other one, or has brought it up to date (R20). */
const copiesOf = (site: Site): readonly Fault[] =>
  (['behind', 'current'] as const).map((kind) => {
    const other = otherSite(site);
    const wanted = { kind, site: MEMBERS[other].id };
    const input = {
      kind: 'copy',
      request: COPY_REQUESTS[kind],
      wanted,
      token: null,
      isUnderstood: true,
    } as const;
    const event = keyedEvent({ kind: 'request', input });
    return {
      kind: 'copy',
      text: `${site}: ${other} is ${kind}`,
      isPossible: (world) => {
        const { cluster, ticket } = world.hosts[site].host;
        const isUseful = kind === 'behind' || isBehind(ticket.copies, wanted.site);
        return (
          isUseful &&
          isAwake(world, site) &&
          cluster?.service === 'running' &&
          !isActive(world.hosts[other].host)
        );
      },
      strike: (world) => {
        if (kind === 'current') world.ledger = { ...world.ledger, lacking: null };
        give(world, site, event);
      },
    };
  });

const EXIT = keyedEvent({ kind: 'request', input: { kind: 'exit' } });

const exitOf = (name: Name): Fault => ({
  kind: 'exit',
  text: `${name} prepares its exit`,
  isPossible: (world) => isAwake(world, name),
  strike: (world) => give(world, name, EXIT),
});

const STALL = keyedEvent({ kind: 'stall' });

const stallOf = (name: Name): Fault => ({
  kind: 'stall',
  text: `the disk of ${name} stalls`,
  isPossible: (world) => {
    const { unwritten, isDiskStalled } = world.hosts[name].host;
    return isAwake(world, name) && unwritten !== null && !isDiskStalled;
  },
  strike: (world) => give(world, name, STALL),
});

const abandon: Fault = {
  kind: 'abandon',
  text: 'the move is abandoned',
  isPossible: (world) => isQuiet(world) && world.movingTo !== null,
  strike: (world) => {
    world.movingTo = null;
  },
};

const DOWNGRADE = keyedEvent({ kind: 'downgrade' });

/** Only at the start: a member of an older release has never known of a hand-over. */
const olderOf = (name: Name): Fault => ({
  kind: 'older',
  text: `${name} runs release 0.6.0`,
  isPossible: (world) => isAwake(world, name) && world.elapsedMs === 0 && world.movingTo === null,
  strike: (world) => give(world, name, DOWNGRADE),
});

export const ALL_FAULTS: readonly Fault[] = [
  abandon,
  olderOf('B'),
  olderOf('X'),
  ...MEMBER_FAULTS,
  ...(TICKET.shortLeaseMs === undefined ? [] : [...NAMES.map(exitOf), ...NAMES.map(stallOf)]),
  ...CUTS.map(cutOf),
  drop,
  ...NAMES.flatMap((name) => [
    startOf(name, 'restart'),
    startOf(name, 'reboot'),
    startOf(name, 'lost-journal'),
  ]),
  ...SITES.flatMap((site) => [
    startOf(site, 'slow-look'),
    startOf(site, 'node-move'),
    startOf(site, 'node-crash'),
    ...changesOf(site),
    ...suspensionsOf(site),
    ...requestsOf(site),
    ...copiesOf(site),
  ]),
];

export const ALL_KINDS: readonly FaultKind[] = [...new Set(ALL_FAULTS.map(({ kind }) => kind))];
