/** Runs the alert agents that the CIB names for an event. */
import type { Alert } from '../../core/ring/alert/alert.ts';
import type { Problem } from '../../core/base/problem.ts';
import { alertAgentsFor, type AlertSubject } from '../../core/cluster/cib/alert-agent.ts';
import { PACEMAKER_VERSION } from '../../core/cluster/cib/empty.ts';
import {
  ALERT_TIMEOUT_MS,
  runAgents,
  TIMESTAMP_FORMAT,
} from '../../core/daemon/alert/run-agents.ts';
import type { XmlElement } from '../../core/cluster/xml/element.ts';
import type { Clock } from '../../core/ring/member/ports.ts';
import type { AgentFolders } from '../../core/host/agent-folders.ts';

export interface AlertTeller {
  /** Runs the alert agents that `document` configures; returns at once. */
  readonly tell: (document: XmlElement, alert: Alert) => void;
  readonly close: () => Promise<void>;
}

interface Surroundings {
  readonly agents: Pick<AgentFolders, 'path'>;
  readonly clock: Pick<Clock, 'epochMs'>;
  readonly node: { readonly name: string };
}

/** Does nothing if the CIB has no alerts. */
export function tellAlerts(
  { agents, clock, node }: Surroundings,
  onFinding: (found: Problem) => void,
): AlertTeller {
  const runner = runAgents({ version: PACEMAKER_VERSION, path: agents.path, onFinding });
  return {
    close: runner.close,
    tell: (document, alert) => {
      const targets = alertAgentsFor(document, subjectOf(alert)).map((agent) => ({
        name: agent.id,
        path: agent.path,
        recipient: agent.recipient,
        options: agent.options,
        timeoutMs: agent.timeoutMs ?? ALERT_TIMEOUT_MS,
        timestampFormat: agent.timestampFormat ?? TIMESTAMP_FORMAT,
      }));
      if (targets.length > 0)
        runner.tell(targets, alert, { node: node.name, timeEpochMs: clock.epochMs() });
    },
  };
}

const subjectOf = (alert: Alert): AlertSubject =>
  alert.kind === 'attribute' ? { kind: alert.kind, name: alert.name } : { kind: alert.kind };
