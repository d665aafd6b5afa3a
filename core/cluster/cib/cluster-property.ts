/** The cluster properties that Pacemaker documents (Pacemaker Explained, "Cluster-Wide Configuration"). */
import { type XmlElement, attribute, childElements } from '../xml/element.ts';
import type { Options } from './model.ts';
import { listed } from './edit/document.ts';
import { named, type Reading } from './read/reading.ts';
import {
  parseBoolean,
  parseCibDurationMs,
  parseDurationMs,
  parseScore,
  SCORE_FORM,
} from './value.ts';

export interface PropertyFacts {
  readonly type: 'boolean' | 'integer' | 'percentage' | 'select' | 'string' | 'time';
  /** Empty when there is no default, or the cluster calculates it. */
  readonly default: string;
  /** The allowed values of type `select`; of others, what is allowed besides. */
  readonly values: readonly string[];
}

const facts = (
  type: PropertyFacts['type'],
  standard: string,
  ...values: readonly string[]
): PropertyFacts => ({ type, default: standard, values });

const quorumPolicies = ['demote', 'fence', 'freeze', 'ignore', 'stop', 'suicide'];
const fencingActions = ['off', 'poweroff', 'reboot'];

/** Properties by name, with the names of Pacemaker 2 and those that replace them in Pacemaker 3. */
export const clusterProperties: ReadonlyMap<string, PropertyFacts> = new Map([
  ['batch-limit', facts('integer', '0')],
  ['cancel-removed-actions', facts('boolean', 'true')],
  ['cluster-delay', facts('time', '60s')],
  ['cluster-ipc-limit', facts('integer', '500')],
  ['cluster-recheck-interval', facts('time', '15min')],
  ['concurrent-fencing', facts('boolean', 'false')],
  ['dc-deadtime', facts('time', '20s')],
  ['election-timeout', facts('time', '2min')],
  ['enable-acl', facts('boolean', 'false')],
  ['enable-startup-probes', facts('boolean', 'true')],
  ['fence-reaction', facts('select', 'stop', 'panic', 'stop')],
  ['fencing-action', facts('select', 'reboot', ...fencingActions)],
  ['fencing-enabled', facts('boolean', 'true')],
  ['fencing-max-attempts', facts('integer', '10')],
  ['fencing-reaction', facts('select', 'stop', 'panic', 'stop')],
  ['fencing-timeout', facts('time', '60s')],
  ['fencing-watchdog-timeout', facts('time', '0', '-1')],
  ['join-finalization-timeout', facts('time', '30min')],
  ['join-integration-timeout', facts('time', '3min')],
  ['load-threshold', facts('percentage', '80%')],
  ['maintenance-mode', facts('boolean', 'false')],
  ['migration-limit', facts('integer', '-1')],
  ['no-quorum-policy', facts('select', 'stop', ...quorumPolicies)],
  ['node-action-limit', facts('integer', '0')],
  ['node-health-base', facts('integer', '0')],
  ['node-health-green', facts('integer', '0')],
  ['node-health-red', facts('integer', '-INFINITY')],
  [
    'node-health-strategy',
    facts('select', 'none', 'custom', 'migrate-on-red', 'none', 'only-green', 'progressive'),
  ],
  ['node-health-yellow', facts('integer', '0')],
  ['node-pending-timeout', facts('time', '0')],
  ['pe-error-series-max', facts('integer', '-1')],
  ['pe-input-series-max', facts('integer', '4000')],
  ['pe-warn-series-max', facts('integer', '5000')],
  [
    'placement-strategy',
    facts('select', 'default', 'balanced', 'default', 'minimal', 'utilization'),
  ],
  ['priority-fencing-delay', facts('time', '0')],
  ['remove-after-stop', facts('boolean', 'false')],
  ['shutdown-escalation', facts('time', '20min')],
  ['shutdown-lock', facts('boolean', 'false')],
  ['shutdown-lock-limit', facts('time', '0')],
  ['start-failure-is-fatal', facts('boolean', 'true')],
  ['startup-fencing', facts('boolean', 'true')],
  ['stonith-action', facts('select', 'reboot', ...fencingActions)],
  ['stonith-enabled', facts('boolean', 'true')],
  ['stonith-max-attempts', facts('integer', '10')],
  ['stonith-timeout', facts('time', '60s')],
  ['stonith-watchdog-timeout', facts('time', '0', '-1')],
  ['stop-all-resources', facts('boolean', 'false')],
  ['stop-orphan-actions', facts('boolean', 'true')],
  ['stop-orphan-resources', facts('boolean', 'true')],
  ['stop-removed-resources', facts('boolean', 'true')],
  ['symmetric-cluster', facts('boolean', 'true')],
  ['transition-delay', facts('time', '0s')],
]);

/** Properties that the cluster sets itself; users cannot change them. */
export const setByCluster: readonly string[] = [
  'cluster-infrastructure',
  'cluster-name',
  'dc-version',
  'have-watchdog',
  'last-lrm-refresh',
];

/** What the property expects instead of this value; null when the value is valid. */
export function expectedInstead({ type, values }: PropertyFacts, value: string): string | null {
  switch (type) {
    case 'boolean':
      return parseBoolean(value) === null ? 'true or false' : null;
    case 'select':
      return values.includes(value) ? null : listed(values);
    case 'integer':
      return parseScore(value) === null ? SCORE_FORM : null;
    case 'time':
      return values.includes(value) || parseDurationMs(value) !== null
        ? null
        : 'a time such as 30, 90s, 5min or 2h';
    case 'percentage':
      return /^[0-9]+%$/.test(value) ? null : 'a percentage such as 80%';
    case 'string':
      return null;
  }
}

export const isFencingEnabled = (properties: Options): boolean =>
  parseBoolean(properties.get('fencing-enabled') ?? properties.get('stonith-enabled') ?? 'true') ??
  true;

/** Warns of values in whose place a cluster uses another one: with `stonith-enabled=flase`, fencing is enabled. */
export function warnOfValues(section: XmlElement, properties: Options, { warn }: Reading): void {
  for (const pair of childElements(section).flatMap(childElements)) {
    const name = attribute(pair, 'name') ?? '';
    const value = attribute(pair, 'value');
    const facts = clusterProperties.get(name);
    if (facts === undefined || value === null) continue;
    const expected = expectedInstead(facts, value.toLowerCase());
    if (expected === null) continue;
    const cutMs = facts.type === 'time' ? parseCibDurationMs(value) : null;
    const used = cutMs === null ? facts.default : `${String(cutMs / 1000)}s`;
    const message = `${named(pair)}: ${name} "${value}" is invalid, expected ${expected}; the cluster uses ${used}`;
    warn('cib-bad-value', message, pair);
  }
  const policy = properties.get('no-quorum-policy') ?? '';
  if (['fence', 'suicide'].includes(policy) && !isFencingEnabled(properties)) {
    const message = `no-quorum-policy "${policy}" acts as "stop", because fencing is disabled`;
    warn('cib-fence-without-fencing', message);
  }
}

/** Whether the property has the same effect as if it were not set. */
export function isDefaultValue(name: string, value: string): boolean {
  const { type, default: usual = '' } = clusterProperties.get(name) ?? {};
  const read = type === 'boolean' ? parseBoolean : type === 'time' ? parseCibDurationMs : null;
  return value === usual || (read !== null && read(value) !== null && read(value) === read(usual));
}
