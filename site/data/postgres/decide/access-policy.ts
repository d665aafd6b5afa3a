/** Decides which policy for the connections between the sites counts, which addresses belong to the sites, and what is still open. */
import { err, ok, type Result } from '../../../../core/base/problem.ts';
import type { KeeperSummary } from '../../../../core/ring/member/keeper-report.ts';
import type { AccessPolicy, AccessWish, StoredAccess, TlsFiles } from '../documents/access.ts';
import { OPEN_LINE, type Configuration } from '../documents/notes.ts';
import { poolerName, type Pooler } from '../documents/poolers.ts';
import { someOf } from './host-differences.ts';
import { parseNetwork } from './networks.ts';
import type { RingRecord } from './ring-record.ts';
import type { KeeperFinding } from './round.ts';

export const basicPolicy: AccessPolicy = { version: 0, tls: {}, networks: [], translated: {} };

const isNewer = (one: AccessPolicy, other: AccessPolicy): boolean =>
  one.version === other.version
    ? JSON.stringify(one) > JSON.stringify(other)
    : one.version > other.version;

export const newestPolicy = (
  all: readonly (AccessPolicy | undefined)[],
): AccessPolicy | undefined =>
  all.reduce(
    (best, one) => (one && (best === undefined || isNewer(one, best)) ? one : best),
    undefined,
  );

/** Whether a rule before the line of earlier releases lets the role in without SCRAM. */
export function hasWeakRule({ clientRules }: Configuration): boolean {
  const end = clientRules.indexOf(OPEN_LINE);
  return (end < 0 ? clientRules : clientRules.slice(0, end)).some((rule) =>
    /^host\S* \S+ (?:\S+,)?(?:all|geobooth)[ ,].*\b(?:trust|password)$/.test(rule),
  );
}

export interface AccessFacts {
  readonly ring: RingRecord | null;
  /** null: not known yet. */
  readonly sources: readonly string[] | null;
  readonly configuration: Configuration | null;
}

/** The sources of a silent site are remembered, because it connects before its next note arrives. */
export function nextAccess(before: StoredAccess, facts: AccessFacts): StoredAccess {
  const { ring, sources, configuration } = facts;
  if (ring === null) return before;
  const others = ring.others.filter(({ isRemoved }) => !isRemoved);
  const policy = newestPolicy([before.policy, ...others.map(({ note }) => note?.access?.policy)]);
  const sites = Object.fromEntries(
    [
      [ring.self.address, sources] as const,
      ...others.map(({ address, note }) => [address, note?.access?.sources] as const),
    ].map(([address, known]) => [address, [...(known ?? before.sites[address] ?? [])]]),
  );
  if (policy !== undefined) return { policy, sites };
  const allowsWeakLogin = [configuration, ...others.map(({ note }) => note?.configuration)].some(
    (one) => (one ? hasWeakRule(one) : before.allowsWeakLogin === true),
  );
  return { sites, allowsWeakLogin };
}

/** For each site, the addresses from which it may connect. */
export const addressesOfSites = ({
  policy,
  sites,
}: StoredAccess): ReadonlyMap<string, readonly string[]> =>
  new Map(
    Object.keys(sites)
      .toSorted()
      .map((site) => [
        site,
        [...new Set([site, ...(sites[site] ?? []), ...(policy?.translated[site] ?? [])])],
      ]),
  );

export const networksOf = (access: StoredAccess): readonly string[] => [
  ...new Set([
    ...[...addressesOfSites(access).values()].flat(),
    ...(access.policy?.networks ?? []),
  ]),
];

const NONE = 'none';
const NETWORKS_MAX = 64;

export function faultOfTlsFiles({ ca, cert, key }: TlsFiles): string | null {
  const path = [ca, cert, key].find((one) => one !== undefined && !/^\/\P{Cc}*$/u.test(one));
  if (path !== undefined) return `"${path}" is not an absolute path`;
  return (cert === undefined) === (key === undefined)
    ? null
    : 'a client certificate and its key go together';
}

/** Keeps the version. The error says what is wrong with the wish. */
export function withWish(policy: AccessPolicy, wish: AccessWish): Result<AccessPolicy, string> {
  const tls: TlsFiles = {};
  for (const name of ['ca', 'cert', 'key'] as const) {
    const value = wish[name] ?? (name === 'key' && wish.cert === NONE ? NONE : policy.tls[name]);
    if (value !== undefined && value !== NONE) tls[name] = value;
  }
  const networks =
    wish.networks === NONE ? [] : (wish.networks?.trim().split(/[\s,]+/) ?? policy.networks);
  const invalid = networks.find((one) => parseNetwork(one) === null);
  if (invalid !== undefined)
    return err(`"${invalid}" is neither an address nor a network such as 192.0.2.0/24`);
  if (networks.length > NETWORKS_MAX)
    return err(`at most ${String(NETWORKS_MAX)} networks can be allowed`);
  const fault = faultOfTlsFiles(tls);
  return fault === null ? ok({ ...policy, tls, networks }) : err(fault);
}

/** The wish that gives this policy, without what it lacks. */
export const wishOf = ({ tls, networks }: AccessPolicy): AccessWish => ({
  ...tls,
  ...(networks.length > 0 && { networks: networks.join(',') }),
});

type Weaknesses = NonNullable<KeeperSummary['weaknesses']>;

const SECURE = 'geo booth secure';

/** `failure`: why the server does not enforce its policy. */
export function accessWeaknesses(
  { policy }: StoredAccess,
  failure: string | null,
  poolers: readonly Pooler[],
): Weaknesses {
  const found: Weaknesses = [];
  if (policy === undefined)
    found.push({
      code: 'replication-unverified',
      message:
        'replication neither requires TLS nor verifies the other site, and pg_hba.conf is not limited to the sites',
      next: SECURE,
    });
  else if (failure !== null)
    found.push({
      code: 'replication-open',
      message: `the server may admit the role geobooth from other hosts than the sites, because ${failure.slice(0, 800)}`,
    });
  const names = poolers.filter(({ login }) => login === undefined).map(poolerName);
  if (names.length > 0)
    found.push({
      code: 'pooler-unverified',
      message: `the password of the console goes to any server that asks for it at ${someOf(names).slice(0, 800)}`,
      next: SECURE,
    });
  return found;
}

/** The keeper of an earlier release neither switches TLS on nor follows the members. */
export const outdatedSites = (
  { policy }: StoredAccess,
  ring: RingRecord | null,
): readonly KeeperFinding[] =>
  (policy === undefined ? [] : (ring?.others ?? []))
    .filter(({ note }) => note !== null && note.access === undefined)
    .slice(0, 1)
    .map(({ address }) => ({
      code: 'database-differs',
      message: `${address} runs a release before 0.9.0, so this site cannot follow it unless its server has TLS; upgrade geobooth there`,
    }));
