/** The named states that concern a database. `named-state.ts` has all others. */

export const databaseTroubles = {
  'data-missing': {
    severity: 'error',
    means:
      'the data of a site is missing, unreadable or incomplete, for example because its volume is not mounted',
  },
  'data-foreign': {
    severity: 'error',
    means:
      'the data at a site is that of another database system: it is neither promoted nor changed',
  },
  'data-outdated': {
    severity: 'error',
    means:
      'the data at a site lacks commits that it is known to have had, or that another site has: it is not promoted',
  },
  'data-ahead': {
    severity: 'error',
    means:
      'a standby has commits that its primary has lost: it is not rewound until an operator decides',
  },
  'data-restored': {
    severity: 'error',
    means:
      'the data at a site was restored from a backup: it is not started until an operator says what it is for',
  },
  'disk-failed': {
    severity: 'error',
    means: 'DRBD has lost the disk of a site, so the data has only one copy, or none',
  },
  'disks-differ': {
    severity: 'error',
    means: 'DRBD counts blocks that differ between the two disks, usually after `drbdadm verify`',
  },
  'writes-stalled': {
    severity: 'error',
    means: 'the writes to DRBD hang at the holder, so the service can neither work nor stop',
  },
  'copy-not-ready': {
    severity: 'warning',
    means: 'the DRBD disk of a site is not connected to the holder, or is being resynchronised',
  },
  'copy-unconfirmed': {
    severity: 'error',
    means:
      'the DRBD disk of a site may lack acknowledged writes: it is promoted only after it has met the other disk, or after a forced grant',
  },
  'copy-unchecked': {
    severity: 'warning',
    means:
      'nothing records whether the DRBD disk of a site is current, so a failover could lose acknowledged writes',
  },
  'database-starting': {
    severity: 'notice',
    means: 'the server of a site does not accept connections yet',
  },
  'database-copying': {
    severity: 'warning',
    means: 'a standby cannot follow with its data, and its keeper replaces that by a new copy',
  },
  'database-stalled': {
    severity: 'error',
    means:
      'the server of a site runs, but could not commit: its disk is stalled or full, it does not answer, or its commits wait too long',
  },
  'volume-failing': {
    severity: 'warning',
    means:
      'a volume that a server writes to is full, read-only, missing or stalled, but is not known to prevent commits',
  },
  'database-misconfigured': {
    severity: 'error',
    means:
      'the configuration files of a server do not load, or a setting prevents writes or safe replication',
  },
  'database-differs': {
    severity: 'warning',
    means:
      'the host of a site lacks something that the database needs, or a standby has other client rules or important settings than the primary',
  },
  'commits-lost': {
    severity: 'warning',
    means:
      'with `replication: nearby`, a site has taken over without the sites that may have later commits',
  },
  'commits-unsynced': {
    severity: 'notice',
    means:
      'a role or a database has a lower `synchronous_commit`, so a failover can lose its commits',
  },
  'keeper-silent': {
    severity: 'error',
    means: 'the keeper of a database does not report, so the state of its server is unknown',
  },
  'keeper-locked-out': {
    severity: 'error',
    means: 'the keeper cannot log in to the server of its site',
  },
  'keeper-failing': {
    severity: 'warning',
    means: 'the keeper cannot do a part of its work, and keeps trying',
  },
  'record-unsupported': {
    severity: 'error',
    means:
      'a member cannot store which copies of the data are current, so no database can be promoted',
  },
  'floor-unsupported': {
    severity: 'notice',
    means:
      'a member is too old to remember the position of the data, so a site that returns with old data may go unnoticed',
  },
  'standby-name-taken': {
    severity: 'error',
    means:
      'a second server replicates under the name of a standby, so that standby counts as behind',
  },
  'restart-pending': {
    severity: 'warning',
    means: 'new settings or programs take effect only after a restart of the server',
  },
  'archive-failing': { severity: 'warning', means: 'the primary cannot archive its WAL' },
  'archive-gap': {
    severity: 'error',
    means:
      'the archive may lack WAL that only a former primary has, so earlier backups cannot be restored to the present',
  },
  'archive-unreadable': {
    severity: 'notice',
    means:
      'the server archives its WAL, but has no `restore_command` with which the keeper could read it',
  },
  'slot-not-synced': {
    severity: 'warning',
    means:
      'a standby cannot continue a replication slot that should follow a failover, or a promotion has lost a slot',
  },
  'slot-keeps-wal': {
    severity: 'warning',
    means: 'a replication slot keeps WAL for a client that is absent or far behind',
  },
  'pooler-failing': {
    severity: 'warning',
    means: 'a PgBouncer cannot be reached, or does not lead to the primary',
  },
  'lost-in-move': {
    severity: 'notice',
    means: 'a move or a failover would empty unlogged tables, or leave replication slots behind',
  },
} as const;

/** Some clients may not reach the service, at whichever site it runs. */
export const concernsClients = ({ code }: { readonly code: string }): boolean =>
  code === 'pooler-failing';

export type DatabaseTrouble = keyof typeof databaseTroubles;
