{{- define "byssus.initPod" -}}
{{- $init := .root.Values.init }}
{{- $tls := ne .root.Values.security.mode "disabled" -}}
metadata:
  labels:
    {{- include "byssus.labels" . | nindent 4 }}
spec:
  {{- include "byssus.podSettings" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: init
      {{- include "byssus.containerSettings" . | nindent 6 }}
      # Exit codes 4 and 5 mean that Kafka or a pod is not available yet.
      command:
        - sh
        - -c
        - 'until byssus "$@"; do code=$?; case $code in 4 | 5) sleep 2 ;; *) exit $code ;; esac; done'
        - init
      args:
        - admin
        - init
        - --if-absent
        - --endpoint={{ .root.Release.Name }}-dispatcher-init.{{ .root.Release.Namespace }}.svc:7400
        {{- if $tls }}
        - --tls=/etc/byssus/tls
        {{- end }}
        - --timeout=1m
        - --name={{ $init.name | default .root.Release.Name }}
        {{- if $init.fromBackup }}
        - {{ printf "--from-backup=%s" $init.fromBackup | quote }}
        {{- with $init.restoreShards }}
        - --shards={{ int . }}
        {{- end }}
        {{- else if $init.shards }}
        - --shards={{ int $init.shards }}
        {{- end }}
        - --replication-factor={{ int $init.replicationFactor }}
        - --expected-servers={{ int .root.Values.server.replicas }}
      resources:
        requests: {cpu: 100m, memory: 512Mi}
        limits: {memory: 512Mi}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        {{- if $tls }}
        - {name: tls, mountPath: /etc/byssus/tls, readOnly: true}
        {{- end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    {{- if $tls }}
    - {name: tls, secret: {secretName: {{ .root.Release.Name }}-admin-tls, defaultMode: 288}} # 0440
    {{- end }}
{{- end }}

{{- if .Values.init.enabled }}
{{- $job := dict "root" . "role" "init" "values" (pick .Values.dispatcher "image" "nodeSelector" "tolerations") }}
{{- $pod := include "byssus.initPod" $job }}
# Not a hook: 'helm install --wait' runs hooks after the pods are ready, and the pods wait for this Job.
# A Job's pod is immutable, so a changed pod gets a new name.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "byssus.metadata" (set $job "name" (printf "%s-init-%s" .Release.Name ($pod | sha256sum | trunc 8))) | nindent 2 }}
spec:
  backoffLimit: 6
  template:
    {{- $pod | nindent 4 }}
{{- end }}
