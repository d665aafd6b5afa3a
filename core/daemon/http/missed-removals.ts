/** Finds the sites that may have removed a member while this host was away, and asks them. */
import type { Membership } from '../../api/removals.ts';
import type { Removal } from '../../api/security-routes.ts';
import { readConfigFile } from '../../client/here/config-file.ts';
import { hostsAmong } from '../../ring/config/witness-address.ts';
import type { Member, MemberSetup } from '../../ring/member/model.ts';
import { KEY_REFUSED } from '../../ring/readiness/reachability.ts';
import type { ReportsDocument } from '../../ring/report/heard-reports.ts';
import { keyFingerprint } from '../../ring/wire/authentication.ts';
import type { RingOfHost, SiteToAsk } from './removed-members.ts';
import type { RingReports } from '../reports/ring-reports.ts';

/** For a site that is known to run, and for one that may be down. */
const [RUNNING_MS, UNKNOWN_MS] = [5000, 1500];
/** After this time, a daemon has a report of each site that runs, or knows that it refuses the key. */
const STARTING_MS = 20_000;

/** In a ring whose members agree, nobody is asked. `reports` null: there are none yet. */
export function sitesInDoubt(
  { config, self }: MemberSetup,
  reports: ReportsDocument | null,
  upMs: number,
): readonly SiteToAsk[] {
  const heardOf = (address: string) => reports?.members.find((one) => one.address === address);
  const own = heardOf(self.address.text)?.report?.config.running;
  return config.members.flatMap(({ id, role, address: { text: address } }) => {
    if (role !== 'site' || id === self.id) return [];
    const { report = null, problem = null } = heardOf(address) ?? {};
    if (problem === null && report !== null)
      return report.config.running === own ? [] : { address, limitMs: RUNNING_MS };
    if (problem?.code === KEY_REFUSED) return { address, limitMs: RUNNING_MS };
    return upMs < STARTING_MS ? { address, limitMs: UNKNOWN_MS } : [];
  });
}

/** `reports`: the last ones of the daemon. */
export function ringOfDaemon(
  member: Member,
  reports: () => ReportsDocument | null,
  { ask, running }: Pick<RingReports, 'ask'> & { readonly running: () => string | null },
): RingOfHost {
  const startedMs = performance.now();
  let last: { readonly setup: MemberSetup; readonly membership: Membership } | null = null;
  return {
    membership: () => {
      const { setup } = member;
      if (last?.setup !== setup) last = { setup, membership: membershipOf(setup) };
      return last.membership;
    },
    isChanging: () => member.lists.isChanging,
    sitesToAsk: () =>
      Promise.resolve(sitesInDoubt(member.setup, reports(), performance.now() - startedMs)),
    agreesWith: async (address) => {
      const site = member.setup.config.members.find((one) => one.address.text === address);
      const theirs = site && (await ask(site, UNKNOWN_MS));
      return theirs?.ok === true && theirs.value.config.running === running();
    },
  };
}

const membershipOf = ({ config, key }: MemberSetup): Membership => ({
  members: hostsAmong(config.members).map(({ address, role }) => ({
    address: address.text,
    isSite: role === 'site',
  })),
  keyFingerprint: key && keyFingerprint(key),
});

/** Without a daemon, this host hears nothing from the ring. */
export const ringWithoutDaemon = (configPath: string): RingOfHost => ({
  membership: () => null,
  isChanging: () => false,
  agreesWith: () => Promise.resolve(false),
  sitesToAsk: async () =>
    ((await readConfigFile(configPath)).config?.members ?? []).flatMap(({ role, address }) =>
      role === 'site' ? { address: address.text, limitMs: UNKNOWN_MS } : [],
    ),
});

/** The ring's port would not do: this host may have missed a new key, and the removed member has the old one. */
export async function removalsAt(
  { address, limitMs }: SiteToAsk,
  knownHosts: string,
): Promise<readonly Removal[]> {
  const { askRemovals } = await import('./ask-removals.ts');
  return askRemovals(address, knownHosts, limitMs);
}
