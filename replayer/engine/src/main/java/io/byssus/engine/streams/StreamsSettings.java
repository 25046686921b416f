package io.byssus.engine.streams;

import io.byssus.definitions.family.LocalState;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.runtime.kafka.Replication;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.streams.StreamsConfig;

/** The settings of every application of Kafka Streams that a replayer runs. */
public final class StreamsSettings {
  /** The largest record: a result with its key and what stands around it. */
  public static final int MOST_RECORD_BYTES = 3 << 20;

  /** The settings of a topic whose records never expire, however old their timestamps are. */
  public static final Map<String, String> KEPT =
      Map.of("retention.ms", "-1", "max.message.bytes", String.valueOf(MOST_RECORD_BYTES));

  /** The settings of a derived table's topic. */
  public static final Map<String, String> TABLE = table();

  static final Duration COMMIT_INTERVAL = Duration.ofMillis(100);

  private static final int MIN_DELIVERY_MILLIS = 60_000;

  private StreamsSettings() {}

  private static Map<String, String> table() {
    String week = String.valueOf(TimeUnit.DAYS.toMillis(7));
    Map<String, String> settings = new HashMap<>(KEPT);
    settings.put("cleanup.policy", "compact");
    // A reader that is at most a week behind finds every result and every deletion.
    settings.put("min.compaction.lag.ms", week);
    settings.put("delete.retention.ms", week);
    return Map.copyOf(settings);
  }

  /** Adjusts the producer of an application that writes many records. See decision 0078. */
  public static void useLargeBatches(Properties settings) {
    settings.put(StreamsConfig.producerPrefix(ProducerConfig.LINGER_MS_CONFIG), 100);
    settings.put(StreamsConfig.producerPrefix(ProducerConfig.BATCH_SIZE_CONFIG), 128 << 10);
  }

  static Properties of(ReplayerContext context, String application, Replication replication) {
    Map<String, Object> ours = new HashMap<>(replication.streamsSettings());
    ours.put(StreamsConfig.APPLICATION_ID_CONFIG, application);
    ours.put(StreamsConfig.STATE_DIR_CONFIG, LocalState.folder(context).toString());
    ours.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
    ours.put(StreamsConfig.NUM_STREAM_THREADS_CONFIG, 1);
    ours.put(StreamsConfig.NUM_STANDBY_REPLICAS_CONFIG, 1);
    // A replayer that is added gets tasks at the first probe after it has copied their state.
    ours.put(StreamsConfig.PROBING_REBALANCE_INTERVAL_MS_CONFIG, TimeUnit.MINUTES.toMillis(1));
    // Results are seen when they are committed. With 25 a fifth fewer events went through.
    ours.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, COMMIT_INTERVAL.toMillis());
    ours.put(StreamsConfig.producerPrefix(ProducerConfig.LINGER_MS_CONFIG), 5);
    // With more requests in flight, the producer spins while a broker is busy; see decision 0078.
    ours.put(StreamsConfig.producerPrefix(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION), 1);
    ours.put(StreamsConfig.producerPrefix(ProducerConfig.BATCH_SIZE_CONFIG), 64 << 10);
    // What a definition costs to which nothing happens: it wakes ten times a second, and asks Kafka
    // twice. PollTimeout shortens the polls that follow input. Longer waits would delay timers,
    // new partitions and closing; see decision 0102.
    ours.put(StreamsConfig.POLL_MS_CONFIG, 100);
    ours.put(StreamsConfig.mainConsumerPrefix(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG), 500);
    // How soon others take over: the session of a dead process, and its open transaction.
    context
        .kafka()
        .memberSettings()
        .forEach((name, value) -> ours.put(StreamsConfig.mainConsumerPrefix(name), value));
    ours.put(
        StreamsConfig.producerPrefix(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG),
        context.kafka().transactionTimeoutMillis());
    ours.put(
        StreamsConfig.producerPrefix(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG),
        context.kafka().produceTimeoutMillis());
    // By default a flush can wait forever, long after its transaction has timed out. The thread
    // then
    // keeps the lock on the state, so that the application cannot even be restarted.
    ours.put(
        StreamsConfig.producerPrefix(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG),
        Math.max(MIN_DELIVERY_MILLIS, context.kafka().transactionTimeoutMillis()));
    // The group's leader calls Kafka while it assigns tasks, and loses its session if that is slow.
    ours.put(
        StreamsConfig.adminClientPrefix(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG),
        context.kafka().rebalanceRequestTimeoutMillis());
    ours.put(StreamsConfig.mainConsumerPrefix(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG), "earliest");
    ours.put(
        StreamsConfig.producerPrefix(ProducerConfig.MAX_REQUEST_SIZE_CONFIG), MOST_RECORD_BYTES);
    ours.put(
        StreamsConfig.topicPrefix(TopicConfig.MAX_MESSAGE_BYTES_CONFIG),
        String.valueOf(MOST_RECORD_BYTES));
    // There is no global state; unset, every start warns of it.
    ours.put("processing.exception.handler.global.enabled", true);
    ours.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
    ours.put(StreamsConfig.ROCKSDB_CONFIG_SETTER_CLASS_CONFIG, SharedRocks.class);
    var properties = new Properties();
    properties.putAll(context.kafka().with(ours));
    return properties;
  }
}
