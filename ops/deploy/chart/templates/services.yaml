{{- range $name, $role := dict "control-plane" "control-plane" "server" "server" "replayer" "replayer" "dispatcher-init" "dispatcher" }}
{{- $workload := dict "root" $ "role" $role "name" (printf "%s-%s" $.Release.Name $name) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "byssus.metadata" $workload | nindent 2 }}
spec:
  clusterIP: None
  # Pods become ready only after they have been reached by other pods or by the init Job.
  publishNotReadyAddresses: true
  selector:
    {{- include "byssus.labels" $workload | nindent 4 }}
  ports:
    # appProtocol stops a service mesh from treating the TLS connections as plaintext gRPC.
    - {name: grpc, port: {{ include "byssus.port" $workload }}, appProtocol: tcp}
    {{- if eq $role "control-plane" }}
    - {name: raft, port: 7403, appProtocol: tcp}
    {{- end }}
{{- end }}
{{- $dispatchers := dict "root" $ "role" "dispatcher" }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "byssus.metadata" $dispatchers | nindent 2 }}
  annotations: {{ toJson .Values.dispatcher.service.annotations }}
spec:
  type: {{ .Values.dispatcher.service.type }}
  selector:
    {{- include "byssus.labels" $dispatchers | nindent 4 }}
  ports:
    - {name: grpc, port: 7400, appProtocol: tcp}
    {{- if .Values.dispatcher.http }}
    - {name: http, port: 7405, appProtocol: tcp}
    {{- end }}
