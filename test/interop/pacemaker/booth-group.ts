// Sites of two nodes whose Pacemaker runs the daemon, at an address that moves with it, as `booth create ip` sets it up.
import { expect } from 'vitest';
import { isVoting } from '../../lab/booth-ring.ts';
import type { Host } from '../../lab/host.ts';
import { installGeobooth, stateDirectoryOf } from '../../lab/members.ts';
import { printPrimitive } from '../../support/primitive-xml.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { logOf, type PacemakerRing, type RingSite, WAIT } from './pacemaker-ring.ts';

export const SERVICE = 'booth-booth-service';
const GROUP = 'booth-booth-group';

async function addGroup({ nodes, address }: RingSite): Promise<void> {
  for (const node of nodes) {
    // As at many sites, the name of a node is not its host name.
    await node.say(`hostname ${node.name}.example.com`);
    const local = `cluster = pacemaker\nstate-dir = ${stateDirectoryOf(node)}\n`;
    await node.writeConfiguration('booth.local.conf', local);
  }
  const ip = { ip: address, cidr_netmask: '24', nic: 'eth0' };
  const service = { config: '/etc/booth/booth.conf' };
  const members = [
    printPrimitive('booth-booth-ip', 'heartbeat:IPaddr2', ip, { interval: '10s', timeout: '60s' }),
    printPrimitive(SERVICE, 'pacemaker:booth-site', service, { interval: '2s', timeout: '60s' }),
  ];
  const group = `<group id="${GROUP}">${members.join('')}</group>`;
  await nodes[0].say('cibadmin --create --scope resources --xml-pipe', group);
}

/** Installs geobooth, starts it at both sites and at the arbitrator, and waits until all members vote. */
export async function startBoothGroups(ring: PacemakerRing): Promise<void> {
  const sites = [ring.one, ring.two];
  for (const host of ring.lab.hosts) await installGeobooth(host);
  await Promise.all([...sites.map(addGroup), ring.start({ arbitrator: 'geobooth' })]);
  await ring.untilVoting();
  for (const site of sites) {
    const node = await untilServing(ring, site);
    await waitUntil(`${site.name} to vote`, () => isVoting(logOf(node), ring.tickets), WAIT);
  }
}

/** booth's client starts faster than ours, but would wait for ever if the address moves while it is connected. */
const listAt = ({ arbitrator }: PacemakerRing, { address }: RingSite): Promise<string> =>
  arbitrator.say(`timeout 5 /usr/sbin/booth list -s ${address}`);

/** Returns the node whose daemon answers at the address of the site. */
export function untilServing(ring: PacemakerRing, site: RingSite): Promise<Host> {
  const servingNode = async (): Promise<Host | null> => {
    await listAt(ring, site);
    for (const node of site.nodes)
      if ((await node.say('ip -4 addr show eth0')).includes(`${site.address}/`)) return node;
    return null;
  };
  return waitUntil(`the daemon of ${site.name} to answer`, servingNode, WAIT);
}

/** Waits until the site holds the ticket, and the end of its lease has moved. */
export async function untilRenewed(ring: PacemakerRing, site: RingSite, ticket: string) {
  let first: string | undefined;
  const isRenewed = async (): Promise<boolean> => {
    const list = await listAt(ring, site);
    const held = `ticket: ${ticket}, leader: ${site.address},`;
    const line = list.split('\n').find((one) => one.startsWith(held));
    if (line === undefined) throw new Error(list);
    return line !== (first ??= line);
  };
  await waitUntil(`a renewal of ${ticket} at ${site.name}`, isRenewed, WAIT);
}

export const otherNode = ({ nodes }: RingSite, node: Host): Host =>
  nodes.find((one) => one !== node) ?? node;

/** Has Pacemaker move the daemon to the other node of its site. */
export async function moveDaemon(ring: PacemakerRing, site: RingSite): Promise<void> {
  const to = otherNode(site, await untilServing(ring, site));
  await to.say(`set -e; crm_resource --move -r ${GROUP} --node ${to.name}
crm_resource --wait --timeout 180; crm_resource --clear -r ${GROUP}`);
  expect((await untilServing(ring, site)).name).toBe(to.name);
}
