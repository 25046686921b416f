# Alerts on signals of users: rules for Prometheus, which reads this file by rule_files.
groups:
  - name: byssus-signals
    rules:
      - alert: ByssusSignalsStopped
        expr: max by (kind, definition, generation) (byssus_signals_running) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.definition }} runs on no replayer"
          description: "Why: byssus describe {{ $labels.kind }} {{ $labels.definition }}"
      - alert: ByssusSignalsBehind
        expr: min by (kind, definition, generation) (byssus_signals_behind_seconds) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.definition }} is {{ $value | humanizeDuration }} behind its events"
          description: "It catches up where replayers have time for it: start more of them, or more partitions"
      - alert: ByssusSignalsSlow
        expr: histogram_quantile(0.99, sum by (kind, definition, le) (rate(byssus_signals_latency_seconds_bucket[5m]))) > 2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Results of {{ $labels.kind }} {{ $labels.definition }} can be read {{ $value | humanizeDuration }} after their events"
          description: "Replayers, servers or Kafka have too much to do; see the panel of lag for which"
      - alert: ByssusSignalsUnreadableEvents
        expr: sum by (kind, definition) (increase(byssus_signals_dead_letters_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} events of {{ $labels.kind }} {{ $labels.definition }} could not be read"
          description: "Why, and where they are kept: byssus describe {{ $labels.kind }} {{ $labels.definition }}"
      - alert: ByssusSignalsEventsDeletedUnread
        expr: max by (kind, definition) (byssus_signals_deleted_unread) > 0
        labels:
          severity: warning
        annotations:
          summary: "Kafka deleted {{ $value }} offsets before {{ $labels.kind }} {{ $labels.definition }} read them"
          description: "Raise the topic's retention. Partition and offsets: byssus describe {{ $labels.kind }} {{ $labels.definition }}"
