// The problems for which no test follows a command. test/advice.test.ts fails for any other problem without a row.

/** Their text suggests no command: they end without an operator, or need a repair outside of geobooth. */
export const withoutCommand: readonly string[] = `
  abstaining archive-failing archive-gap archive-unreadable being-moved booth-member clock-rate cluster-full
  cluster-no-quorum cluster-slow cluster-unread cluster-unseen commits-unsynced copy-behind copy-not-ready copy-unconfirmed
  commits-lost data-foreign data-missing location-fatal
  database-copying database-misconfigured database-starting disk-failed disks-differ floor-unsupported grant-not-stored handler-failed
  journal-unusable keeper-locked-out keeper-silent kill-unavailable lease-not-enforced lost-in-move
  members-changing no-guard no-spare-member no-standby-site not-authenticated not-confirmed one-way other-obstacle
  packet-loss pooler-failing port-closed prerequisite-auto prerequisite-manual record-unsupported
  revoke-not-stored slot-keeps-wal standby-name-taken still-stopping stop-unconfirmed takeover-excluded
  ticket-missing version-differs volume-failing webhook-failing witness-unreachable writes-stalled`
  .trim()
  .split(/\s+/);

/** They suggest a command, but no row runs it for them. */
export const notFollowed: readonly (readonly [problem: string, command: string, why: string])[] = [
  [
    'no-daemon',
    'pcs',
    'pcs starts a cluster through systemd, which these hosts lack; test/packages/hosts/two-nodes.test.ts runs the command after a reboot',
  ],
  [
    'checkpoints',
    'geo cluster cib',
    'Pacemaker 2.1.5 of these hosts does not cause the note; test/packages/hosts/two-nodes.test.ts sees it, and runs the restore',
  ],
  [
    'copy-unchecked',
    'geo drbd protect',
    'DRBD needs a kernel of its own; test/machines/linbit.test.ts runs the command',
  ],
  [
    'copy-unusable',
    'geo drbd standby',
    'DRBD needs a kernel of its own; test/machines/hosts.test.ts runs the command',
  ],
  ['certificate', 'geo host auth', 'the row runs it, but not as a copy, because it needs a token'],
  [
    'stops-too-long',
    'geo simulate ring',
    'status shows that advice under the code slow-stops, which has a row',
  ],
  [
    'granted-in-cluster',
    'geo booth ticket unstandby',
    'only the log has that advice; ticket-standby has a row',
  ],
];
