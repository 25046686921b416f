# Alerts on disk space: Prometheus rules. List this file under rule_files.
groups:
  - name: byssus-disks
    rules:
      - alert: ByssusDiskSpaceLow
        expr: byssus_disk_free_bytes / byssus_disk_size_bytes < 0.2
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.disk }} disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} free"
          description: "Free space, enlarge the disk or add servers. Run: byssus status"
      - alert: ByssusDiskFillingUp
        expr: byssus_disk_full_in_seconds < 6 * 3600
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.disk }} disk of {{ $labels.instance }} will be full in {{ $value | humanizeDuration }} at the present rate"
          description: "To see which namespaces are being written, run: byssus admin traffic"
      - alert: ByssusDiskAlmostFull
        expr: byssus_disk_free_bytes / byssus_disk_size_bytes < 0.05 or byssus_disk_writable_bytes == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The {{ $labels.disk }} disk of {{ $labels.instance }} is almost full"
          description: "Free space now; see docs/operations/disks.md. Run: byssus status"
      - alert: ByssusWritesRefusedForDiskSpace
        expr: max(byssus_dispatcher_shards_full) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} shards refuse new data because no replica has disk space"
          description: "Reads and deletes continue, and definitions wait. Free space or add servers; see docs/operations/disks.md"
