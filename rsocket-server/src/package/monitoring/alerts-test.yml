# Tests each rule just above and just below its threshold. Run: promtool test rules alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - interval: 30s
    input_series:
      - {series: 'fluxkeeper_role{job="a", instance="1"}', values: '2x4 1x20'}
      - {series: 'fluxkeeper_role{job="a", instance="2"}', values: '1x4 1x20'}
      - {series: 'fluxkeeper_role{job="b", instance="1"}', values: '2x24'}
    alert_rule_test:
      - {eval_time: 2m, alertname: FluxkeeperNoLeader, exp_alerts: []}
      - eval_time: 5m
        alertname: FluxkeeperNoLeader
        exp_alerts:
          - exp_labels: {job: a, severity: critical}
            exp_annotations: {summary: "No leader in a. Writes are unavailable."}
  - interval: 30s
    input_series:
      - {series: 'fluxkeeper_serving{job="a", instance="1"}', values: '1x4 0x40'}
      - {series: 'fluxkeeper_serving{job="a", instance="2"}', values: '1x4 _x40'}
      - {series: 'up{job="a", instance="2"}', values: '1x4 0x40'}
      - {series: 'up{job="a", instance="1"}', values: '1x44'}
      - {series: 'up{job="other", instance="3"}', values: '0x44'}
    alert_rule_test:
      - {eval_time: 4m, alertname: FluxkeeperPeerDown, exp_alerts: []}
      - eval_time: 10m
        alertname: FluxkeeperPeerDown
        exp_alerts:
          - exp_labels: {job: a, instance: "1", severity: warning}
            exp_annotations: {summary: "Peer 1 is not serving. Another failure may stop writes."}
          - exp_labels: {job: a, instance: "2", severity: warning}
            exp_annotations: {summary: "Peer 2 is not serving. Another failure may stop writes."}
  - interval: 1m
    input_series:
      - {series: 'fluxkeeper_epoch{job="a", instance="1"}', values: '1 2 3 4 4x10 5x20'}
      - {series: 'fluxkeeper_epoch{job="b", instance="1"}', values: '1 2 3 4 4x30'}
    alert_rule_test:
      - eval_time: 15m
        alertname: FluxkeeperLeaderChangesOften
        exp_alerts:
          - exp_labels: {job: a, severity: warning}
            exp_annotations: {summary: "a has changed its leader 4 times in 15 minutes."}
  - interval: 30s
    input_series:
      - {series: 'fluxkeeper_journal_append_seconds_bucket{job="a", instance="slow", le="0.1"}', values: '0+90x60'}
      - {series: 'fluxkeeper_journal_append_seconds_bucket{job="a", instance="slow", le="0.25"}', values: '0+100x60'}
      - {series: 'fluxkeeper_journal_append_seconds_bucket{job="a", instance="slow", le="+Inf"}', values: '0+100x60'}
      - {series: 'fluxkeeper_journal_append_seconds_bucket{job="a", instance="fast", le="0.1"}', values: '0+100x60'}
      - {series: 'fluxkeeper_journal_append_seconds_bucket{job="a", instance="fast", le="+Inf"}', values: '0+100x60'}
    alert_rule_test:
      - eval_time: 20m
        alertname: FluxkeeperSlowJournal
        exp_alerts:
          - exp_labels: {job: a, instance: slow, severity: warning}
            exp_annotations: {summary: "The disk of slow takes 235ms to write the journal."}
  - interval: 1m
    input_series:
      - {series: 'fluxkeeper_disk_free_bytes{job="a", instance="full"}', values: '1073741823x20'}
      - {series: 'fluxkeeper_disk_free_bytes{job="a", instance="free"}', values: '1073741824x20'}
      - {series: 'fluxkeeper_disk_free_bytes{job="a", instance="new"}', values: '-1x20'}
      - {series: 'fluxkeeper_tree_bytes{job="a", instance="full"}', values: '838860801x20'}
      - {series: 'fluxkeeper_tree_bytes_max{job="a", instance="full"}', values: '1048576000x20'}
      - {series: 'fluxkeeper_tree_bytes{job="a", instance="free"}', values: '838860799x20'}
      - {series: 'fluxkeeper_tree_bytes_max{job="a", instance="free"}', values: '1048576000x20'}
      - {series: 'fluxkeeper_tree_bytes{job="a", instance="unbounded"}', values: '838860799x20'}
      - {series: 'fluxkeeper_tree_bytes_max{job="a", instance="unbounded"}', values: '0x20'}
      - {series: 'fluxkeeper_quotas_exceeded{job="a", instance="1"}', values: '2x20'}
      - {series: 'fluxkeeper_quotas_exceeded{job="a", instance="2"}', values: '2x20'}
      - {series: 'fluxkeeper_quotas_exceeded{job="b", instance="1"}', values: '0x20'}
      - {series: 'fluxkeeper_mailbox_refused_total{job="a", instance="full", lane="clients"}', values: '0+120x20'}
      - {series: 'fluxkeeper_mailbox_refused_total{job="a", instance="full", lane="live"}', values: '0+120x20'}
      - {series: 'fluxkeeper_mailbox_refused_total{job="a", instance="free", lane="clients"}', values: '0+59x20'}
      - {series: 'fluxkeeper_states_differ_total{job="a", instance="full"}', values: '0x10 1x10'}
      - {series: 'fluxkeeper_states_differ_total{job="a", instance="free"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 17m
        alertname: FluxkeeperDiskFillsUp
        exp_alerts:
          - exp_labels: {job: a, instance: full, severity: critical}
            exp_annotations: {summary: "full has 1024MiB left on its disk. Writes stop at 256 MiB."}
      - eval_time: 17m
        alertname: FluxkeeperTreeAlmostFull
        exp_alerts:
          - exp_labels: {job: a, instance: full, severity: warning}
            exp_annotations: {summary: "The tree takes 800MiB of the heap of full, over 80 % of its limit."}
      - eval_time: 17m
        alertname: FluxkeeperQuotaExceeded
        exp_alerts:
          - exp_labels: {job: a, severity: warning}
            exp_annotations: {summary: "a has 2 paths beyond a soft limit of their quota."}
      - eval_time: 17m
        alertname: FluxkeeperClientsRefused
        exp_alerts:
          - exp_labels: {job: a, instance: full, severity: warning}
            exp_annotations: {summary: "full refuses 2 requests a second because its queue is full."}
      - eval_time: 17m
        alertname: FluxkeeperStatesDiffer
        exp_alerts:
          - exp_labels: {job: a, instance: full, severity: critical}
            exp_annotations: {summary: "full has found peers with different data."}
  - interval: 1m
    input_series:
      - {series: 'fluxkeeper_values_repaired_total{job="a", instance="1"}', values: '0x4 2x5'}
      - {series: 'fluxkeeper_store_damaged{job="a", instance="2"}', values: '0x4 1x5'}
      - {series: 'fluxkeeper_journal_damaged{job="a", instance="3"}', values: '0x4 1x5'}
      - {series: 'fluxkeeper_store_repaired_total{job="a", instance="4"}', values: '0x4 1x5'}
      - {series: 'fluxkeeper_values_lost{job="a", instance="1"}', values: '0x4 3x5'}
    alert_rule_test:
      - {eval_time: 3m, alertname: FluxkeeperDiskDamage, exp_alerts: []}
      - {eval_time: 3m, alertname: FluxkeeperValuesLost, exp_alerts: []}
      - eval_time: 8m
        alertname: FluxkeeperDiskDamage
        exp_alerts:
          - exp_labels: {job: a, instance: "1", severity: warning}
            exp_annotations: {summary: "1 has found damage on its disk."}
          - exp_labels: {job: a, instance: "2", severity: warning}
            exp_annotations: {summary: "2 has found damage on its disk."}
          - exp_labels: {job: a, instance: "3", severity: warning}
            exp_annotations: {summary: "3 has found damage on its disk."}
          - exp_labels: {job: a, instance: "4", severity: warning}
            exp_annotations: {summary: "4 has found damage on its disk."}
      - eval_time: 8m
        alertname: FluxkeeperValuesLost
        exp_alerts:
          - exp_labels: {job: a, instance: "1", severity: critical}
            exp_annotations: {summary: "1 has 3 damaged values that no reachable peer can replace."}
  - interval: 1h
    input_series:
      - {series: 'fluxkeeper_certificate_expiry_timestamp_seconds{job="a", instance="1", file="certificate"}', values: '1216800x30'}
      - {series: 'fluxkeeper_certificate_expiry_timestamp_seconds{job="a", instance="1", file="ca"}', values: '9999999x30'}
    alert_rule_test:
      - {eval_time: 2h, alertname: FluxkeeperCertificateExpires, exp_alerts: []}
      - eval_time: 3h
        alertname: FluxkeeperCertificateExpires
        exp_alerts:
          - exp_labels: {job: a, instance: "1", file: certificate, severity: warning}
            exp_annotations: {summary: "A certificate in tls.certificate of 1 expires in 13d 23h 0m 0s."}
  - name: all peers are down for more than a day
    interval: 2m
    input_series:
      - {series: 'fluxkeeper_role{job="a", instance="1"}', values: '2 2 stale'}
      - {series: 'fluxkeeper_serving{job="a", instance="1"}', values: '1 1 stale'}
      - {series: 'up{job="a", instance="1"}', values: '1 1 0x800'}
      - {series: 'up{job="other", instance="1"}', values: '0x800'}
      - {series: 'fluxkeeper_role{job="removed", instance="1"}', values: '2x10 stale'}
      - {series: 'fluxkeeper_serving{job="removed", instance="1"}', values: '1x10 stale'}
      - {series: 'up{job="removed", instance="1"}', values: '1x10 stale'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FluxkeeperNoLeader
        exp_alerts: &leaderless
          - exp_labels: {job: a, severity: critical}
            exp_annotations: {summary: "No leader in a. Writes are unavailable."}
      - {eval_time: 26h, alertname: FluxkeeperNoLeader, exp_alerts: *leaderless}
      - eval_time: 26h
        alertname: FluxkeeperPeerDown
        exp_alerts:
          - exp_labels: {job: a, instance: "1", severity: warning}
            exp_annotations: {summary: "Peer 1 is not serving. Another failure may stop writes."}
  - name: a peer that has never answered
    interval: 1m
    input_series:
      - {series: 'up{job="fluxkeeper", instance="1"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 6m
        alertname: FluxkeeperPeerDown
        exp_alerts:
          - exp_labels: {job: fluxkeeper, instance: "1", severity: warning}
            exp_annotations: {summary: "Peer 1 is not serving. Another failure may stop writes."}
  - name: the peer that gave the last backup restarts, and another ensemble never gets one
    interval: 2m
    input_series:
      - {series: 'fluxkeeper_backup_timestamp_seconds{job="a", instance="1"}', values: '0x29 3600x30 0x840'}
      - {series: 'fluxkeeper_backup_timestamp_seconds{job="a", instance="2"}', values: '0x900'}
      - {series: 'fluxkeeper_backup_timestamp_seconds{job="never", instance="1"}', values: '0x900'}
      - {series: 'fluxkeeper_serving{job="a", instance="1"}', values: '1x900'}
      - {series: 'fluxkeeper_serving{job="never", instance="1"}', values: '1x900'}
      - {series: 'up{job="a", instance="1"}', values: '1x900'}
      - {series: 'up{job="never", instance="1"}', values: '1x900'}
    alert_rule_test:
      - {eval_time: 27h, alertname: FluxkeeperBackupTooOld, exp_alerts: []}
      - eval_time: 28h
        alertname: FluxkeeperBackupTooOld
        exp_alerts:
          - exp_labels: {job: a, severity: warning}
            exp_annotations: {summary: "The last backup of a is 1d 3h 0m 0s old."}
      - {eval_time: 25h, alertname: FluxkeeperNoBackup, exp_alerts: []}
      - eval_time: 29h
        alertname: FluxkeeperNoBackup
        exp_alerts:
          - exp_labels: {job: never, severity: warning}
            exp_annotations: {summary: "No backup of never has been taken."}
  - name: only the peers' clocks count, not that of Prometheus
    interval: 1m
    input_series:
      - {series: 'fluxkeeper_clock_seconds{job="a", instance="1"}', values: '100+60x20'}
      - {series: 'fluxkeeper_clock_seconds{job="a", instance="2"}', values: '101.5+60x20'}
      - {series: 'fluxkeeper_clock_seconds{job="b", instance="1"}', values: '100+60x20'}
      - {series: 'fluxkeeper_clock_seconds{job="b", instance="2"}', values: '100.9+60x20'}
    alert_rule_test:
      - {eval_time: 9m, alertname: FluxkeeperClocksApart, exp_alerts: []}
      - eval_time: 11m
        alertname: FluxkeeperClocksApart
        exp_alerts:
          - exp_labels: {job: a, severity: warning}
            exp_annotations: {summary: "The clocks of the peers of a are 1.5s apart."}
  - interval: 30s
    input_series:
      - {series: 'fluxkeeper_role{job="a", instance="1"}', values: '2x10'}
      - {series: 'fluxkeeper_serving{job="a", instance="1"}', values: '1x10'}
      - {series: 'fluxkeeper_role{job="a", instance="2"}', values: '2x10'}
      - {series: 'fluxkeeper_serving{job="a", instance="2"}', values: '0x4 1x6'}
      - {series: 'fluxkeeper_peers_foreign{job="a", instance="1"}', values: '0x4 2x6'}
      - {series: 'fluxkeeper_peers_foreign{job="a", instance="2"}', values: '0x10'}
    alert_rule_test:
      - {eval_time: 3m, alertname: FluxkeeperTwoLeaders, exp_alerts: []}
      - {eval_time: 3m, alertname: FluxkeeperForeignPeer, exp_alerts: []}
      - eval_time: 4m
        alertname: FluxkeeperTwoLeaders
        exp_alerts:
          - exp_labels: {job: a, severity: critical}
            exp_annotations: {summary: "a has 2 leaders that accept writes."}
      - eval_time: 4m
        alertname: FluxkeeperForeignPeer
        exp_alerts:
          - exp_labels: {job: a, instance: "1", severity: critical}
            exp_annotations: {summary: "1 is in contact with peers of another ensemble."}
  - name: ensembles that share a job are judged separately
    interval: 1m
    input_series:
      - {series: 'fluxkeeper_role{job="pods", namespace="x", ensemble="a", instance="1"}', values: '2x15'}
      - {series: 'fluxkeeper_serving{job="pods", namespace="x", ensemble="a", instance="1"}', values: '1x15'}
      - {series: 'fluxkeeper_clock_seconds{job="pods", namespace="x", ensemble="a", instance="1"}', values: '0+60x15'}
      - {series: 'up{job="pods", namespace="x", ensemble="a", instance="1"}', values: '1x15'}
      - {series: 'fluxkeeper_backup_timestamp_seconds{job="pods", namespace="x", ensemble="a", instance="1"}', values: '60x15'}
      - {series: 'fluxkeeper_role{job="pods", namespace="x", ensemble="b", instance="2"}', values: '0x15'}
      - {series: 'fluxkeeper_serving{job="pods", namespace="x", ensemble="b", instance="2"}', values: '0x15'}
      - {series: 'up{job="pods", namespace="x", ensemble="b", instance="2"}', values: '1x15'}
      - {series: 'fluxkeeper_backup_timestamp_seconds{job="pods", namespace="x", ensemble="b", instance="2"}', values: '0x15'}
      - {series: 'fluxkeeper_role{job="pods", namespace="y", ensemble="a", instance="3"}', values: '0x15'}
      - {series: 'fluxkeeper_serving{job="pods", namespace="y", ensemble="a", instance="3"}', values: '0x15'}
      - {series: 'fluxkeeper_role{job="pods", namespace="y", ensemble="b", instance="4"}', values: '2x15'}
      - {series: 'fluxkeeper_serving{job="pods", namespace="y", ensemble="b", instance="4"}', values: '1x15'}
      - {series: 'fluxkeeper_clock_seconds{job="pods", namespace="y", ensemble="b", instance="4"}', values: '9+60x15'}
    alert_rule_test:
      - {eval_time: 12m, alertname: FluxkeeperTwoLeaders, exp_alerts: []}
      - {eval_time: 12m, alertname: FluxkeeperClocksApart, exp_alerts: []}
      - eval_time: 12m
        alertname: FluxkeeperNoLeader
        exp_alerts:
          - exp_labels: {job: pods, namespace: x, ensemble: b, severity: critical}
            exp_annotations: {summary: "No leader in b. Writes are unavailable."}
          - exp_labels: {job: pods, namespace: "y", ensemble: a, severity: critical}
            exp_annotations: {summary: "No leader in a. Writes are unavailable."}
    promql_expr_test:
      - expr: fluxkeeper:last_backup == 0
        eval_time: 12m
        exp_samples:
          - {labels: 'fluxkeeper:last_backup{job="pods", namespace="x", ensemble="b"}', value: 0}
  - name: peer 1 loses its link to 2, pod 3 is deleted, 4 returns at another address, and 5 is removed from the members
    interval: 1m
    input_series:
      - {series: 'fluxkeeper_role{job="pods", ensemble="a", instance="1", peer="1"}', values: '2x15'}
      - {series: 'fluxkeeper_role{job="pods", ensemble="a", instance="2", peer="2"}', values: '1x15'}
      - {series: 'fluxkeeper_role{job="pods", ensemble="a", instance="3", peer="3"}', values: '1 1 stale'}
      - {series: 'fluxkeeper_role{job="pods", ensemble="b", instance="other", peer="3"}', values: '2x15'}
      - {series: 'fluxkeeper_role{job="pods", ensemble="a", instance="old", peer="4"}', values: '1 1 stale'}
      - {series: 'fluxkeeper_role{job="pods", ensemble="a", instance="new", peer="4"}', values: '_x4 1x11'}
      - {series: 'fluxkeeper_role{job="pods", ensemble="a", instance="5", peer="5"}', values: '1 1 stale'}
      - {series: 'fluxkeeper_peer_link_up{job="pods", ensemble="a", instance="1", peer="1", remote="2"}', values: '1 1 0x13'}
      - {series: 'fluxkeeper_peer_link_up{job="pods", ensemble="a", instance="1", peer="1", remote="3"}', values: '1 1 0x13'}
      - {series: 'fluxkeeper_peer_link_up{job="pods", ensemble="a", instance="1", peer="1", remote="4"}', values: '1 1 0 0 1x11'}
      - {series: 'fluxkeeper_peer_link_up{job="pods", ensemble="a", instance="1", peer="1", remote="5"}', values: '1 1 stale'}
    alert_rule_test:
      - {eval_time: 6m, alertname: FluxkeeperPeerMissing, exp_alerts: []}
      - {eval_time: 6m, alertname: FluxkeeperLinkDown, exp_alerts: []}
      - eval_time: 8m
        alertname: FluxkeeperPeerMissing
        exp_alerts:
          - exp_labels: {job: pods, ensemble: a, remote: "3", severity: warning}
            exp_annotations: {summary: "Peer 3 of a is gone. Another failure may stop writes."}
      - eval_time: 8m
        alertname: FluxkeeperLinkDown
        exp_alerts:
          - exp_labels: {job: pods, ensemble: a, instance: "1", peer: "1", remote: "2", severity: warning}
            exp_annotations: {summary: "1 has no link to peer 2, which is running."}
  - name: a limit shortens the past of one ensemble, and one peer cannot finish a purge
    interval: 1m
    input_series:
      - {series: 'fluxkeeper_undo_shortened{job="a", instance="1"}', values: '1x35'}
      - {series: 'fluxkeeper_undo_shortened{job="a", instance="2"}', values: '1x35'}
      - {series: 'fluxkeeper_undo_shortened{job="b", instance="1"}', values: '0x35'}
      - {series: 'fluxkeeper_purge_pending{job="a", instance="1"}', values: '1x35'}
      - {series: 'fluxkeeper_purge_pending{job="a", instance="2"}', values: '1x10 0x25'}
    alert_rule_test:
      - eval_time: 17m
        alertname: FluxkeeperUndoShortened
        exp_alerts:
          - exp_labels: {job: a, severity: warning}
            exp_annotations: {summary: "a cannot undo a large or older accident."}
      - {eval_time: 10m, alertname: FluxkeeperPurgePending, exp_alerts: []}
      - eval_time: 32m
        alertname: FluxkeeperPurgePending
        exp_alerts:
          - exp_labels: {job: a, instance: "1", severity: warning}
            exp_annotations: {summary: "The files of 1 may still hold purged data."}
