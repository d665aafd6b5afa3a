/** Turns an action of the plan into the call of an agent, with its parameters, timeout and environment. */
import { operationTimeoutMs } from '../cib/query.ts';
import type { Cib } from '../cib/model.ts';
import { type Member, parametersOfMember } from '../scheduler/host-primitives.ts';
import { cloneSettings } from '../scheduler/cluster/clone-settings.ts';
import type { Notice } from '../scheduler/notification.ts';
import { whyUnmanaged } from '../scheduler/ticket-loss/cannot-stop.ts';
import { asksForKill } from '../scheduler/ticket-loss/killable.ts';
import { ownsProcesses } from '../scheduler/ticket-loss/owned-processes.ts';
import { agentEnvironment } from './agent-environment.ts';
import type { CloneCall } from './clone-environment.ts';
import type { OperationRequest } from './judge-outcome.ts';
import type { AgentOperation } from './operation.ts';

export function operationFor(
  cib: Cib,
  member: Member,
  request: OperationRequest & { readonly notice?: Notice | null },
  node: { readonly id: string; readonly name: string },
): AgentOperation {
  const { primitive } = member;
  const configured = primitive.operations.find(
    ({ name, intervalMs }) => name === request.operation && intervalMs === request.intervalMs,
  );
  const parameters = parametersOfMember(member);
  const call = {
    resource: primitive.id,
    agent: { class: primitive.class, provider: primitive.provider, type: primitive.type },
    action: request.operation,
    intervalMs: request.intervalMs,
    timeoutMs: Math.max(
      1,
      operationTimeoutMs(cib, primitive, {
        name: request.operation,
        intervalMs: request.intervalMs,
      }),
    ),
  };
  return {
    ...call,
    parameters: Object.fromEntries(parameters),
    ...(asksForKill(cib, member) ? { asksForKill: true } : {}),
    ...(ownsProcesses(cib, member) ? {} : { keepsLeftovers: true }),
    environment: agentEnvironment({
      ...call,
      parameters,
      operationParameters: configured?.instanceAttributes ?? new Map(),
      node: node.name,
      nodeId: node.id,
      role: configured?.role ?? null,
      clone: cloneCall(cib, member, request.notice ?? null),
      isManaged: request.operation !== 'monitor' || whyUnmanaged(cib, member) === null,
    }),
  };
}

/** The settings of the clone that an instance passes to its agent. */
function cloneCall(cib: Cib, { clone }: Member, notice: Notice | null): CloneCall | null {
  if (clone === null) return null;
  const settings = cloneSettings(cib, clone.clone, 1);
  const { max, nodeMax, promotedMax, promotedNodeMax, isNotified } = settings;
  return {
    instance: clone.number,
    max,
    nodeMax,
    isGloballyUnique: clone.isUnique,
    isNotified,
    promotable: clone.clone.isPromotable ? { max: promotedMax, nodeMax: promotedNodeMax } : null,
    instances: notice?.instances ?? null,
    notify: notice?.notify ?? null,
  };
}
