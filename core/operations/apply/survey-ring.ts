/** Asks all hosts what they have, and what the file would change there. */
import { routes } from '../../api/routes.ts';
import type { WithKinds } from '../../apply/data-kind.ts';
import type { WantedRing } from '../../apply/file/wanted-ring.ts';
import { nothingWanted, type WantedSite } from '../../apply/model.ts';
import type { RingSurvey, SurveyedMember } from '../../apply/ring/plan.ts';
import type { TaskOutcome } from '../../apply/tasks.ts';
import { err, hasErrors, ok, warning, type Problem, type Result } from '../../base/problem.ts';
import { isWitness } from '../../ring/config/witness-address.ts';
import type { TicketDocument } from '../../ring/report/ring-documents.ts';
import { distinctNames } from '../../ring/view/member-names.ts';
import { newestConfig, type ConfigState } from '../config/plan-versions.ts';
import { surveyConfig } from '../config/survey-config.ts';
import { memberAt } from '../context.ts';
import {
  notJoined,
  ownSite,
  reachMembers,
  taskAt,
  type Reach,
  type ReachedMember,
} from './reach-members.ts';
import type { ApplyContext, ApplyRequest } from './request.ts';

export interface Surveyed {
  readonly survey: WithKinds & RingSurvey;
  readonly problems: readonly Problem[];
}

export interface SurveyOptions {
  readonly file: WantedRing | null;
  /** The sites also say with which members they have yet to exchange tokens. */
  readonly checksTrust: boolean;
  readonly signal: AbortSignal;
}

interface MemberAnswers {
  readonly member: SurveyedMember;
  readonly config: ConfigState | null;
  readonly tickets: readonly TicketDocument[];
  readonly problems: readonly Problem[];
}

export async function surveyRing(
  context: ApplyContext,
  reach: Reach,
  options: SurveyOptions,
): Promise<Result<Surveyed, readonly Problem[]>> {
  if (hasErrors(reach.problems)) return err(reach.problems);
  const { file } = options;
  const answers = await Promise.all(
    reach.members.map((member) => {
      const wanted = file?.members.find(({ address }) => address === member.address)?.site;
      return surveyMember(context, member, wanted ?? nothingWanted, options);
    }),
  );
  const problems = [...reach.problems, ...answers.flatMap((one) => one.problems)];
  if (hasErrors(problems.filter(({ code }) => code !== 'apply-conflict'))) return err(problems);
  const newest = newestAmong(answers);
  const members = answers.map(({ member, config }) => ({
    ...member,
    hasOlderConfig: newest !== undefined && config !== null && config.file !== newest.config?.file,
  }));
  const self = reach.self.address.text;
  const isOutdated = members.some((one) => one.address === self && one.hasOlderConfig);
  const reference = isOutdated ? newest : answers.find(({ member }) => member.address === self);
  const survey: Surveyed['survey'] = {
    kinds: context.kinds,
    reference: reference?.member.address ?? self,
    members: file === null ? withOwnNames(members) : members,
    witness: reach.ring.config.members.find(isWitness)?.address.text ?? null,
    ...ticketsIn(answers),
  };
  return ok({ survey, problems });
}

/** undefined: a file was edited by hand, or two members were changed independently. */
function newestAmong(answers: readonly MemberAnswers[]): MemberAnswers | undefined {
  const states = answers.flatMap(({ config, member }) => (member.isNew ? [] : (config ?? [])));
  const newest = states.every(({ file, running }) => file === running)
    ? newestConfig(states)
    : null;
  const revisionOf = ({ versions }: ConfigState): number => versions[0]?.revision ?? 0;
  const isLatest =
    newest !== null &&
    states.every((one) => one.file === newest.file || revisionOf(one) < revisionOf(newest));
  return isLatest ? answers.find(({ config }) => config === newest) : undefined;
}

function ticketsIn(
  answers: readonly MemberAnswers[],
): Pick<RingSurvey, 'holders' | 'granted' | 'behind'> {
  const all = answers.flatMap(({ member, tickets }) =>
    tickets.map((one) => ({ ...one, address: member.address })),
  );
  const holders = new Map(
    all.flatMap(({ ticket, leader, address }) => (leader === address ? [[ticket, address]] : [])),
  );
  const behind = new Map<string, readonly string[]>();
  // Without a holder, a site counts as behind if any member says so.
  for (const { ticket, copies = [], address } of all) {
    if ((holders.get(ticket) ?? address) !== address) continue;
    const sites = copies.flatMap(({ site, isBehind }) => (isBehind ? site : []));
    behind.set(ticket, [...new Set([...(behind.get(ticket) ?? []), ...sites])]);
  }
  const granted = all.flatMap(({ ticket, term, state }) =>
    term > 0 || state !== 'unknown' ? ticket : [],
  );
  return { holders, behind, granted: new Set(granted) };
}

/** The names that this host remembers may be outdated. */
function withOwnNames(members: readonly SurveyedMember[]): readonly SurveyedMember[] {
  const names = distinctNames(
    members.map(({ address, hosts: [host], reportedName, label }) => ({
      address,
      name: host === undefined ? label : (host.memberName ?? reportedName ?? undefined),
    })),
  );
  return members.map((member) => ({ ...member, label: names[member.address] ?? member.written }));
}

/** `--force` means something else to `geo apply` than to the checks of `geo resource`. */
export const foundAt = (place: string, problems: readonly Problem[]): readonly Problem[] =>
  problems.map(({ override: _, ...found }) => ({ ...found, member: place }));

const unchecked = (place: string, [first]: readonly Problem[], hint = ''): readonly Problem[] => [
  warning(
    'apply-unchecked',
    `the files of ${place} were not compared: ${first?.message ?? 'it does not answer'}${hint}`,
  ),
];

async function surveyMember(
  context: ApplyContext,
  { failure: _, ...listed }: ReachedMember,
  wanted: WantedSite,
  { checksTrust, signal }: SurveyOptions,
): Promise<MemberAnswers> {
  const unseen: SurveyedMember = {
    ...listed,
    wanted,
    reportedName: null,
    usesItsFile: true,
    hasOlderConfig: false,
    hosts: [],
    missedNodes: [],
  };
  const { address, label, role, access } = listed;
  if (access !== 'trusted') return { member: unseen, config: null, tickets: [], problems: [] };
  const ask = (node: string | null): Promise<TaskOutcome> =>
    taskAt(
      context,
      { member: address, node, task: { kind: 'survey', wanted, checksTrust } },
      signal,
    );
  const main = await ask(null);
  const nodes = await Promise.all(
    (main.survey?.otherNodes ?? []).map(async (node) => ({ node, ...(await ask(node)) })),
  );
  const member = memberAt(context, address);
  const [ring, reports, files, config] = await Promise.all([
    member.request(routes.ring, {}),
    member.request(routes.reports, {}),
    member.request(routes.fingerprint, {}),
    surveyConfig(context, address),
  ]);
  const failures = [ring, files, config].flatMap((one) => (one.ok ? [] : one.error.problems));
  const own = reports.ok ? reports.value.members.find((one) => one.address === address) : undefined;
  const serve = '; on that node, run: systemctl enable --now geobooth-host';
  return {
    member: {
      ...unseen,
      reportedName: own?.report?.name ?? null,
      usesItsFile: files.ok && files.value.isActive,
      hosts: [main, ...nodes].flatMap(({ survey }) => survey ?? []),
      missedNodes: nodes.flatMap(({ node, survey }) => (survey === undefined ? node : [])),
    },
    config: config.ok ? config.value : null,
    tickets: ring.ok ? ring.value.tickets : [],
    problems: [
      ...failures,
      ...(role === 'arbitrator' && main.survey === undefined
        ? unchecked(label, main.problems)
        : foundAt(label, main.problems)),
      ...nodes.flatMap(({ node, survey, problems }) =>
        survey === undefined
          ? unchecked(`${label} (node ${node})`, problems, serve)
          : foundAt(`${label} (node ${node})`, problems),
      ),
    ],
  };
}

/** For `geo export`, and `geo diff` without a file. */
export async function surveyWithoutFile(
  request: ApplyRequest,
): Promise<Result<Surveyed, readonly Problem[]>> {
  const site = await ownSite(request.context.here(), null);
  if (!site.ok) return site;
  const reach = await reachMembers(request, site.value, null);
  const problems = [...reach.problems, ...reach.unjoined.map(notJoined)];
  const { signal } = new AbortController();
  return surveyRing(
    request.context,
    { ...reach, problems },
    { file: null, checksTrust: false, signal },
  );
}
