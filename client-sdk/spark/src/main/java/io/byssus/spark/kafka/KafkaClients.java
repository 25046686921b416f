package io.byssus.spark.kafka;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/**
 * Creates the Kafka clients of the Spark plug-in from the user's options. The plug-in runs in
 * Spark's JVMs and cannot use the factory of the Byssus runtime.
 */
public final class KafkaClients {
  private KafkaClients() {}

  /** Creates an admin client; settings that only other clients accept are ignored. */
  public static Admin admin(Map<String, ?> settings) {
    Map<String, Object> accepted = new HashMap<>(settings);
    accepted.keySet().retainAll(AdminClientConfig.configNames());
    return Admin.create(accepted);
  }

  static KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> settings) {
    return new KafkaConsumer<>(settings);
  }
}
