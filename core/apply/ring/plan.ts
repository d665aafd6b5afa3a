/** What is known of a running ring, and the plan that makes it match a file. */
import { fileBytes } from '../../base/file-text.ts';
import type { Problem } from '../../base/problem.ts';
import type { MemberRole } from '../../base/role.ts';
import { readLines, type FileLine } from '../../ring/config/edit/text.ts';
import type { TicketConfig } from '../../ring/config/model.ts';
import type { TuningFacts } from '../../ring/readiness/tuning.ts';
import type { WantedRing } from '../file/wanted-ring.ts';
import type { DataResource, FoundData } from '../model.ts';
import { type WantedSite, type Difference, type Texts } from '../model.ts';
import type { AddressedTask } from '../tasks.ts';
import { type HostSurvey, type Task, type ClusterSurvey } from '../tasks.ts';

export interface SurveyedMember {
  readonly address: string;
  readonly written: string;
  readonly role: MemberRole;
  /** For people. */
  readonly label: string;
  readonly reportedName: string | null;
  /** A site is `silent` only with `--skip-offline`, and never `untrusted`. */
  readonly access: 'trusted' | 'untrusted' | 'silent';
  /** It has joined, but the other members do not list it yet. */
  readonly isNew: boolean;
  readonly usesItsFile: boolean;
  /** It has missed a change of booth.conf, and has made none of its own. */
  readonly hasOlderConfig: boolean;
  /** The host that runs the daemon comes first. */
  readonly hosts: readonly HostSurvey[];
  readonly missedNodes: readonly string[];
  readonly wanted: WantedSite;
}

export interface RingSurvey {
  /** The kinds of data that this program knows. */
  readonly kinds: readonly DataResource[];
  /** The member whose booth.conf a plan edits. It is that of this host, unless this site has missed a change. */
  readonly reference: string;
  /** Without the witness. */
  readonly members: readonly SurveyedMember[];
  readonly witness: string | null;
  /** By ticket. */
  readonly holders: ReadonlyMap<string, string>;
  /** The tickets that any member knows to have been granted. */
  readonly granted: ReadonlySet<string>;
  /** By ticket: the sites whose copy of the data is behind. */
  readonly behind: ReadonlyMap<string, readonly string[]>;
}

export interface PlanInput extends RingSurvey {
  readonly file: WantedRing;
  readonly factsFor: (config: TicketConfig) => Omit<TuningFacts, 'stopMs'>;
  /** As the sites would store them; null: the file names no credentials. */
  readonly witnessSettings: Texts | null;
  readonly isForced: boolean;
  readonly prunes: boolean;
  readonly replacesData: boolean;
  readonly skipsOffline: boolean;
  /** When the run began. */
  readonly epochMs: number;
}

export interface Located {
  readonly member: string;
  /** The name of the member, and that of a node that does not run its daemon. */
  readonly place: string;
}

export type PlannedDifference = Difference & Located;

export type StepAction =
  | ({
      readonly kind: 'task';
      readonly member: string;
      readonly restartsDaemon?: boolean;
    } & AddressedTask)
  | { readonly kind: 'add-member'; readonly role: MemberRole; readonly written: string }
  | { readonly kind: 'add-witness' | 'update-witness' }
  /** `from`: the booth.conf that the step was planned for. */
  | { readonly kind: 'activate'; readonly from: string; readonly to: string }
  /** A revoke names the site that is expected to hold the ticket. */
  | { readonly kind: 'grant' | 'revoke'; readonly ticket: string; readonly site: string }
  | {
      readonly kind: 'mark-copy';
      readonly ticket: string;
      readonly holder: string;
      readonly site: string;
      readonly isBehind: boolean;
    };

/** A step for the runner in `core/operations`. */
export interface PlanStep {
  /** Such as `grant web to paris`. */
  readonly what: string;
  readonly member: string | null;
  readonly action: StepAction;
  /** This step invalidates the later steps, so the ring is surveyed again. */
  readonly endsRound?: true;
  /** Its task decides by itself whether it can work without a site that is down. */
  readonly handlesAbsentSites?: true;
}

/** The planners add to it in the order in which the steps run. */
export interface RingPlan {
  readonly differences: PlannedDifference[];
  readonly interruptions: (Located & { readonly what: string })[];
  readonly steps: PlanStep[];
  readonly problems: Problem[];
}

export const emptyPlan = (): RingPlan => ({
  differences: [],
  interruptions: [],
  steps: [],
  problems: [],
});

/** null: the daemon runs on that host. */
const nodeOf = ({ hosts: [first] }: SurveyedMember, host: HostSurvey | undefined): string | null =>
  host === first ? null : (host?.node ?? null);

export function located(member: SurveyedMember, host?: HostSurvey): Located {
  const node = nodeOf(member, host);
  return {
    member: member.address,
    place: node === null ? member.label : `${member.label} (node ${node})`,
  };
}

export function addDifferences(
  plan: RingPlan,
  where: Located,
  differences: readonly Difference[],
): void {
  for (const one of differences) plan.differences.push({ ...one, ...where });
}

export const taskStep = (
  what: string,
  member: SurveyedMember,
  task: Task,
  host?: HostSurvey,
): PlanStep & { readonly action: { readonly kind: 'task' } } => ({
  what: `${what} at ${located(member, host).place}`,
  member: member.address,
  action: {
    kind: 'task',
    member: member.address,
    node: nodeOf(member, host),
    task: isOlderHost(member, host) ? olderTask(task) : task,
  },
});

/** It runs release 0.6.0. A task for another node passes through the node of the daemon. */
export const isOlderHost = ({ hosts: [first] }: SurveyedMember, host = first): boolean =>
  first?.hasTypedTasks !== true || host?.hasTypedTasks !== true;

function olderTask(task: Task): Task {
  return task.kind === 'forget-tickets'
    ? { kind: 'command', words: ['booth', 'ticket', 'cleanup'] }
    : task;
}

/** The sites that answer. */
export const sitesOf = ({ members }: RingSurvey): readonly SurveyedMember[] =>
  members.filter(({ role, access }) => role === 'site' && access !== 'silent');

export const skippedSitesOf = ({ members }: RingSurvey): readonly SurveyedMember[] =>
  members.filter(({ role, access }) => role === 'site' && access === 'silent');

/** Its cluster is changed by the tasks of release 0.6.0. */
export const isOlderSite = (site: SurveyedMember): boolean =>
  surveyedCluster(site) !== null && surveyedCluster(site)?.notes === undefined;

export const surveyedCluster = ({ hosts: [first] }: SurveyedMember): ClusterSurvey | null =>
  first?.cluster ?? null;

export const dataAt = (site: SurveyedMember, ticket: string): FoundData | undefined =>
  surveyedCluster(site)?.found.databases.find((one) => one.ticket === ticket);

export const labelOf = ({ members }: RingSurvey, address: string): string =>
  members.find((one) => one.address === address)?.label ?? address;

/** `ticket` null: any ticket. */
export const holds = (
  { holders }: RingSurvey,
  { address }: SurveyedMember,
  ticket: string | null,
): boolean =>
  ticket === null ? [...holders.values()].includes(address) : holders.get(ticket) === address;

export function configLines(host: Pick<HostSurvey, 'config'> | undefined): readonly FileLine[] {
  const lines = readLines(fileBytes(host?.config ?? ''), '');
  return lines.ok ? lines.value : [];
}

export const referenceConfigLines = ({ members, reference }: RingSurvey): readonly FileLine[] =>
  configLines(members.find(({ address }) => address === reference)?.hosts[0]);
