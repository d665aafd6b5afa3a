/** Says what each obstacle means for a failover, for a move and for the vote of the member that reports it. */
import type { Obstacle } from '../report/member-report.ts';

export interface ObstacleRule {
  /** `unready`: the site still stands for election, but lets ready sites go first. `excluded`: it does not stand. */
  readonly failover: 'allowed' | 'unready' | 'excluded';
  /** `waits`: the obstacle ends without an operator. `refused`: not even `--force` overrides it. */
  readonly move: 'allowed' | 'waits' | 'needs-force' | 'refused';
  /** `later`: after a wait of known length. `for-operators`: for a grant, but not for a failover. */
  readonly vote: 'yes' | 'later' | 'for-operators' | 'no';
  /** At the holder, it has to be fixed there, and a move would not help. */
  readonly pinsService: boolean;
}

/** For every code that is not in the table, including those of later releases. */
const usual: ObstacleRule = {
  failover: 'unready',
  move: 'needs-force',
  vote: 'yes',
  pinsService: false,
};

const table: Partial<Readonly<Record<Obstacle['code'], Partial<ObstacleRule>>>> = {
  abstaining: { move: 'waits', vote: 'later' },
  'cluster-unread': { move: 'waits' },
  'clock-differs': { failover: 'allowed', move: 'waits' },
  'journal-unusable': { vote: 'no' },
  'ticket-frozen': { failover: 'excluded', vote: 'no' },
  'revoke-unknown': { failover: 'excluded', vote: 'for-operators' },
  'site-standby': { failover: 'excluded' },
  'handler-failed': { failover: 'excluded' },
  'prerequisite-auto': { failover: 'excluded' },
  'takeover-excluded': { failover: 'excluded', move: 'allowed' },
  'prerequisite-manual': { failover: 'allowed' },
  'cluster-full': { failover: 'allowed' },
  'copy-behind': { failover: 'excluded', move: 'refused' },
  'data-missing': { move: 'refused' },
  'data-foreign': { move: 'refused' },
  'data-outdated': { move: 'refused' },
  'data-restored': { move: 'refused', pinsService: true },
  'record-unsupported': { move: 'refused' },
  'database-starting': { move: 'waits' },
  'disk-failed': { move: 'refused' },
  'writes-stalled': { pinsService: true },
  'copy-not-ready': { move: 'waits' },
  'copy-unconfirmed': { move: 'refused' },
  // The two disks are compared during a move, because both sites are alive.
  'copy-unchecked': { move: 'allowed' },
  'resource-blocked': { pinsService: true },
  'ticket-standby': { pinsService: true },
  'revoked-in-cluster': { pinsService: true },
  'resource-unmanaged': { move: 'refused', pinsService: true },
  'target-silent': { failover: 'excluded', move: 'refused' },
  'holder-changed': { move: 'refused' },
  'holder-silent': { move: 'refused' },
  'holder-blocked': { move: 'refused' },
  'held-twice': { move: 'refused' },
  'without-quorum': { move: 'refused' },
};

const rules = new Map(Object.entries(table).map(([code, rule]) => [code, { ...usual, ...rule }]));

export const ruleOf = ({ code }: { readonly code: string }): ObstacleRule =>
  rules.get(code) ?? usual;
