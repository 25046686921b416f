{{/* A workload's configuration file. Its pods share the file, and differ by environment variables. */}}
{{- define "byssus.config" -}}
{{- $own := include "byssus.ownConfig" . | fromYaml }}
{{- $reserved := concat (keys $own) (list "security" "insecure" "store" "pool" "http-listen" "join" "force-new-group") }}
{{- range $key, $_ := .values.config }}
{{- if has $key $reserved }}
{{- fail (printf "the chart sets the key '%s' of a %s's configuration; remove it from config, and see values.yaml" $key $.role) }}
{{- end }}
{{- end }}
{{- toYaml (merge $own (.values.config | default dict)) }}
{{- end }}

{{- define "byssus.ownConfig" -}}
{{- $all := .root.Values }}
{{- $port := include "byssus.port" . }}
node-id: ${env:POD_NAME}
listen: "{{ $all.listenHost }}:{{ $port }}"
metrics-listen: "{{ $all.listenHost }}:{{ include "byssus.metricsPort" . }}"
{{- /* The pods of a Deployment have no DNS names. */}}
advertise: {{ if ne .role "dispatcher" }}${env:POD_NAME}.{{ end }}{{ include "byssus.host" . }}:{{ $port }}
{{- /* Not the volume's root, which may contain lost+found. */}}
data: /var/lib/byssus/data
{{- if ne $all.security.mode "enforce" }}
insecure: true
{{- end }}
{{- if ne $all.security.mode "disabled" }}
security:
  directory: /etc/byssus/tls
  mode: {{ $all.security.mode }}
{{- end }}
kafka:
  bootstrap: {{ required "set kafka.bootstrap to the brokers of your Kafka cluster" $all.kafka.bootstrap | quote }}
  {{- $properties := deepCopy $all.kafka.properties }}
  {{- range $index, $name := keys $all.kafka.secretProperties | sortAlpha }}
  {{- $_ := set $properties $name (printf "${env:KAFKA_SECRET_%d}" $index) }}
  {{- end }}
  properties: {{ toJson $properties }}
  {{- if and $all.kafka.failureTimeout (ne .role "control-plane") }}
  failure-timeout: {{ $all.kafka.failureTimeout }}
  {{- end }}
{{- $members := include "byssus.host" (dict "root" .root "role" "control-plane") }}
{{ if eq .role "control-plane" }}
raft-listen: "{{ $all.listenHost }}:7403"
{{- if $all.controlPlane.join }}
join: true
{{- end }}
{{- with $all.controlPlane.forceNewGroup }}
force-new-group: {{ quote . }}
{{- end }}
members:
  {{- range until (int $all.controlPlane.replicas) }}
  {{- $id := printf "%s-control-plane-%d" $.root.Release.Name . }}
  - {id: {{ $id }}, address: "{{ $id }}.{{ $members }}:7402", raft: "{{ $id }}.{{ $members }}:7403"}
  {{- end }}
{{- else }}
control-plane:
  {{- range until (int $all.controlPlane.replicas) }}
  - {{ $.root.Release.Name }}-control-plane-{{ . }}.{{ $members }}:7402
  {{- end }}
labels:
  zone: ${env:POD_ZONE}
  rack: ${env:NODE_IP}
{{- end }}
{{- if ne (.pool | default "default") "default" }}
pool: {{ quote .pool }}
{{- end }}
{{- if include "byssus.usesStore" . }}
store:
  url: {{ $all.store.url | default "file:/mnt/store" | quote }}
  {{- range $key := list "endpoint" "region" "rate" }}
  {{- with get $all.store $key }}
  {{ $key }}: {{ quote . }}
  {{- end }}
  {{- end }}
  {{- if $all.store.credentialsSecret }}
  credentials-file: /etc/byssus/store/credentials
  {{- end }}
{{- end }}
{{- if .values.http }}
http-listen: "{{ $all.listenHost }}:7405"
{{- end }}
{{- if .values.secretsSecret }}
secrets: /etc/byssus/secrets
{{- end }}
{{- end }}

{{- define "byssus.usesStore" -}}
{{ if and (has .role (list "control-plane" "server")) (or .root.Values.store.url .root.Values.store.claim) }}true{{ end }}
{{- end }}
