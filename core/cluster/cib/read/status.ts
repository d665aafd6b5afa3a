/** Reads the status section of a CIB: tickets, nodes and the history of operations. */
import {
  type XmlElement,
  attribute,
  childNamed,
  childrenNamed,
  element,
} from '../../xml/element.ts';
import { isTrueWord, parseBoolean, parseInteger } from '../value.ts';
import type {
  HistoryEntry,
  NodeState,
  Options,
  ResourceHistory,
  TicketConstraint,
  TicketState,
} from '../model.ts';
import { readOptions, readUtilization } from '../options.ts';
import type { Reading } from './reading.ts';

/** All tickets with a state; tickets that only a constraint names count as not granted. */
export function readTickets(
  status: XmlElement,
  constraints: readonly TicketConstraint[],
): ReadonlyMap<string, TicketState> {
  const stored = childrenNamed(childNamed(status, 'tickets') ?? element('tickets'), 'ticket_state');
  const tickets = new Map<string, TicketState>();
  for (const state of stored) tickets.set(attribute(state, 'id') ?? '', readTicket(state));
  for (const { ticket } of constraints) {
    if (!tickets.has(ticket)) {
      tickets.set(ticket, readTicket(element('ticket_state', { id: ticket })));
    }
  }
  return tickets;
}

const namedTicketFields = ['id', 'granted', 'standby', 'last-granted', 'owner', 'expires', 'term'];

/** Reads one `ticket_state`. */
export const readTicket = (of: XmlElement): TicketState => ({
  id: attribute(of, 'id') ?? '',
  isGranted: isTrueWord(attribute(of, 'granted')),
  isStandby: isTrueWord(attribute(of, 'standby')),
  lastGrantedEpochS: parseInteger(attribute(of, 'last-granted')),
  owner: attribute(of, 'owner'),
  expires: attribute(of, 'expires'),
  term: attribute(of, 'term'),
  attributes: new Map(of.attributes.filter(([name]) => !namedTicketFields.includes(name))),
});

/** Reads every `node_state`, with transient attributes and operation history. */
export const readNodeStates = (status: XmlElement, reading: Reading): readonly NodeState[] =>
  childrenNamed(status, 'node_state').map((state) => ({
    ...sinceIn(attribute(state, 'in_ccm')),
    id: attribute(state, 'id') ?? '',
    name: attribute(state, 'uname') ?? '',
    isRemote: isTrueWord(attribute(state, 'remote_node')),
    hasMembership: attribute(state, 'in_ccm') !== null,
    isMember: isPresent(attribute(state, 'in_ccm'), 'true'),
    isControllerOnline: isPresent(attribute(state, 'crmd'), 'online'),
    join: attribute(state, 'join'),
    expected: attribute(state, 'expected'),
    attributes: readTransient(state, reading),
    utilization: readUtilization(childrenNamed(state, 'transient_attributes'), reading),
    history: readHistory(state, reading),
  }));

/** Older CIBs have a word here; newer ones the epoch time since which the node is present, or 0. */
function isPresent(text: string | null, word: string): boolean {
  if (text === null) return false;
  const number = parseInteger(text);
  if (number !== null) return number > 0;
  return text.toLowerCase() === word || parseBoolean(text) === true;
}

function sinceIn(text: string | null): Pick<NodeState, 'memberSinceEpochS'> {
  const epochS = parseInteger(text) ?? 0;
  return epochS > 1 ? { memberSinceEpochS: epochS } : {};
}

/** The transient attributes of a `node_state`. */
export const readTransient = (state: XmlElement, reading: Reading): Options =>
  readOptions(
    childNamed(state, 'transient_attributes') ?? element('transient_attributes'),
    'instance_attributes',
    reading,
  );

function readHistory(state: XmlElement, reading: Reading): readonly ResourceHistory[] {
  const lists = childrenNamed(state, 'lrm').flatMap((lrm) => childrenNamed(lrm, 'lrm_resources'));
  return lists
    .flatMap((list) => childrenNamed(list, 'lrm_resource'))
    .map((resource) => readResourceHistory(resource, reading));
}

/** Reads one `lrm_resource`. */
export const readResourceHistory = (of: XmlElement, reading: Reading): ResourceHistory => ({
  ...(attribute(of, 'container') === null ? {} : { container: attribute(of, 'container') ?? '' }),
  resource: attribute(of, 'id') ?? '',
  class: attribute(of, 'class') ?? '',
  provider: attribute(of, 'provider'),
  type: attribute(of, 'type') ?? '',
  operations: childrenNamed(of, 'lrm_rsc_op')
    .flatMap((entry) => readEntry(entry, reading) ?? [])
    // Of operations that nothing else puts in order, the first one listed counts as the newest.
    .toReversed()
    .toSorted(byCall),
});

/**
 * Sorts operations by call id. Pending operations have call id -1 and count as the newest, unless the same controller has
 * started a later transition since.
 */
function byCall(a: HistoryEntry, b: HistoryEntry): number {
  if (a.callId >= 0 && b.callId >= 0) {
    return a.callId - b.callId || (a.lastChangeEpochS ?? 0) - (b.lastChangeEpochS ?? 0);
  }
  const [keyA, keyB] = [readTransitionKey(a.transitionKey), readTransitionKey(b.transitionKey)];
  const isSameEngine = keyA !== null && keyB !== null && keyA.run === keyB.run;
  if (isSameEngine && keyA.transition !== keyB.transition) {
    return keyA.transition - keyB.transition;
  }
  return Number(a.callId < 0) - Number(b.callId < 0);
}

function readEntry(of: XmlElement, reading: Reading): HistoryEntry | null {
  const id = attribute(of, 'id') ?? '';
  const operation = attribute(of, 'operation');
  const number = (name: string): number | null => parseInteger(attribute(of, name));
  const numberOr = (name: string, byDefault: number): number => number(name) ?? byDefault;
  const transitionKey = attribute(of, 'transition-key') ?? magicKey(of);
  const returnCode = number('rc-code');
  if (operation === null || returnCode === null) {
    const message = `history entry "${id}" is ignored: it lacks operation or rc-code`;
    reading.warn('cib-unsupported', message, of);
    return null;
  }
  return {
    id,
    operation,
    intervalMs: numberOr('interval', 0),
    callId: numberOr('call-id', -1),
    returnCode,
    expectedReturnCode: readTransitionKey(transitionKey)?.expectedReturnCode ?? null,
    status: numberOr('op-status', 0),
    transitionKey,
    lastChangeEpochS: number('last-rc-change'),
    execMs: numberOr('exec-time', 0),
    queueMs: numberOr('queue-time', 0),
    exitReason: attribute(of, 'exit-reason') ?? '',
    digest: attribute(of, 'op-digest'),
    restartDigest: attribute(of, 'op-restart-digest'),
    restartParameters: attribute(of, 'op-force-restart')?.trim().split(/\s+/) ?? null,
    secureDigest: attribute(of, 'op-secure-digest'),
    secretParameters: attribute(of, 'op-secure-params')?.trim().split(/\s+/) ?? [],
    migrateSource: attribute(of, 'migrate_source'),
    migrateTarget: attribute(of, 'migrate_target'),
  };
}

/** The transition key inside `transition-magic`, which is `STATUS:RC;KEY`. */
function magicKey(of: XmlElement): string | null {
  const magic = attribute(of, 'transition-magic');
  return magic === null ? null : (/^-?[0-9]+:-?[0-9]+;(.+)$/.exec(magic)?.[1] ?? null);
}

/** The transition and action that an operation belongs to, with the return code that was expected. */
export interface TransitionKey {
  readonly action: number;
  readonly transition: number;
  readonly expectedReturnCode: number;
  /** Identifies the run of the controller that made the transition; contains no `:`. */
  readonly run: string;
}

/** Parses `ACTION:TRANSITION:EXPECTED-RC:RUN`; null for anything else. */
export function readTransitionKey(text: string | null): TransitionKey | null {
  const fields = text?.split(':') ?? [];
  const [action, transition, expectedReturnCode] = fields
    .slice(0, 3)
    .map((field) => parseInteger(field));
  const run = fields[3];
  if (fields.length !== 4 || run === undefined) return null;
  if (typeof action !== 'number' || typeof transition !== 'number') return null;
  if (typeof expectedReturnCode !== 'number') return null;
  return { action, transition, expectedReturnCode, run };
}

/** The key as it is stored. */
export const transitionKeyText = (key: TransitionKey): string =>
  `${key.action}:${key.transition}:${key.expectedReturnCode}:${key.run}`;
