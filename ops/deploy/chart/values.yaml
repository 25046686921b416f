# See docs/operations/kubernetes.md. The values image and kafka.bootstrap are required.

# The image that you built from deploy/Dockerfile, with its tag or digest.
image: ""
imagePullPolicy: IfNotPresent
# The names of Secrets.
imagePullSecrets: []

# The chart does not install Kafka.
kafka:
  # Brokers, as host:port separated by commas.
  bootstrap: ""
  # From 6s, the default, to 30s. See docs/operations/hosts.md.
  failureTimeout: ""
  # Client properties, such as security.protocol.
  properties: {}
  # Client properties whose values are in Secrets. Restart the pods after you change such a Secret.
  #   sasl.jaas.config: {name: kafka-login, key: jaas}
  secretProperties: {}

security:
  # enforce, permissive, prepare or disabled. All but disabled need the Secrets RELEASE-ROLE-tls.
  # Without enforce, everyone who can reach a pod can read and change all data.
  mode: enforce

# The object store. Without it, nothing is backed up and the log is never trimmed.
store:
  # s3://BUCKET/PREFIX
  url: ""
  # The URL of an S3-compatible server. Default: Amazon S3
  endpoint: ""
  region: ""
  # A Secret whose key "credentials" is an AWS shared-credentials file. Default: the AWS SDK's credentials chain
  credentialsSecret: ""
  # Instead of url: an existing ReadWriteMany PersistentVolumeClaim.
  claim: ""
  # The bytes per second that one process may upload or verify. Default: 64MiB
  rate: ""

# The Job that runs 'byssus admin init'. It does not change a cluster that already exists.
init:
  enabled: true
  # The prefix of the cluster's Kafka topics. Default: the release's name
  name: ""
  # 0: chosen from server.replicas, with room to grow eightfold. The Job's log shows the number.
  shards: 0
  replicationFactor: 3
  # The URL of a backup to restore.
  fromBackup: ""
  # The shards of the restored cluster: a multiple of the backup's. 0: as in the backup
  restoreShards: 0

# How strictly the pods of each workload are spread: ScheduleAnyway or DoNotSchedule.
spread:
  zones: ScheduleAnyway
  nodes: ScheduleAnyway

# The address on which all ports listen. kubectl port-forward works only with the default.
listenHost: 0.0.0.0

# Set runAsUser, runAsGroup and fsGroup to null if the platform assigns them.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
# An existing ServiceAccount. Byssus does not call the Kubernetes API.
serviceAccountName: ""

# Every role below also accepts:
#   config   further keys of its configuration file; see docs/reference/configuration.md
#   image    replaces the image above
#   env, volumes, volumeMounts, nodeSelector, tolerations, affinity, priorityClassName, podAnnotations
# Kubernetes does not allow changing "volume" after the installation.

controlPlane:
  # 1, 3 or 5. To change it later, see docs/operations/kubernetes.md.
  replicas: 3
  # Set this after the installation: a pod with an empty volume then waits for 'byssus admin members add'.
  join: false
  # After the loss of a majority, the name of the surviving pod. See docs/operations/members.md.
  forceNewGroup: ""
  javaOptions: -Xmx512m
  resources:
    requests: {cpu: 500m, memory: 1536Mi}
    limits: {memory: 1536Mi}
  volume: {size: 10Gi, storageClass: ""}

# The pool "default". For the memory, see "Size a server" in docs/operations/deploy.md.
server:
  replicas: 3
  javaOptions: -Xmx1g -XX:MaxDirectMemorySize=512m
  resources:
    requests: {cpu: "2", memory: 8Gi}
    limits: {memory: 8Gi}
  volume: {size: 100Gi, storageClass: ""}
  config:
    storage: {block-cache: 1GiB, memtables: 256MiB}

# Further pools of servers. Each needs replicas, and inherits its other values from "server".
#   green: {replicas: 3, image: "byssus:next", volume: {storageClass: fast}}
pools: {}

dispatcher:
  replicas: 2
  javaOptions: -Xmx1g -XX:MaxDirectMemorySize=512m
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 2Gi}
  # Serves the HTTP API and the web console on port 7405.
  http: false
  service: {type: ClusterIP, annotations: {}}

# Set replicas to 0 if you use no definitions.
replayer:
  replicas: 2
  javaOptions: -Xmx1g -XX:MaxDirectMemorySize=256m
  resources:
    requests: {cpu: "1", memory: 3Gi}
    limits: {memory: 3Gi}
  volume: {size: 20Gi, storageClass: ""}
  # A Secret with one key for each password that definitions refer to.
  secretsSecret: ""

# Both need the Prometheus Operator.
monitoring:
  podMonitor: false
  # The alert rules of the dashboards folder, limited to this release. Needs podMonitor.
  rules: false
  # The labels by which your Prometheus selects both objects.
  labels: {}
