# One case for each alert in ops/dashboards; AlertCasesTest runs them with 'promtool test rules'.
# A series has [healthy, faulty] values, or one value for both, with one sample per minute or hour. A value is a constant, or uses
# promtool's notation such as 0+1x5. After the given time, the alert must fire exactly for the faulty values.
ByssusDefinitionStale:
  minutes: 6
  series:
    byssus_definition_staleness_seconds{kind="Aggregate",definition="a"}: [60, 61]
    byssus_definition_staleness_seconds{kind="View",definition="b"}: 61
ByssusResultHeld:
  minutes: 2
  series:
    byssus_definition_held_seconds{kind="View",definition="a",condition="COLUMN_MISSING"}: [60, 61]
ByssusMirrorDiffers:
  minutes: 1
  series:
    byssus_verification_differing_rows: [0, 3]
ByssusMirrorNotVerified:
  minutes: 30
  series:
    byssus_verification_clean_time_seconds: [1200, 300]
    byssus_verification_interval_seconds: 600
ByssusSourceSlotRetainsWal:
  minutes: 11
  series:
    byssus_source_slot_retained_bytes{source="pg",slot="s",node="a"}: [5368709120, 5368709121]
    byssus_source_slot_retained_bytes{source="pg",slot="s",node="b"}: NaN
ByssusSourceSlotUnknown:
  minutes: 31
  series:
    byssus_source_slot_retained_bytes{source="pg",slot="s",node="a"}: [0, NaN]
    byssus_source_slot_retained_bytes{source="pg",slot="s",node="b"}: NaN
ByssusMergeQueueStandsStill:
  minutes: 131
  series:
    byssus_mergequeue_waiting: 2
    byssus_mergequeue_ended: [0+1x131, 7]
    byssus_mergequeue_paused: 0
ByssusMergeQueueHasNoWorker:
  minutes: 6
  series:
    byssus_mergequeue_waiting: 2
    byssus_mergequeue_workers: [1, 0]
ByssusCertificateExpiresSoon:
  minutes: 61
  series:
    byssus_certificate_expiry_seconds{certificate="node"}: [2600000, 2500000]
ByssusAuthorityExpiresSoon:
  minutes: 61
  series:
    byssus_certificate_expiry_seconds{certificate="authority"}: [7800000, 7700000]
    byssus_certificate_expiry_seconds{certificate="node"}: 2600000
ByssusCertificateAboutToExpire:
  minutes: 6
  series:
    byssus_certificate_expiry_seconds{certificate="node"}: [260000, 250000]
ByssusAuditLinesLost:
  minutes: 5
  series:
    byssus_audit_dropped_total: [4, 0+1x5]
ByssusSignalsStopped:
  minutes: 3
  series:
    byssus_signals_running{node="a"}: [1, 0]
    byssus_signals_running{node="b"}: 0
ByssusSignalsBehind:
  minutes: 6
  series:
    byssus_signals_behind_seconds: [60, 61]
ByssusSignalsSlow:
  minutes: 15
  series:
    byssus_signals_latency_seconds_bucket{le="1"}: [0+10x15, 0]
    byssus_signals_latency_seconds_bucket{le="5"}: 0+10x15
    byssus_signals_latency_seconds_bucket{le="+Inf"}: 0+10x15
ByssusSignalsUnreadableEvents:
  minutes: 5
  series:
    byssus_signals_dead_letters_total: [4, 0+1x5]
ByssusSignalsEventsDeletedUnread:
  minutes: 1
  series:
    byssus_signals_deleted_unread: [0, 5]
ByssusReplicaHalted:
  minutes: 1
  series:
    byssus_replica_halted{shard="1"}: [0, 1]
ByssusFilesDamaged:
  minutes: 5
  series:
    byssus_storage_damages_total: [0, 1]
ByssusDamagedReplicaNotRebuilt:
  minutes: 6
  series:
    byssus_replica_damaged{shard="1"}: [0, 1]
ByssusReplicaOld:
  minutes: 6
  series:
    byssus_replica_age_seconds{shard="1"}: [60, 61]
ByssusShardsUnderReplicated:
  minutes: 31
  series:
    byssus_control_shards_under_replicated: [4x20 0x10, 4]
ByssusNoLeader:
  minutes: 2
  series:
    byssus_control_leader{node="a"}: [1, 0]
    byssus_control_leader{node="b"}: 0
ByssusClocksDiffer:
  minutes: 6
  series:
    byssus_clock_ahead_seconds{of="log"}: [-60, -61]
ByssusControlPlaneAbsent:
  minutes: 12
  series:
    byssus_control_leader: [1, 1 _x12]
ByssusMemberHalted:
  minutes: 1
  series:
    byssus_control_halted: [0, 1]
ByssusInvalidLogRecords:
  minutes: 5
  series:
    byssus_replica_applied_total{fate="undecodable"}: [4, 0+1x5]
    byssus_replica_applied_total{fate="write"}: 0+9x5
ByssusLogSettingsChanged:
  minutes: 30
  series:
    byssus_control_log_settings_changed_total: [1, 0x5 1x25]
ByssusNamespaceRemovalStuck:
  minutes: 61
  series:
    byssus_control_namespaces{state="dropping"}: [0, 1]
    byssus_control_namespaces{state="active"}: 5
ByssusWritesFailing:
  minutes: 15
  series:
    byssus_dispatcher_writes_failed_total{reason="LOG_UNAVAILABLE"}: [0 9x15, 0+1x15]
ByssusUnreadResponses:
  minutes: 6
  series:
    byssus_grpc_resting_bytes: [80, 81]
    byssus_grpc_resting_limit_bytes: 100
ByssusDefinitionsStopped:
  minutes: 2
  series:
    byssus_control_definitions_stopped{cause="kafka_connect",instance="leader"}: [0, 1]
    byssus_control_definitions_stopped{cause="kafka_connect",instance="follower"}: NaN
ByssusDefinitionPartsFailed:
  minutes: 11
  series:
    byssus_replayer_parts_failed: [1x5 0x6, 1]
ByssusConnectorRestarting:
  minutes: 35
  series:
    byssus_replayer_connector_restarts_total: [0 3x35, 0+1x35]
ByssusReplicasDiffer:
  minutes: 2
  series:
    byssus_compare_mismatched_shards{node="a"}: [0, 1]
    byssus_compare_mismatched_shards{node="b"}: NaN
ByssusComparisonIncomplete:
  hours: 27
  series:
    byssus_compare_incomplete_shards: [1x24 0x3, 1]
ByssusComparisonOverdue:
  minutes: 61
  series:
    byssus_compare_age_seconds: [172800, 172801]
ByssusBackupOverdue:
  minutes: 61
  series:
    byssus_backup_age_seconds{node="a"}: [43200, Inf]
    byssus_backup_age_seconds{node="b"}: NaN
ByssusSnapshotsFailing:
  minutes: 35
  series:
    byssus_backup_snapshot_failures_total: [0 3x35, 0+1x35]
ByssusSnapshotsDamaged:
  minutes: 6
  series:
    byssus_backup_damaged_shards: [0, 1]
ByssusLogFloorStuck:
  minutes: 6
  series:
    byssus_log_floor_held_seconds: [3600, 3601]
ByssusLogTrimFailing:
  minutes: 16
  series:
    byssus_log_trim_failing: [NaN, 1]
ByssusLogGrowing:
  hours: 50
  series:
    byssus_log_size_bytes: [20e9+1e8x50, 1e9+1e9x50]
ByssusDefinitionsFrozen:
  minutes: 61
  series:
    byssus_replayer_generations{state="frozen"}: [0, 1]
    byssus_replayer_generations{state="running"}: 2
ByssusViewStopped:
  minutes: 3
  series:
    byssus_views_running{node="a"}: [1, 0]
    byssus_views_running{node="b"}: 0
ByssusViewBehind:
  minutes: 6
  series:
    byssus_views_behind_seconds: [60, 61]
ByssusViewStale:
  minutes: 6
  series:
    byssus_views_staleness_seconds: [60, 61]
ByssusViewSlow:
  minutes: 15
  series:
    byssus_views_latency_seconds_bucket{le="1"}: [0+10x15, 0]
    byssus_views_latency_seconds_bucket{le="5"}: 0+10x15
    byssus_views_latency_seconds_bucket{le="+Inf"}: 0+10x15
ByssusViewFailures:
  minutes: 5
  series:
    byssus_views_failures_total: [4, 0+1x5]
    byssus_views_dead_letters_total: 0
ByssusDefinitionExceedsLimit:
  minutes: 2
  series:
    byssus_definition_alert_value{kind="Signal",definition="a",setting="maxSilence"}: [600, 601]
    byssus_definition_alert_limit{kind="Signal",definition="a",setting="maxSilence"}: 600
    byssus_definition_alert_limit{kind="Signal",definition="b",setting="maxSilence"}: 60
ByssusNamespaceNearlyFull:
  minutes: 11
  series:
    byssus_namespace_storage_quota_ratio{name="a"}: [0.9, 0.95]
    byssus_namespace_storage_quota_ratio{name="b"}: NaN
ByssusDiskSpaceLow:
  minutes: 16
  series:
    byssus_disk_free_bytes{disk="data"}: [20, 19]
    byssus_disk_size_bytes{disk="data"}: 100
ByssusDiskFillingUp:
  minutes: 16
  series:
    byssus_disk_full_in_seconds{node="a"}: [21600, 21599]
    byssus_disk_full_in_seconds{node="b"}: NaN
ByssusDiskAlmostFull:
  minutes: 2
  series:
    byssus_disk_free_bytes{disk="data"}: 10
    byssus_disk_size_bytes{disk="data"}: 100
    byssus_disk_writable_bytes{disk="data"}: [1, 0]
ByssusWritesRefusedForDiskSpace:
  minutes: 2
  series:
    byssus_dispatcher_shards_full: [0, 1]
