// Slows down and breaks the links between the members. The client keeps reaching all of them.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { runIp } from '../../lab/lab-host.ts';
import { runCommand } from '../../support/run-command.ts';
import { networkOf } from '../chapter/hosts.ts';
import { addresses, type DatabaseHosts, type Name } from './database-hosts.ts';

const inRouter = ({ router }: DatabaseHosts) => ['--target', String(router.pid), '--net'];

/** Returns the process that delays the packets. It ends with its standard input. */
export async function delayBetween(
  hosts: DatabaseHosts,
  names: readonly Name[],
  roundTripMs: number,
) {
  // A network is not slowed down by the load of its hosts.
  const line = spawn('nsenter', [
    ...inRouter(hosts),
    'nice',
    '-n',
    '-15',
    'perl',
    'test/lab/delay-line.pl',
    String(roundTripMs / 2),
  ]);
  await once(line.stdout, 'data');
  await runCommand('nsenter', [
    ...inRouter(hosts),
    'sysctl',
    '-w',
    'net.ipv4.conf.all.rp_filter=0',
    'net.ipv4.conf.delay.rp_filter=0',
  ]);
  const rules = names.flatMap((from) =>
    names
      .filter((to) => networkOf(addresses[to]) !== networkOf(addresses[from]))
      .map((to) => `rule add iif ${networkOf(addresses[from])} to ${addresses[to]} table 7`),
  );
  await runIp(hosts.router, [
    'link set delay txqueuelen 10000 up',
    'route add default dev delay table 7',
    ...new Set(rules),
  ]);
  return line;
}

const MEMBERS = `{ ${Object.values(addresses)
  .filter((one) => one !== addresses.client)
  .join(', ')} }`;

/** Drops the packets between members that fit one of these nftables expressions. Without any, it heals all links. */
export async function dropPackets(hosts: DatabaseHosts, ...matches: string[]): Promise<void> {
  const input = [
    'add table ip links',
    'add chain ip links forward { type filter hook forward priority 0 ; }',
    'flush chain ip links forward',
    ...matches.map(
      (match) =>
        `add rule ip links forward iifname != "delay" ip saddr ${MEMBERS} ip daddr ${MEMBERS} ${match} drop`,
    ),
    '',
  ].join('\n');
  const { code, stderr } = await runCommand('nsenter', [...inRouter(hosts), 'nft', '-f', '-'], {
    input,
  });
  if (code !== 0) throw new Error(stderr);
}
