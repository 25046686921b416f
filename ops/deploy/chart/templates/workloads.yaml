{{- range include "byssus.workloads" . | fromJsonArray }}
{{- $workload := set . "root" $ }}
{{- $selector := dict "matchLabels" (include "byssus.labels" $workload | fromYaml) | toJson }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "byssus.metadata" $workload | nindent 2 }}
data:
  byssus.yaml: |
    {{- include "byssus.config" $workload | nindent 4 }}
---
apiVersion: apps/v1
kind: {{ eq .role "dispatcher" | ternary "Deployment" "StatefulSet" }}
metadata:
  {{- include "byssus.metadata" $workload | nindent 2 }}
spec:
  replicas: {{ int .values.replicas }}
  selector: {{ $selector }}
  {{- if eq .role "dispatcher" }}
  minReadySeconds: 10
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  {{- else }}
  serviceName: {{ $.Release.Name }}-{{ .role }}
  # A pod becomes ready only when other pods run, so OrderedReady would never start the second one.
  podManagementPolicy: Parallel
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .values.volume.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources: {requests: {storage: {{ quote .values.volume.size }}}}
  {{- end }}
  template:
    {{- include "byssus.pod" $workload | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "byssus.metadata" $workload | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: {{ $selector }}
  # A pod that never becomes ready must not block the drain of its node.
  unhealthyPodEvictionPolicy: AlwaysAllow
{{- end }}
