/** Applies a changed configuration to the running cluster, and forgets failures when an operator cleans up. */
import { forOneHost } from '../../core/cluster/scheduler/host-cib.ts';
import { settingsOf } from '../../core/cluster/scheduler/cluster/settings.ts';
import { membersOf } from '../../core/cluster/scheduler/host-primitives.ts';
import type { Dependent } from '../../core/cluster/scheduler/ticket-loss/dependents.ts';
import { versionText } from '../../core/cluster/cib/version.ts';
import { adoptConfiguration } from '../../core/cluster/cib/adopt.ts';
import { withLastingStops } from '../../core/cluster/cib/edit/temporary-stop.ts';
import { withFailuresCleared } from '../../core/cluster/cib/fail-count.ts';
import { withoutResourceHistory } from '../../core/cluster/cib/patch-history.ts';
import { nodeStateOf } from '../../core/cluster/cib/query.ts';
import type { NodeReference } from '../../core/cluster/cib/patch-node.ts';
import { readCib } from '../../core/cluster/cib/read/read.ts';
import type { RuleMoment } from '../../core/cluster/cib/read/reading.ts';
import type { Cib } from '../../core/cluster/cib/model.ts';
import { type XmlElement, childNamed, withChildReplaced } from '../../core/cluster/xml/element.ts';
import { updateUnreliableGrants } from './unreliable-grants.ts';
import { rereadResource } from './record-operations.ts';
import { undeclaredTickets } from './declared-stops.ts';
import { type EmbeddedState, type Index, type WaitingChange, indexOf } from './state.ts';
import { type Turn, changeDocument, changeStatus, emit, log, markDrains } from './turn.ts';
import type { Moment } from './contract.ts';

/**
 * Adopts the configuration from a document that somebody else wrote; the status section stays as it is. The change is saved
 * at once. If it lengthens the stops of a held ticket, it takes effect only when a quorum has acknowledged that.
 */
export function adoptForeign(turn: Turn, foreign: XmlElement): void {
  const { state, moment } = turn;
  const adoption = adoptConfiguration(state.document, foreign, moment.epochMs);
  for (const { severity, code, message } of adoption.kind === 'unchanged'
    ? []
    : adoption.problems) {
    log(turn, severity, code, { message });
  }
  if (adoption.kind !== 'adopted') return;
  changeDocument(turn, adoption.root);
  turn.isWriteUrgent = true;
  const model = readModel(turn, adoption.root);
  const { stopLimits } = model.index;
  const tickets = undeclaredTickets(state, stopLimits);
  const inForce = state.waitingChange?.inForce ?? childNamed(state.document, 'configuration');
  if (tickets.length === 0 || inForce === null) return putInForce(turn, model);
  const lasting = withLastingStops(inForce, moment.epochMs / 1000);
  turn.state = { ...turn.state, waitingChange: { inForce: lasting, stopLimits } };
  const message = `cluster configuration ${versionText(model.cib.version)} takes effect when a quorum has acknowledged its stops for ticket ${tickets.join(', ')}`;
  log(turn, 'info', 'configuration-waits', { message, fields: { tickets } });
}

/** Puts the waiting change in force if no ticket holds it back any longer; returns whether it has. */
export function applyWaitingChange(turn: Turn): boolean {
  const { state } = turn;
  if (state.waitingChange === null || holdingBack(state).length > 0) return false;
  putInForce(turn, readModel(turn, state.document));
  return true;
}

/** The tickets for which the waiting change waits. */
export const holdingBack = (state: EmbeddedState): readonly string[] =>
  state.waitingChange === null ? [] : undeclaredTickets(state, state.waitingChange.stopLimits);

/** The document with the configuration that is in force. */
export function withConfigurationInForce(
  document: XmlElement,
  waitingChange: WaitingChange | null,
): XmlElement {
  const saved = childNamed(document, 'configuration');
  return waitingChange === null || saved === null
    ? document
    : withChildReplaced(document, saved, waitingChange.inForce);
}

function putInForce(turn: Turn, model: Model): void {
  turn.state = { ...turn.state, waitingChange: null };
  useModel(turn, model);
  emit(turn, { kind: 'change', change: { kind: 'configuration' } });
  const message = `cluster configuration ${versionText(model.cib.version)} is now active`;
  log(turn, 'info', 'configuration-changed', { message });
}

/** Reads the whole document again, as a rule in it has a new result, or a removed resource has stopped. */
export function rereadAll(turn: Turn): void {
  const { document, waitingChange } = turn.state;
  useModel(turn, readModel(turn, withConfigurationInForce(document, waitingChange)));
}

interface Model {
  readonly cib: Cib;
  readonly index: Index;
}

function readModel({ state, moment }: Turn, document: XmlElement): Model {
  const cib = forOneHost(readCib(document, ruleMomentOf(state.node, moment)).cib);
  return { cib, index: indexOf(cib, state.node, removedButActive(state, cib)) };
}

/** Resources of tickets that this configuration no longer has. They count for their tickets until they have stopped. */
function removedButActive(state: EmbeddedState, cib: Cib): EmbeddedState['dependents'] {
  if (!settingsOf(cib, 0).isStoppingOrphans) return new Map();
  const configured = new Set(membersOf(cib).map(({ primitive }) => primitive.id));
  const isLeft = ({ primitive: { id } }: Dependent): boolean =>
    !configured.has(id) && state.startedAs.has(id);
  return new Map(
    [...state.dependents].map(([ticket, lists]) => [
      ticket,
      lists.map((list) => list.filter(isLeft)).filter((list) => list.length > 0),
    ]),
  );
}

function useModel(turn: Turn, { cib, index }: Model): void {
  const { state, moment } = turn;
  // Resources that were unmanaged may begin to stop only now, so their time starts now.
  const drains = [...state.drains].map(([ticket, draining]) =>
    state.stopLimits.get(ticket)?.cannotStop === undefined ||
    index.stopLimits.get(ticket)?.cannotStop !== undefined
      ? ([ticket, draining] as const)
      : ([ticket, { ...draining, sinceAt: moment.now }] as const),
  );
  const recurring = [...state.recurring].filter(([, { resource }]) => index.members.has(resource));
  turn.state = {
    ...state,
    cib,
    ...index,
    basis: state.basis + 1,
    recurring: new Map(recurring),
    drains: new Map(drains),
  };
  turn.isPlanStale = true;
  turn.staleDrains = 'all';
  updateUnreliableGrants(turn);
}

/** Rules are evaluated for this host, at this moment. */
export const ruleMomentOf = (node: NodeReference, { epochMs, offsetS }: Moment): RuleMoment => ({
  nowEpochS: Math.floor(epochMs / 1000),
  ...(offsetS === undefined ? {} : { offsetS }),
  node: node.name,
});

/** Forgets the history and failures of a resource, so that it is probed again and no longer blocked. */
export function cleanUp(turn: Turn, resource: string): void {
  const { node, document, cib, recurring, drains, walk } = turn.state;
  // A blocked resource is stopped again only now, so its time starts now.
  const isBlocked = walk.transition.resources.some(
    (one) => one.resource === resource && one.isBlocked,
  );
  const restarted = [...drains].map(([ticket, draining]) =>
    isBlocked && draining.waitingFor.includes(resource)
      ? ([ticket, { ...draining, sinceAt: turn.moment.now }] as const)
      : ([ticket, draining] as const),
  );
  const at = { node, state: nodeStateOf(cib, node.name) };
  const forgotten = withoutResourceHistory(document, node, resource);
  changeStatus(turn, withFailuresCleared(forgotten, at, resource));
  rereadResource(turn, resource);
  turn.state = {
    ...turn.state,
    recurring: new Map([...recurring].filter(([, one]) => one.resource !== resource)),
    drains: new Map(restarted),
  };
  turn.isPlanStale = true;
  markDrains(turn, resource);
}
