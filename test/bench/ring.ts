// Rings to measure: two sites and an arbitrator of one kind in a lab of their own, authenticated,
// with sites that drive a cluster through crm_ticket, whichever kind they are.
import { join } from 'node:path';
import {
  type BoothRing,
  createBoothRing,
  type RingTimings,
  standardHosts,
  ticketLines,
} from '../lab/booth-ring.ts';
import { clusterFolderOf } from '../lab/cluster-shim.ts';
import type { ProgramKind } from '../lab/members.ts';
import { startPacemakerSite } from '../lab/pacemaker-site.ts';
import { withBooth } from '../lab/plain-host.ts';
import { unmetRequirements } from '../support/machine.ts';
import { writeInstantCluster } from './instant-cluster.ts';
import type { PartContext } from './part.ts';

/** How the reference is named in the report. */
export const stockBooth = "Debian's booth";

/** Ours, and Debian's where it is installed. */
export const availableKinds = (): readonly ProgramKind[] =>
  unmetRequirements(['debian-booth']).length === 0 ? ['geobooth', 'c'] : ['geobooth'];

/** Why the reference is missing; empty when it is not. */
export const missingReference = (): string => unmetRequirements(['debian-booth']).join('; ');

export interface BenchRingPlan {
  readonly kind: ProgramKind;
  readonly ticketCount: number;
  readonly timings: RingTimings;
  /**
   * `recording`: the lab's shim, which writes down every call; `instant`: one that costs next to nothing;
   * `pacemaker`: a real cluster of one node at each site.
   */
  readonly cluster: 'recording' | 'instant' | 'pacemaker';
}

/** Starts a ring, and waits until all its members vote. It is removed when the part ends. */
export async function startBenchRing(
  context: PartContext,
  { kind, ticketCount, timings, cluster }: BenchRingPlan,
): Promise<BoothRing> {
  const isNode = ({ name }: { name: string }) => cluster === 'pacemaker' && name !== 'arbitrator';
  const tickets = Array.from({ length: ticketCount }, (_, index) => `ticket-${String(index)}`);
  const ring = await createBoothRing({
    hosts: standardHosts.map((host) => (isNode(host) ? { ...host, boot: withBooth } : host)),
    lines: ticketLines(tickets, timings),
    key: 'MPGPvSOw6yLZQ0d4tPy1Jm3bFh8sKxUe\n',
  });
  const { lab } = ring;
  context.onEnd(() => lab.dispose());
  for (const host of cluster === 'instant' ? lab.hosts : [])
    await writeInstantCluster(
      join(host.folder, 'programs', 'crm_ticket'),
      join(clusterFolderOf(host), 'tickets'),
    );
  await Promise.all(lab.hosts.filter(isNode).map((node) => startPacemakerSite(node.name, [node])));
  await ring.start({ site1: kind, site2: kind, arbitrator: kind });
  await ring.untilVoting();
  return ring;
}
