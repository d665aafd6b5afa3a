/** A directed plan played by other members: who was A is B now, and two may play one arbitrator. */
import type { Random } from '../../../core/base/random.ts';
import { chance } from '../../../site/simulation/engine/streams.ts';
import {
  isForgetting,
  type HostPlan,
  type Plan,
  type PlanItem,
} from '../../../site/simulation/plan.ts';

/** Whom each member of the directed plan is played by. */
export type Cast = ReadonlyMap<string, readonly string[]>;

/** Sites play sites, arbitrators arbitrators; now and then one of these is played by two. */
export function drawCast(random: Random, { hosts, items }: Plan): Cast {
  const named = (role: HostPlan['role']): string[] =>
    hosts.filter((host) => host.role === role).map(({ name }) => name);
  const [sites, arbitrators] = [named('site'), named('arbitrator')];
  const cast = new Map<string, readonly string[]>();
  for (const names of [sites, arbitrators]) {
    const players = shuffled(random, names);
    for (const [index, name] of names.entries()) cast.set(name, [players[index] ?? name]);
  }
  // A quorum must never lose its memory (R7), so nobody who may lose it is doubled. Lists of members change by one.
  const isFixed =
    items.some(isForgetting) ||
    hosts.some(({ ring, isWitness }) => ring !== undefined || isWitness === true);
  const [first] = arbitrators;
  if (first !== undefined && chance(random, 0.25) && !isFixed)
    cast.set(first, [...playersOf(cast, first), String.fromCharCode(65 + hosts.length)]);
  return cast;
}

function shuffled(random: Random, names: readonly string[]): string[] {
  const left = [...names];
  return names.flatMap(() => left.splice(Math.floor(random.next() * left.length), 1));
}

/** What means nobody in particular, such as the holder, goes on meaning that. */
export const playersOf = (cast: Cast, name: string): readonly string[] => cast.get(name) ?? [name];

const onlyPlayerOf = (cast: Cast, name: string): string => playersOf(cast, name)[0] ?? name;

/** Sites first, in the order of their names. */
export const recastHosts = (hosts: readonly HostPlan[], cast: Cast): HostPlan[] =>
  hosts
    .flatMap((host) => playersOf(cast, host.name).map((name) => ({ ...host, name })))
    .map(({ ring, ...host }) =>
      ring === undefined ? host : { ...host, ring: ring.flatMap((name) => playersOf(cast, name)) },
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));

/** The item at those who play its members; one for each where two play one. */
export function recastItem(item: PlanItem, cast: Cast): PlanItem[] {
  const all = (names: readonly string[]): string[] =>
    names.flatMap((name) => playersOf(cast, name));
  switch (item.kind) {
    case 'weather':
      return [{ ...item, hosts: all(item.hosts) }];
    case 'copy':
      return [onlyPlayerOf(cast, item.host)].map((host) => ({
        ...item,
        host,
        hearing: all(item.hearing),
      }));
    case 'members':
      return [{ ...item, host: onlyPlayerOf(cast, item.host), ring: all(item.ring) }];
    case 'cut':
      return [{ ...item, from: all(item.from), to: all(item.to) }];
    case 'move':
    case 'drill':
    case 'revoke-and-grant':
      return [{ ...item, host: onlyPlayerOf(cast, item.host), to: onlyPlayerOf(cast, item.to) }];
    case 'forge': {
      const { leader } = item.message;
      const message = {
        ...item.message,
        leader: leader === null ? null : onlyPlayerOf(cast, leader),
      };
      return [{ ...item, host: onlyPlayerOf(cast, item.host), to: all(item.to), message }];
    }
    default:
      return [onlyPlayerOf(cast, item.host)].map((host) => ({ ...item, host }));
  }
}
