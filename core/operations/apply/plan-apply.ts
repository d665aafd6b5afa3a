/** Plans one round of `geo apply`, from the creation of a ring to the last difference. */
import type { WithKinds } from '../../apply/data-kind.ts';
import type { WantedRing } from '../../apply/file/wanted-ring.ts';
import { differenceAbout, partOf } from '../../apply/parts.ts';
import { planConfig } from '../../apply/ring/plan-config.ts';
import { planMembers, type ListedMember } from '../../apply/ring/plan-members.ts';
import { planRing } from '../../apply/ring/plan-ring.ts';
import {
  configLines,
  emptyPlan,
  labelOf,
  type PlannedDifference,
  type PlanInput,
  type RingPlan,
} from '../../apply/ring/plan.ts';
import { fileText } from '../../base/file-text.ts';
import { hasErrors, problem, unlessForced, type Problem } from '../../base/problem.ts';
import type { MemberRole } from '../../base/role.ts';
import { joinLines } from '../../ring/config/edit/text.ts';
import type { Plan, Step } from '../plan.ts';
import type { TrustAction } from '../trust/plan-trust.ts';
import type { ApplyAction } from './perform-step.ts';

export type ApplySurvey =
  /** This host has no ring. The survey has only its own site. */
  | {
      readonly stage: 'new';
      readonly input: WithKinds & PlanInput;
      readonly name: string;
      readonly problems: readonly Problem[];
    }
  /** No other host has joined, and booth.conf has a member that the file lacks. */
  | {
      readonly stage: 'misaddressed';
      readonly file: WantedRing;
      readonly listed: readonly ListedMember[];
      readonly self: string;
      readonly text: string;
    }
  | {
      readonly stage: 'untrusted';
      readonly steps: readonly Step<TrustAction>[];
      readonly members: readonly ListedMember[];
    }
  | { readonly stage: 'unjoined'; readonly unjoined: readonly ListedMember[] }
  | {
      readonly stage: 'running';
      readonly input: WithKinds & PlanInput;
      readonly problems: readonly Problem[];
    };

export type ApplyPlan = Plan<ApplyAction> & Pick<RingPlan, 'differences' | 'interruptions'>;

export function planApply(survey: ApplySurvey): ApplyPlan {
  const plan = planFor(survey);
  const changes = plan.differences.filter(({ state }) => state !== 'unlisted');
  return {
    summary: changes.length === 0 ? plan.steps.map(({ what }) => what) : changes.map(summaryOf),
    ...plan,
    tickets: changes.flatMap(({ ticket }) => ticket ?? []),
  };
}

/** It names what has changed, and leaves out the values, which may be secrets. */
function summaryOf({ state, kind, name, details }: PlannedDifference): string {
  const keys = details.flatMap(({ key, from }) =>
    key === 'value' ? [] : key === 'name' ? `was ${String(from)}` : key,
  );
  return `${state} ${kind} ${name}${state === 'changed' && keys.length > 0 ? ` (${keys.join(', ')})` : ''}`;
}

function planFor(survey: ApplySurvey): ApplyPlan {
  switch (survey.stage) {
    case 'new':
      return planNewRing(survey);
    case 'misaddressed':
      return planCorrection(survey);
    case 'untrusted':
      return planMissingTrust(survey);
    case 'unjoined':
      return { ...emptyPlan(), differences: survey.unjoined.map(mustJoin), summary: [] };
    case 'running': {
      const plan = planRing(survey.input);
      const problems = [...survey.problems, ...plan.problems];
      if (awaitsMembers(survey.input)) return { ...planNextMember(survey.input), problems };
      // Do not suggest --force for a run that would be refused with it too.
      const isRefused = hasErrors(problems.filter(({ override }) => override === undefined));
      const consent = survey.input.isForced || isRefused ? [] : missingConsent(plan.interruptions);
      return { ...plan, problems: [...problems, ...consent] };
    }
  }
}

const awaitsMembers = ({ file, members }: PlanInput): boolean =>
  file.members.some(({ address }) => members.every((one) => one.address !== address));

/** The run ends with the invitation of a further member, so it does not reach the rest of the file. */
function planNextMember(input: PlanInput): RingPlan {
  const plan = emptyPlan();
  planMembers({ ...input, file: { ...input.file, witness: null } }, plan);
  return plan;
}

const NAMED_MAX = 5;

function missingConsent(interruptions: RingPlan['interruptions']): readonly Problem[] {
  const all = interruptions.map(({ what, place }) => `${what} at ${place}`);
  const message = `this would ${all.slice(0, NAMED_MAX).join(', ')}${all.length > NAMED_MAX ? ', and more' : ''}`;
  return all.length === 0 ? [] : [unlessForced(problem('apply-interrupts', message), false)];
}

const about = (
  { role, label, address }: ListedMember,
  state: PlannedDifference['state'],
): PlannedDifference => ({
  ...differenceAbout(partOf(role, address, {}), state),
  member: address,
  place: label,
});

const mustJoin = (member: ListedMember): PlannedDifference => ({
  ...about(member, 'created'),
  remark: 'has to join',
});

export function membersOf({ members }: WantedRing): Record<`${MemberRole}s`, readonly string[]> {
  const written = (role: MemberRole): readonly string[] =>
    members.flatMap((one) => (one.role === role ? one.written : []));
  return { sites: written('site'), arbitrators: written('arbitrator') };
}

/** Resources wait until all sites can be checked. */
function planNewRing({ input, name, problems }: Extract<ApplySurvey, { stage: 'new' }>): ApplyPlan {
  const { file, reference: member } = input;
  const plan = emptyPlan();
  const setup = { ...membersOf(file), moreText: planConfig(input, plan) };
  const ring = differenceAbout(partOf('ring', name, {}), 'created');
  return {
    differences: [
      { ...ring, member, place: labelOf(input, member) },
      ...plan.differences,
      ...file.members.filter(({ address }) => address !== member).map(mustJoin),
    ],
    interruptions: [],
    problems: [...problems, ...plan.problems],
    steps: [{ what: 'create the ring', member, action: { kind: 'create-ring', setup } }],
  };
}

function planCorrection({
  file,
  listed,
  self,
  text,
}: Extract<ApplySurvey, { stage: 'misaddressed' }>): ApplyPlan {
  const isIn = (all: readonly ListedMember[], { address, role }: ListedMember): boolean =>
    all.some((one) => one.address === address && one.role === role);
  const removed = listed.filter((one) => !isIn(file.members, one));
  const lines = configLines({ config: text });
  const isMember = (line: (typeof lines)[number]): boolean =>
    line.statement?.key === 'site' || line.statement?.key === 'arbitrator';
  const members = file.members.map(({ role, written }) => `${role} = ${written}\n`).join('');
  const first = lines.findIndex(isMember);
  const rest = lines.slice(first).filter((line) => !isMember(line));
  const action = {
    kind: 'correct-members',
    self,
    text: fileText(joinLines(lines.slice(0, first))) + members + fileText(joinLines(rest)),
    removed: removed.map(({ address }) => address),
  } as const;
  return {
    ...emptyPlan(),
    differences: [
      ...removed.map((one) => ({ ...about(one, 'removed'), remark: 'has never joined' })),
      ...file.members.filter((one) => !isIn(listed, one)).map(mustJoin),
    ],
    steps: [{ what: 'correct the members of the new ring', member: self, action }],
  };
}

function planMissingTrust({
  steps,
  members,
}: Extract<ApplySurvey, { stage: 'untrusted' }>): ApplyPlan {
  const lacking = members.filter(({ address }) =>
    steps.some(({ action }) => action.member === address),
  );
  return {
    ...emptyPlan(),
    differences: lacking.map((member) => ({
      ...about(member, 'changed'),
      remark: 'has yet to exchange tokens with this host, and can be compared only afterwards',
    })),
    steps: steps.map(({ what, member, action }) => ({
      what,
      member,
      action: { kind: 'trust', ...action },
    })),
  };
}
