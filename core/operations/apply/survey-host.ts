/** Reads what this host has, and checks what the file wants of it. It changes nothing. */
import { kindFor, type WantedSite } from '../../apply/model.ts';
import type {
  ClusterSurvey,
  DataSurvey,
  HostSurvey,
  Task,
  TaskOutcome,
} from '../../apply/tasks.ts';
import { fileText } from '../../base/file-text.ts';
import { hasErrors, type Problem, ok } from '../../base/problem.ts';
import { clusterOf } from '../../client/here/member-and-key.ts';
import type { OwnRing } from '../../client/here/own-ring.ts';
import type { RingConfig } from '../../ring/config/model.ts';
import { isWitness } from '../../ring/config/witness-address.ts';
import { otherNodes } from '../../client/cluster/cluster-nodes.ts';
import { ownNodeName } from '../../client/cluster/own-node.ts';
import { surveyHarm } from './survey-harm.ts';
import { unusableProgram, surveySettings } from './host-settings.ts';
import { clusterSurvey, planSite } from '../../apply/site/plan-site.ts';
import { openCluster } from '../../client/cluster/cib-source.ts';
import type { Here } from '../../client/here/here.ts';
import { momentHere } from '../../host/named-time.ts';
import { surveyTrust } from '../trust/complete-trust.ts';
import { planTrust } from '../trust/plan-trust.ts';
import { ownSettings } from '../witness/send-settings.ts';
import { clusterContext } from './cluster-context.ts';
import { enabledUnits, runningOutside } from './outside-services.ts';
import { otherRelease } from './send-task.ts';
import { validateResources } from './validate-resources.ts';
import type { ApplyContext } from './request.ts';

/** `hasDaemon`: false on the other nodes of a Pacemaker site. */
export async function surveyHost(
  context: ApplyContext,
  { wanted, checksTrust }: Omit<Extract<Task, { kind: 'survey' }>, 'kind'>,
  hasDaemon: boolean,
): Promise<TaskOutcome> {
  const here = context.here();
  const ring = await here.ring();
  // A new ring has no file yet, and that of a passive node is about to be replaced.
  if (!ring.ok && here.bytes.ok && hasDaemon) return { problems: ring.error };
  const config = ring.ok ? ring.value.config : null;
  const isSite = !ring.ok || !isArbitrator(ring.value);
  const problems: Problem[] = [];
  const tickets = [
    ...new Set([...wanted.tickets, ...(config?.tickets ?? []).map(({ name }) => name)]),
  ];
  const survey: HostSurvey = {
    hasTypedTasks: true,
    knowsLocations: true,
    config: here.bytes.ok ? fileText(here.bytes.value) : '',
    memberName: here.local.memberName ?? null,
    witness: witnessSettings(here, config),
    ...(isSite ? await surveySite(context, { wanted, tickets, hasDaemon }, problems) : onlyVoting),
  };
  const trust = checksTrust && isSite && hasDaemon ? await missingTrust(context, problems) : [];
  return { survey: { ...survey, missingTrust: trust }, problems };
}

async function missingTrust(context: ApplyContext, problems: Problem[]): Promise<string[]> {
  const trust = await surveyTrust(context);
  if (!trust.ok) problems.push(...trust.error);
  return trust.ok ? planTrust(trust.value).steps.map(({ action }) => action.member) : [];
}

const witnessSettings = (here: Here, config: RingConfig | null): HostSurvey['witness'] =>
  ownSettings(here, config?.members.find(isWitness)?.address.text ?? '');

const isArbitrator = ({ self }: OwnRing): boolean => self.ok && self.value.role === 'arbitrator';

type SiteSurvey = Omit<HostSurvey, 'config' | 'memberName' | 'witness'>;

const onlyVoting: SiteSurvey = {
  node: null,
  otherNodes: [],
  settings: {},
  ownSettings: [],
  settingChanges: {},
  activation: 'none',
  servers: [],
  cluster: null,
};

interface Asked {
  readonly wanted: WantedSite;
  readonly tickets: readonly string[];
  readonly hasDaemon: boolean;
}

async function surveySite(
  context: ApplyContext,
  { wanted, tickets, hasDaemon }: Asked,
  problems: Problem[],
): Promise<SiteSurvey> {
  const here = context.here();
  const nodes = hasDaemon ? await otherNodes(here) : ok([]);
  const needsCluster =
    here.local.cluster !== 'none' || wanted.resources.length + wanted.databases.length > 0;
  problems.push(
    ...(nodes.ok ? [] : nodes.error),
    ...(await surveyHarm(here, wanted)),
    ...[...new Set(wanted.handlers)].flatMap((path) =>
      unusableProgram('before-acquire-handler', path),
    ),
  );
  return {
    node: clusterOf(here.local, here.stateDir) === 'pacemaker' ? ownNodeName() : null,
    otherNodes: nodes.ok ? [...nodes.value] : [],
    ...(await surveySettings(context, wanted, hasDaemon, problems)),
    servers: await surveyData(context, { wanted, tickets }, problems),
    cluster: hasDaemon && needsCluster ? await surveyCluster(context, wanted, problems) : null,
  };
}

async function surveyData(
  { here, kinds }: ApplyContext,
  { wanted, tickets }: Omit<Asked, 'hasDaemon'>,
  problems: Problem[],
): Promise<DataSurvey[]> {
  if (wanted.databases.some((data) => kindFor(kinds, data) === undefined))
    problems.push(otherRelease);
  const found: DataSurvey[] = [];
  for (const kind of kinds)
    for (const one of await kind.survey(here(), wanted, tickets, problems))
      found.push({ ...one, kind: kind.name });
  return found;
}

async function surveyCluster(
  context: ApplyContext,
  wanted: WantedSite,
  problems: Problem[],
): Promise<ClusterSurvey | null> {
  const here = context.here();
  const source = await openCluster(here, true);
  if (!source.ok) {
    problems.push(...source.error);
    return null;
  }
  const { root, doubts = [] } = source.value;
  const cluster = await clusterContext({ ...context, here }, source.value, wanted);
  const plan = planSite(root, wanted, cluster, momentHere());
  problems.push(
    // The daemon has not answered, and its file may be out of date.
    ...doubts.map((one): Problem => ({ ...one, severity: 'error' })),
    ...plan.problems,
    ...enabledUnits(wanted, cluster),
    ...(hasErrors(plan.problems) ? [] : await validateResources(plan, wanted, cluster)),
  );
  const outside = hasErrors(problems) ? [] : await runningOutside(plan, wanted, cluster);
  return { ...clusterSurvey(root, plan, cluster), runningOutside: [...outside] };
}
