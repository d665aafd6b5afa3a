/** Changes of members that an operator ends by confirming that the silent ones are gone (R26). */
import { memberIdOf, type MemberId } from '../../../core/base/address.ts';
import { LISTS, MEMBERS, SITES } from './bounds.ts';
import type { Fault } from './faults.ts';
import { isActive, withLostJournal } from './oracle.ts';
import { keyedEvent, type KeyedEvent } from './transitions.ts';
import { give, type World } from './world.ts';

const [A, B, X] = [MEMBERS.A.id, MEMBERS.B.id, MEMBERS.X.id];
/** The arbitrator that X has replaced. */
const FORMER = [A, B, memberIdOf(7)];

const endOf = (present: MemberId[], former: MemberId[]): KeyedEvent => {
  const added = present.filter((id) => !former.includes(id));
  const ended = {
    kind: 'ring-changed',
    highestTerm: 0,
    revokedTerm: null,
    former,
    added,
    heard: [],
  } as const;
  return keyedEvent({ kind: 'members', lists: [present], ended });
};

const BEGIN = keyedEvent({ kind: 'members', lists: [...LISTS, FORMER] });
const NEW_HOST = keyedEvent({ kind: 'start', how: 'lost-journal' });
const [REPLACED, REMOVED] = [endOf([A, B, X], FORMER), endOf([B, X], [A, B, X])];

const isCalm = ({ queue, suspended }: World): boolean => queue.length === 0 && suspended === null;
const isUnchanged = ({ hosts }: World): boolean =>
  SITES.every((site) => hosts[site].host.lists.flat().length === 3);

/** Site A is gone permanently, so the network must not heal. */
export const isSiteRemoved = ({ hosts }: World): boolean => !hosts.B.host.lists.flat().includes(A);

export const MEMBER_FAULTS: readonly Fault[] = [
  {
    kind: 'members',
    text: 'X is replaced',
    isPossible: (world) => isCalm(world) && isUnchanged(world),
    strike: (world) => {
      for (const site of SITES) give(world, site, BEGIN);
      world.ledger = withLostJournal(world.ledger, 'X');
      give(world, 'X', NEW_HOST);
    },
  },
  ...SITES.map((site): Fault => ({
    kind: 'members',
    text: `the replacement is confirmed at ${site}`,
    isPossible: (world) => isCalm(world) && world.hosts[site].host.lists.length > 1,
    strike: (world) => give(world, site, REPLACED),
  })),
  {
    kind: 'members',
    text: 'A is removed',
    isPossible: (world) =>
      isCalm(world) && isUnchanged(world) && world.cut === 'A' && !isActive(world.hosts.A.host),
    strike: (world) => {
      give(world, 'B', REMOVED);
      give(world, 'X', REMOVED);
    },
  },
];
