# Alerts for Prometheus. A summary says what is wrong; a description says why, and what to run next.
groups:
  - name: geobooth
    rules:
      # Scrapes of two sites are not simultaneous: after a move both seem to hold the ticket for a moment.
      - alert: TicketHeldTwice
        expr: |
          max by (ring, ticket) (geobooth_ticket_standing{standing="held-twice"}) == 1
            or min_over_time(sum by (ring, ticket) (geobooth_ticket_held)[1m:15s]) > 1
        labels: { severity: critical }
        annotations:
          summary: 'Two sites hold ticket {{ $labels.ticket }}'
          description: 'Its service may run twice and damage its data. Perhaps operators have granted it to both. On both sites, run "geo booth ticket explain {{ $labels.ticket }}", which names the sites. Then stop it at one of them: "geo revoke {{ $labels.ticket }} SITE".'

      # While a site asks for votes, the ticket is now unheld, now in an election.
      - alert: TicketUnheld
        expr: max without (standing) (geobooth_ticket_standing{standing=~"unheld|electing"}) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'No site holds ticket {{ $labels.ticket }}'
          description: 'Its service is down. {{ $labels.instance }} has seen no holder for 1 minute, and no site has taken over. On any member, "geo booth ticket explain {{ $labels.ticket }}" says why, and suggests a command.'

      # Manual tickets need no quorum. Only automatic tickets have the setting expire.
      - alert: NoQuorum
        expr: geobooth_spare_members < 0 and on (ring, instance) geobooth_ticket_expire_seconds
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} reaches too few members of its ring'
          description: 'It can neither renew nor take a ticket, so its services stop when their leases end. The other members are down or cut off from it. On that host, "geo status" names them and suggests a command.'

      # A ring of one or two members never has a spare one.
      - alert: NoSpareMember
        expr: geobooth_spare_members == 0 and geobooth_members > 2 and on (ring, instance) geobooth_ticket_expire_seconds
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'The loss of one more member stops all tickets'
          description: 'According to {{ $labels.instance }}, just enough members can vote. Others are down or cannot vote. On any member, "geo status" names them and suggests a command.'

      # A slow start is no reason for an alert. Without a holder, TicketUnheld fires.
      - alert: ServiceDown
        expr: geobooth_ticket_level{level="down"} and on (ring, instance, ticket) geobooth_ticket_held == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'The service of ticket {{ $labels.ticket }} is down'
          description: '{{ $labels.instance }} holds the ticket, but some of its resources have been down for 5 minutes. No other site takes over while it holds the ticket. On any member, "geo status {{ $labels.ticket }}" says why, and suggests a command.'

      # Outages that have ended, also those that were too short for a scrape or for ServiceDown.
      - alert: ServiceWasDown
        expr: max by (ring, ticket) (increase(geobooth_service_down_seconds_total[15m])) > 60
        labels: { severity: warning }
        annotations:
          summary: 'The service of ticket {{ $labels.ticket }} was down'
          description: 'The outages that ended within the last 15 minutes add up to more than 1 minute. On any member, "geo history {{ $labels.ticket }}" gives the length and the cause of each.'

      - alert: RanWithoutTicket
        expr: max by (ring, ticket) (increase(geobooth_runs_without_ticket_total[15m])) > 0
        labels: { severity: critical }
        annotations:
          summary: 'A resource of ticket {{ $labels.ticket }} ran without the ticket'
          description: 'It was started outside the cluster, and may have run at two sites, so check its data. On any member, "geo history {{ $labels.ticket }}" says where and when.'

      - alert: TicketWithoutQuorum
        expr: geobooth_findings{state=~"without-quorum|rival-site"} > 0
        labels: { severity: critical }
        annotations:
          summary: 'A site holds a ticket without a quorum: {{ $labels.state }}'
          description: 'There is no failover, and a lost site that returns may start the service too. On {{ $labels.instance }}, "geo status" says how this ends.'

      # A manual ticket is never protected, and releases before 0.1.0-third export no level. NoStandbySite watches those instead.
      - alert: TicketUnprotected
        expr: |
          geobooth_ticket_level{level="unprotected"}
            and on (ring, instance, ticket) geobooth_ticket_held == 1
            and on (ring, instance, ticket) geobooth_ticket_expire_seconds
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'A failover of ticket {{ $labels.ticket }} would not work'
          description: 'Its service is up, but stays down if {{ $labels.instance }} fails: no other site is ready, too few members could vote, or failover is paused. On any member, "geo status {{ $labels.ticket }}" says which, and suggests a command.'

      # TicketUnprotected covers a service that would not even survive the loss of its host.
      - alert: LocationUnprotected
        expr: geobooth_ticket_survives_location == 0 and on (ring, instance, ticket) geobooth_ticket_level{level="protected"}
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Ticket {{ $labels.ticket }} would not survive the loss of {{ $labels.location }}'
          description: 'A neighbour could take over, but no site in another location. On any member, "geo status {{ $labels.ticket }}" says why.'

      # A standby that restarts is behind for a few seconds.
      - alert: CopyBehind
        expr: geobooth_copy_behind == 1 and on (ring, instance, ticket) geobooth_ticket_held == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The data of ticket {{ $labels.ticket }} at {{ $labels.site }} is behind'
          description: 'That site lacks writes, so it would not take over, and the newest data has one copy less. On any member, "geo status {{ $labels.ticket }}" says how far it is behind, and whether it is catching up.'

      - alert: DatabaseNeedsAttention
        expr: max by (ring, state) (geobooth_findings{state=~"archive-failing|slot-keeps-wal|slot-not-synced|restart-pending|database-differs|keeper-failing|pooler-failing|copy-unchecked"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'A database reports {{ $labels.state }}'
          description: 'Its backups, its disk space or its next failover may be at risk. On any member, "geo status" names the site and says what to do.'

      - alert: DatabaseReplayLags
        expr: geobooth_database_replay_lag_bytes > 2 ^ 30 and on (ring, instance, ticket) geobooth_ticket_held == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'The standby of ticket {{ $labels.ticket }} at {{ $labels.site }} has more than 1 GB of WAL to replay'
          description: 'A failover would have to replay it first. A long query or a paused replay may be the cause. On any member, "geo postgres status {{ $labels.ticket }}" shows the lag.'

      # A cleanup resets the number, which increase takes for a restart.
      - alert: ResourceFailing
        expr: increase(geobooth_resource_failures[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Resource {{ $labels.resource }} has failed at {{ $labels.instance }}'
          description: 'It has failed within the last 15 minutes, and may have been restarted since. On any member, "geo history {{ $labels.ticket }}" says when and how often.'

      - alert: WebhookFailing
        expr: geobooth_webhook_failing == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The webhook of {{ $labels.instance }} gets no events'
          description: 'Failovers are not reported to the webhook. On that host, "geo status" says why it fails.'

      - alert: WitnessFailing
        expr: geobooth_findings{state=~"witness-.+"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The witness needs attention: {{ $labels.state }}'
          description: 'Without the vote of the witness, no site can take over. On {{ $labels.instance }}, "geo status" names the cause and suggests a command.'

      - alert: NoStandbySite
        expr: |
          geobooth_ticket_held == 1 and geobooth_ticket_standby_sites == 0
            unless (geobooth_ticket_expire_seconds and on (ring, instance, ticket) geobooth_ticket_level)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'No site can take over ticket {{ $labels.ticket }}'
          description: 'If {{ $labels.instance }} fails, its service stays down. Every other site is down or has an obstacle. On any member, "geo booth ticket explain {{ $labels.ticket }}" names the obstacles, and suggests a command.'

      - alert: MemberSilent
        expr: geobooth_peer_up == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Member {{ $labels.peer }} does not answer'
          description: 'The ring tolerates fewer further losses. {{ $labels.instance }} has not reached that member for 5 minutes: its host, its daemon or the network is down. On that host, "geo status" says how to start the daemon if none runs.'

      # A holder renews long before half of this time is left.
      - alert: RenewalLate
        expr: |
          geobooth_ticket_lease_expiry_timestamp_seconds - on (ring, instance) group_left () geobooth_time_seconds
            < (geobooth_ticket_expire_seconds - geobooth_ticket_renewal_interval_seconds) / 2
            and geobooth_ticket_held == 1
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is about to lose ticket {{ $labels.ticket }}'
          description: 'Its lease ends in {{ $value | humanizeDuration }}, and the renewal is late: too few members answer, or its disk or its before-acquire-handler is slow. On that host, "geo status" says which, and suggests a command.'

      # Extrapolation makes 4 grants a little more or less than 4.
      - alert: TicketFlapping
        expr: sum without (by) (increase(geobooth_ticket_changes_total{task="grant"}[1h])) > 3.5
        labels: { severity: warning }
        annotations:
          summary: 'Ticket {{ $labels.ticket }} moves between sites repeatedly'
          description: 'It was granted {{ $value | printf "%.0f" }} times within 1 hour. A site may lose its connection or its leases repeatedly. On any member, "geo history {{ $labels.ticket }}" says when and why.'

      - alert: JournalSlow
        expr: histogram_quantile(0.99, rate(geobooth_journal_flush_duration_seconds_bucket[10m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The disk of {{ $labels.instance }} is slow'
          description: 'Its member writes each vote and renewal to disk first, which takes up to {{ $value | humanizeDuration }}: tickets may be lost. Something else may keep the disk busy, or the disk may be failing. On that host, check "iostat -x 5" and "dmesg".'

      - alert: GuardGone
        expr: geobooth_guard_up == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'The guard of {{ $labels.instance }} does not work'
          description: 'The site takes no ticket, because nothing would stop its services if its daemon failed. The log of the daemon says why: "journalctl -u booth@*". Then run "geo booth restart" on that host.'

      # These findings have alerts of their own.
      - alert: ErrorFinding
        expr: geobooth_findings{weight="error",state!~"member-silent|no-quorum|no-standby-site|no-guard|witness-.+"} > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'geobooth reports an error: {{ $labels.state }}'
          description: '{{ $labels.instance }} has reported it for 5 minutes. There, "geo status" says what is wrong, and suggests a command.'

      - alert: CertificateExpires
        expr: geobooth_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'The HTTPS certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}'
          description: 'After that Prometheus and other clients refuse it. On that host, remove api-identity.pem from the state directory and run "geo booth restart", which creates a new one. Then copy that to Prometheus, and repeat "geo host auth" on other hosts.'

      # Without metrics no other alert can fire.
      - alert: MetricsMissing
        expr: |
          up{job=~"geobooth.*"} == 0
            or time() - geobooth_time_seconds > 300
            or absent(geobooth_time_seconds)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Prometheus gets no metrics of {{ or $labels.instance "any member" }}'
          description: 'Tickets may be lost without an alert. The daemon is down, its token or certificate has changed, or the clocks differ. Prometheus shows the reason on its page Status, Targets. On the host of the member, run "geo status".'
