/** The faults that only DRBD can have. A plan has them as items of the kind `data`. */
import { hostOf } from '../../../site/simulation/strike.ts';
import { extend } from './node.ts';
import type { DrbdWorld, Site } from './site.ts';

export interface Troubled extends DrbdWorld {
  /** Those that are in force. */
  readonly lasting: Map<string, number>;
}

/** May return what ends the fault. */
type DrbdFault = (world: Troubled, victim: Site) => (() => void) | undefined;

/** Faults of one kind may overlap. */
function hold(
  { lasting }: Troubled,
  key: string,
  apply: (isOn: boolean) => void = () => undefined,
) {
  const count = (change: number): void => {
    lasting.set(key, (lasting.get(key) ?? 0) + change);
    apply(lasting.get(key) !== 0);
  };
  count(1);
  return () => count(-1);
}

export const drbdFaults = {
  'broken link': (world) => hold(world, 'link'),
  'failed disk': (world, { name, node }) =>
    hold(world, `disk ${name}`, (isOn) => (node.platter.isBroken = isOn)),
  'killed keeper': (_, site) => void (site.keeper = null),
  'hung keeper': (_, { keeper }) => void (keeper && (keeper.isHung = true)),
  'killed handler': (world, site) => {
    site.handlers.splice(0).forEach((end) => end(false));
    world.ring.time.after(20_000, hold(world, 'handlers'));
    return undefined;
  },
  'stopped resource': (world, site) =>
    hold(world, `resource ${site.name}`, (isOn) => {
      site.isDisabled = isOn;
      hostOf(world.ring, site.name).embedded?.reconfigure();
    }),
  'disconnect by hand': ({ kernels }, { node }) => void (node.isUp && kernels.disconnect(node)),
  /** An operator looks at the disk of a standby that is behind, with `primary --force`. */
  'split brain by hand': (world, { name, node }) => {
    const { running, member } = hostOf(world.ring, name);
    const peer = world.kernels.peerOf(node);
    const isBehind = running?.member.tickets
      .get(world.ticket)
      ?.state.copies?.behind.includes(member.id);
    if (
      isBehind !== true ||
      node.link === 'Connected' ||
      node.disk !== 'UpToDate' ||
      peer.peerDisk !== 'Outdated'
    )
      return undefined;
    world.kernels.note(node, 'is promoted by hand');
    Object.assign(node.platter, {
      generation: extend(node.platter.generation),
      writes: extend(node.platter.writes),
    });
    return undefined;
  },
} satisfies Record<string, DrbdFault>;

export type Trouble = keyof typeof drbdFaults;
