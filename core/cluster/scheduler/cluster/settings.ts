/** Reads the cluster properties that the scheduler uses. */
import type { Cib } from '../../cib/model.ts';
import { clusterFlag, clusterOption } from '../../cib/query.ts';
import { parseCibDurationMs } from '../../cib/value.ts';
import { type HealthScores, healthScoresOf } from './health.ts';

/** How nodes are chosen besides their scores. */
export type Placement = 'default' | 'utilization' | 'balanced' | 'minimal';

export type QuorumPolicy = 'ignore' | 'freeze' | 'stop' | 'demote' | 'fence';

export interface Settings {
  readonly isFencing: boolean;
  readonly fencingAction: 'reboot' | 'off';
  readonly isStartupFencing: boolean;
  /** A node that has been joining since before this time is fenced; null: it may take any time. */
  readonly joiningSinceEpochS: number | null;
  readonly hasQuorum: boolean;
  readonly quorumPolicy: QuorumPolicy;
  readonly isSymmetric: boolean;
  readonly isMaintenance: boolean;
  readonly placement: Placement;
  readonly isStoppingAll: boolean;
  readonly stopAllReason: string;
  readonly isStoppingOrphans: boolean;
  readonly isCancellingOrphans: boolean;
  readonly isProbing: boolean;
  readonly isStartFailureFatal: boolean;
  /** Null when node health is not used. */
  readonly health: HealthScores | null;
}

/** Exists only in memory, so that no explanation names a property that the operator never set. */
const STOP_ALL_REASON = 'geobooth-stop-all-reason';

export const withAllStopping = (cib: Cib, reason: string): Cib => ({
  ...cib,
  properties: new Map([
    ...cib.properties,
    ['stop-all-resources', 'true'],
    [STOP_ALL_REASON, reason],
  ]),
});

export function settingsOf(cib: Cib, nowEpochS: number): Settings {
  const isFencing = clusterFlag(cib, 'fencing-enabled', true);
  const pendingMs = parseCibDurationMs(clusterOption(cib, 'node-pending-timeout') ?? '0') ?? 0;
  return {
    isFencing,
    fencingAction: /^(power)?off$/.test(clusterOption(cib, 'fencing-action') ?? '')
      ? 'off'
      : 'reboot',
    isStartupFencing: clusterFlag(cib, 'startup-fencing', true),
    joiningSinceEpochS: pendingMs === 0 ? null : nowEpochS - pendingMs / 1000,
    hasQuorum: cib.hasQuorum,
    quorumPolicy: quorumPolicyOf(cib, isFencing),
    isSymmetric: clusterFlag(cib, 'symmetric-cluster', true),
    isMaintenance: clusterFlag(cib, 'maintenance-mode', false),
    placement: placementOf(cib),
    isStoppingAll: clusterFlag(cib, 'stop-all-resources', false),
    stopAllReason:
      cib.properties.get(STOP_ALL_REASON) ??
      'the cluster stops all resources (stop-all-resources=true)',
    isStoppingOrphans: clusterFlag(cib, 'stop-removed-resources', true),
    isCancellingOrphans: clusterFlag(cib, 'cancel-removed-actions', true),
    isProbing: clusterFlag(cib, 'enable-startup-probes', true),
    isStartFailureFatal: clusterFlag(cib, 'start-failure-is-fatal', true),
    health: healthScoresOf(cib),
  };
}

function placementOf(cib: Cib): Placement {
  const word = clusterOption(cib, 'placement-strategy')?.toLowerCase();
  return word === 'utilization' || word === 'balanced' || word === 'minimal' ? word : 'default';
}

/** `fence` (`suicide`) applies only after a loss of quorum and with fencing enabled. */
function quorumPolicyOf(cib: Cib, isFencing: boolean): QuorumPolicy {
  switch (clusterOption(cib, 'no-quorum-policy')?.toLowerCase()) {
    case 'ignore':
      return 'ignore';
    case 'freeze':
      return 'freeze';
    case 'demote':
      return 'demote';
    case 'suicide':
    case 'fence':
      return isFencing && cib.isPanicWithoutQuorum ? 'fence' : 'stop';
    default:
      return 'stop';
  }
}
