/** Compares and changes the cluster of this site, with the agents that are installed here. */
import type { WantedSite } from '../../../../apply/model.ts';
import {
  prunedResources,
  type Scope,
  replacedResources,
  matchCluster,
  withoutPruned,
} from '../../../../apply/site/match-cluster.ts';
import { interruptionsOf, planSite } from '../../../../apply/site/plan-site.ts';
import { readCluster, type ClusterScene } from '../../../../apply/site/read-cluster.ts';
import type { ClusterSurvey, Task } from '../../../../apply/tasks.ts';
import { type Problem, err, problem, hasErrors } from '../../../../base/problem.ts';
import type { AgentFacts } from '../../../../cluster/cib/edit/create-resource.ts';
import type { Edit } from '../../../../cluster/cib/edit/document.ts';
import { disableResources } from '../../../../cluster/cib/edit/meta.ts';
import { readCib } from '../../../../cluster/cib/read/read.ts';
import { resourcesOf, isRunning } from '../../../../cluster/scheduler/shown-resources.ts';
import type { XmlElement } from '../../../../cluster/xml/element.ts';
import { momentHere } from '../../../../host/named-time.ts';
import type { Call } from '../../../terminal/command.ts';
import { quietly } from '../../../terminal/run-quietly.ts';
import { findAgent, agentFacts } from '../../../../client/cluster/agent-catalog.ts';
import { changeCib } from '../../cib/change-cib.ts';
import { type CibSource } from '../../../../client/cluster/cib-source.ts';
import { openSource } from '../../cib/selected-cib.ts';
import { enabledUnits, runningOutside } from './outside-services.ts';
import { validateResources } from './validate-resources.ts';

async function sceneOf(
  { here }: Call,
  wanted: WantedSite,
  { isPacemaker = false }: CibSource,
): Promise<ClusterScene> {
  const { config } = await here.usableFile();
  const agents = new Map<string, AgentFacts>();
  return {
    isPacemaker,
    tickets: new Set([...wanted.tickets, ...(config?.tickets ?? []).map(({ name }) => name)]),
    agentNamed: (text) => {
      const facts = agents.get(text) ?? factsOf(text);
      agents.set(text, facts);
      return facts;
    },
  };
}

function factsOf(text: string): AgentFacts {
  const name = findAgent(text);
  return name.ok
    ? agentFacts(name.value)
    : {
        name: { standard: 'ocf', provider: 'heartbeat', type: text },
        metadata: null,
        trouble: name.error.message,
      };
}

export async function surveyCluster(
  call: Call,
  wanted: WantedSite,
  problems: Problem[],
): Promise<ClusterSurvey | null> {
  // A command with this option may begin with a cluster that has never run.
  const source = await openSource({ ...call, command: { ...call.command, flags: ['--dry-run'] } });
  if (!source.ok) {
    problems.push(...source.error);
    return null;
  }
  const scene = await sceneOf(call, wanted, source.value);
  const plan = planSite(source.value.root, wanted, scene, momentHere());
  problems.push(
    ...plan.problems,
    ...enabledUnits(wanted, scene),
    ...(hasErrors(plan.problems) ? [] : await validateResources(plan, wanted, scene)),
  );
  return {
    found: readCluster(source.value.root, scene),
    differences: [...plan.differences],
    interruptions: [...plan.interruptions],
    runningOutside: hasErrors(problems) ? [] : [...(await runningOutside(plan, wanted, scene))],
    stopsMs: plan.stopsMs,
  };
}

type ClusterTask = Extract<Task, { kind: 'prune' | 'configure' }>;

/** A resource is stopped before it is deleted or gets another agent, so that a failed stop leaves it tied to its ticket. */
export async function changeCluster(call: Call, task: ClusterTask): Promise<readonly Problem[]> {
  const { kind, wanted, scope, isForced } = task;
  const source = await openSource(call);
  if (!source.ok) return source.error;
  const scene = await sceneOf(call, wanted, source.value);
  const isInScope: Scope = (ticket) => scope.includes(ticket);
  const { root } = source.value;
  const retired = (
    kind === 'prune'
      ? prunedResources(readCluster(root, scene), wanted)
      : replacedResources(root, wanted, scene)
  ).flatMap(({ name, ticket }) => (isInScope(ticket) ? name : []));
  const write = async (edit: (root: XmlElement) => Edit): Promise<readonly Problem[]> => {
    const waiting = { ...call, flags: new Map(call.flags).set('--wait', '') };
    const { problems } = await quietly((terminal) =>
      changeCib(waiting, terminal, isForced ? edit : unlessInterrupting(edit, scene)),
    );
    return problems.filter(
      ({ severity, code }) => severity === 'error' || code === 'configuration-waits',
    );
  };
  const stopped = retired.length === 0 ? [] : await write((now) => disableResources(now, retired));
  if (hasErrors(stopped)) return stopped;
  return write(
    (now) =>
      stillActive(now, retired) ??
      (kind === 'prune'
        ? withoutPruned(now, retired)
        : matchCluster(now, wanted, scene, isInScope)),
  );
}

/** The ticket may have come to this site since the plan was made. */
const unlessInterrupting =
  (edit: (root: XmlElement) => Edit, scene: ClusterScene) =>
  (root: XmlElement): Edit => {
    const made = edit(root);
    const found = made.ok ? interruptionsOf([root, made.value.root], scene, momentHere()) : [];
    return found.length === 0
      ? made
      : err([
          problem(
            'apply-interrupts',
            `the cluster has changed since the plan was made, and this step would now ${found.join(', ')}; add --force to allow that`,
          ),
        ]);
  };

function stillActive(root: XmlElement, names: readonly string[]): Edit | null {
  const moment = momentHere();
  const active =
    names.length === 0
      ? undefined
      : resourcesOf(readCib(root, moment).cib, moment.nowEpochS).find(
          (one) => names.includes(one.id) && isRunning(one),
        );
  return active === undefined
    ? null
    : err([
        problem(
          'resource-in-trouble',
          `${active.id} is disabled, but has not stopped; see "geo status --full" there`,
        ),
      ]);
}
