# Alert rules for Prometheus; "Alerts" in manual/rsocket-server/docs/monitoring.md says what to do about each.
# They expect one target per peer, scraped at least every 30 s. The labels job, namespace and ensemble together identify
# an ensemble; the last two are optional. Test: promtool test rules alerts-test.yml
groups:
  - name: fluxkeeper
    rules:
      # "up" for the targets that are peers. A peer that is down exports no metrics, so the rule remembers it.
      - record: fluxkeeper:up
        expr: up and on (job, namespace, ensemble, instance) (up{job="fluxkeeper"} or fluxkeeper_serving or last_over_time(fluxkeeper:up[1d]))
      # The time of an ensemble's last backup, or 0. Recorded here because the peer's gauge resets on restart.
      - record: fluxkeeper:last_backup
        expr: >
          max by (job, namespace, ensemble) (fluxkeeper_backup_timestamp_seconds or last_over_time(fluxkeeper:last_backup[1d]))
          and on (job, namespace, ensemble) fluxkeeper:up
      # Also counts peers seen in the last day, because deleted pods are no longer targets.
      - alert: FluxkeeperNoLeader
        expr: >
          count by (job, namespace, ensemble) (fluxkeeper:up or last_over_time(fluxkeeper_role[1d]))
          unless count by (job, namespace, ensemble) (fluxkeeper_role == 2)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No leader in {{ or $labels.ensemble $labels.job }}. Writes are unavailable.
      - alert: FluxkeeperTwoLeaders
        expr: count by (job, namespace, ensemble) (fluxkeeper_role == 2 and fluxkeeper_serving == 1) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ or $labels.ensemble $labels.job }} has {{ $value }} leaders that accept writes."
      - alert: FluxkeeperForeignPeer
        expr: fluxkeeper_peers_foreign > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is in contact with peers of another ensemble."
      - alert: FluxkeeperPeerDown
        expr: fluxkeeper:up == 0 or (fluxkeeper:up unless on (job, namespace, ensemble, instance) fluxkeeper_serving == 1)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Peer {{ $labels.instance }} is not serving. Another failure may stop writes.
      # A deleted pod is no longer a target, but the other peers keep a link to each member.
      - alert: FluxkeeperPeerMissing
        expr: >
          min by (job, namespace, ensemble, remote) (fluxkeeper_peer_link_up) == 0
          unless on (job, namespace, ensemble, remote) label_replace(fluxkeeper_role, "remote", "$1", "peer", "(.+)")
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Peer {{ $labels.remote }} of {{ or $labels.ensemble $labels.job }} is gone. Another failure may stop writes.
      - alert: FluxkeeperLinkDown
        expr: >
          fluxkeeper_peer_link_up == 0
          and on (job, namespace, ensemble, remote) label_replace(fluxkeeper_role, "remote", "$1", "peer", "(.+)")
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no link to peer {{ $labels.remote }}, which is running."
      - alert: FluxkeeperLeaderChangesOften
        expr: max by (job, namespace, ensemble) (changes(fluxkeeper_epoch[15m])) >= 4
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.ensemble $labels.job }} has changed its leader {{ $value }} times in 15 minutes."
      - alert: FluxkeeperSlowJournal
        expr: histogram_quantile(0.99, sum by (job, namespace, ensemble, instance, le) (rate(fluxkeeper_journal_append_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} to write the journal.
      - alert: FluxkeeperDiskFillsUp
        expr: fluxkeeper_disk_free_bytes >= 0 and fluxkeeper_disk_free_bytes < 1073741824
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B left on its disk. Writes stop at 256 MiB."
      - alert: FluxkeeperTreeAlmostFull
        expr: fluxkeeper_tree_bytes > 0.8 * fluxkeeper_tree_bytes_max and fluxkeeper_tree_bytes_max > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The tree takes {{ $value | humanize1024 }}B of the heap of {{ $labels.instance }}, over 80 % of its limit.
      - alert: FluxkeeperQuotaExceeded
        expr: max by (job, namespace, ensemble) (fluxkeeper_quotas_exceeded) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.ensemble $labels.job }} has {{ $value }} paths beyond a soft limit of their quota."
      - alert: FluxkeeperUndoShortened
        expr: max by (job, namespace, ensemble) (fluxkeeper_undo_shortened) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.ensemble $labels.job }} cannot undo a large or older accident."
      - alert: FluxkeeperPurgePending
        expr: fluxkeeper_purge_pending > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The files of {{ $labels.instance }} may still hold purged data."
      - alert: FluxkeeperClientsRefused
        expr: sum by (job, namespace, ensemble, instance) (rate(fluxkeeper_mailbox_refused_total{lane="clients"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanize }} requests a second because its queue is full."
      - alert: FluxkeeperCertificateExpires
        expr: fluxkeeper_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "A certificate in tls.{{ $labels.file }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
      - alert: FluxkeeperBackupTooOld
        expr: time() - (fluxkeeper:last_backup > 0) > 26 * 3600
        labels: {severity: warning}
        annotations:
          summary: "The last backup of {{ or $labels.ensemble $labels.job }} is {{ $value | humanizeDuration }} old."
      - alert: FluxkeeperNoBackup
        expr: fluxkeeper:last_backup == 0
        for: 26h
        labels: {severity: warning}
        annotations:
          summary: No backup of {{ or $labels.ensemble $labels.job }} has been taken.
      - alert: FluxkeeperDiskDamage
        expr: >
          fluxkeeper_store_damaged > 0 or fluxkeeper_journal_damaged > 0
          or increase(fluxkeeper_values_repaired_total[1h]) > 0 or increase(fluxkeeper_store_repaired_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found damage on its disk."
      - alert: FluxkeeperValuesLost
        expr: fluxkeeper_values_lost > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} damaged values that no reachable peer can replace."
      - alert: FluxkeeperClocksApart
        expr: >
          max by (job, namespace, ensemble) (fluxkeeper_clock_seconds - timestamp(fluxkeeper_clock_seconds))
          - min by (job, namespace, ensemble) (fluxkeeper_clock_seconds - timestamp(fluxkeeper_clock_seconds)) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The clocks of the peers of {{ or $labels.ensemble $labels.job }} are {{ $value | humanizeDuration }} apart.
      - alert: FluxkeeperStatesDiffer
        expr: increase(fluxkeeper_states_differ_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has found peers with different data."
