// Clusters of Pacemaker 3 that pcs sets up, with a service named `website`.
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { systemOf } from '../hosts.ts';
import { hostsWith, type PackageName } from './packages.ts';

export const LOGIN = '-u hacluster -p a-password';

const system = () =>
  systemOf(
    'trixie',
    ...['pacemaker', 'pacemaker-cli-utils', 'pacemaker-resource-agents', 'corosync', 'pcs'],
    ...['nodejs', 'booth-pacemaker', 'dnf', 'rpm'],
  );

const UNITS = '/etc/systemd/system';
const files = {
  // Debian's packages start a cluster of their own.
  '/etc/corosync/corosync.conf': null,
  [`${UNITS}/multi-user.target.wants/corosync.service`]: null,
  [`${UNITS}/multi-user.target.wants/pacemaker.service`]: null,
  // pcsd would start ten Python processes.
  [`${UNITS}/pcsd.service.d/lab.conf`]: '[Service]\nEnvironment=PCSD_WORKER_COUNT=1\n',
};

/** Boots hosts with these names and addresses. */
export function clusterHosts<Name extends string>(
  packages: readonly PackageName[],
  addresses: Readonly<Record<Name, string>>,
): Promise<Lab<Name>> {
  const plans = Object.entries<string>(addresses).map(([name, address]) => [
    name,
    { address, system, files },
  ]);
  return hostsWith(packages, Object.fromEntries(plans));
}

/** The long token keeps the nodes together on a busy machine. */
export async function setUpCluster(name: string, ...nodes: [Host, ...Host[]]): Promise<void> {
  for (const node of nodes) await node.say('echo hacluster:a-password | chpasswd');
  const names = nodes.map((node) => node.name).join(' ');
  await nodes[0].say(`set -e; pcs host auth ${names} ${LOGIN}
pcs cluster setup ${name} ${names} totem token=10000 --start --wait=240
pcs property set stonith-enabled=false`);
}

/** Counts the lines in Pacemaker's logs. */
export async function countLogged(nodes: readonly Host[], pattern: string): Promise<number> {
  const line = `grep -c '${pattern}' /var/log/pacemaker/pacemaker.log || :`;
  const counts = await Promise.all(nodes.map((node) => node.say(line)));
  return counts.reduce((sum, one) => sum + Number(one), 0);
}

export const countActions = (nodes: readonly Host[], action: 'start' | 'stop'): Promise<number> =>
  countLogged(nodes, `Result of ${action} operation for website`);

/** The daemon of the ring runs on the active node. */
export async function rolesOf([one, other]: readonly [Host, Host]) {
  const where = await one.say('crm_resource --locate --quiet --resource booth-booth-service');
  return where === one.name ? { active: one, passive: other } : { active: other, passive: one };
}
