// Finds ports for the servers that tests start.
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, isIPv6 } from 'node:net';

/** Below the range from which the system picks ports for outgoing connections. */
const [PORT_MIN, PORT_MAX] = [20_000, 29_999];
const TRIES = 50;

/** Picks a port that is free for TCP and UDP on every given address, and is not in `avoid`. */
export async function freePort(
  where: string | readonly string[],
  avoid: readonly number[] = [],
): Promise<number> {
  const addresses = [where].flat();
  for (let tries = 0; tries < TRIES; tries += 1) {
    const port = randomInt(PORT_MIN, PORT_MAX + 1);
    if (avoid.includes(port)) continue;
    const found = await Promise.all(addresses.map((address) => isFree(address, port)));
    if (!found.includes(false)) return port;
  }
  throw new Error(
    `no port from ${String(PORT_MIN)} to ${String(PORT_MAX)} is free on ${addresses.join(', ')}; ` +
      'loopback addresses other than 127.0.0.1 need Linux',
  );
}

async function isFree(address: string, port: number): Promise<boolean> {
  const tcp = createServer();
  const udp = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
  const bound = Promise.allSettled([once(tcp, 'listening'), once(udp, 'listening')]);
  tcp.listen({ host: address, port, exclusive: true });
  udp.bind({ address, port, exclusive: true });
  const isBound = (await bound).every(({ status }) => status === 'fulfilled');
  await Promise.all([once(tcp.close(), 'close'), once(udp.close(), 'close')]);
  return isBound;
}
