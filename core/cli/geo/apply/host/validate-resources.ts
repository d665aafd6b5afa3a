/** Asks the agents of new and changed resources whether they could run on this host, before any site is changed. */
import { hostname } from 'node:os';
import { join, dirname } from 'node:path';
import type { WantedSite, Texts } from '../../../../apply/model.ts';
import type { SitePlan } from '../../../../apply/site/plan-site.ts';
import type { ClusterScene } from '../../../../apply/site/read-cluster.ts';
import { warning, problem, type Problem } from '../../../../base/problem.ts';
import type { AgentName } from '../../../../cluster/cib/agent-metadata.ts';
import type { AgentFacts } from '../../../../cluster/cib/edit/create-resource.ts';
import { readCib } from '../../../../cluster/cib/read/read.ts';
import { parseBoolean } from '../../../../cluster/cib/value.ts';
import { withoutNumber } from '../../../../cluster/scheduler/cluster/model.ts';
import { membersOf } from '../../../../cluster/scheduler/host-primitives.ts';
import { basesIn, WITHOUT_FILES } from '../../../../cluster/scheduler/ticket-loss/stop-monitors.ts';
import { operationFor } from '../../../../cluster/transition/operation-for.ts';
import { type AgentOperation, OCF } from '../../../../cluster/transition/operation.ts';
import { agentSearchPath } from '../../../../host/agent-folders.ts';
import { runBounded } from '../../../../host/bounded-program.ts';
import { momentHere } from '../../../../host/named-time.ts';
import { shippedFolder, ocfProgramOf, ocfRoot } from '../../agent/agent-catalog.ts';
import { ownNodeName } from '../../cib/own-node.ts';

export async function validateResources(
  { next, differences }: SitePlan,
  { resources }: WantedSite,
  scene: ClusterScene,
): Promise<readonly Problem[]> {
  const changed = new Set(
    differences.flatMap(({ name, details }) =>
      details.some(({ key }) => /^(?:agent$|parameter )/.test(key)) ? name : [],
    ),
  );
  if (changed.size === 0) return [];
  const { cib } = readCib(next, momentHere());
  const members = new Map(
    membersOf(cib).map((member) => [withoutNumber(member.primitive.id), member]),
  );
  const basesOf = basesIn(cib);
  const node = { id: '1', name: scene.isPacemaker ? ownNodeName() : hostname() };
  const problems: Problem[] = [];
  for (const { name, agent: text, meta, line } of resources.filter((one) =>
    changed.has(one.name),
  )) {
    const [member, agent] = [members.get(name), scene.agentNamed(text)];
    if (member === undefined || !canValidate(agent, meta)) continue;
    // What a resource needs, such as the file system with its configuration, may not run here.
    const bases = basesOf(member.primitive.id);
    if (bases.some(({ primitive }) => !WITHOUT_FILES.has(primitive.type))) continue;
    const { code, reason } = await validate(
      agent.name,
      operationFor(cib, member, { operation: 'validate-all', intervalMs: 0 }, node),
      scene,
    );
    if (
      code === OCF.success ||
      code === OCF.unimplemented ||
      (bases.length > 0 && code !== OCF.notInstalled)
    )
      continue;
    problems.push(
      cib.nodes.length > 1
        ? warning(
            'apply-invalid',
            `${name} failed validation on the node ${node.name}: ${reason}`,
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

const canValidate = ({ name, metadata }: AgentFacts, meta: Texts): boolean =>
  name.standard === 'ocf' &&
  metadata?.actions.some((action) => action.name === 'validate-all') === true &&
  parseBoolean(meta['validate-at-standby'] ?? '') !== false;

function validate(
  agent: AgentName,
  { environment, timeoutMs }: AgentOperation,
  { isPacemaker }: ClusterScene,
): Promise<{ readonly code: number | null; readonly reason: string }> {
  const tools = isPacemaker ? '' : join(dirname(shippedFolder()), 'agent-tools');
  // At a lower check level, an agent of OCF 1.1 checks only its parameters.
  const around = {
    PATH: agentSearchPath(`${tools}:${process.env['PATH'] ?? ''}`),
    LC_ALL: 'C',
    OCF_ROOT: ocfRoot(),
    OCF_CHECK_LEVEL: '10',
  };
  return new Promise((resolve) => {
    runBounded(
      {
        file: ocfProgramOf(agent),
        args: ['validate-all'],
        environment: { ...environment, ...around },
        timeoutMs,
        graceMs: 0,
      },
      (end) => {
        if (end.kind === 'not-started')
          return resolve({
            code: OCF.notInstalled,
            reason: `its agent cannot be started (${end.errno})`,
          });
        const said =
          /^ocf-exit-reason:(.+)$/m.exec(end.stderr)?.[1] ?? end.stderr.trim().split('\n').at(-1);
        resolve({
          code: end.code,
          reason:
            said?.slice(0, 300) ||
            (end.code === null ? 'its agent does not answer' : `its agent returns ${end.code}`),
        });
      },
    );
  });
}
