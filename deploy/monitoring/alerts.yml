# Alert rules for Prometheus. What each one means and what to do: docs/operating/monitoring.md.
# They keep clusters apart by the labels cluster, namespace, job and release.
# They expect each node at its http.metrics_listen, in a job whose name begins with madang:
#
#   scrape_configs:
#     - job_name: madang
#       static_configs:
#         - targets: [a:7500, b:7500, c:7500]
groups:
  - name: madang
    rules:
      - alert: MadangNodeDown
        expr: up{job=~"madang.*"} == 0
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} does not answer" }
      # A pod without an address is no target, and so has no `up`.
      - alert: MadangNodeMissing
        expr: >-
          max by (cluster, namespace, job, release) (madang_nodes)
          > count by (cluster, namespace, job, release) (up{job=~"madang.*"} unless madang_is_gateway == 1)
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "Prometheus finds fewer than the cluster's {{ $value }} nodes" }
      - alert: MadangClusterMissing
        expr: >-
          group by (cluster, namespace, job, release) (last_over_time(up{job=~"madang.*"}[1d]))
          unless group by (cluster, namespace, job, release) (up{job=~"madang.*"} unless madang_is_gateway == 1)
          or on () absent(up{job=~"madang.*"})
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "Prometheus finds no node of the cluster" }
      - alert: MadangGroupsWithoutLeader
        expr: madang_raft_groups_without_leader > 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} knows no leader of {{ $value }} groups" }
      - alert: MadangNoNodeToSpare
        expr: >-
          max by (cluster, namespace, job, release) (madang_nodes_needed) > 0
          and max by (cluster, namespace, job, release) (madang_nodes) > 1
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "the cluster stops or loses files if one of {{ $value }} nodes fails" }
      - alert: MadangNoRoomToTakeOver
        expr: max by (cluster, namespace, job, release) (madang_nodes_irreplaceable) > 0
        for: 1h
        labels: { severity: warning }
        annotations: { summary: "the replicas of {{ $value }} nodes would not fit on the others" }
      - alert: MadangNoZoneToSpare
        expr: max by (cluster, namespace, job, release) (madang_zones_needed) > 0
        for: 1h
        labels: { severity: info }
        annotations: { summary: "the cluster stops if one of {{ $value }} zones fails" }
      - alert: MadangReplicasMissing
        expr: max by (cluster, namespace, job, release) (madang_replicas_missing) > 0
        for: 1h
        labels: { severity: warning }
        annotations: { summary: "{{ $value }} replicas are missing" }
      - alert: MadangSeedsMissing
        expr: madang_seeds_missing > 0
        for: 1h
        labels: { severity: info }
        annotations: { summary: "{{ $value }} seeds of {{ $labels.instance }} are no nodes of the cluster" }
      - alert: MadangSettingsDiffer
        expr: max by (cluster, namespace, job, release, setting, machines) (madang_setting_disagreements) > 0
        for: 30m
        labels: { severity: warning }
        annotations: { summary: "the cluster does not agree on {{ $labels.setting }}: {{ $labels.machines }}" }
      - alert: MadangTwoClusters
        expr: madang_other_cluster_nodes > 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "{{ $value }} seeds or members of {{ $labels.instance }} belong to another cluster" }
      - alert: MadangSendsSlow
        expr: >-
          histogram_quantile(0.99, sum by (cluster, namespace, job, release, instance, le)
          (rate(madang_operation_duration_seconds_bucket{operation="send"}[10m]))) > 1
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "a send takes {{ $value | humanizeDuration }} on {{ $labels.instance }}" }
      - alert: MadangCommandsFail
        expr: sum by (cluster, namespace, job, release, instance) (rate(madang_command_failures_total[5m])) > 0.1
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} cannot carry out what people ask" }
      - alert: MadangDiskLow
        expr: madang_disk_low > 0 or predict_linear(madang_disk_free_bytes[6h], 86400) < 0
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "the disk of {{ $labels.instance }} is running out of space" }
      - alert: MadangDiskRefusesUploads
        expr: madang_disk_refuses_uploads > 0 unless madang_disk_full > 0
        labels: { severity: critical }
        annotations: { summary: "the disk of {{ $labels.instance }} has no space for uploads" }
      - alert: MadangDiskFull
        expr: madang_disk_full > 0
        labels: { severity: critical }
        annotations: { summary: "the disk of {{ $labels.instance }} is full and takes no messages" }
      - alert: MadangDiskSlow
        expr: >-
          histogram_quantile(0.99, sum by (cluster, namespace, job, release, instance, le)
          (rate(madang_log_sync_duration_seconds_bucket[10m]))) > 0.2
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "the disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} for a write" }
      - alert: MadangRowsDamaged
        expr: madang_rows_damaged > 0
        for: 15m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} has damaged rows on its disk" }
      - alert: MadangRowsUnchecked
        expr: madang_disk_check_age_seconds > 7 * 86400
        for: 1h
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} checked its disk {{ $value | humanizeDuration }} ago" }
      - alert: MadangReplicasUncompared
        expr: madang_replica_check_age_seconds > 86400
        for: 1h
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} could not compare its rows with others for {{ $value | humanizeDuration }}" }
      - alert: MadangNodeBehind
        expr: madang_raft_unapplied_entries > 10000
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} is {{ $value }} entries behind" }
      - alert: MadangClockWrong
        expr: madang_clock_error_seconds > 0
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "the clock of {{ $labels.instance }} is wrong by {{ $value | humanizeDuration }}" }
      - alert: MadangRetentionPaused
        expr: madang_retention_paused > 0
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} removes no old messages, since it does not trust the clocks" }
      - alert: MadangLinksBreak
        expr: increase(madang_link_reconnects_total[15m]) > 10
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} loses its connections to other nodes" }
      - alert: MadangNodesRefused
        expr: increase(madang_link_refusals_total[15m]) > 10
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} refuses a node, or is refused" }
      - alert: MadangActorsFail
        expr: increase(madang_actor_restarts_total[1h]) > 3
        labels: { severity: warning }
        annotations: { summary: "parts of {{ $labels.instance }} fail and are started again" }
      - alert: MadangFull
        expr: increase(madang_connections_refused_total[10m]) > 0
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has no room for more clients" }
      - alert: MadangCertificateEnds
        # Certificates are renewed when a third of their time is left, however short it is.
        expr: >-
          (madang_certificate_end_timestamp_seconds > 0) - time() < 14 * 86400
          unless madang_certificate_end_timestamp_seconds - time()
          > (madang_certificate_end_timestamp_seconds - madang_certificate_start_timestamp_seconds) / 6
        for: 1h
        labels: { severity: warning }
        annotations: { summary: "the certificate of {{ $labels.setting }} on {{ $labels.instance }} ends in {{ $value | humanizeDuration }}" }
      - alert: MadangCertificateOrdersFail
        # The third try comes after ten minutes.
        expr: madang_tls_failed_orders > 0
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} gets no certificate from the certificate authority" }
      - alert: MadangProviderFails
        expr: increase(madang_openid_failures_total[30m]) > 2
        labels: { severity: warning }
        annotations: { summary: "logins at the OpenID provider fail on {{ $labels.instance }}" }
      - alert: MadangFilesMissing
        expr: madang_files_missing > 0
        for: 1h
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} still lacks {{ $value }} files" }
      - alert: MadangFileStoreFails
        expr: increase(madang_files_store_failures_total[10m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} cannot use the store of files" }
      - alert: MadangBackupOld
        expr: abs(time() - max by (cluster, namespace, job, release) (madang_last_backup_timestamp_seconds > 0)) > 2 * 86400
        for: 1h
        labels: { severity: warning }
        annotations: { summary: "the last complete backup is {{ $value | humanizeDuration }} old" }
      - alert: MadangBackupMissing
        expr: max by (cluster, namespace, job, release) (madang_last_backup_timestamp_seconds) == 0
        for: 2d
        labels: { severity: warning }
        annotations: { summary: "the cluster has run for two days without a complete backup" }
      - alert: MadangPushFails
        expr: increase(madang_notifications_given_up_total[1h]) > 10
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} gave up {{ $value }} notifications" }
      - alert: MadangMailFails
        expr: >-
          increase(madang_mails_total{outcome="failed"}[1h])
          > ignoring (outcome) increase(madang_mails_total{outcome="sent"}[1h])
        labels: { severity: warning }
        annotations: { summary: "most mails of {{ $labels.instance }} are not sent" }
      - alert: MadangPushRefused
        expr: >-
          increase(madang_push_attempts_total{outcome="refused"}[30m])
          > ignoring (outcome) increase(madang_push_attempts_total{outcome="taken"}[30m])
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "most notifications of {{ $labels.instance }} by {{ $labels.way }} are refused" }
      - alert: MadangOverloaded
        expr: avg_over_time(madang_overloaded[2m]) > 0.4
        for: 1m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} refuses requests: a further {{ $labels.needs }} would help" }
      - alert: MadangNotificationsBehind
        expr: madang_backlog_age_seconds{backlog="notifications"} > 60
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "on {{ $labels.instance }} notifications are {{ $value | humanizeDuration }} behind" }
      - alert: MadangWebhooksBehind
        # The age is 0 for a moment between two requests.
        expr: max_over_time(madang_backlog_age_seconds{backlog="webhooks"}[5m]) > 600
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "on {{ $labels.instance }} webhooks are {{ $value | humanizeDuration }} behind" }
      - alert: MadangSearchBehind
        expr: madang_backlog_age_seconds{backlog="search"} > 600
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "on {{ $labels.instance }} the search index is {{ $value | humanizeDuration }} behind" }
      - alert: MadangSweepingBehind
        expr: madang_backlog_age_seconds{backlog="sweeping"} > 3600
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "on {{ $labels.instance }} sweeping is {{ $value | humanizeDuration }} behind" }
      - alert: MadangCompactionsBehind
        expr: madang_backlog_age_seconds{backlog="compactions"} > 600
        labels: { severity: warning }
        annotations: { summary: "on {{ $labels.instance }} compactions are {{ $value | humanizeDuration }} behind" }
      - alert: MadangLogIncomplete
        expr: increase(madang_log_lines_dropped_total[10m]) > 0
        labels: { severity: info }
        annotations: { summary: "the log of {{ $labels.instance }} lacks lines" }
      - alert: MadangVersionsDiffer
        expr: >-
          count by (cluster, namespace, job, release)
          (count by (cluster, namespace, job, release, version) (madang_build_info)) > 1
        for: 1d
        labels: { severity: info }
        annotations: { summary: "the nodes run different releases" }
      # A cluster finishes an upgrade by itself after three days (peer.format_switch_after_ms).
      - alert: MadangUpgradeUnfinished
        expr: >-
          max by (cluster, namespace, job, release) (madang_format_newest)
          > max by (cluster, namespace, job, release) (madang_format_version)
        for: 4d
        labels: { severity: info }
        annotations: { summary: "the cluster does not write format {{ $value }} yet" }
