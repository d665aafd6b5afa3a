/**
 * Plans one change of the members of a running ring.
 *
 * A new member starts first. Then each daemon loads the new booth.conf, this one first, and from then on the daemons complete
 * the change themselves (R18). No step is undone, because a return to the former list is a change of its own. The plan has only
 * the steps that are left, so the same command completes an interrupted change.
 */
import { hasErrors, problem, unlessForced, warning, type Problem } from '../../base/problem.ts';
import type { RingConfig, RingMember } from '../../ring/config/model.ts';
import { hostsAmong, isWitness, isWitnessAddress } from '../../ring/config/witness-address.ts';
import { heldIn } from '../../ring/readiness/held-tickets.ts';
import type { RingKnowledge } from '../../ring/readiness/reachability.ts';
import { lackOfCopies, ticketsAfter, type TicketAfter } from '../../ring/readiness/votes-after.ts';
import {
  hasAlready,
  lostChanges,
  problemsAt,
  sendSteps,
  type ConfigAction,
  type SurveyedHost,
} from '../config/plan-config.ts';
import type { Replacement } from '../config/plan-versions.ts';
import { concurrently, type Plan, type Step } from '../plan.ts';

export interface MemberSurvey {
  readonly self: string;
  /** The addresses before the change, which may have begun or ended in an earlier run. */
  readonly before: readonly string[];
  readonly after: RingConfig;
  readonly next: Replacement;
  /** What the daemon of this member knows. */
  readonly knowledge: RingKnowledge;
  /** The members of `after`, without a witness. */
  readonly members: readonly SurveyedHost[];
  /** Those of them that do not answer on the ring's port. */
  readonly silent: readonly string[];
  /** The other nodes of this host's cluster. */
  readonly nodes: readonly SurveyedHost[];
  readonly findings: readonly Problem[];
}

export type MemberAction =
  /** Has the operator start the new member, and waits for it. */
  | { readonly kind: 'await-start'; readonly member: RingMember; readonly text: string }
  /** A new member abstains for one lease. */
  | { readonly kind: 'await-vote'; readonly host: string; readonly leaseMs: number }
  | { readonly kind: 'prepare-site'; readonly member: RingMember; readonly after: RingConfig }
  | { readonly kind: 'send'; readonly action: ConfigAction; readonly text: string }
  /** The daemon replaces the file on its own node only. */
  | { readonly kind: 'store'; readonly text: string }
  | {
      readonly kind: 'await-end';
      readonly after: RingConfig;
      readonly others: readonly string[];
      readonly leaseMs: number;
    }
  | { readonly kind: 'renew-secrets'; readonly removed: readonly string[] };

export interface MemberPlan extends Plan<MemberAction> {
  readonly survey: MemberSurvey;
  readonly after: RingConfig;
  readonly added: readonly RingMember[];
  /** Addresses. */
  readonly removed: readonly string[];
  readonly predictions: readonly TicketAfter[];
}

export interface MemberChoices {
  /** Allows a change that costs a quorum. It never allows the loss of a newer booth.conf. */
  readonly isForced: boolean;
  readonly isVoteOnly: boolean;
}

export function planMembers(survey: MemberSurvey, choices: MemberChoices): MemberPlan {
  const { before, after, members, knowledge, silent, next, self } = survey;
  const addresses = after.members.map(({ address }) => address.text);
  const added = after.members.filter(({ address }) => !before.includes(address.text));
  const removed = before.filter((one) => !addresses.includes(one));
  const kept = members.filter(({ host }) => before.includes(host));
  const stopped = silent.filter((one) => before.includes(one));
  const predictions = ticketsAfter(knowledge, { stopped, members: addresses });
  const hasBegun = kept.some((one) => hasAlready(one, next));
  const risks = [
    ...predictions.flatMap(({ outcome, message }) => (outcome === 'no-quorum' ? message : [])),
    ...lackOfCopies(knowledge, removed),
  ].map((message) => problem('stops-other-service', message));
  const failures = kept.flatMap(({ host, state, trial }) => {
    if (state.ok) return [];
    const found = problemsAt(host, { ...state.error, kind: 'refused' }, false);
    return { host, found, isRequired: host === self || (!hasBegun && trial === null) };
  });
  const problems = [
    ...survey.findings,
    ...roleFaults(after, added, choices.isVoteOnly),
    ...lostChanges(kept, next).map(({ override: _, ...found }) => found),
    ...removed.flatMap((site) => ticketsAt(site, knowledge)),
    // Once the change has begun, a refusal would only leave it half done.
    ...risks.map((one) => unlessForced(one, choices.isForced || hasBegun)),
    ...failures.flatMap(({ isRequired, found }) => (isRequired ? found : [])),
  ];
  // A refused change leaves nobody behind.
  const advice = failures.flatMap(({ host, found }) =>
    found.map((one) => leftBehind(one, host, self)),
  );
  if (!hasErrors(problems)) problems.push(...advice);
  const starting = hostsAmong(added).filter(({ address }) => silent.includes(address.text));
  const newHosts = hostsAmong(added).map(({ address }) => address.text);
  const needsNewVote = ticketsAfter(knowledge, {
    stopped: [...stopped, ...newHosts],
    members: addresses,
  }).some(({ outcome }) => outcome === 'no-quorum');
  const voteSteps = needsNewVote && !hasBegun ? newHosts.map((host) => voteStep(host, after)) : [];
  const steps =
    starting.length > 0 && !hasBegun
      ? starting.map((member) => startStep(member, next))
      : [...voteSteps, ...changeSteps(survey, added), ...renewalSteps(removed)];
  const summary = [
    ...added.map(({ address }) => `add the member ${address.text}`),
    ...removed.map((address) => `remove the member ${address}`),
  ];
  return { steps, problems, summary, survey, after, added, removed, predictions };
}

/** The wait may take minutes, so the members are surveyed again afterwards. */
const startStep = (member: RingMember, { text }: Replacement): Step<MemberAction> => ({
  what: `wait for the daemon of ${member.address.text}`,
  member: member.address.text,
  action: { kind: 'await-start', member, text },
  endsRound: true,
});

const longestLeaseMs = (...configs: readonly RingConfig[]): number =>
  Math.max(0, ...configs.flatMap(({ tickets }) => tickets.map(({ expireMs }) => expireMs)));

const voteStep = (host: string, after: RingConfig): Step<MemberAction> => ({
  what: `wait until ${host} votes`,
  member: host,
  action: { kind: 'await-vote', host, leaseMs: longestLeaseMs(after) },
});

/** A witness knows no secret of the ring. */
function renewalSteps(all: readonly string[]): readonly Step<MemberAction>[] {
  const removed = all.filter((one) => !isWitnessAddress(one));
  const what = `renew the secrets that ${removed.join(', ')} knew`;
  return removed.length === 0
    ? []
    : [{ what, member: null, action: { kind: 'renew-secrets', removed } }];
}

function changeSteps(
  { self, after, members, nodes, next, knowledge }: MemberSurvey,
  added: readonly RingMember[],
): readonly Step<MemberAction>[] {
  const { text } = next;
  const send = (kind: 'reload' | 'copy', hosts: readonly SurveyedHost[]): Step<MemberAction>[] =>
    sendSteps(kind, hosts).map(({ what, member, action }) => ({
      what,
      member,
      action: { kind: 'send', action, text },
    }));
  const lacking = members.filter((one) => !hasAlready(one, next));
  const own = send(
    'reload',
    lacking.filter(({ host }) => host === self),
  );
  const others = members.flatMap(({ host, state }) => (state.ok && host !== self ? host : []));
  const leaseMs = longestLeaseMs(after, knowledge.config);
  return [
    ...added
      .filter(({ role }) => role === 'site' && own.length > 0)
      .map((member): Step<MemberAction> => ({
        what: `prepare ${member.address.text}`,
        member: member.address.text,
        action: { kind: 'prepare-site', member, after },
      })),
    ...own,
    ...concurrently<MemberAction>([
      { what: 'store booth.conf on this host', member: null, action: { kind: 'store', text } },
      ...send(
        'reload',
        lacking.filter(({ host }) => host !== self),
      ),
      ...send('copy', nodes),
    ]),
    {
      what: 'wait until all members follow',
      member: null,
      action: { kind: 'await-end', after, others, leaseMs },
    },
  ];
}

/** The change does not need every member, but one that misses it needs the operator. */
export const leftBehind = ({ code, message }: Problem, host: string, self: string): Problem =>
  warning(code, `${message}; on ${host} run now: geo booth pull ${self} && geo booth reload`);

export const siteCannotOnlyVote = ({ address }: RingMember): Problem =>
  problem('usage', `${address.text} is a site, and only an arbitrator can be limited to voting`);

function roleFaults(
  { members }: RingConfig,
  added: readonly RingMember[],
  isVoteOnly: boolean,
): readonly Problem[] {
  return added.flatMap((member) => {
    if (member.role === 'site') return isVoteOnly ? siteCannotOnlyVote(member) : [];
    if (isWitness(member) || !members.some(isWitness)) return [];
    const message = `a witness must be the only member that is not a site; to exchange it for the arbitrator: geo booth member replace witness ${member.address.text} --vote-only`;
    return problem('witness-beside-arbitrator', message);
  });
}

/** A removed site loses its tickets, so an operator moves them first. */
function ticketsAt(site: string, { ring }: RingKnowledge): readonly Problem[] {
  const { tickets, doubts } = heldIn(ring, site);
  if (tickets.length === 0) return doubts;
  const message = `${site} holds ${tickets.join(', ')}: move its tickets first (geo booth site drain ${site})`;
  return [problem('member-holds-tickets', message), ...doubts];
}
