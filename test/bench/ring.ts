// Rings to measure: two sites and an arbitrator of one kind in a lab of their own, authenticated,
// with sites that drive a cluster through crm_ticket, whichever kind they are.
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { clusterFolderOf } from '../lab/cluster-shim.ts';
import type { Host } from '../lab/host.ts';
import { createLab, type Lab } from '../lab/lab.ts';
import { daemonLine, type Member, type ProgramKind, waitUntilVoting } from '../lab/members.ts';
import { startPacemakerSite } from '../lab/pacemaker-site.ts';
import { withClusterShim, withBooth } from '../lab/plain-host.ts';
import type { RingTimings } from '../lab/ring-configuration.ts';
import {
  addressOf,
  configureRing,
  type HostName,
  memberPlan,
  standardHosts,
  startMembers,
} from '../lab/standard-ring.ts';
import { unmetRequirements } from '../support/machine.ts';
import { writeInstantCluster } from './instant-cluster.ts';
import type { PartContext } from './part.ts';
import { runProbe } from './probe.ts';

/** How the reference is named in the report. */
export const stockBooth = "Debian's booth";

/** Ours, and Debian's where it is installed. */
export const availableKinds = (): readonly ProgramKind[] =>
  unmetRequirements(['debian-booth']).length === 0 ? ['geobooth', 'c'] : ['geobooth'];

/** Why the reference is missing; empty when it is not. */
export const missingReference = (): string => unmetRequirements(['debian-booth']).join('; ');

export interface BenchRing {
  readonly kind: ProgramKind;
  readonly tickets: readonly string[];
  /** Starts the daemon of site 1 again. */
  readonly daemon: readonly string[];
  host(name: HostName): Host;
  member(name: HostName): Member;
}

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

/** Hosts with configuration and key, nothing started; they go when the part ends. */
async function prepareLab(
  context: PartContext,
  plan: Omit<BenchRingPlan, 'kind'>,
): Promise<{ readonly lab: Lab; readonly tickets: readonly string[] }> {
  const isNode = ({ name }: { name: string }) =>
    plan.cluster === 'pacemaker' && name !== 'arbitrator';
  const lab = await createLab({
    hosts: standardHosts.map((host) => ({
      ...host,
      boot: isNode(host) ? withBooth : withClusterShim,
    })),
  });
  context.onEnd(() => lab.dispose());
  const tickets = Array.from({ length: plan.ticketCount }, (_, index) => `ticket-${String(index)}`);
  const key = `${randomBytes(24).toString('base64')}\n`;
  await configureRing(lab, { tickets, timings: plan.timings }, key);
  for (const host of lab.hosts) {
    if (plan.cluster === 'instant')
      await writeInstantCluster(
        join(host.folder, 'programs', 'crm_ticket'),
        join(clusterFolderOf(host), 'tickets'),
      );
  }
  const nodes = lab.hosts.filter(isNode);
  await Promise.all(nodes.map((node) => startPacemakerSite(node.name, [node])));
  return { lab, tickets };
}

/** Starts a ring and waits until all its members serve and vote. */
export async function startBenchRing(
  context: PartContext,
  plan: BenchRingPlan,
): Promise<BenchRing> {
  const { kind, timings } = plan;
  const { lab, tickets } = await prepareLab(context, plan);
  const members = await startMembers(lab, () => kind);
  const addresses = Object.values(addressOf);
  await runProbe(lab.host('site1'), { kind: 'serving', addresses }, 90_000);
  const votes = { ticketCount: tickets.length, expireMs: timings.expireSeconds * 1000 };
  await Promise.all(Object.values(members).map((member) => waitUntilVoting(member, votes)));
  const daemon = daemonLine(memberPlan(lab, 'site1', kind));
  return { kind, tickets, daemon, member: (name) => members[name], host: (name) => lab.host(name) };
}
