package io.byssus.signals.remote;

import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.origin.Tls;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/**
 * The configuration of a {@link KafkaSourceConnector}. It refers to secrets and to the replayer's
 * own Kafka settings, which Kafka Connect fills in for the task.
 */
record CopyConfig(Map<String, String> settings) {
  /** The limit for the key, value and headers of a copied event. */
  static final int MAX_EVENT_BYTES = 8 << 20;

  /** Leaves room for the overhead of a record and of its compression. */
  private static final String MAX_BATCH_BYTES = String.valueOf(MAX_EVENT_BYTES + (1 << 20));

  private static final String CLUSTER = "byssus.cluster";
  private static final String SOURCE = "byssus.source";
  private static final String GENERATION = "byssus.generation";
  private static final String TOPICS = "byssus.topics";
  private static final String RETENTION = "byssus.retention.ms";
  private static final String CLUSTER_ID = "byssus.cluster.id";
  private static final String USER = "byssus.user";
  private static final String PASSWORD = "byssus.password";
  private static final String LOCAL = "byssus.kafka.";
  private static final String REMOTE = "byssus.remote.";
  private static final String BOOTSTRAP = "bootstrap.servers";
  private static final String PROTOCOL = "security.protocol";
  private static final String MECHANISM = "sasl.mechanism";

  CopyConfig {
    settings = Map.copyOf(settings);
  }

  static CopyConfig of(
      String clusterName, String source, int generation, KafkaSourceSpec spec, KafkaClients kafka) {
    Map<String, String> all = new HashMap<>();
    all.put("connector.class", KafkaSourceConnector.class.getName());
    all.put("exactly.once.support", "required");
    for (String part : List.of("key", "value", "header")) {
      all.put(part + ".converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    }
    all.put("producer.override.compression.type", "lz4");
    all.put("producer.override.batch.size", String.valueOf(128 << 10));
    all.put("producer.override.max.request.size", MAX_BATCH_BYTES);
    all.put("producer.override.buffer.memory", String.valueOf(2 * MAX_EVENT_BYTES));
    all.put(CLUSTER, clusterName);
    all.put(SOURCE, source);
    all.put(GENERATION, String.valueOf(generation));
    all.put(TOPICS, String.join(",", spec.topics()));
    all.put(RETENTION, String.valueOf(spec.keepFor().map(Duration::toMillis).orElse(-1L)));
    spec.clusterId().ifPresent(id -> all.put(CLUSTER_ID, id));
    all.put(LOCAL + BOOTSTRAP, "${kafka:" + BOOTSTRAP + "}");
    kafka.properties().keySet().forEach(name -> all.put(LOCAL + name, "${kafka:" + name + "}"));
    addConnection(spec.cluster(), all);
    return new CopyConfig(all);
  }

  private static void addConnection(RemoteCluster cluster, Map<String, String> all) {
    all.put(
        REMOTE + BOOTSTRAP,
        cluster.addresses().stream().map(HostPort::toString).collect(Collectors.joining(",")));
    all.put(
        REMOTE + PROTOCOL,
        (cluster.sasl().isPresent() ? "SASL_" : "")
            + (cluster.tls().isPresent() ? "SSL" : "PLAINTEXT"));
    cluster
        .tls()
        .flatMap(Tls::certificateFile)
        .ifPresent(
            file -> {
              all.put(REMOTE + "ssl.truststore.type", "PEM");
              all.put(REMOTE + "ssl.truststore.certificates", secret(file));
            });
    cluster
        .clientKeyFile()
        .ifPresent(
            file -> {
              all.put(REMOTE + "ssl.keystore.type", "PEM");
              all.put(REMOTE + "ssl.keystore.key", secret(file));
              all.put(REMOTE + "ssl.keystore.certificate.chain", secret(file));
            });
    cluster
        .sasl()
        .ifPresent(
            sasl -> {
              all.put(REMOTE + MECHANISM, sasl.mechanism().name().replace('_', '-'));
              all.put(USER, sasl.user());
              all.put(PASSWORD, secret(sasl.passwordFile()));
            });
  }

  private static String secret(String file) {
    return "${file:" + file + "}";
  }

  /**
   * The topic of the records that only carry a position, which Kafka Connect cannot store alone.
   */
  static String positionTopic(String clusterName, String source) {
    return clusterName + ".connect.kafka-source." + source;
  }

  String positionTopic() {
    return positionTopic(clusterName(), source());
  }

  String clusterName() {
    return settings.get(CLUSTER);
  }

  String source() {
    return settings.get(SOURCE);
  }

  int generation() {
    return Integer.parseInt(settings.get(GENERATION));
  }

  List<String> topics() {
    return List.of(settings.get(TOPICS).split(",", -1));
  }

  Optional<String> clusterId() {
    return Optional.ofNullable(settings.get(CLUSTER_ID));
  }

  /** The settings of a copy, which must accept every timestamp that the other cluster has. */
  Map<String, String> topicSettings() {
    return Map.of(
        "cleanup.policy",
        "delete",
        "retention.ms",
        settings.get(RETENTION),
        "retention.bytes",
        "-1",
        "max.message.bytes",
        MAX_BATCH_BYTES,
        "message.timestamp.type",
        "CreateTime",
        "message.timestamp.before.max.ms",
        String.valueOf(Long.MAX_VALUE),
        "message.timestamp.after.max.ms",
        String.valueOf(Long.MAX_VALUE));
  }

  /** This cluster's Kafka. Only for a task's configuration. */
  KafkaClients local() {
    Map<String, String> properties = withoutPrefix(LOCAL);
    return new KafkaClients(properties.remove(BOOTSTRAP), properties);
  }

  /** The other cluster, whose link may be slow. Only for a task's configuration. */
  KafkaClients remote() {
    Map<String, String> properties = withoutPrefix(REMOTE);
    if (properties.containsKey(MECHANISM)) {
      Class<?> module =
          properties.get(MECHANISM).equals("PLAIN")
              ? PlainLoginModule.class
              : ScramLoginModule.class;
      properties.put(
          "sasl.jaas.config",
          "%s required username=%s password=%s;"
              .formatted(
                  module.getName(), quoted(settings.get(USER)), quoted(settings.get(PASSWORD))));
    }
    return new KafkaClients(
        properties.remove(BOOTSTRAP), properties, KafkaClients.MAX_FAILURE_TIMEOUT);
  }

  private static String quoted(String text) {
    return '"'
        + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n").replace("\r", "\\r")
        + '"';
  }

  private Map<String, String> withoutPrefix(String prefix) {
    return settings.keySet().stream()
        .filter(name -> name.startsWith(prefix))
        .collect(
            Collectors.toMap(
                name -> name.substring(prefix.length()), settings::get, (a, b) -> a, HashMap::new));
  }

  /** Omits the settings, which contain secrets in a task. */
  @Override
  public String toString() {
    return "CopyConfig[" + source() + "]";
  }
}
