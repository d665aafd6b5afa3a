/** Reads the configured operations (`op`) of primitives. */
import { type XmlElement, attribute, childrenNamed } from '../../xml/element.ts';
import { parseBoolean, parseCibDurationMs } from '../value.ts';
import { defaultFor, readOptions } from '../options.ts';
import type { Defaults, OnFail, Operation, ResourceRole } from '../model.ts';
import { type Reading, named } from './reading.ts';
import { parseRole } from '../role.ts';
import type { RuleSubject } from '../evaluate-rule.ts';
import { secondsText } from '../../../base/span.ts';

/** Pacemaker's timeout when neither the operation nor `op_defaults` sets one. */
export const DEFAULT_TIMEOUT_MS = 20_000;

/** The agent that the operations belong to, and the defaults they inherit. */
export interface OperationScene {
  readonly agent: Pick<RuleSubject, 'class' | 'provider' | 'type'>;
  readonly operationDefaults: Defaults;
  readonly hasFencing: boolean;
}

/** Reads the operations of a primitive; each setting may be an XML attribute or a meta attribute. */
export function readOperations(
  of: XmlElement,
  scene: OperationScene,
  reading: Reading,
): readonly Operation[] {
  const operations = childrenNamed(of, 'operations')
    .map((block) => reading.resolved(block))
    .flatMap((block) => (block === null ? [] : childrenNamed(block, 'op')))
    .map((op) => readOperation(op, scene, reading));
  return operations.filter(({ name, intervalMs, id }, index) => {
    const first = operations.findIndex(
      (other) => other.name === name && other.intervalMs === intervalMs,
    );
    if (first === index) return true;
    reading.warn(
      'cib-duplicate-operation',
      `${named(of)} has two operations "${name}" with the same interval and uses only the first; change or delete "${id}"`,
      of,
    );
    return false;
  });
}

function readOperation(op: XmlElement, scene: OperationScene, reading: Reading): Operation {
  const meta = readOptions(op, 'meta_attributes', reading);
  const name = attribute(op, 'name');
  if (name === null) reading.error('cib-missing-attribute', `${named(op)} has no name`, op);
  if (attribute(op, 'interval-origin') !== null) {
    reading.unsupported(`interval-origin of ${named(op)}`, op);
  }
  if (attribute(op, 'on-fail') === 'fence' && !scene.hasFencing) {
    const message = `${named(op)}: on-fail "fence" acts as "stop", because fencing is disabled`;
    reading.warn('cib-fence-without-fencing', message, op);
  }
  if (attribute(op, 'on-fail') === 'stop' && name === 'stop') {
    reading.warn('cib-bad-value', `${named(op)}: on-fail "stop" is ignored for a stop`, op);
  }
  const spanMs = (key: string, text: string | null, defaultMs: number): number => {
    const parsedMs = text === null ? defaultMs : parseCibDurationMs(text);
    if (parsedMs !== null) return parsedMs;
    // An invalid default is reported once, where it stands.
    if (attribute(op, key) === null && !meta.has(key)) return defaultMs;
    // Pacemaker accepts it too, and runs no monitor for such an interval.
    reading.warn(
      'cib-bad-duration',
      `${named(op)}: ${key} "${text ?? ''}" is not a time and counts as ${secondsText(defaultMs)}, expected for example 10s`,
      op,
    );
    return defaultMs;
  };
  const interval = attribute(op, 'interval') ?? meta.get('interval') ?? null;
  const intervalMs = spanMs('interval', interval, 0);
  const subject = { ...scene.agent, operation: { name: name ?? '', intervalMs } };
  const setting = (key: string): string | null =>
    attribute(op, key) ?? meta.get(key) ?? defaultFor(scene.operationDefaults, key, subject);
  return {
    id: attribute(op, 'id') ?? '',
    name: name ?? '',
    intervalMs,
    timeoutMs: spanMs('timeout', setting('timeout'), DEFAULT_TIMEOUT_MS),
    timeoutSource:
      attribute(op, 'timeout') !== null ? 'attribute' : meta.has('timeout') ? 'meta' : 'default',
    startDelayMs: spanMs('start-delay', setting('start-delay'), 0),
    onFail: readOnFail(op, setting('on-fail'), reading),
    isEnabled: readEnabled(op, setting('enabled'), reading),
    role: readRole(op, setting('role'), reading),
    instanceAttributes: readOptions(op, 'instance_attributes', reading),
  };
}

export const onFailWords: readonly OnFail[] = [
  'ignore',
  'block',
  'stop',
  'restart',
  'fence',
  'standby',
  'demote',
  'restart-container',
];

function readOnFail(op: XmlElement, text: string | null, reading: Reading): OnFail | null {
  if (text === null) return null;
  const word = onFailWords.find((known) => known === text.toLowerCase());
  if (word !== undefined) return word;
  reading.error(
    'cib-bad-value',
    `${named(op)}: on-fail "${text}" is unknown, expected ${onFailWords.join(', ')}`,
    op,
  );
  return null;
}

function readEnabled(op: XmlElement, text: string | null, reading: Reading): boolean {
  const value = text === null ? true : parseBoolean(text);
  if (value === null) {
    reading.error(
      'cib-bad-value',
      `${named(op)}: enabled "${text ?? ''}" is invalid, expected true or false`,
      op,
    );
  }
  return value ?? true;
}

function readRole(op: XmlElement, text: string | null, reading: Reading): ResourceRole | null {
  const role = text === null ? null : parseRole(text);
  if (text !== null && role === null) {
    reading.error('cib-bad-value', `${named(op)}: role "${text}" is unknown`, op);
  }
  return role;
}
