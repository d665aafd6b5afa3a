/** Opens the cluster of this site for a task, together with the agents that are installed here. */
import type { WantedSite } from '../../apply/model.ts';
import type { ClusterContext } from '../../apply/site/read-cluster.ts';
import { agentFacts, findAgent } from '../../client/cluster/agent-catalog.ts';
import type { CibSource } from '../../client/cluster/cib-source.ts';
import type { Here } from '../../client/here/here.ts';
import type { AgentFacts } from '../../cluster/cib/edit/create-resource.ts';

/** `scope`: more tickets of this ring, which booth.conf may no longer have. */
export async function clusterContext(
  { here, kinds }: { readonly here: Here } & Pick<ClusterContext, 'kinds'>,
  { isPacemaker = false }: CibSource,
  { tickets }: WantedSite,
  scope: readonly (string | null)[] = [],
): Promise<ClusterContext> {
  const { config } = await here.usableFile();
  const configured = (config?.tickets ?? []).map(({ name }) => name);
  const agents = new Map<string, AgentFacts>();
  return {
    isPacemaker,
    kinds,
    tickets: new Set([...tickets, ...configured, ...scope.flatMap((one) => one ?? [])]),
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
