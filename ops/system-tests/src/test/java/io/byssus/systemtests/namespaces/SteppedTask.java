package io.byssus.systemtests.namespaces;

import io.byssus.changes.database.ClusterClients;
import io.byssus.changes.source.ChangeSourceConfig;
import io.byssus.changes.source.ChangeSourceTask;
import io.byssus.client.ByssusClient;
import io.byssus.model.Formats;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.namespace.NamespaceOrigin;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/**
 * Runs the source task of a namespace poll by poll, in place of Kafka Connect. The records of a
 * poll are committed to Kafka and to a {@link TopicRows} together with their offsets, or not at
 * all.
 */
final class SteppedTask implements AutoCloseable, SourceTaskContext, OffsetStorageReader {
  static final int PARTITIONS = 3;

  private final Map<String, String> config;
  private final ChangeTopics topics;
  private final TopicRows rows;
  private final ClusterClients.Registration client;
  private final KafkaProducer<byte[], byte[]> producer;
  private final Map<Map<String, ?>, Map<String, Object>> offsets = new HashMap<>();
  private final List<String> failures = new ArrayList<>();
  private ChangeSourceTask task;

  SteppedTask(String kafka, ByssusClient cluster, NamespaceOrigin origin, TopicRows rows) {
    var spec = new ChangeSourceSpec(origin, origin.tables(), List.of(), List.of(), PARTITIONS);
    config = ChangeSourceConfig.of("test", origin.name(), 1, spec, new KafkaClients(kafka));
    config.replaceAll((setting, value) -> value.replace("${kafka:bootstrap.servers}", kafka));
    topics = ChangeTopics.of("test", origin.name(), 1);
    this.rows = rows;
    client = ClusterClients.register(config, cluster, () -> Formats.HIGHEST);
    producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", kafka, "max.request.size", 3 << 20),
            new ByteArraySerializer(),
            new ByteArraySerializer());
  }

  /** Polls and commits. Starts a task if none runs, and stops one that fails. */
  void step() throws InterruptedException, ExecutionException {
    List<SourceRecord> records = poll();
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (SourceRecord r : records) {
      sent.add(
          producer.send(
              new ProducerRecord<>(
                  r.topic(), r.kafkaPartition(), (byte[]) r.key(), (byte[]) r.value())));
    }
    for (int i = 0; i < records.size(); i++) {
      SourceRecord r = records.get(i);
      long offset = sent.get(i).get().offset();
      if (topics.table(r.topic()).isPresent()) {
        rows.apply(r.kafkaPartition(), offset, (byte[]) r.key(), (byte[]) r.value());
      }
      offsets.put(r.sourcePartition(), new HashMap<>(r.sourceOffset()));
    }
  }

  /** Polls, and stops the task before the records are committed. */
  void crash() throws InterruptedException {
    poll();
    stop();
  }

  private List<SourceRecord> poll() throws InterruptedException {
    try {
      if (task == null) {
        task = new ChangeSourceTask();
        task.initialize(this);
        task.start(config);
      }
      List<SourceRecord> records = task.poll();
      return records == null ? List.of() : records;
    } catch (ConnectException e) {
      failures.add(e.getMessage());
      stop();
      return List.of();
    }
  }

  /** The messages of the tasks that have failed. */
  List<String> failures() {
    return failures;
  }

  /** Requires that a task has been started. */
  void request(SnapshotRequest request) throws InterruptedException, ExecutionException {
    producer.send(new ProducerRecord<>(topics.requests(), request.toJson())).get();
  }

  void stop() {
    if (task != null) {
      task.stop();
      task = null;
    }
  }

  @Override
  public void close() {
    stop();
    producer.close();
    client.close();
  }

  @Override
  public Map<String, String> configs() {
    return config;
  }

  @Override
  public OffsetStorageReader offsetStorageReader() {
    return this;
  }

  @Override
  public PluginMetrics pluginMetrics() {
    throw new UnsupportedOperationException("the task has no metrics of its own");
  }

  @Override
  public <T> Map<String, Object> offset(Map<String, T> partition) {
    return offsets.get(partition);
  }

  @Override
  public <T> Map<Map<String, T>, Map<String, Object>> offsets(
      Collection<Map<String, T>> partitions) {
    Map<Map<String, T>, Map<String, Object>> found = new HashMap<>();
    partitions.forEach(partition -> found.put(partition, offsets.get(partition)));
    return found;
  }
}
