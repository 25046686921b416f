{{- /* Mistakes that values.schema.json cannot describe. */}}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,22}[a-z0-9])?$" .Release.Name) }}
{{- fail (printf "the release name must begin with a letter and have at most 24 characters of a-z, 0-9 and '-', got '%s'" .Release.Name) }}
{{- end }}
{{- with .Values.store }}
{{- if and .claim (or .url .endpoint .region .credentialsSecret) }}
{{- fail "store.claim cannot be combined with store.url, endpoint, region or credentialsSecret; remove one of them" }}
{{- end }}
{{- if and (not .url) (or .endpoint .region .credentialsSecret) }}
{{- fail "store.endpoint, region and credentialsSecret need store.url; set it to s3://BUCKET/PREFIX" }}
{{- end }}
{{- if and $.Values.init.fromBackup (not (or .url .claim)) }}
{{- fail "init.fromBackup needs an object store; set store.url or store.claim" }}
{{- end }}
{{- end }}
{{- if and .Values.init.enabled (lt (int .Values.server.replicas) (int .Values.init.replicationFactor)) }}
{{- fail (printf "server.replicas must be at least init.replicationFactor, %d, got %d; change one, or set init.enabled to false if the cluster exists" (int .Values.init.replicationFactor) (int .Values.server.replicas)) }}
{{- end }}
{{- if and .Values.init.enabled .Values.init.fromBackup .Values.controlPlane.join }}
{{- fail "init.fromBackup needs a new control plane; set controlPlane.join to false, or init.enabled to false if the restore is complete" }}
{{- end }}
{{- with .Values.controlPlane.forceNewGroup }}
{{- $pods := list }}
{{- range until (int $.Values.controlPlane.replicas) }}
{{- $pods = append $pods (printf "%s-%d" (include "byssus.name" (dict "root" $ "role" "control-plane")) .) }}
{{- end }}
{{- if not (has . $pods) }}
{{- fail (printf "controlPlane.forceNewGroup must name a control-plane pod, such as %s, got '%s'" (first $pods) .) }}
{{- end }}
{{- end }}
{{- /* lookup finds nothing if the chart is only rendered. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-control-plane" .Release.Name) }}
{{- if and (lt (int .spec.replicas) (int $.Values.controlPlane.replicas)) (not $.Values.controlPlane.join) (gt (int .spec.replicas) 0) }}
{{- fail "to raise controlPlane.replicas, set controlPlane.join to true; otherwise the new pods could found a second group" }}
{{- end }}
{{- end }}
{{- if and .Values.monitoring.rules (not .Values.monitoring.podMonitor) }}
{{- fail "monitoring.rules needs monitoring.podMonitor, because the rules select its job label" }}
{{- end }}
