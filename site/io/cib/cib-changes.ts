/** Answers requests of `geo` to change the running cluster, or refuses them if the cluster has changed meanwhile. */
import { problem, warning, type Problem, type Result } from '../../../core/base/problem.ts';
import { readCib } from '../../../core/cluster/cib/read/read.ts';
import { activeAmong } from '../../../core/cluster/scheduler/active-resources.ts';
import { forOneHost } from '../../../core/cluster/scheduler/host-cib.ts';
import { longestStops } from '../../../core/cluster/scheduler/ticket-loss/longest-stop.ts';
import { explainedResources } from '../../../core/cluster/scheduler/shown-resources.ts';
import { momentHere } from '../../../core/host/named-time.ts';
import { readVersion } from '../../../core/cluster/cib/version.ts';
import { adoptConfiguration } from '../../../core/cluster/cib/adopt.ts';
import type { ClusterReport } from '../../../core/cluster/cib/cluster-report.ts';
import {
  type CibAnswer,
  type CibRequest,
  OUTDATED,
  TICKET_BUSY,
} from '../../../core/client/here/cib-requests.ts';
import {
  type XmlElement,
  formatXml,
  withoutFormatting,
} from '../../../core/cluster/xml/element.ts';
import { readXml } from '../../../core/cluster/xml/read.ts';
import type { Action } from '../../../core/cluster/scheduler/host-plan.ts';
import type { EmbeddedInput } from '../../embedded/contract.ts';
import type { TicketUse } from '../../embedded/ticket-commands.ts';

/** The part of the cluster that requests need. */
export interface Changeable {
  /** The CIB as it is saved; a change of its configuration may still wait for a quorum. */
  document(): XmlElement;
  /** The same with running operations. */
  documentNow(): XmlElement;
  /** The same with the configuration that is in force. */
  documentInForce(): XmlElement;
  /** The tickets for which the saved configuration waits; empty: it is in force. */
  holdingBack(): readonly string[];
  /** Resolves when the next configuration takes effect, or after this time. */
  nextConfiguration(limitMs: number): Promise<void>;
  /** Lost tickets and fencing, which the CIB does not contain. */
  report(): ClusterReport;
  /** Ids of all primitives. */
  resources(): ReadonlySet<string>;
  ticketUse(ticket: string): TicketUse;
  nowEpochMs(): number;
  /** The remaining actions of the current transition, in order. */
  pending(): readonly Action[];
  /** Passes an input to the cluster, which handles it before this returns. */
  give(input: EmbeddedInput): void;
  /** Resolves when the current CIB is on disk. */
  write(): Promise<Result<null, Problem>>;
}

/** Makes the whole change and waits until it is on disk, or refuses it. */
export async function answerRequest(cluster: Changeable, request: CibRequest): Promise<CibAnswer> {
  switch (request.kind) {
    case 'configure':
      return configure(cluster, request);
    case 'cleanup': {
      const unknown = request.resources.filter((id) => !cluster.resources().has(id));
      if (unknown.length > 0) {
        return refused(
          unknown.map((id) =>
            problem('cib-request', `there is no resource "${id}" in the running cluster`),
          ),
        );
      }
      for (const resource of request.resources) cluster.give({ kind: 'cleanup', resource });
      return written(cluster);
    }
    case 'pending': {
      const steps = [
        ...cluster.holdingBack().map((ticket) => `wait for a quorum of ticket ${ticket}`),
        ...cluster.pending().map(stepText),
      ];
      // The client reads the result from the file next.
      if (steps.length === 0) await cluster.write();
      return { kind: 'pending', steps };
    }
    case 'look': {
      const nowEpochS = Math.floor(cluster.nowEpochMs() / 1000);
      const { cib } = readCib(cluster.documentInForce(), momentHere(nowEpochS));
      const resources = explainedResources(cib, nowEpochS);
      return {
        kind: 'seen',
        resources,
        longestStops: longestStops(forOneHost(cib)),
        report: cluster.report(),
      };
    }
    case 'show': {
      const document = formatXml(cluster.documentNow());
      return { kind: 'shown', document, report: cluster.report() };
    }
    case 'ticket':
      return changeTicket(cluster, request);
  }
}

function changeTicket(
  cluster: Changeable,
  { ticket, action }: Extract<CibRequest, { readonly kind: 'ticket' }>,
): CibAnswer | Promise<CibAnswer> {
  const use = cluster.ticketUse(ticket);
  if (use === 'unknown') {
    const message = `the cluster does not know ticket "${ticket}"`;
    return refused([problem('booth-ticket-not-in-cib', message)]);
  }
  if (action !== 'forget') {
    cluster.give({ kind: 'ticket-standby', ticket, isStandby: action === 'standby' });
    return written(cluster);
  }
  if (use === 'held') {
    const message = `this site holds ticket "${ticket}"; revoke it first: geo revoke ${ticket}`;
    return refused([problem('booth-ticket-operation-failed', message)]);
  }
  if (use === 'busy') {
    const message = `resources of ticket "${ticket}" are still running; to see which: geo status`;
    return refused([problem(TICKET_BUSY, message)]);
  }
  cluster.give({ kind: 'ticket-forget', ticket });
  return written(cluster);
}

const stepText = ({ kind, resource }: Action): string => `${kind} ${resource}`;

const refused = (problems: readonly Problem[]): CibAnswer => ({ kind: 'refused', problems });

async function configure(
  cluster: Changeable,
  { base, document, stopped = [] }: Extract<CibRequest, { readonly kind: 'configure' }>,
): Promise<CibAnswer> {
  const { adminEpoch, epoch } = readVersion(cluster.document());
  const inForce = `${adminEpoch}.${epoch}`;
  if (inForce !== base) {
    const message = `somebody else changed the configuration while you edited it (you edited ${base}, now ${inForce} is active); make your change again`;
    return refused([problem(OUTDATED, message)]);
  }
  const active = activeAmong(cluster.documentNow(), stopped, momentHere());
  if (active.length > 0)
    return refused([problem(OUTDATED, `${active.join(', ')} has started; make your change again`)]);
  const read = readXml(document);
  if (!read.ok) return refused([read.error]);
  const foreign = withoutFormatting(read.value);
  const adoption = adoptConfiguration(cluster.document(), foreign, cluster.nowEpochMs());
  if (adoption.kind === 'refused') return refused(adoption.problems);
  if (adoption.kind === 'unchanged') return { kind: 'done', problems: [] };
  cluster.give({ kind: 'configuration', foreign });
  if (!isSaved(cluster, foreign)) {
    const message =
      'nothing was changed: the daemon is shutting down; repeat the command once it runs again';
    return refused([problem('cib-request', message)]);
  }
  const waits = await untilInForce(cluster);
  const stored = await written(cluster, waits.length === 0 ? 'active' : 'accepted');
  return { ...stored, problems: [...adoption.problems, ...waits, ...stored.problems] };
}

/** A quorum usually answers within milliseconds; `geo` waits 30 s for the daemon. */
const QUORUM_PATIENCE_MS = 10_000;

/** Waits for the saved configuration to take effect, and returns a warning if it has not. */
async function untilInForce(cluster: Changeable): Promise<readonly Problem[]> {
  if (cluster.holdingBack().length > 0) await cluster.nextConfiguration(QUORUM_PATIENCE_MS);
  const tickets = cluster.holdingBack();
  if (tickets.length === 0) return [];
  const message = `the change is accepted, but not active yet: with it, the resources of ticket ${tickets.join(', ')} would stop later or not at all, and no quorum has acknowledged that. The change takes effect when a quorum answers, or after this site has lost the ticket and stopped its resources. To see which members answer: geo status`;
  return [warning('configuration-waits', message)];
}

const isSaved = (cluster: Changeable, wanted: XmlElement): boolean =>
  adoptConfiguration(cluster.document(), wanted, cluster.nowEpochMs()).kind === 'unchanged';

/** A change stays in force even if the disk fails: the client gets a warning, and the cluster writes again later. */
async function written(
  cluster: Changeable,
  stage: 'active' | 'accepted' = 'active',
): Promise<Extract<CibAnswer, { readonly kind: 'done' }>> {
  const stored = await cluster.write();
  if (stored.ok) return { kind: 'done', problems: [] };
  const message = `the change is ${stage}, but not on disk yet: ${stored.error.message}; the daemon keeps trying to write it`;
  return { kind: 'done', problems: [{ ...stored.error, message }] };
}
