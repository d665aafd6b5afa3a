/** Makes the agent calls for this host. A stop uses the configuration that the resource was started with. */
import { operationDigest } from '../../core/cluster/cib/digest.ts';
import { type Member, parametersOfMember } from '../../core/cluster/scheduler/host-primitives.ts';
import type { Notice } from '../../core/cluster/scheduler/notification.ts';
import type { OperationRequest } from '../../core/cluster/transition/judge-outcome.ts';
import { type AgentOperation, agentText } from '../../core/cluster/transition/operation.ts';
import { operationFor } from '../../core/cluster/transition/operation-for.ts';
import type { EmbeddedState } from './state.ts';

/** For a stop: an IP address that was changed in the configuration must be removed under its old value. */
export const operationOf = (
  state: EmbeddedState,
  member: Member,
  asked: OperationRequest,
  notice: Notice | null = null,
): AgentOperation => {
  const configured = memberFor(state, member, asked);
  const operation = operationFor(state.cib, configured, { ...asked, notice }, state.node);
  const environment = { ...operation.environment, ...fencingToken(state, member, asked) };
  return { ...operation, environment };
};

/**
 * The ticket of the resource, and the term in which this site holds it. Stops get none: the ticket may be lost by then,
 * and the guard keeps them for later. Nor does a resource of several tickets, whose terms have nothing to do with each other.
 */
function fencingToken(
  { grants, ticketsByResource }: EmbeddedState,
  { primitive }: Member,
  { operation }: OperationRequest,
): Readonly<Record<string, string>> {
  const [ticket, ...others] = ticketsByResource.get(primitive.id) ?? [];
  if (ticket === undefined || others.length > 0 || operation === 'stop') return {};
  const grant = grants.get(ticket);
  // A manual ticket has no lease, and can be granted to two sites in the same term.
  if (grant?.granted !== true || (grant.stopAt === null && grant.isWithoutQuorum !== true))
    return {};
  return { BOOTH_TICKET: ticket, BOOTH_TICKET_TERM: String(grant.term) };
}

/** The resource as configured; for a stop, as it was started. */
export function memberFor(state: EmbeddedState, member: Member, asked: OperationRequest): Member {
  const started = state.startedAs.get(member.primitive.id);
  if (asked.operation !== 'stop' || started === undefined) return member;
  return isSameService(started, member) ? member : started;
}

function isSameService(a: Member, b: Member): boolean {
  const isSameAgent = agentText(a.primitive) === agentText(b.primitive);
  return isSameAgent && parametersDigest(a) === parametersDigest(b);
}

const parametersDigest = (member: Member): string => operationDigest(parametersOfMember(member));
