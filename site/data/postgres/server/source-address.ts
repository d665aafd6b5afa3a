/** Finds the addresses from which this host reaches other hosts. */
import { createSocket } from 'node:dgram';
import { isIpv6 } from '../../../../core/base/address.ts';

/** The kernel chooses the first address of a node, and not one that moves with the booth group. No packet is sent. null: there is no route. */
export const sourceAddress = (to: string): Promise<string | null> =>
  new Promise((resolve) => {
    const socket = createSocket(isIpv6(to) ? 'udp6' : 'udp4');
    const end = (address: string | null): void => {
      socket.close();
      resolve(address);
    };
    socket.on('error', () => end(null)).on('connect', () => end(socket.address().address));
    socket.connect(9, to);
  });

/** Sorted, and each once. */
export async function sourceAddresses(hosts: readonly string[]): Promise<string[]> {
  const found = await Promise.all(hosts.map(sourceAddress));
  return [...new Set(found.filter((one) => one !== null))].toSorted();
}
