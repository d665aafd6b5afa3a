/** Asks the agents of new and changed resources whether they could run on this host, before any site is changed. */
import type { WantedSite, Texts } from '../../apply/model.ts';
import type { SitePlan } from '../../apply/site/plan-site.ts';
import type { ClusterContext } from '../../apply/site/read-cluster.ts';
import { warning, problem, type Problem } from '../../base/problem.ts';
import type { AgentFacts } from '../../cluster/cib/edit/create-resource.ts';
import { readCib } from '../../cluster/cib/read/read.ts';
import { parseBoolean } from '../../cluster/cib/value.ts';
import { basesIn, WITHOUT_FILES } from '../../cluster/scheduler/ticket-loss/stop-monitors.ts';
import { OCF } from '../../cluster/transition/operation.ts';
import { momentHere } from '../../host/named-time.ts';
import { ownNodeName } from '../../client/cluster/own-node.ts';
import { membersByName, askAgent } from './ask-agent.ts';

export async function validateResources(
  { next, differences }: SitePlan,
  { resources }: WantedSite,
  cluster: ClusterContext,
): Promise<readonly Problem[]> {
  const changed = new Set(
    differences.flatMap(({ name, details }) =>
      details.some(({ key }) => /^(?:agent$|parameter )/.test(key)) ? name : [],
    ),
  );
  if (changed.size === 0) return [];
  const { cib } = readCib(next, momentHere());
  const members = membersByName(cib);
  const basesOf = basesIn(cib);
  const problems: Problem[] = [];
  for (const { name, agent: text, meta, line } of resources.filter((one) =>
    changed.has(one.name),
  )) {
    const [member, agent] = [members.get(name), cluster.agentNamed(text)];
    if (member === undefined || !canValidate(agent, meta)) continue;
    // What a resource needs, such as the file system with its configuration, may not run here.
    const bases = basesOf(member.primitive.id);
    if (bases.some(({ primitive }) => !WITHOUT_FILES.has(primitive.type))) continue;
    const { code, reason } = await askAgent(
      { cib, member, agent: agent.name, operation: 'validate-all' },
      cluster,
    );
    const remedy = REMEDIES.find(([pattern]) => pattern.test(`${agent.name.type}: ${reason}`))?.[1];
    if (remedy !== undefined)
      problems.push(
        problem('apply-invalid', `${name} failed validation: ${reason}; ${remedy}`, { line }),
      );
    if (
      remedy !== undefined ||
      code === OCF.success ||
      code === OCF.unimplemented ||
      (bases.length > 0 && code !== OCF.notInstalled)
    )
      continue;
    problems.push(
      cib.nodes.length > 1
        ? warning(
            'apply-invalid',
            `${name} failed validation on the node ${ownNodeName()}: ${reason}`,
            {
              line,
            },
          )
        : problem(
            'apply-invalid',
            `${name} failed validation: ${reason}; fix that, or if the agent is wrong, add meta: { validate-at-standby: false }`,
            { line },
          ),
    );
  }
  return problems;
}

/** Failures that do not depend on other resources, and whose message does not say what to do. */
const REMEDIES: readonly (readonly [RegExp, string])[] = [
  [
    /^nginx: Invalid STATUSURL/,
    'the agent cannot derive a URL from the configuration of nginx; add the parameter status10url: http://localhost/',
  ],
];

const canValidate = ({ name, metadata }: AgentFacts, meta: Texts): boolean =>
  name.standard === 'ocf' &&
  metadata?.actions.some((action) => action.name === 'validate-all') === true &&
  parseBoolean(meta['validate-at-standby'] ?? '') !== false;
