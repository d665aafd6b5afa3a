/** Asks all hosts what they have, and what the file would change there. */
import { FingerprintDocument } from '../../../api/documents.ts';
import type { WantedRing } from '../../../apply/file/wanted-ring.ts';
import type { WantedSite } from '../../../apply/model.ts';
import { nothingWanted } from '../../../apply/model.ts';
import type { SurveyedMember, RingSurvey } from '../../../apply/ring/plan.ts';
import type { TaskOutcome } from '../../../apply/tasks.ts';
import { hasErrors, warning, ok, type Result, type Problem, err } from '../../../base/problem.ts';
import { askApi } from '../../../client/ask-api.ts';
import { askRing } from '../../../client/ask-ring.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { isWitness } from '../../../ring/config/witness-address.ts';
import type { TicketDocument } from '../../../ring/report/ring-documents.ts';
import { distinctNames } from '../../../ring/view/member-names.ts';
import type { Call } from '../../terminal/command.ts';
import { reportsAt } from '../../../client/ring-knowledge.ts';
import {
  reachMembers,
  notJoined,
  type ReachedMember,
  taskAt,
  type Reach,
} from './reach-members.ts';

export interface Surveyed {
  readonly survey: RingSurvey;
  readonly problems: readonly Problem[];
}

interface MemberAnswers {
  readonly member: SurveyedMember;
  readonly tickets: readonly TicketDocument[];
  readonly problems: readonly Problem[];
}

export async function surveyRing(
  reach: Reach,
  file: WantedRing | null,
): Promise<Result<Surveyed, readonly Problem[]>> {
  if (hasErrors(reach.problems)) return err(reach.problems);
  const answers = await Promise.all(
    reach.members.map((member) =>
      surveyMember(
        reach,
        member,
        file?.members.find(({ address }) => address === member.address)?.site ?? nothingWanted,
      ),
    ),
  );
  const problems = [...reach.problems, ...answers.flatMap((one) => one.problems)];
  if (hasErrors(problems.filter(({ code }) => code !== 'apply-conflict'))) return err(problems);
  const members = answers.map(({ member }) => member);
  const survey: RingSurvey = {
    self: reach.self.address.text,
    members: file === null ? withOwnNames(members) : members,
    witness: reach.ring.config.members.find(isWitness)?.address.text ?? null,
    holders: new Map(
      answers.flatMap(({ member: { address }, tickets }) =>
        tickets.flatMap(({ ticket, leader }) => (leader === address ? [[ticket, address]] : [])),
      ),
    ),
    granted: new Set(
      answers.flatMap(({ tickets }) =>
        tickets.flatMap(({ ticket, term, state }) =>
          term > 0 || state !== 'unknown' ? ticket : [],
        ),
      ),
    ),
  };
  return ok({ survey, problems });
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

async function surveyMember(
  reach: Reach,
  { peer, ...listed }: ReachedMember,
  wanted: WantedSite,
): Promise<MemberAnswers> {
  const unseen: SurveyedMember = {
    ...listed,
    wanted,
    reportedName: null,
    usesItsFile: true,
    hosts: [],
    missedNodes: [],
  };
  if (peer === null) return { member: unseen, tickets: [], problems: [] };
  const { address, label, role } = listed;
  const ask = (node: string | null): Promise<TaskOutcome> =>
    taskAt(reach, address, { node, task: { kind: 'survey', wanted } });
  const main = await ask(null);
  const nodes = await Promise.all(
    (main.survey?.otherNodes ?? []).map(async (node) => ({ node, ...(await ask(node)) })),
  );
  const [ring, reports, files] = await Promise.all([
    askRing(peer),
    reportsAt(peer),
    askApi(peer, {
      method: 'GET',
      path: '/config/fingerprint',
      timeoutMs: REQUEST_MS,
      answer: FingerprintDocument,
    }),
  ]);
  const unchecked = (place: string, [first]: readonly Problem[], hint = ''): readonly Problem[] => [
    warning(
      'apply-unchecked',
      `the files of ${place} were not compared: ${first?.message ?? 'it does not answer'}${hint}`,
    ),
  ];
  return {
    member: {
      ...unseen,
      reportedName: reports?.members.find((one) => one.address === address)?.report?.name ?? null,
      usesItsFile: !files.ok || files.value.isActive,
      hosts: [main, ...nodes].flatMap(({ survey }) => survey ?? []),
      missedNodes: nodes.flatMap(({ node, survey }) => (survey === undefined ? node : [])),
    },
    tickets: ring.ok ? ring.value.tickets : [],
    problems: [
      ...(ring.ok ? [] : ring.error),
      ...(role === 'arbitrator' && main.survey === undefined
        ? unchecked(label, main.problems)
        : foundAt(label, main.problems)),
      ...nodes.flatMap(({ node, survey, problems }) =>
        survey === undefined
          ? unchecked(
              `${label} (node ${node})`,
              problems,
              '; on that node, run: systemctl enable --now geobooth-host',
            )
          : foundAt(`${label} (node ${node})`, problems),
      ),
    ],
  };
}

/** For `geo export`, and `geo diff` without a file. */
export async function surveyWithoutFile(call: Call): Promise<Result<Surveyed, readonly Problem[]>> {
  const reach = await reachMembers(call, null);
  return reach.ok
    ? surveyRing(
        {
          ...reach.value,
          problems: [...reach.value.problems, ...reach.value.unjoined.map(notJoined)],
        },
        null,
      )
    : reach;
}
