# A replayer, which runs definitions: change sources, sinks, connectors:  byssus replayer --config replayer.yaml
#
# It stores no durable data. Run two or more: they share the work, and take over if one fails.

# The node's unique name.
node-id: replayer-1
# A definition can select replayers by their labels. See docs/operations/replayers.md.
labels:
  zone: a
# Only definitions that select the label with this key run here.
#reserved-for: team

# How long a definition has had no input before it sleeps. Default: 5m
#sleep-after: 5m
# How many threads all definitions together may add while they lag. Default: one less than the processors
#extra-threads: 3

# The gRPC listen address, used by other replayers. Default: 127.0.0.1:7404
listen: 0.0.0.0:7404
# The address that other processes connect to. Default: as listen
advertise: replayer-1.byssus.internal:7404
# The listen address for /metrics and /healthz. Default: 127.0.0.1:9404
metrics-listen: 0.0.0.0:9404

# TLS and permissions. See docs/operations/tls.md.
security:
  # This node's folder from `byssus certs create`. The option --security replaces it.
  directory: /etc/byssus/tls
  # A running cluster passes through prepare and permissive first. Default: enforce
  mode: enforce
  # Whether /metrics and /healthz use TLS. They never require credentials. Default: false
  metrics-tls: false

# Unless the mode is enforce, a process listens on loopback only. This line removes that restriction, and then anyone who
# can reach the ports can read and change everything.
#insecure: true

# Stores the last cluster map. Optional.
data: /var/lib/byssus/replayer

# Control-plane members. List all of them, so that the process can start while some are down.
control-plane:
  - cp-1.byssus.internal:7402
  - cp-2.byssus.internal:7402
  - cp-3.byssus.internal:7402

# The Kafka cluster that holds the log, and the topics of changes and of Kafka Connect. The properties apply to all clients,
# including those of connectors.
kafka:
  bootstrap: kafka-1.internal:9092,kafka-2.internal:9092,kafka-3.internal:9092
  properties:
    security.protocol: SASL_SSL
    sasl.mechanism: SCRAM-SHA-512
    sasl.jaas.config: org.apache.kafka.common.security.scram.ScramLoginModule required username="byssus" password="…";

# Holds one directory of jars for each third-party Kafka Connect connector. Each has its own class loaders.
# Must be the same on every replayer; read when the first connector starts. Optional.
# Signal definitions also load their jars and Protobuf descriptors from here.
plugins: /opt/byssus/plugins
# Holds one file per secret, such as a database password. Definitions name the file; no other file can be read.
# Must be the same on every replayer. Optional.
secrets: /etc/byssus/secrets
# Holds JSON lines or Parquet files of events that are no longer in their topics, for signal definitions that name them.
# At least one replayer must have the files. Optional.
history: /var/lib/byssus/history
