// The ring that most lab tests use: two sites and an arbitrator, each on its own host.
import type { HostPlan, Lab } from './lab.ts';
import { startMember, type Member, type MemberPlan, type ProgramKind } from './members.ts';
import { printRing, type RingPlan } from './ring-configuration.ts';

export const hostNames = ['site1', 'site2', 'arbitrator'] as const;
export type HostName = (typeof hostNames)[number];

export const addressOf: Readonly<Record<HostName, string>> = {
  site1: '10.77.0.1',
  site2: '10.77.0.2',
  arbitrator: '10.77.0.3',
};

/** The hosts for `createLab`. */
export const standardHosts: readonly HostPlan[] = hostNames.map((name) => ({
  name,
  address: addressOf[name],
}));

/** Writes booth.conf on every host, and the key unless it is null. */
export async function configureRing(
  lab: Lab,
  plan: Pick<RingPlan, 'tickets' | 'timings'>,
  key: string | Uint8Array | null,
): Promise<void> {
  const text = printRing({
    ...plan,
    sites: [addressOf.site1, addressOf.site2],
    arbitrators: [addressOf.arbitrator],
    authfile: key === null ? null : '/etc/booth/booth.key',
  });
  for (const host of lab.hosts) {
    await host.writeConfiguration('booth.conf', text);
    if (key !== null) await host.writeConfiguration('booth.key', key, 0o600);
  }
}

export const memberPlan = (lab: Lab, name: HostName, kind: ProgramKind): MemberPlan => ({
  kind,
  host: lab.host(name),
  configuration: '/etc/booth/booth.conf',
  role: name === 'arbitrator' ? 'arbitrator' : 'site',
});

/** Starts the three daemons, and does not wait until they serve. */
export async function startMembers(
  lab: Lab,
  kindOf: (name: HostName) => ProgramKind,
): Promise<Record<HostName, Member>> {
  const start = (name: HostName): Promise<Member> =>
    startMember(memberPlan(lab, name, kindOf(name)));
  const [site1, site2, arbitrator] = await Promise.all([
    start('site1'),
    start('site2'),
    start('arbitrator'),
  ]);
  return { site1, site2, arbitrator };
}
