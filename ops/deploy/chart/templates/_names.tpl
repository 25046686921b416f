{{/*
The named templates take a "workload": a dict with root (the chart's context), role, values (the role's values)
and, for servers, pool. 'byssus certs create --helm-release' depends on the names of Services and pods.
*/}}

{{/* All workloads as a JSON list, without root. */}}
{{- define "byssus.workloads" -}}
{{- $all := list
  (dict "role" "control-plane" "values" .Values.controlPlane)
  (dict "role" "server" "pool" "default" "values" .Values.server)
  (dict "role" "dispatcher" "values" .Values.dispatcher)
  (dict "role" "replayer" "values" .Values.replayer) }}
{{- range $pool, $overrides := .Values.pools }}
{{- $values := mergeOverwrite (deepCopy $.Values.server) $overrides }}
{{- $all = append $all (dict "role" "server" "pool" $pool "values" $values) }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{- define "byssus.name" -}}
{{ .root.Release.Name }}-{{ .role }}{{ if ne (.pool | default "default") "default" }}-{{ .pool }}{{ end }}
{{- end }}

{{/* The host name of a role's Service. */}}
{{- define "byssus.host" -}}
{{ .root.Release.Name }}-{{ .role }}.{{ .root.Release.Namespace }}.svc
{{- end }}

{{- define "byssus.port" -}}
{{ get (dict "dispatcher" 7400 "server" 7401 "control-plane" 7402 "replayer" 7404) .role }}
{{- end }}

{{- define "byssus.metricsPort" -}}
{{ add (include "byssus.port" .) 2000 }}
{{- end }}

{{/* Selectors are immutable, so these labels must not contain a version. */}}
{{- define "byssus.labels" -}}
app.kubernetes.io/name: byssus
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
{{- with .role }}
app.kubernetes.io/component: {{ . }}
{{- end }}
{{- with .pool }}
byssus/pool: {{ quote . }}
{{- end }}
{{- end }}

{{- define "byssus.metadata" -}}
name: {{ .name | default (include "byssus.name" .) | quote }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- include "byssus.labels" . | nindent 2 }}
{{- end }}
