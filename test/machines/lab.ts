// Two sites in virtual machines and an arbitrator in a container, all with this build's package, on networks that only they can reach.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { runIp } from '../lab/lab-host.ts';
import { holdNamespaces } from '../lab/namespace-holder.ts';
import { boot } from '../packages/container.ts';
import { runOrThrow } from '../support/run-command.ts';
import { labSystem, RING_ADDRESSES } from './image.ts';
import { createMachine, NETWORKS, type Machine, type Network } from './machine.ts';

/** The addresses of the ring and of DRBD are those of docs/drbd.md. */
const sitePlan = (name: 'paris' | 'lyon', number: number) => ({
  name,
  number,
  addresses: {
    ring: `${RING_ADDRESSES[name]}/16`,
    data: `10.0.0.${String(number)}/24`,
    client: `10.9.0.${String(number)}/24`,
  },
});

export type MachineLab = Awaited<ReturnType<typeof startLab>>;

export async function startLab(image: string, folder: string) {
  const hub = await holdNamespaces(
    ['--net', '--pid'],
    ['-c', 'echo ready; while read -r _; do :; done'],
  );
  const plans = [sitePlan('paris', 1), sitePlan('lyon', 2)] as const;
  await runIp(hub, [
    ...NETWORKS.map((network) => `link add name ${network} up type bridge`),
    'addr add 10.9.0.9/24 dev client',
    ...plans.flatMap(({ name }) =>
      NETWORKS.flatMap((network) => [
        `tuntap add dev ${name}-${network} mode tap`,
        `link set ${name}-${network} master ${network} up`,
      ]),
    ),
  ]);
  const paris = await createMachine(plans[0], { image, folder, hub });
  const lyon = await createMachine(plans[1], { image, folder, hub });
  const own = join(folder, 'cloud');
  mkdirSync(own);
  await runOrThrow('cp', ['-a', join(image, 'cloud', 'files'), own]);
  const [cloud] = await Promise.all([
    boot({
      name: 'cloud',
      system: await labSystem(),
      own,
      given: folder,
      onNetwork: async (holder) => {
        await runIp(hub, [
          `link add cloud-ring master ring up type veth peer name eth0 netns /proc/${String(holder.pid)}/ns/net`,
        ]);
        await runIp(holder, [`addr add ${RING_ADDRESSES.cloud}/16 dev eth0`, 'link set eth0 up']);
      },
    }),
    paris.powerOn(),
    lyon.powerOn(),
  ]);
  const plug =
    (isIn: boolean) =>
    ({ name }: Pick<Machine, 'name'>, ...networks: Network[]) =>
      runIp(
        hub,
        networks.map((one) => `link set ${name}-${one} ${isIn ? `master ${one}` : 'nomaster'}`),
      );
  return {
    hub,
    paris,
    lyon,
    cloud,
    sites: [paris, lyon],
    otherThan: (site: Machine) => (site === paris ? lyon : paris),
    /** Packets vanish, and the machine still sees a carrier. */
    cut: plug(false),
    heal: plug(true),
    dispose: async () => {
      await cloud.dispose();
      await hub.dispose();
    },
  };
}
