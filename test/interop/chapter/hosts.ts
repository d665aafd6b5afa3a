// The hosts of the manual, with its names and addresses.
import { createLab, type Lab } from '../../lab/lab.ts';
import { withDisks, withGeobooth } from '../../lab/plain-host.ts';
import { installUnits } from '../../lab/ring.ts';

export const chapterAddresses = {
  'cluster1-node1': '192.168.11.100',
  'cluster2-node1': '192.168.22.100',
  'arbitrator-node': '192.168.99.100',
} as const;

export type HostName = keyof typeof chapterAddresses;
export const hostNames = ['cluster1-node1', 'cluster2-node1', 'arbitrator-node'] as const;

export const [one, two, arbitrator] = hostNames;
export const sites = [one, two] as const;
/** The host that a test adds to the ring. */
export const third = 'cluster3-node1';
export const addresses = {
  ...chapterAddresses,
  [third]: '192.168.44.100',
  'cluster2-node2': '192.168.22.102',
} as const;

export const labNeeds = ['linux', 'root', 'namespaces', 'geobooth-build'] as const;

export type ChapterHosts = Lab;

/** Hosts with the units of the package. The caller must call `dispose()`. */
export async function installedHosts(wanted: readonly string[] = hostNames): Promise<Lab> {
  const lab = await makeHosts<string>(addresses, wanted);
  installUnits(lab, wanted);
  return lab;
}

/** Those of the chapter, or some of them. */
export const makeChapterHosts = (wanted: readonly HostName[] = hostNames): Promise<ChapterHosts> =>
  makeHosts(chapterAddresses, wanted);

/** Each host knows all names. The hosts in `onImages` get disk images. */
export const makeHosts = <Name extends string>(
  addresses: Readonly<Record<Name, string>>,
  wanted: readonly Name[],
  onImages: readonly Name[] = [],
): Promise<Lab<Name>> =>
  createLab({
    hosts: wanted.map((name) => ({
      name,
      address: addresses[name],
      boot: onImages.includes(name) ? withDisks : withGeobooth,
    })),
    otherNames: addresses,
  });
