# A dispatcher, which clients connect to:  byssus dispatcher --config dispatcher.yaml
#
# It stores no durable data. Run two or more, and give clients all their addresses.

# The node's unique name.
node-id: dispatcher-1
labels:
  zone: a

# The gRPC listen address. Default: 127.0.0.1:7400
listen: 0.0.0.0:7400
# The address that clients connect to, as shown by `byssus admin nodes`. Default: as listen
advertise: dispatcher-1.byssus.internal:7400
# The listen address for /metrics and /healthz. Default: 127.0.0.1:9400
metrics-listen: 0.0.0.0:9400
# The listen address for the HTTP API and the web console. See docs/http.md. Default: off
#http-listen: 0.0.0.0:7405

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

# Stores the last cluster map, so that the dispatcher can start while the control plane is down. Optional.
data: /var/lib/byssus/dispatcher

# Control-plane members. List all of them, so that the process can start while some are down.
control-plane:
  - cp-1.byssus.internal:7402
  - cp-2.byssus.internal:7402
  - cp-3.byssus.internal:7402

# The Kafka cluster that holds the log: the same for every process of the cluster.
kafka:
  bootstrap: kafka-1.internal:9092,kafka-2.internal:9092,kafka-3.internal:9092
  properties:
    security.protocol: SASL_SSL
    sasl.mechanism: SCRAM-SHA-512
    sasl.jaas.config: org.apache.kafka.common.security.scram.ScramLoginModule required username="byssus" password="…";

# How far a shard's fastest replica may lag before writes to the shard are refused: 1s to 1d. Default: 60s
lag-limit: 60s
# How many calls may be open before new ones are refused: 1 to 1000000. Default: 10000
most-calls: 10000
