# Alerts on change capture: Prometheus rules. List this file under rule_files.
groups:
  - name: byssus-changes
    rules:
      - alert: ByssusDefinitionStale
        # Views have the alert ByssusViewStale.
        expr: min by (kind, definition) (byssus_definition_staleness_seconds{kind!="View"}) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.definition }} may lack the commits and events of the last {{ $value | humanizeDuration }}"
          description: "For the definition that is behind and the reason, run: byssus describe {{ $labels.kind }} {{ $labels.definition }}"
      - alert: ByssusResultHeld
        expr: min by (kind, definition, condition) (byssus_definition_held_seconds) > 60
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The results of {{ $labels.kind }} {{ $labels.definition }} have been held for {{ $value | humanizeDuration }}: {{ $labels.condition }}"
          description: "For the cause and the next step, run: byssus describe {{ $labels.kind }} {{ $labels.definition }}"
      - alert: ByssusMirrorDiffers
        expr: max by (verification, sink, view) (byssus_verification_differing_rows) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} rows or documents of {{ $labels.sink }}{{ $labels.view }} differ from their source"
          description: "To list them: byssus operations list. To repair them: byssus {{ if $labels.view }}views{{ else }}changes{{ end }} verify {{ $labels.sink }}{{ $labels.view }} --repair"
      - alert: ByssusMirrorNotVerified
        expr: >-
          time() - max by (verification, sink, view) (byssus_verification_clean_time_seconds)
          > 2 * max by (verification, sink, view) (byssus_verification_interval_seconds)
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.sink }}{{ $labels.view }} has not passed a verification for {{ $value | humanizeDuration }}"
          description: "For the reason, run: byssus describe Verification {{ $labels.verification }}, and byssus operations list"
      - alert: ByssusSourceSlotRetainsWal
        expr: max by (source, slot) (byssus_source_slot_retained_bytes) > 5 * 2^30
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "PostgreSQL keeps {{ $value | humanize1024 }}B of WAL for change source {{ $labels.source }}"
          description: "The database's disk can fill up. Run: byssus describe ChangeSource {{ $labels.source }}. If the source is healthy, look for a long transaction in the database."
      - alert: ByssusSourceSlotUnknown
        expr: >-
          count by (source, slot) (byssus_source_slot_retained_bytes)
          unless count by (source, slot) (byssus_source_slot_retained_bytes >= 0)
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "No replayer can measure replication slot {{ $labels.slot }}"
          description: "The slot may still retain WAL. Run: byssus describe ChangeSource {{ $labels.source }}"
