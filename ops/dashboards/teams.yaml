# Alerts on the limits that teams set in their definitions and quotas: Prometheus rules. List this file under rule_files.
groups:
  - name: byssus-teams
    rules:
      - alert: ByssusDefinitionExceedsLimit
        expr: max by (kind, definition, setting) (byssus_definition_alert_value > byssus_definition_alert_limit)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.definition }} exceeds its {{ $labels.setting }}; the value is {{ $value }}"
          description: "For details, run: byssus describe {{ $labels.kind }} {{ $labels.definition }}"
      - alert: ByssusNamespaceNearlyFull
        expr: max by (name) (byssus_namespace_storage_quota_ratio) > 0.9
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Namespace {{ $labels.name }} uses {{ $value | humanizePercentage }} of its storage quota"
          description: "Delete records, or raise the quota with: byssus namespaces quota {{ $labels.name }}"
