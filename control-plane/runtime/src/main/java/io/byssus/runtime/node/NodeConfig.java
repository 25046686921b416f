package io.byssus.runtime.node;

import static io.byssus.runtime.kafka.KafkaClients.MAX_FAILURE_TIMEOUT;
import static io.byssus.runtime.kafka.KafkaClients.MIN_FAILURE_TIMEOUT;

import io.byssus.clustermap.Pools;
import io.byssus.runtime.ProcessConfig;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.kafka.KafkaClients;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** The settings of every node that registers with the control plane. */
public interface NodeConfig {
  /** The node's name in the cluster. */
  String nodeId();

  /** The operator's labels, such as the zone. */
  Map<String, String> labels();

  /** The node's addresses. */
  ProcessConfig process();

  /** The members of the control plane. */
  List<HostPort> controlPlane();

  /** A server's pool, or the pool that a dispatcher reads from; empty if it is not set. */
  default String pool() {
    return "";
  }

  /** Reads the setting {@code pool}; empty if it is not set. */
  static String readPool(Section file, String about) {
    return file.string("pool")
        .about(about)
        .check(Pools::isName, Pools.NAME_RULE)
        .optional()
        .orElse("");
  }

  /** Reads the setting {@code control-plane}. */
  static List<HostPort> readControlPlane(Section file) {
    return file.addresses("control-plane")
        .about("gRPC addresses of control-plane members")
        .check(members -> !members.isEmpty(), "at least one address")
        .required();
  }

  /** Reads the section {@code kafka}. */
  static KafkaClients readKafka(Section file) {
    return file.section(
        "kafka",
        kafka ->
            new KafkaClients(
                readBootstrap(kafka),
                readProperties(kafka),
                kafka
                    .duration("failure-timeout", MIN_FAILURE_TIMEOUT, MAX_FAILURE_TIMEOUT)
                    .about(
                        "how long a broker or a replayer may be silent before Kafka clients treat"
                            + " it as lost")
                    .orElse(MIN_FAILURE_TIMEOUT)));
  }

  /** Reads the section {@code kafka} into a value of its brokers and client properties. */
  static <T> T readKafka(Section file, BiFunction<String, Map<String, String>, T> create) {
    return file.section(
        "kafka", kafka -> create.apply(readBootstrap(kafka), readProperties(kafka)));
  }

  private static String readBootstrap(Section kafka) {
    return kafka
        .string("bootstrap")
        .about("Kafka brokers, as host:port separated by commas")
        .required();
  }

  private static Map<String, String> readProperties(Section kafka) {
    return kafka
        .properties("properties")
        .about("settings for all Kafka clients, such as those for TLS and SASL")
        .orElse(Map.of());
  }
}
