# Alerts on the store: Prometheus rules. List this file under rule_files.
groups:
  - name: byssus-store
    rules:
      - alert: ByssusReplicaHalted
        expr: max by (instance, shard) (byssus_replica_halted) > 0 unless max by (instance, shard) (byssus_replica_damaged) > 0
        labels:
          severity: critical
        annotations:
          summary: "The replica of shard {{ $labels.shard }} on {{ $labels.instance }} has halted and needs an operator"
          description: "For the reason and the remedy, run: byssus status"
      - alert: ByssusFilesDamaged
        expr: sum by (instance) (increase(byssus_storage_damages_total[1h])) > 0 or sum by (instance) (byssus_storage_damages_total unless byssus_storage_damages_total offset 1h) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has found a damaged file, and has taken its replica out of service"
          description: "The replica is rebuilt automatically. Check the server's disk; its log output names the file"
      - alert: ByssusDamagedReplicaNotRebuilt
        expr: max by (instance, shard) (byssus_replica_damaged) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The replica of shard {{ $labels.shard }} on {{ $labels.instance }} has a damaged file and is not being rebuilt"
          description: "For the reason and the remedy, run: byssus status"
      - alert: ByssusReplicaOld
        expr: max by (instance, shard) (byssus_replica_age_seconds) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Shard {{ $labels.shard }} on {{ $labels.instance }} is {{ $value | humanizeDuration }} behind the log"
          description: "Reads from this replica can return stale data. Check that Kafka is up and the server's disk is fast enough. Run: byssus admin shards"
      - alert: ByssusShardsUnderReplicated
        expr: max(byssus_control_shards_under_replicated) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} shards have fewer live replicas than the replication factor"
          description: "To see which servers are down, run: byssus status"
      - alert: ByssusNoLeader
        expr: sum(byssus_control_leader) != 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The control plane has {{ $value }} leaders instead of one"
          description: "Reads and writes continue, but namespaces cannot be created and replicas cannot be moved or rebuilt. Start the control-plane members that are down"
      - alert: ByssusClocksDiffer
        expr: max by (instance) (abs(byssus_clock_ahead_seconds)) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the log's by {{ $value }} seconds"
          description: "Correct this machine's clock, or the clocks of the Kafka brokers if all processes report this"
      - alert: ByssusControlPlaneAbsent
        expr: absent(byssus_control_leader)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "No control-plane member reports metrics"
          description: "Most other alerts cannot fire. Start the members, or correct the scrape configuration"
      - alert: ByssusMemberHalted
        expr: byssus_control_halted > 0
        labels:
          severity: critical
        annotations:
          summary: "The control-plane member {{ $labels.instance }} has halted and needs an operator"
          description: "For the reason, see the member's /healthz or its log output"
      - alert: ByssusInvalidLogRecords
        expr: sum(increase(byssus_replica_applied_total{fate="undecodable"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "Replicas are skipping invalid records in the log"
          description: "Check whether another Kafka producer writes to the log topic. The records are copied to the topic NAME.wal.dead-letter"
      - alert: ByssusLogSettingsChanged
        expr: sum(increase(byssus_control_log_settings_changed_total[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: "A setting of the log's Kafka topics was changed to a value that risks data loss"
          description: "The log output of the control-plane leader names the setting. Exclude the log from tools that change topics"
      - alert: ByssusNamespaceRemovalStuck
        expr: max(byssus_control_namespaces{state="dropping"}) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The records of {{ $value }} deleted namespaces have not been removed"
          description: "The log output of the control-plane leader names the replica that has not removed them"
      - alert: ByssusWritesFailing
        expr: sum by (reason) (rate(byssus_dispatcher_writes_failed_total[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Writes keep failing with {{ $labels.reason }}"
          description: "See docs/reference/errors.md, and run: byssus status"
      - alert: ByssusUnreadResponses
        expr: byssus_grpc_resting_bytes / byssus_grpc_resting_limit_bytes > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Unread responses use {{ $value | humanizePercentage }} of their memory on {{ $labels.instance }}"
          description: "At the limit, new scans fail with OVERLOADED. Find the clients that do not read their scans, or raise MaxDirectMemorySize"
  - name: byssus-replayers
    rules:
      # The range covers the time in which a new control-plane leader waits for reports.
      - alert: ByssusDefinitionsStopped
        expr: max by (cause) (max_over_time(byssus_control_definitions_stopped[90s])) > 0
        labels:
          severity: critical
        annotations:
          summary: "No replayer runs {{ $value }} definitions; cause: {{ $labels.cause }}"
          description: "Their results are not updated. For their names and what they wait for, run: byssus status"
      - alert: ByssusDefinitionPartsFailed
        expr: byssus_replayer_parts_failed > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} components of definitions failed to start on {{ $labels.instance }}"
          description: "For the errors, run: byssus get, and byssus describe KIND NAME"
      - alert: ByssusConnectorRestarting
        expr: sum by (instance) (increase(byssus_replayer_connector_restarts_total[15m])) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "A connector keeps failing on {{ $labels.instance }}"
          description: "For the errors, run: byssus get, and byssus describe KIND NAME"
  - name: byssus-comparisons
    rules:
      - alert: ByssusReplicasDiffer
        expr: max(byssus_compare_mismatched_shards) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} shards have replicas with different data"
          description: "For the shards and servers, run: byssus status"
      - alert: ByssusComparisonIncomplete
        expr: max(byssus_compare_incomplete_shards) > 0
        for: 26h
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} shards were not fully compared"
          description: "For the reasons, run: byssus admin compare"
      - alert: ByssusComparisonOverdue
        expr: max(byssus_compare_age_seconds) > 2 * 24 * 3600
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "No comparison of the replicas has finished in 2 days"
          description: "To see whether one is running, run: byssus operations list"
  # Only the control-plane leader has values for these gauges. The other members report NaN, which max() ignores.
  - name: byssus-backups
    rules:
      # Twice the default backup-every. The age is infinite until the first backup is complete.
      - alert: ByssusBackupOverdue
        expr: max(byssus_backup_age_seconds) > 12 * 3600
        for: 1h
        labels:
          severity: critical
        annotations:
          summary: "No complete backup has begun in the last 12 hours"
          description: "A restore would lose all writes since the last backup. For the cause, run: byssus status"
      - alert: ByssusSnapshotsFailing
        expr: sum(increase(byssus_backup_snapshot_failures_total[15m])) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Uploads of shard snapshots keep failing"
          description: "Backups cannot complete. For the shards and the error, run: byssus status"
      - alert: ByssusSnapshotsDamaged
        expr: max(byssus_backup_damaged_shards) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} shards have a snapshot with a missing or damaged object"
          description: "Check the store's settings and lifecycle rules. For the objects, run: byssus status"
      - alert: ByssusLogFloorStuck
        expr: max(byssus_log_floor_held_seconds) > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The trimming of a shard's log has been held back for {{ $value | humanizeDuration }}"
          description: "The log is growing. To see what holds it, run: byssus status"
      - alert: ByssusLogTrimFailing
        expr: max(byssus_log_trim_failing) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The control plane cannot trim the log"
          description: "Check Kafka and the control plane's ACLs. For the error, run: byssus status"
      # Also add a fixed limit that suits the brokers' disks.
      - alert: ByssusLogGrowing
        expr: max(byssus_log_size_bytes) > 10e9 and max(byssus_log_size_bytes) > 2 * max(byssus_log_size_bytes offset 2d)
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The log has doubled in two days, to {{ $value | humanize1024 }}B per copy"
          description: "Check the brokers' free disk space. To see whether the log is being trimmed, run: byssus status"
      - alert: ByssusDefinitionsFrozen
        expr: max(byssus_replayer_generations{state="frozen"}) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} generations of definitions are frozen after a log recovery or restore"
          description: "Their results are not updated. See 'Frozen definitions' in docs/operations/recover.md, then run: byssus admin rebuild-definitions"
