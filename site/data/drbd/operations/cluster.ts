/** The resource with which the cluster of this site runs DRBD and its keeper, and the resources that need it. */
import {
  constrainedId,
  resourceIndex,
  withOrders,
} from '../../../../core/apply/site/start-order.ts';
import { agentIn, textsIn, ticketTies } from '../../../../core/apply/site/read-cluster.ts';
import { agentFacts } from '../../../../core/client/cluster/agent-catalog.ts';
import { openCluster, type CibSource } from '../../../../core/client/cluster/cib-source.ts';
import { editCib, type Change } from '../../../../core/client/cluster/edit-cib.ts';
import { createTiedResource } from '../../../../core/client/cluster/tied-resource.ts';
import { untilIdle } from '../../../../core/client/cluster/wait-until-idle.ts';
import { addColocation } from '../../../../core/cluster/cib/edit/colocation-constraint.ts';
import { conclude, startFindings } from '../../../../core/cluster/cib/edit/document.ts';
import { writeXml, type XmlElement } from '../../../../core/cluster/xml/element.ts';
import { onlyOnThisNode } from '../../any-kind/own-site.ts';
import { messageOf } from '../../any-kind/reason.ts';
import { drbdId } from '../apply/ring-file.ts';
import { must, WAIT_MS, type OwnSite } from './host-operation.ts';

export const readCluster = async ({ context }: OwnSite): Promise<CibSource> =>
  must(await openCluster(context.here()));

/** Returns when the cluster has carried out the change. */
export async function changeCluster(
  { context }: OwnSite,
  change: Change,
  signal: AbortSignal,
): Promise<void> {
  const { source } = must(await editCib(() => openCluster(context.here()), change));
  const unsettled = await untilIdle(source, {
    timeoutMs: WAIT_MS,
    waitFor: context.waitFor,
    signal,
  });
  if (unsettled.length > 0) throw new Error(messageOf(unsettled));
}

export interface Primitive {
  readonly id: string;
  /** That of its clone, if it has one. */
  readonly outerId: string;
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly ties: readonly {
    readonly ticket: string;
    readonly isOnlyPromoted: boolean;
    readonly lossPolicy: string;
  }[];
}

export function primitivesIn(root: XmlElement): readonly Primitive[] {
  const index = resourceIndex(root);
  const ties = ticketTies(root, index);
  return [...index]
    .filter(([, { element }]) => element.name === 'primitive')
    .map(([id, found]) => ({
      id,
      outerId: constrainedId(found),
      agent: agentIn(found.element),
      parameters: textsIn(found.element, 'instance_attributes'),
      ties: ties.get(id) ?? [],
    }));
}

export const ownResource = (all: readonly Primitive[], ticket: string): Primitive | undefined =>
  all.find(({ id, agent }) => id === drbdId(ticket) && agent === 'ocf:geobooth:drbd');

/** `linbit`: the resource that keeps promoting DRBD. The new one then runs wherever that one does. */
export const createResource =
  ({ ticket, context }: OwnSite, resource: string, linbit: Primitive | undefined): Change =>
  (root, isPacemaker) => {
    const [id, ring] = [drbdId(ticket), context.here().configPath];
    const parameters = { ticket, resource, ring, ...(linbit && { watch_only: 'true' }) };
    const wanted = {
      id,
      agent: agentFacts({ standard: 'ocf', provider: 'geobooth', type: 'drbd' }),
      parameters: new Map(Object.entries(parameters)),
      operations: [],
      // Otherwise Pacemaker never repeats a failed start. An embedded site does so by itself.
      meta: new Map(isPacemaker ? [['failure-timeout', '60s']] : []),
      place: { kind: 'clone', isPromotable: true, id: null, meta: new Map([['clone-max', '1']]) },
      isDisabled: false,
      onlyMonitor: false,
    } as const;
    const created = createTiedResource(wanted, ticket, false)(root, isPacemaker);
    if (!created.ok || !isPacemaker) return created;
    const source = `${id}-clone`;
    if (linbit === undefined) return onlyOnThisNode(source)(created.value.root, true);
    const beside = {
      source,
      target: linbit.outerId,
      sourceRole: null,
      targetRole: null,
      score: null,
    };
    return addColocation(created.value.root, { ...beside, options: new Map() }, false);
  };

/** Lets these resources start, or be promoted, only after the promotion of the ticket's own. */
export const orderAfter =
  (ticket: string, ids: readonly string[]): Change =>
  (root) => {
    const findings = startFindings(false);
    const wanted = ids.map((name) => ({ name, after: [drbdId(ticket)], line: 1 }));
    return conclude(findings, withOrders(root, wanted, new Set(), findings));
  };

export function isOrderedAfter(root: XmlElement, ticket: string, id: string): boolean {
  const ordered = orderAfter(ticket, [id])(root, false);
  return ordered.ok && writeXml(ordered.value.root) === writeXml(root);
}
