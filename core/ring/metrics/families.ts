/** All metrics, in the order of the output: name without the prefix `geobooth_`, type and meaning. */

export type MetricType = 'gauge' | 'counter' | 'histogram';

export const families = {
  build_info: [
    'gauge',
    'Always 1; the labels name the ring, this member, its role and its release.',
  ],
  time_seconds: ['gauge', 'Clock of this member when these metrics were made.'],
  ready: ['gauge', 'Whether this member votes for every ticket.'],
  guard_up: ['gauge', 'Whether the guard of this site works; only at sites that have one.'],
  webhook_failing: ['gauge', 'Whether the webhook of this member keeps failing.'],
  event_loop_delay_seconds: [
    'gauge',
    'Longest delay of the main thread of the daemon since the last scrape.',
  ],
  certificate_expiry_timestamp_seconds: ['gauge', 'When the HTTPS certificate expires.'],
  members: ['gauge', 'Members of the ring.'],
  spare_members: [
    'gauge',
    'Members that may still be lost while tickets are renewed; below 0: too many are lost already.',
  ],
  peer_up: ['gauge', 'Whether the other member answers.'],
  peer_last_heard_timestamp_seconds: ['gauge', 'When this member last heard the other one.'],
  peer_clock_offset_seconds: ['gauge', 'How far the clock of the other member is ahead.'],
  packets_refused_total: ['counter', 'Refused packets by sender and reason.'],
  ticket_held: ['gauge', 'Whether this member holds the ticket.'],
  ticket_standing: ['gauge', 'Always 1; the label names the state of the ticket at this member.'],
  ticket_level: [
    'gauge',
    'Always 1; the label says whether the service is protected, unprotected, down or unknown.',
  ],
  ticket_failover_seconds: [
    'gauge',
    'Longest time until another site begins to start the service, if the holder failed now.',
  ],
  ticket_survives_location: [
    'gauge',
    '1 if another site would take over after the loss of the whole location of the holder.',
  ],
  ticket_location_failover_seconds: [
    'gauge',
    'Longest time until another site begins to start the service, if that location failed now.',
  ],
  resource_failures: ['gauge', 'Failures of a resource at this site since its last cleanup.'],
  ticket_term: ['gauge', 'Term of the ticket.'],
  ticket_expire_seconds: [
    'gauge',
    'The setting short-lease, or else expire: a lease lasts a little less.',
  ],
  ticket_lease_headroom_seconds: [
    'gauge',
    'At the holder: the time that was left before a stop, in the worst renewal of the last minutes.',
  ],
  ticket_renewal_interval_seconds: ['gauge', 'Time between two renewals.'],
  ticket_lease_expiry_timestamp_seconds: [
    'gauge',
    'When the lease expires unless the holder renews it, as this member knows.',
  ],
  ticket_standby_sites: ['gauge', 'Other sites that would take over if the holder died now.'],
  copy_behind: ['gauge', "Whether the copy of a ticket's data at another site is behind."],
  copy_lag_bytes: ['gauge', 'How much data that copy lacks, if its agent knows.'],
  database_info: [
    'gauge',
    "Always 1; the labels name the role and the version of a site's database server.",
  ],
  database_timeline: ['gauge', 'Timeline of that server.'],
  database_commit_wait_seconds: [
    'gauge',
    'The age of the oldest commit that waits at a primary. The label cause names the standby or disk that it waits for.',
  ],
  database_replay_lag_bytes: ['gauge', 'WAL that a standby has received, but not replayed yet.'],
  database_archive_failing: ['gauge', 'Whether the last attempt to archive WAL has failed.'],
  database_archive_waiting_files: ['gauge', 'WAL files that wait for the archiver.'],
  database_restart_pending: [
    'gauge',
    'Whether new settings or programs wait for a restart of the server.',
  ],
  database_slot_kept_bytes: ['gauge', 'WAL that a replication slot keeps.'],
  ticket_changes_total: [
    'counter',
    'Grants, revokes, releases and losses that this member has seen, by cause.',
  ],
  service_down_seconds_total: [
    'counter',
    'Length of the outages of the service whose end this member has seen.',
  ],
  runs_without_ticket_total: [
    'counter',
    'How often a resource was found running at a site without its ticket.',
  ],
  elections_failed_total: ['counter', 'Elections that this member has lost.'],
  renewal_duration_seconds: [
    'histogram',
    'Time from the start of a renewal here until a quorum has acknowledged it.',
  ],
  journal_flush_duration_seconds: ['histogram', 'Time to write changes of the journal to disk.'],
  moves_total: ['counter', 'Moves that this member has carried out, by outcome.'],
  findings: ['gauge', 'Problems that geo status reports, by state and severity.'],
} as const satisfies Readonly<Record<string, readonly [type: MetricType, help: string]>>;

export type MetricName = keyof typeof families;

export type Labels = Readonly<Record<string, string>>;

/** Durations by bucket: `counts[i]` of them took at most `bounds[i]` seconds and more than the bound before. */
export interface Histogram {
  readonly bounds: readonly number[];
  readonly counts: readonly number[];
  readonly count: number;
  readonly sum: number;
}

export type Series = readonly [labels: Labels, value: number | Histogram];

/** Series by metric; a metric without series is not known, or does not apply to this member. */
export type Metrics = Readonly<Partial<Record<MetricName, readonly Series[]>>>;
