// Where the members of a ring run: on loopback addresses, which needs no root, or on the hosts of a lab.
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createLab, type Lab } from '../lab/lab.ts';
import { withClusterShim } from '../lab/plain-host.ts';
import { freePort } from '../support/free-port.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';

export interface Ground {
  /** It has a folder with the name of each member. */
  readonly folder: string;
  readonly addresses: readonly string[];
  readonly port: number;
  /** null on loopback. */
  readonly lab: Lab | null;
  remove(): Promise<void>;
}

/** Each host has a network of its own, because only routed packets can be lost or delayed. */
export async function onHosts(names: readonly string[], seed = 1): Promise<Ground> {
  const hosts = names.map((name, index) => ({ name, address: `10.79.${index + 1}.1` }));
  const lab = await createLab({ boot: withClusterShim, seed, hosts });
  const addresses = hosts.map(({ address }) => address);
  return { folder: lab.folder, addresses, port: 9929, lab, remove: lab.dispose };
}

export async function onLoopback(
  ring: string,
  names: readonly string[],
  wanted?: string,
): Promise<Ground> {
  const { network, release } = await claimNetwork(wanted);
  const addresses = names.map((_, index) => `${network}.${index + 1}`);
  const port = await freePort(addresses);
  // booth.conf holds paths of at most 64 bytes.
  const parent = tmpdir().length <= 36 ? tmpdir() : '/tmp';
  const { path, remove } = await makeTemporaryDirectory(ring, { parent });
  for (const name of names) mkdirSync(join(path, name));
  return { folder: path, addresses, port, lab: null, remove: () => remove().finally(release) };
}

/** The port of HTTPS is fixed, so rings must not share addresses. The claim is a socket, which ends with its process. */
async function claimNetwork(wanted?: string) {
  if (wanted !== undefined) return { network: wanted, release: () => undefined };
  for (let number = 100; number <= 255; number += 1) {
    const network = `127.1.${number}`;
    const claim = createServer().listen(`\0geobooth-ring-${network}`).unref();
    const [outcome] = await Promise.allSettled([once(claim, 'listening')]);
    if (outcome.status === 'fulfilled') return { network, release: () => void claim.close() };
  }
  throw new Error('other rings use all networks from 127.1.100 to 127.1.255');
}
