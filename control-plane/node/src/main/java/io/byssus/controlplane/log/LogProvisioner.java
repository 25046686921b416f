package io.byssus.controlplane.log;

import io.byssus.controlplane.log.LogTopics.OffsetRange;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Creates the cluster's log, or finds it as an attempt before has left it. Every step may be
 * repeated: a control plane that died half-way does it all again, and so does a new leader.
 */
public final class LogProvisioner {
  private static final Duration CALL_LIMIT = Duration.ofSeconds(15);
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(5);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);
  private static final String CLIENT_ID = "byssus-control-plane";

  private final KafkaClients clients;
  private final Map<String, String> properties;
  private final Clock clock;

  /** Works on a Kafka cluster, with further settings for its clients. */
  public LogProvisioner(String bootstrap, Map<String, String> properties, Clock clock) {
    this.clients = new KafkaClients(bootstrap);
    this.properties = properties;
    this.clock = clock;
  }

  /** Where Kafka is said to be. */
  String bootstrap() {
    return clients.bootstrapServers();
  }

  /**
   * Makes the log ready. Takes up to a minute or so.
   *
   * @throws ByssusException {@link ErrorCode#LOG_REFUSED} where a log of this name is not this
   *     cluster's; {@link ErrorCode#LOG_UNAVAILABLE} where trying again may help
   */
  public LogIdentity provision(Cluster cluster) throws InterruptedException {
    try (Topics kafka = topics(cluster)) {
      LogTopics topics = new LogTopics(kafka, cluster);
      LogStart start = new LogStart(cluster, clock);
      // Before anything is changed; and again after, as anyone may have written meanwhile.
      Optional<TopicDescription> leftOver = checkPresent(topics, start);
      if (leftOver.isPresent()) {
        topics.delete(leftOver.get());
      }
      TopicDescription log = topics.ensureLog();
      Map<TopicPartition, OffsetRange> ranges = check(topics.awaitOffsets(log), start);
      topics.ensureDeadLetter();
      try (Producer<byte[], byte[]> producer = producer(Map.of())) {
        start.beginEmpty(ranges, producer);
      }
      return LogIdentity.newBuilder()
          .setTopic(LogTopics.wal(cluster))
          .setDeadLetterTopic(LogTopics.deadLetter(cluster))
          .setKafkaClusterId(
              Topics.get(kafka.admin().describeCluster().clusterId(), "read the cluster id"))
          .setTopicId(log.topicId().toString())
          .build();
    } catch (ExecutionException | KafkaException e) {
      throw failed(e);
    }
  }

  /**
   * Looks whether a log of this name could become the cluster's, or be created for it, and changes
   * nothing. Takes up to a minute or so.
   *
   * @param limitReplicas whether the log may have fewer copies than wanted where Kafka has fewer
   *     brokers
   * @return how many copies the log shall have
   * @throws ByssusException {@link ErrorCode#LOG_REFUSED} where one is there that is not this
   *     cluster's; {@link ErrorCode#INVALID_REQUEST} where there are fewer brokers than copies;
   *     {@link ErrorCode#LOG_UNAVAILABLE} where it could not be looked at, or Kafka would not
   *     create it
   */
  public int examine(Cluster wanted, boolean limitReplicas) throws InterruptedException {
    try (Topics kafka = topics(wanted)) {
      int brokers = kafka.brokers().size();
      int copies = wanted.getLogReplicationFactor();
      if (copies > brokers) {
        if (!limitReplicas) {
          throw ByssusException.invalid(
              "log_replication_factor",
              "must be at most " + brokers + ", the number of Kafka brokers, got " + copies);
        }
        copies = brokers;
      }
      Cluster cluster = wanted.toBuilder().setLogReplicationFactor(copies).build();
      LogTopics topics = new LogTopics(kafka, cluster);
      if (topics.find().isPresent()) {
        checkPresent(topics, new LogStart(cluster, clock));
      } else {
        topics.checkCreatable();
      }
      return copies;
    } catch (KafkaException e) {
      throw failed(e);
    }
  }

  /**
   * Sets back what was changed of the log's settings and would lose data.
   *
   * @param cluster one whose log is ready
   * @return what was changed
   * @throws ByssusException {@link ErrorCode#LOG_UNAVAILABLE} where Kafka does not say how it is
   */
  List<LogSettings.Changed> restoreSettings(Cluster cluster) throws InterruptedException {
    try (Topics kafka = topics(cluster)) {
      return new LogTopics(kafka, cluster).restoreSettings();
    } catch (KafkaException e) {
      throw failed(e);
    }
  }

  /** The cluster's topics, on a new admin client. */
  public Topics topics(Cluster cluster) {
    return topics(cluster, CALL_LIMIT);
  }

  /** The cluster's topics, on a new admin client whose calls fail after {@code timeout}. */
  Topics topics(Cluster cluster, Duration timeout) {
    Map<String, Object> settings = settings(timeout);
    settings.put(AdminClientConfig.RETRIES_CONFIG, Integer.MAX_VALUE);
    return new Topics(clients.admin(CLIENT_ID, settings), cluster.getName());
  }

  /**
   * Looks at the topic that has the log's name, if there is one.
   *
   * @return the topic, where it does not fit and can go: it was made for other settings of this
   *     very cluster, and holds nothing
   * @throws ByssusException {@link ErrorCode#LOG_REFUSED} where it is not this cluster's, or does
   *     not fit and holds something
   */
  private Optional<TopicDescription> checkPresent(LogTopics topics, LogStart start) {
    Optional<TopicDescription> present = topics.find();
    if (present.isEmpty()) {
      return Optional.empty();
    }
    Map<TopicPartition, OffsetRange> ranges = topics.awaitOffsets(present.get());
    if (topics.fits(present.get())) {
      check(ranges, start);
      return Optional.empty();
    }
    try (TopicReader reader = reader()) {
      if (!start.isAllThereIs(ranges, reader)) {
        throw topics.misfit(present.get());
      }
    }
    return present;
  }

  private Map<TopicPartition, OffsetRange> check(
      Map<TopicPartition, OffsetRange> ranges, LogStart start) {
    try (TopicReader reader = reader()) {
      start.checkWritten(ranges, reader);
    }
    return ranges;
  }

  private ByssusException failed(Exception failure) throws InterruptedException {
    if (failure instanceof org.apache.kafka.common.errors.InterruptException) {
      Thread.interrupted();
      throw (InterruptedException) new InterruptedException("stopped").initCause(failure);
    }
    boolean wrapped =
        (failure instanceof ExecutionException || failure.getClass() == KafkaException.class)
            && failure.getCause() != null;
    Throwable cause = wrapped ? failure.getCause() : failure;
    return new ByssusException(
        ErrorCode.LOG_UNAVAILABLE,
        "Kafka at "
            + bootstrap()
            + " is unreachable, or failed to create the log: "
            + cause.getClass().getSimpleName()
            + ": "
            + cause.getMessage(),
        cause);
  }

  /** The control plane passes on every property of its operator, not only connection settings. */
  private Map<String, Object> settings(Duration timeout) {
    Map<String, Object> settings = new HashMap<>(properties);
    settings.remove(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
    settings.put(CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG, (int) timeout.toMillis());
    settings.put(
        CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG,
        (int) Math.min(timeout.toMillis(), REQUEST_LIMIT.toMillis()));
    return settings;
  }

  /** A new consumer without a group, with some settings replaced. */
  public Consumer<byte[], byte[]> consumer(Map<String, Object> replaced) {
    Map<String, Object> settings = consumerSettings();
    settings.putAll(replaced);
    return clients.consumer(CLIENT_ID, settings);
  }

  private TopicReader reader() {
    return new TopicReader(clients, CLIENT_ID, READ_TIMEOUT, consumerSettings());
  }

  private Map<String, Object> consumerSettings() {
    Map<String, Object> settings = settings(CALL_LIMIT);
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_uncommitted");
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    settings.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 1_000);
    return settings;
  }

  /** A new producer, with some settings replaced. */
  public Producer<byte[], byte[]> producer(Map<String, Object> replaced) {
    Map<String, Object> settings = settings(CALL_LIMIT);
    settings.remove(CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG);
    settings.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
    settings.put(ProducerConfig.ACKS_CONFIG, "all");
    settings.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, CALL_LIMIT.toMillis());
    settings.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, (int) CALL_LIMIT.toMillis());
    settings.putAll(replaced);
    return clients.producer(CLIENT_ID, settings);
  }
}
