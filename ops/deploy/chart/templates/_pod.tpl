{{/* The pod settings that the workloads and the init Job share. */}}
{{- define "byssus.podSettings" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{ toJson .root.Values.podSecurityContext }}
{{- with .root.Values.serviceAccountName }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- with .root.Values.imagePullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with pick .values "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "byssus.containerSettings" -}}
image: {{ .values.image | default .root.Values.image | required "set image to the image that you built from deploy/Dockerfile" | quote }}
imagePullPolicy: {{ .root.Values.imagePullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* The Secrets that a workload mounts under /etc/byssus, by directory name. */}}
{{- define "byssus.secrets" -}}
{{- $all := .root.Values }}
{{- if ne $all.security.mode "disabled" }}
tls: {{ .root.Release.Name }}-{{ .role }}-tls
{{- end }}
{{- if and (include "byssus.usesStore" .) $all.store.credentialsSecret }}
store: {{ quote $all.store.credentialsSecret }}
{{- end }}
{{- with .values.secretsSecret }}
secrets: {{ quote . }}
{{- end }}
{{- end }}

{{- define "byssus.pod" -}}
{{- $all := .root.Values }}
{{- $secrets := include "byssus.secrets" . | fromYaml }}
{{- $claim := and (include "byssus.usesStore" .) $all.store.claim }}
{{- /* A change of these keys must not restart pods: a running process does not use them. */}}
{{- $config := omit (include "byssus.config" . | fromYaml) "join" "force-new-group" "members" "control-plane" }}
{{- $labels := include "byssus.labels" . | fromYaml -}}
metadata:
  labels: {{ toJson $labels }}
  annotations: {{ merge (dict "checksum/config" (toJson $config | sha256sum)) (.values.podAnnotations | default dict) | toJson }}
spec:
  {{- include "byssus.podSettings" . | nindent 2 }}
  # A process exits at most 30 seconds after SIGTERM.
  terminationGracePeriodSeconds: 45
  topologySpreadConstraints:
    {{- range $key, $strictness := dict "topology.kubernetes.io/zone" $all.spread.zones "kubernetes.io/hostname" $all.spread.nodes }}
    - maxSkew: 1
      topologyKey: {{ $key }}
      whenUnsatisfiable: {{ $strictness }}
      nodeTaintsPolicy: Honor
      labelSelector: {matchLabels: {{ toJson $labels }}}
    {{- end }}
  containers:
    - name: {{ .role }}
      {{- include "byssus.containerSettings" . | nindent 6 }}
      command: [byssus]
      args: [{{ .role }}, --config, /etc/byssus/config/byssus.yaml]
      env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: POD_IP
          valueFrom: {fieldRef: {fieldPath: status.podIP}}
        # Kubernetes 1.35 and later copy this label from the node. Otherwise the variable is empty.
        - name: POD_ZONE
          valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
        # A node's name can be longer than a Byssus label.
        - name: NODE_IP
          valueFrom: {fieldRef: {fieldPath: status.hostIP}}
        - name: BYSSUS_JAVA_OPTS
          value: {{ quote .values.javaOptions }}
        {{- range $index, $name := keys $all.kafka.secretProperties | sortAlpha }}
        - name: KAFKA_SECRET_{{ $index }}
          valueFrom: {secretKeyRef: {{ get $all.kafka.secretProperties $name | toJson }}}
        {{- end }}
        {{- range .values.env }}
        - {{ toJson . }}
        {{- end }}
      ports:
        - {name: grpc, containerPort: {{ include "byssus.port" . }}}
        - {name: metrics, containerPort: {{ include "byssus.metricsPort" . }}}
        {{- if eq .role "control-plane" }}
        - {name: raft, containerPort: 7403}
        {{- end }}
        {{- if .values.http }}
        - {name: http, containerPort: 7405}
        {{- end }}
      # /livez depends on no other process, so an outage of Kafka or the control plane restarts no pod.
      startupProbe:
        httpGet: {path: /livez, port: metrics}
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: 150
      livenessProbe:
        httpGet: {path: /livez, port: metrics}
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      readinessProbe:
        httpGet: {path: /readyz, port: metrics}
        periodSeconds: 5
        timeoutSeconds: 3
        {{- if ne .role "dispatcher" }}
        # Pauses a rolling update between pods. A Parallel StatefulSet can ignore minReadySeconds.
        successThreshold: 3
        {{- end }}
      {{- if eq .role "dispatcher" }}
      # Keeps serving until the Service has stopped sending new connections.
      lifecycle: {preStop: {sleep: {seconds: 5}}}
      {{- end }}
      resources: {{ .values.resources | default dict | toJson }}
      volumeMounts:
        - {name: config, mountPath: /etc/byssus/config, readOnly: true}
        - {name: data, mountPath: /var/lib/byssus}
        # Native libraries are unpacked here.
        - {name: tmp, mountPath: /tmp}
        {{- range $name, $_ := $secrets }}
        - {name: {{ $name }}, mountPath: /etc/byssus/{{ $name }}, readOnly: true}
        {{- end }}
        {{- if $claim }}
        - {name: store-claim, mountPath: /mnt/store}
        {{- end }}
        {{- range .values.volumeMounts }}
        - {{ toJson . }}
        {{- end }}
  volumes:
    - {name: config, configMap: {name: {{ include "byssus.name" . }}}}
    - {name: tmp, emptyDir: {}}
    {{- if eq .role "dispatcher" }}
    - {name: data, emptyDir: {}}
    {{- end }}
    {{- range $name, $secret := $secrets }}
    - {name: {{ $name }}, secret: {secretName: {{ quote $secret }}, defaultMode: 288}} # 0440
    {{- end }}
    {{- if $claim }}
    - {name: store-claim, persistentVolumeClaim: {claimName: {{ quote $claim }}}}
    {{- end }}
    {{- range .values.volumes }}
    - {{ toJson . }}
    {{- end }}
{{- end }}
