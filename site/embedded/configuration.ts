/** Applies a changed configuration to the running cluster, and forgets failures when an operator cleans up. */
import { forOneHost } from '../../core/cluster/scheduler/host-cib.ts';
import { versionText } from '../../core/cluster/cib/version.ts';
import { adoptConfiguration } from '../../core/cluster/cib/adopt.ts';
import { withFailuresCleared } from '../../core/cluster/cib/fail-count.ts';
import { withoutResourceHistory } from '../../core/cluster/cib/patch-history.ts';
import { nodeStateOf } from '../../core/cluster/cib/query.ts';
import type { NodeReference } from '../../core/cluster/cib/patch-node.ts';
import { readCib } from '../../core/cluster/cib/read/read.ts';
import type { RuleMoment } from '../../core/cluster/cib/read/reading.ts';
import type { XmlElement } from '../../core/cluster/xml/element.ts';
import { updateUnreliableGrants } from './unreliable-grants.ts';
import { rereadResource } from './record-operations.ts';
import { indexOf } from './state.ts';
import { type Turn, changeDocument, changeStatus, emit, log, markDrains } from './turn.ts';
import type { Moment } from './contract.ts';

/** Adopts the configuration from a document that somebody else wrote; the status section stays as it is. */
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
  rereadAll(turn);
  const { cib } = turn.state;
  emit(turn, { kind: 'change', change: { kind: 'configuration' } });
  const message = `cluster configuration ${versionText(cib.version)} is now in force`;
  log(turn, 'info', 'configuration-changed', { message });
}

/** Reads the whole document again, as it was replaced, or a rule in it has a new result. */
export function rereadAll(turn: Turn): void {
  const { state, moment } = turn;
  const cib = forOneHost(readCib(state.document, ruleMomentOf(state.node, moment)).cib);
  const index = indexOf(cib);
  const recurring = [...state.recurring].filter(([, { resource }]) => index.members.has(resource));
  turn.state = {
    ...state,
    cib,
    ...index,
    basis: state.basis + 1,
    recurring: new Map(recurring),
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
  const { node, document, cib, recurring } = turn.state;
  const at = { node, state: nodeStateOf(cib, node.name) };
  const forgotten = withoutResourceHistory(document, node, resource);
  changeStatus(turn, withFailuresCleared(forgotten, at, resource));
  rereadResource(turn, resource);
  turn.state = {
    ...turn.state,
    recurring: new Map([...recurring].filter(([, one]) => one.resource !== resource)),
  };
  turn.isPlanStale = true;
  markDrains(turn, resource);
}
