/**
 * Plans how a ring gets rid of what removed members have left, and of what earlier releases have left open.
 *
 * Tokens end first, so that nobody can fetch the new secrets with them. No step is undone, and the plan has only the steps that are left.
 */
import type { Removal, SecurityChange, SecurityDocument } from '../../api/security-routes.ts';
import type { SecureDataTask } from '../../apply/tasks.ts';
import { warning, type Problem } from '../../base/problem.ts';
import { concurrently, type Plan, type Step } from '../plan.ts';

export interface SecuredMember {
  readonly address: string;
  readonly isSite: boolean;
  readonly isPacemaker: boolean;
  /** `untrusted`: this host has no token with the right administer there. `no-https`: it answers only on the ring's port. */
  readonly access: 'complete' | 'earlier-release' | 'down' | 'no-https' | 'untrusted' | 'booth';
  readonly security: SecurityDocument | null;
  /** The hosts that have a member's token there. Earlier releases say that too. */
  readonly joined: readonly string[];
}

export interface SecuredData {
  readonly ticket: string;
  /** Those whose keeper reports, the primary first. */
  readonly sites: readonly string[];
  /** Those that run the data without a report of its keeper, so nothing is known about them. */
  readonly silent?: readonly string[];
  /** When the secrets in force were made; null: no keeper says. */
  readonly secretsEpochMs: number | null;
  readonly weaknesses: readonly {
    readonly site: string;
    readonly code: string;
    readonly message: string;
    readonly next?: string;
  }[];
}

export interface SecuritySurvey {
  readonly self: string;
  /** Without a witness. */
  readonly members: readonly SecuredMember[];
  readonly data: readonly SecuredData[];
  readonly hasWitness: boolean;
  /** null: the ring has no key. */
  readonly keyPath: string | null;
  /** Why the files of this host cannot be sent; null: they can. */
  readonly fileObstacle: string | null;
}

export type SecurityAction =
  | { readonly kind: 'secure'; readonly member: string; readonly change: SecurityChange }
  | { readonly kind: 'restrict'; readonly member: string; readonly host: string }
  | {
      readonly kind: 'key';
      /** False: the present key is only sent to the members and nodes that lack it. */
      readonly isNew: boolean;
      readonly members: readonly string[];
      readonly pacemakerSites: readonly string[];
      readonly isComplete: boolean;
    }
  | { readonly kind: 'data'; readonly task: SecureDataTask; readonly sites: readonly string[] };

type SecurityStep = Step<SecurityAction>;

/** `removed`: only what these hosts have left; null: everything. All problems are warnings about what stays open. */
export function planSecurity(
  survey: SecuritySurvey,
  removed: readonly string[] | null,
): Plan<SecurityAction> {
  const strangers = survey.members.map((member) => ({
    member,
    hosts: strangersAt(survey, member).filter((one) => removed?.includes(one) ?? true),
  }));
  const hasStrangers = strangers.some(({ hosts }) => hosts.length > 0);
  const restrictions = removed === null ? restrictionSteps(survey) : [];
  const key = planKey(survey, hasStrangers, removed !== null);
  const knewData =
    hasStrangers ||
    restrictions.length > 0 ||
    removalsIn(survey).some(
      (one) => one.knewData && (removed?.includes(one.address) ?? hasPresentKey(survey, one)),
    );
  return {
    steps: [
      ...concurrently([
        ...strangers.flatMap(({ member, hosts }) => memberSteps(member, hosts, removed === null)),
        ...restrictions,
      ]),
      ...key.steps,
      ...survey.data.flatMap((data) =>
        dataSteps(data, knewData || formerKnowers(survey, data).length > 0, removed === null),
      ),
    ],
    problems: [
      ...strangers.flatMap(({ member, hosts }) => leftAt(member, hosts, removed)),
      ...key.problems,
      ...(removed === null ? survey.data.flatMap(silentKeepers) : []),
      ...(removed === null ? [] : otherTokens(survey, removed)),
      ...(knewData && survey.hasWitness ? [witnessKnown] : []),
    ],
  };
}

export const strangersAt = (
  { members }: SecuritySurvey,
  member: SecuredMember,
): readonly string[] =>
  (member.security?.strangers ?? member.joined).filter((host) =>
    members.every(({ address }) => address !== host),
  );

/** A member that has missed the return of a host still lists its removal. */
export const removalsIn = ({ members }: SecuritySurvey): readonly Removal[] =>
  members
    .flatMap(({ security }) => security?.removed ?? [])
    .filter((removal) => members.every(({ address }) => address !== removal.address));

/** The removed hosts that may know the secrets of that data. A member that was down records a removal late, so the first record counts. */
export function formerKnowers(
  survey: SecuritySurvey,
  { secretsEpochMs }: SecuredData,
): readonly string[] {
  const removals = removalsIn(survey);
  const hosts = new Set(removals.flatMap(({ address, knewData }) => (knewData ? address : [])));
  return [...hosts].filter((host) =>
    removals.every(
      ({ address, epochMs }) => address !== host || (secretsEpochMs ?? Infinity) < epochMs,
    ),
  );
}

const ownSecurity = ({ members, self }: SecuritySurvey): SecurityDocument | null =>
  members.find(({ address }) => address === self)?.security ?? null;

const hasPresentKey = (survey: SecuritySurvey, { keyFingerprint }: Removal): boolean =>
  keyFingerprint === ownSecurity(survey)?.keyFingerprint;

function memberSteps(
  { address: member, access, security }: SecuredMember,
  strangers: readonly string[],
  closesSites: boolean,
): readonly SecurityStep[] {
  // Such a release cannot delete a token for another host, but it can keep the token from fetching the new secrets.
  if (access === 'earlier-release') return strangers.map((host) => restriction(member, host));
  const createsSiteKey = closesSites && security?.lacksSiteKey === true;
  const parts = [
    ...(strangers.length > 0
      ? [`withdraw the tokens of ${strangers.join(', ')} at ${member}`]
      : []),
    ...(createsSiteKey ? [`give ${member} a key of its own for its keepers`] : []),
  ];
  if (access !== 'complete' || parts.length === 0) return [];
  const change = { strangers: [...strangers], createsSiteKey };
  return [{ what: parts.join(', and '), member, action: { kind: 'secure', member, change } }];
}

const restriction = (member: string, host: string): SecurityStep => ({
  what: `leave ${host} only the rights read and operate at ${member}`,
  member,
  action: { kind: 'restrict', member, host },
});

const restrictionSteps = ({ members }: SecuritySurvey): readonly SecurityStep[] =>
  members.flatMap(({ address, access, security }) =>
    (access === 'complete' ? (security?.administrators ?? []) : [])
      .filter((host) => members.some((one) => one.address === host && !one.isSite))
      .map((host) => restriction(address, host)),
  );

function leftAt(
  { address, access }: SecuredMember,
  strangers: readonly string[],
  removed: readonly string[] | null,
): readonly Problem[] {
  if (access === 'earlier-release' && strangers.length > 0) {
    const message = `${address} runs a release before 0.9.0, and keeps the tokens of ${strangers.join(', ')}; find them there with "geo token list", and delete them with "geo token delete ID"`;
    return [warning('secret-known', message)];
  }
  const why = removed === null ? UNREACHED[access]?.(address) : undefined;
  return why === undefined ? [] : [warning('member-not-secured', why)];
}

const UNREACHED: Partial<Readonly<Record<SecuredMember['access'], (member: string) => string>>> = {
  'earlier-release': (member) =>
    `${member} runs a release before 0.9.0, so its reports are not encrypted; upgrade it, and run the command again`,
  down: (member) => `${member} does not answer; run the command again when it is back`,
  'no-https': (member) =>
    `${member} runs, but does not answer over HTTPS; check its api-listen and the firewall, and run the command again`,
  untrusted: (member) =>
    `this host has no token with the right administer at ${member}; run there: geo booth secure`,
};

function planKey(
  survey: SecuritySurvey,
  hasStrangers: boolean,
  isRemoval: boolean,
): Plan<SecurityAction> {
  const { members, keyPath } = survey;
  const [own, removals] = [ownSecurity(survey), removalsIn(survey)];
  const isNew = hasStrangers || removals.some((one) => hasPresentKey(survey, one));
  const pacemakerSites = members.filter((one) => one.isPacemaker && one.access !== 'down');
  // Nobody reports the keys of the other nodes of a site, so these get it again.
  const isUnfinished =
    removals.length > 0 &&
    (pacemakerSites.length > 0 ||
      members.some(
        ({ security }) =>
          security !== null &&
          (security.isUnconfirmed || security.keyFingerprint !== own?.keyFingerprint),
      ));
  if (keyPath === null || !(isNew || isUnfinished)) return { steps: [], problems: [] };
  const obstacle = keyObstacle(survey) ?? (isNew ? secondKeyObstacle(survey) : null);
  if (obstacle !== null) return { steps: [], problems: isNew ? [keyKnown(obstacle, keyPath)] : [] };
  const down = members.filter(({ access }) => access === 'down').map(({ address }) => address);
  const action: SecurityAction = {
    kind: 'key',
    isNew,
    members: members.map(({ address }) => address).filter((one) => !down.includes(one)),
    pacemakerSites: pacemakerSites.map(({ address }) => address),
    isComplete: down.length === 0,
  };
  const what = isNew ? 'give the ring a new key' : "send the ring's key to all hosts that lack it";
  return {
    steps: [{ what, member: null, action }],
    problems: isRemoval || isNew ? down.map(keyMissed) : [],
  };
}

/** A member that cannot be sent the key would be locked out after a day. */
function keyObstacle({ members, fileObstacle }: SecuritySurvey): string | null {
  const withAccess = (wanted: SecuredMember['access']): string =>
    members.flatMap(({ address, access }) => (access === wanted ? address : [])).join(', ');
  if (withAccess('booth') !== '')
    return `${withAccess('booth')} runs booth, which takes a new key only at a restart`;
  if (withAccess('untrusted') !== '')
    return `this host has no token with the right administer at ${withAccess('untrusted')}`;
  if (withAccess('no-https') !== '')
    return `${withAccess('no-https')} runs, but does not answer over HTTPS`;
  const older = members.find(
    ({ access, isPacemaker }) => access === 'earlier-release' && isPacemaker,
  );
  return older === undefined
    ? fileObstacle
    : `${older.address} runs a release before 0.9.0, which cannot pass a key on to its other nodes`;
}

/** Members accept only one former key, so a member that misses two keys could not vote when it returns. */
function secondKeyObstacle(survey: SecuritySurvey): string | null {
  const down = survey.members.flatMap(({ address, access }) => (access === 'down' ? address : []));
  return down.length > 0 && ownSecurity(survey)?.formerKeyFingerprint
    ? `${down.join(', ')} does not answer, and may have missed the last new key too`
    : null;
}

export const keyKnown = (obstacle: string, keyPath: string): Problem =>
  warning(
    'secret-known',
    `a removed member still has the ring's key, because ${obstacle}. Change that and run "geo booth secure", or run "booth-keygen ${keyPath}.new", install that file as ${keyPath} on every host, reload each geobooth member with "geo booth reload", and restart booth last`,
  );

const keyMissed = (member: string): Problem =>
  warning(
    'secret-known',
    `${member} does not answer, so the old key stays valid for up to 24 h, and then that member cannot vote; as soon as it is back, run here: geo booth secure`,
  );

/** Nobody knows to which hosts an operator has copied them. */
function otherTokens({ members }: SecuritySurvey, removed: readonly string[]): readonly Problem[] {
  const hosts = members.flatMap(({ address, security }) => (security?.otherTokens ? address : []));
  const message = `the tokens from "geo token create" stay valid at ${hosts.join(', ')}; if ${removed.join(', ')} had one of them, delete it there with "geo token delete ID"`;
  return hosts.length === 0 ? [] : [warning('secret-known', message)];
}

const witnessKnown = warning(
  'secret-known',
  'a host that has lost its rights may know the credentials of the witness: create new ones at its store, run "geo booth witness update" with them, and delete the old ones',
);

const silentKeepers = ({ ticket, silent = [] }: SecuredData): readonly Problem[] =>
  silent.map((site) =>
    warning(
      'member-not-secured',
      `the keeper of ${ticket} at ${site} does not report, so nothing is known about its replication; fix what "geo status" names, and run the command again`,
    ),
  );

function dataSteps(
  { ticket, sites, silent = [], weaknesses }: SecuredData,
  isKnown: boolean,
  closesAll: boolean,
): readonly SecurityStep[] {
  const step = (what: string, job: SecureDataTask['job']): SecurityStep => ({
    what,
    member: null,
    action: {
      kind: 'data',
      task: { kind: 'secure-data', ticket, job },
      sites: [...sites, ...silent],
    },
  });
  const isWeak = closesAll && weaknesses.length > 0;
  // The secrets come last, because until then they may cross the network unprotected.
  return [
    ...(isWeak
      ? [step(`encrypt the replication of ${ticket}, and admit only the sites`, 'secure')]
      : []),
    ...(isWeak || isKnown
      ? [step(`renew the secrets of the data of ${ticket}`, 'renewSecrets')]
      : []),
  ];
}
