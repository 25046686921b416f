package io.byssus.replayer.connect;

import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Replication;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How a worker is set up.
 *
 * @param clusterName begins the names of the group and its topics
 * @param nodeId the worker's name in the group
 * @param kafka how to reach Kafka: for the worker and for all clients of its connectors
 * @param plugins a folder with a folder for each connector that is not on the class path
 * @param secrets where {@code ${file:…}} in a connector's configuration reads
 */
public record ConnectSettings(
    String clusterName,
    String nodeId,
    KafkaClients kafka,
    Optional<Path> plugins,
    Optional<Path> secrets) {
  private static final String OVERRIDE = "consumer.override.";

  /** Kafka can refuse our session together with a connector's own value for one of these. */
  private static final List<String> SESSION_SETTINGS =
      List.of("session.timeout.ms", "heartbeat.interval.ms", "group.protocol");

  /** The group of the workers. */
  String group() {
    return clusterName + ".connect";
  }

  /** The name of the group's config, offset or status topic. */
  String topic(String purpose) {
    return group() + "." + purpose;
  }

  /** Gives a sink connector's consumers the replayers' session, unless it configures its own. */
  Map<String, String> withSinkSession(Map<String, String> connector) {
    Map<String, String> all = new HashMap<>(connector);
    if ((all.containsKey("topics") || all.containsKey("topics.regex"))
        && SESSION_SETTINGS.stream().noneMatch(name -> all.containsKey(OVERRIDE + name))) {
      kafka.memberSettings().forEach((name, value) -> all.put(OVERRIDE + name, value.toString()));
    }
    return all;
  }

  /** The worker's configuration, in Kafka Connect's words. */
  Map<String, String> properties(Replication replication) {
    Map<String, String> all = new LinkedHashMap<>();
    kafka
        .with(Map.of())
        .forEach(
            (name, value) -> {
              for (String client : List.of("", "producer.", "consumer.", "admin.")) {
                all.put(client + name, value.toString());
              }
            });
    all.put("group.id", group());
    all.put("client.id", nodeId);
    for (String topic : List.of("config", "offset", "status")) {
      all.put(topic + ".storage.topic", topic(topic));
      all.putAll(replication.connectSettings(topic + ".storage."));
    }
    all.put("offset.storage.partitions", "5");
    all.put("exactly.once.source.support", "enabled");
    all.put("consumer.isolation.level", "read_committed");
    // A sink that starts before its source would let the broker create the source's topic.
    all.put("consumer.allow.auto.create.topics", "false");
    kafka.memberSettings().forEach((name, value) -> all.put(name, value.toString()));
    all.put("producer.request.timeout.ms", String.valueOf(kafka.produceTimeoutMillis()));
    all.put("scheduled.rebalance.max.delay.ms", "0");
    for (String part : List.of("key", "value")) {
      all.put(part + ".converter", "org.apache.kafka.connect.json.JsonConverter");
      all.put(part + ".converter.schemas.enable", "false");
    }
    // The other ways look at every class: twice the time and the memory of a start.
    all.put("plugin.discovery", "service_load");
    plugins.ifPresent(folder -> all.put("plugin.path", folder.toString()));
    all.put("topic.tracking.enable", "false");
    all.put("config.providers", "file,kafka");
    all.put("config.providers.kafka.class", KafkaSettings.class.getName());
    kafka
        .properties()
        .forEach((name, value) -> all.put("config.providers.kafka.param." + name, value));
    all.put("config.providers.kafka.param.bootstrap.servers", kafka.bootstrapServers());
    all.put("config.providers.file.class", SecretFiles.class.getName());
    secrets.ifPresent(
        folder -> all.put("config.providers.file.param." + SecretFiles.FOLDER, folder.toString()));
    return all;
  }
}
