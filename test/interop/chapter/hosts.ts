// The hosts of the manual, with its names and addresses.
import { createLab, type Lab } from '../../lab/lab.ts';
import { withDisks, withGeobooth } from '../../lab/plain-host.ts';

export const chapterAddresses = {
  'cluster1-node1': '192.168.11.100',
  'cluster2-node1': '192.168.22.100',
  'arbitrator-node': '192.168.99.100',
} as const;

export type HostName = keyof typeof chapterAddresses;
export const hostNames = Object.keys(chapterAddresses) as HostName[];

export type ChapterHosts = Lab;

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
