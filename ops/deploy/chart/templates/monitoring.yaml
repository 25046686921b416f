{{- $release := dict "root" . }}
{{- $job := printf "%s/%s" .Release.Namespace .Release.Name }}
{{- $metadata := dict "name" .Release.Name "namespace" .Release.Namespace
  "labels" (merge (deepCopy .Values.monitoring.labels) (include "byssus.labels" $release | fromYaml)) }}
{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{ toJson $metadata }}
spec:
  selector:
    matchLabels:
      {{- include "byssus.labels" $release | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ quote $job }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if .Values.monitoring.rules }}
{{- $groups := list }}
{{- range $path, $_ := .Files.Glob "alerts/*.yaml" }}
{{- $groups = concat $groups ($.Files.Get $path | fromYaml).groups }}
{{- end }}
{{- if not $groups }}
{{- fail "the chart's alerts folder is missing; use deploy/chart of a distribution, or a checkout with symbolic links" }}
{{- end }}
{{- /* The rules aggregate over a cluster, so each selector is limited to this release. */}}
{{- range $groups }}
{{- range .rules }}
{{- $_ := set . "expr" (regexReplaceAll `\b(byssus_\w+)(?:\{([^}]*)\})?` .expr (printf `${1}{job=%q,${2}}` $job) | replace ",}" "}") }}
{{- $_ := merge .labels (dict "job" $job "namespace" $.Release.Namespace) }}
{{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{ toJson $metadata }}
spec:
  groups:
    {{- toYaml $groups | nindent 4 }}
{{- end }}
