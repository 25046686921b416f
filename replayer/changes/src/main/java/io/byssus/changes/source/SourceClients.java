package io.byssus.changes.source;

import io.byssus.changes.database.Database;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeTopics;
import java.util.HashMap;
import java.util.Map;

/** Opens and closes the Kafka clients of a {@link ChangeSourceTask}. Not thread-safe. */
final class SourceClients implements AutoCloseable {
  private TableTopics topics;
  private TopicKeyIndex published;
  private RequestReader requests;
  private ProbeReader probes;
  private ColumnHistoryTopic history;

  /** Opens the clients. After a failure, {@link #close} closes those that were opened. */
  void open(Map<String, String> config, Database server) {
    String prefix = config.get(ChangeSourceConfig.TOPICS);
    Map<String, Object> kafka = ChangeSourceConfig.kafka(config);
    // The connector's configuration holds all settings of its clients.
    var clients = new KafkaClients(String.valueOf(kafka.get("bootstrap.servers")));
    var names = new ChangeTopics(prefix);
    int partitions = Integer.parseInt(config.get(ChangeSourceConfig.PARTITIONS));
    topics = TableTopics.open(clients, kafka, names, partitions);
    if (server.keepsSchemaHistory()) {
      topics.createSchemaHistory();
    }
    published =
        new TopicKeyIndex(
            topics,
            settings -> {
              Map<String, Object> all = new HashMap<>(kafka);
              all.putAll(settings);
              return clients.consumer(prefix + "keys", all);
            });
    requests = new RequestReader(clients, kafka, topics.requests());
    probes = new ProbeReader(clients.consumer(names.probes(), kafka), topics.probes());
    history = new ColumnHistoryTopic(clients, kafka, names);
  }

  TableTopics topics() {
    return topics;
  }

  TopicKeyIndex published() {
    return published;
  }

  RequestReader requests() {
    return requests;
  }

  ProbeReader probes() {
    return probes;
  }

  ColumnHistoryTopic history() {
    return history;
  }

  @Override
  public void close() {
    if (requests != null) {
      requests.close();
    }
    if (probes != null) {
      probes.close();
    }
    if (published != null) {
      published.close();
    }
    if (topics != null) {
      topics.close();
    }
  }
}
