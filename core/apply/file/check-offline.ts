/** Checks a ring file without a ring. It plans the file for blank sites, so its findings are those of `geo apply`. */
import type { Problem } from '../../base/problem.ts';
import type { AgentMetadata, AgentParameter } from '../../cluster/cib/agent-metadata.ts';
import type { AgentFacts } from '../../cluster/cib/edit/create-resource.ts';
import { emptyCib } from '../../cluster/cib/empty.ts';
import type { WantedResource, WantedSite } from '../model.ts';
import { layoutWarnings } from '../ring/locations.ts';
import { matchTicket } from '../ring/match-ticket.ts';
import type { PlanInput } from '../ring/plan.ts';
import { planSite } from '../site/plan-site.ts';
import type { WantedRing } from './wanted-ring.ts';

/** In place of every secret. It is a URL, because `webhook` needs one. */
export const UNREAD_SECRET = 'https://secret.invalid/';

export interface OfflineFacts extends Pick<PlanInput, 'factsFor' | 'kinds'> {
  /** `isMissing`: the sites may have the agent, although this host does not. */
  readonly agentNamed: (text: string) => AgentFacts & { readonly isMissing: boolean };
  readonly nowEpochS: number;
}

export function checkOffline(file: WantedRing, facts: OfflineFacts): readonly Problem[] {
  const sites = file.members.filter(({ role }) => role === 'site');
  const all = sites.flatMap(({ site }) => site.resources);
  const agents = new Map<string, AgentFacts>();
  const agentNamed = (text: string): AgentFacts => {
    const known = agents.get(text) ?? assumedAgent(facts.agentNamed(text), text, all);
    agents.set(text, known);
    return known;
  };
  const tickets = new Set(file.tickets.map(({ name }) => name));
  const plans = sites.map(({ label, site }) => ({
    label,
    ...planSite(
      emptyCib({ id: '1', name: label }, 0),
      withoutKept(site),
      { tickets, isPacemaker: false, agentNamed, kinds: facts.kinds },
      { nowEpochS: facts.nowEpochS },
    ),
  }));
  return [
    ...layoutWarnings(file),
    ...plans.flatMap(({ label, problems }) =>
      problems.map(({ override: _, ...found }) => ({ ...found, member: label })),
    ),
    ...file.tickets.flatMap((ticket) => {
      const stopMs = Math.max(...plans.map(({ stopsMs }) => stopsMs[ticket.name] ?? 0));
      const matched = matchTicket(ticket, {
        inherited: [],
        present: [],
        factsFor: (config) => ({ ...facts.factsFor(config), stopMs }),
      });
      const where = { line: ticket.line };
      return matched.ok ? [] : matched.error.map((found) => ({ ...found, where }));
    }),
  ];
}

/** A blank site has no value to keep, but the real one may. */
const withoutKept = (site: WantedSite): WantedSite => ({
  ...site,
  resources: site.resources.map(({ parameters: { values, secrets, kept }, ...resource }) => ({
    ...resource,
    parameters: {
      values: { ...values, ...Object.fromEntries(kept.map((name) => [name, UNREAD_SECRET])) },
      secrets: [...secrets, ...kept],
      kept: [],
    },
  })),
});

/** What is unknown must not be refused: the value of a secret, and all that a missing agent would decide. */
function assumedAgent(
  { isMissing, ...agent }: ReturnType<OfflineFacts['agentNamed']>,
  text: string,
  all: readonly WantedResource[],
): AgentFacts {
  const users = all.filter((one) => one.agent === text);
  const metadata = agent.metadata ?? (isMissing ? anyMetadata(users) : null);
  if (metadata === null) return agent;
  const secrets = new Set(users.flatMap(({ parameters: one }) => [...one.secrets, ...one.kept]));
  const groups = new Set(
    metadata.parameters.flatMap(({ name, uniqueGroup }) => (secrets.has(name) ? uniqueGroup : [])),
  );
  const parameters = metadata.parameters.map((one) => ({
    ...one,
    type: secrets.has(one.name) ? 'string' : one.type,
    uniqueGroup: groups.has(one.uniqueGroup) ? null : one.uniqueGroup,
  }));
  return { ...agent, metadata: { ...metadata, parameters } };
}

const ACTIONS =
  'start stop monitor promote demote notify reload reload-agent migrate_to migrate_from status meta-data validate-all restart force-reload recover methods';

/** Its timeouts are as short as any agent's, so that `failover` is refused only for those that the file gives. */
const anyMetadata = (users: readonly WantedResource[]): AgentMetadata => ({
  name: '',
  apiVersion: '1.0',
  shortText: '',
  longText: '',
  parameters: [
    ...new Set(users.flatMap(({ parameters: one }) => [...Object.keys(one.values), ...one.kept])),
  ].map(anyParameter),
  actions: ACTIONS.split(' ').map((name) => ({
    name,
    timeout: '1s',
    interval: null,
    startDelay: null,
    role: null,
    depth: null,
    isAutomatic: false,
  })),
});

const anyParameter = (name: string): AgentParameter => ({
  name,
  shortText: '',
  longText: '',
  type: 'string',
  isRequired: false,
  default: null,
  values: [],
  uniqueGroup: null,
  isReloadable: false,
  isDeprecated: false,
  replacedBy: [],
});
