// The network of a lab: a router in a namespace of its own, with a bridge for each /24. Its faults are made in the router, so
// they outlast the power cut of a host, and a host sees only their effect.
import { runOrThrow } from '../support/run-command.ts';
import { startLine, type Line, type LinkConditions } from './line.ts';
import { holdNamespaces, networkOf, runIp } from './namespace-holder.ts';

type Some<Name> = Name | readonly Name[];
/** Ends the fault that returned it. */
export type Repair = () => Promise<void>;

export interface Network<Name extends string = string> {
  /** A process in the namespace of the router. */
  readonly pid: number;
  /** Drops what `from` sends to the addresses of `to`. `match` is an expression of nftables that narrows it. */
  cutOneWay(from: Some<Name>, to: Some<Name>, match?: string): Promise<Repair>;
  /** The same in both directions. */
  cut(one: Some<Name>, other: Some<Name>, match?: string): Promise<Repair>;
  /** Drops all packets from and to the host, whatever its addresses. Its link stays up. */
  cutOff(host: Name): Promise<Repair>;
  /** Limits each direction of each link between the two groups. Packets wait for up to 100 ms, and are then dropped. */
  limitRate(one: Some<Name>, other: Some<Name>, bitsPerSecond: number): Promise<Repair>;
  /** Replaces the conditions from `from` to `to`. It leaves out hosts in the same /24, whose packets are not routed. */
  disturb(from: Some<Name>, to: Some<Name>, conditions: LinkConditions): Promise<Repair>;
  /** Ends all cuts. */
  heal(): Promise<void>;
}

export interface Router<Name extends string> extends Network<Name> {
  connect(host: Name, pid: number): Promise<void>;
  dispose(): Promise<void>;
}

const octets = (address: string): number[] => address.split('.').map(Number);
const bridgeOf = (address: string): string => `net-${octets(address).slice(1, 3).join('-')}`;
const portOf = (address: string): string => `to-${octets(address).slice(1).join('-')}`;
export const gatewayOf = (address: string): string => address.replace(/\d+$/, '254');

/** A host has the same hardware address after each boot, because the others have cached it. */
const hardwareOf = (address: string): string =>
  [2, 0, ...octets(address)].map((byte) => byte.toString(16).padStart(2, '0')).join(':');

async function plugIn(router: number, address: string, pid: number): Promise<void> {
  const [port, bridge] = [portOf(address), bridgeOf(address)];
  // The kernel removes the link of a host that has just lost its power only some time later.
  await runIp(router, [`link delete ${port}`]).catch(() => undefined);
  await runIp(router, [
    `link add ${port} type veth peer name eth0 address ${hardwareOf(address)} netns ${String(pid)}`,
    `link set ${port} master ${bridge} up`,
    `neigh flush dev ${bridge}`,
  ]);
  await runIp(pid, [
    `addr add ${address}/24 dev eth0`,
    'link set eth0 up',
    `route add default via ${gatewayOf(address)}`,
  ]);
}

const bridgeFor = (gateway: string): string[] => [
  `link add ${bridgeOf(gateway)} address ${hardwareOf(gateway)} up type bridge`,
  `addr add ${gateway}/24 dev ${bridgeOf(gateway)}`,
];

const rulesetOf = (rules: readonly string[]): string => `flush ruleset
add table bridge lab
add chain bridge lab in { type filter hook prerouting priority 0 ; }
add chain bridge lab out { type filter hook postrouting priority 0 ; }
${rules.map((rule) => `add rule bridge lab ${rule} drop\n`).join('')}`;

interface Limit {
  readonly from: string;
  readonly to: string;
  readonly bitsPerSecond: number;
}

/** The lines of tc for the port of one host. Each sender has a class, whose queue also splits the large packets of TCP. */
const queuesOf = (port: string, limits: readonly Limit[]): string[] => [
  `qdisc replace dev ${port} root handle 9: pfifo`,
  `qdisc replace dev ${port} root handle 1: htb`,
  ...limits.flatMap(({ from, bitsPerSecond }, index) => {
    const [id, burstBytes] = [`1:${String(index + 1)}`, Math.max(4000, bitsPerSecond / 800)];
    return [
      `class add dev ${port} parent 1: classid ${id} htb rate 100gbit quantum 1500`,
      `qdisc add dev ${port} parent ${id} tbf rate ${String(bitsPerSecond)}bit burst ${burstBytes.toFixed(0)} latency 100ms`,
      `filter add dev ${port} parent 1: protocol ip prio 1 u32 match ip src ${from} flowid ${id}`,
    ];
  }),
];

/** The kernel removes the port of a host at some time after its power is cut. A new port gets its limits when it is connected. */
async function applyLimits(inRouter, addresses: readonly string[], all: readonly Limit[]) {
  const indexOf = async (port: string) =>
    new RegExp(`^(\\d+): ${port}@`, 'm').exec((await inRouter(['ip', '-o', 'link'])).stdout)?.[1];
  for (const address of addresses) {
    const [port, limits] = [portOf(address), all.filter(({ to }) => to === address)];
    const index = await indexOf(port);
    if (index === undefined) continue;
    await inRouter(['tc', '-batch', '-'], `${queuesOf(port, limits).join('\n')}\n`).catch(
      async (error: unknown) => {
        if ((await indexOf(port)) === index) throw error;
      },
    );
  }
}

/** A set of faults. `apply` puts all that are left into force, and never runs twice at once. */
function faultsOf<Item>(apply: (items: readonly Item[]) => Promise<unknown>) {
  const groups = new Set<readonly Item[]>();
  let last: Promise<unknown> = Promise.resolve();
  const update = async (): Promise<void> => {
    last = last.catch(() => undefined).then(() => apply([...groups].flat()));
    await last;
  };
  const add = async (group: readonly Item[]): Promise<Repair> => {
    groups.add(group);
    await update();
    return () => (groups.delete(group) ? update() : Promise.resolve());
  };
  const clear = (): Promise<void> => {
    groups.clear();
    return update();
  };
  return { add, clear, update, isEmpty: () => groups.size === 0 };
}

/** The seed decides which packets `disturb` loses or delays. */
export async function startRouter<Name extends string>(
  addresses: ReadonlyMap<Name, string>,
  seed: number,
): Promise<Router<Name>> {
  const script = 'echo 1 >/proc/sys/net/ipv4/ip_forward; echo ready; while read -r _; do :; done';
  const { pid, dispose } = await holdNamespaces(['--net'], ['-c', script]);
  await runIp(pid, [...new Set([...addresses.values()].map(gatewayOf))].flatMap(bridgeFor));
  const inRouter = (command: readonly string[], input = '') =>
    runOrThrow('nsenter', [networkOf(pid), ...command], { input });
  const addressOf = (host: Name): string => addresses.get(host) ?? `unknown-host-${host}`;
  const links = (senders: Some<Name>, receivers: Some<Name>) =>
    ([senders].flat() as Name[]).flatMap((from) =>
      ([receivers].flat() as Name[])
        .filter((to) => to !== from)
        .map((to) => ({ from: addressOf(from), to: addressOf(to) })),
    );
  const cuts = faultsOf<string>((rules) => inRouter(['nft', '-f', '-'], rulesetOf(rules)));
  const cutAll = (all: ReturnType<typeof links>, match: string): Promise<Repair> =>
    cuts.add(all.map(({ from, to }) => `in iifname ${portOf(from)} ip daddr ${to} ${match}`));
  const limits = faultsOf<Limit>((all) => applyLimits(inRouter, [...addresses.values()], all));
  let line: Promise<Line> | undefined;
  const disturb: Network<Name>['disturb'] = async (senders, receivers, conditions) => {
    const { set } = await (line ??= startLine(pid, seed));
    for (const { from, to } of links(senders, receivers))
      if (bridgeOf(from) !== bridgeOf(to))
        await set({ from, to, bridge: bridgeOf(from) }, conditions);
    return async () => void (await disturb(senders, receivers, {}));
  };
  return {
    pid,
    cutOneWay: (from, to, match = '') => cutAll(links(from, to), match),
    cut: (one, other, match = '') => cutAll([...links(one, other), ...links(other, one)], match),
    // ARP passes, so that senders get no error, and the network works as soon as it is healed.
    cutOff: (host) =>
      cuts.add(
        ['in iifname', 'out oifname'].map(
          (side) => `${side} ${portOf(addressOf(host))} ether type != arp`,
        ),
      ),
    limitRate: (one, other, bitsPerSecond) =>
      limits.add(
        [...links(one, other), ...links(other, one)].map((link) => ({ ...link, bitsPerSecond })),
      ),
    disturb,
    heal: cuts.clear,
    connect: async (host, hostPid) => {
      await plugIn(pid, addressOf(host), hostPid);
      if (!limits.isEmpty()) await limits.update();
    },
    dispose: async () => {
      (await line)?.dispose();
      await dispose();
    },
  };
}
