# Alerts on materialised views: Prometheus rules. List this file under rule_files.
groups:
  - name: byssus-views
    rules:
      - alert: ByssusViewStopped
        expr: max by (definition, generation) (byssus_views_running) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "View {{ $labels.definition }} is not running on any replayer"
          description: "For the reason, run: byssus describe View {{ $labels.definition }}"
      - alert: ByssusViewBehind
        expr: min by (definition, generation) (byssus_views_behind_seconds) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "View {{ $labels.definition }} is {{ $value | humanizeDuration }} behind its tables"
          description: "To see which source is behind, run: byssus views freshness {{ $labels.definition }}. Add replayers if they are overloaded"
      - alert: ByssusViewStale
        expr: min by (definition) (byssus_views_staleness_seconds) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "View {{ $labels.definition }} may lack its database's commits of the last {{ $value | humanizeDuration }}"
          description: "For the source and the reason, run: byssus views freshness {{ $labels.definition }}"
      - alert: ByssusViewSlow
        expr: histogram_quantile(0.99, sum by (definition, le) (rate(byssus_views_latency_seconds_bucket[5m]))) > 2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Documents of view {{ $labels.definition }} become readable {{ $value | humanizeDuration }} after a change to their rows is detected"
          description: "Replayers, servers or Kafka are overloaded. Check the lag panels of the Byssus dashboards"
      - alert: ByssusViewFailures
        expr: >-
          sum by (definition) (increase(byssus_views_failures_total[10m]))
          + sum by (definition) (increase(byssus_views_dead_letters_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} fields, documents or rows of view {{ $labels.definition }} could not be computed or written"
          description: "For the latest error, run: byssus describe View {{ $labels.definition }}"
