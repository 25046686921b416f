package io.byssus.runtime.kafka;

import io.byssus.runtime.secrets.Secrets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.errors.InvalidSessionTimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;

/**
 * Creates every Kafka client. The caller closes it. No method waits for Kafka.
 *
 * <p><b>Metadata.</b> A broker that is cut off from its controllers keeps reporting itself as the
 * leader of its partitions, and a client finds the new leader only with metadata from another
 * broker. Kafka refreshes metadata every five minutes by default; these clients do so every five
 * seconds, for about 50 bytes per partition. Producers and consumers never return to metadata with
 * an older leader epoch. The admin client does not check epochs: see {@code LogIdentityCheck}.
 *
 * <p><b>Lost brokers.</b> If no known broker returns metadata, clients start again from the
 * bootstrap addresses (KIP-899, KIP-1102). Connection attempts are short, because a client tries no
 * other host while it waits for one that has vanished. A host that loses power closes no
 * connection, so clients notice its loss only when a request times out. That timeout causes a
 * retry, not a failure; see {@code ops/decisions/0067-failure-timeout.md}.
 *
 * @param bootstrapServers {@code host:port,…}
 * @param properties the operator's connection settings ({@code security.…}, {@code ssl.…}, {@code
 *     sasl.…}, {@code socket.…}, {@code client.…}); nothing that the log's safety depends on
 * @param failureTimeout how long a broker or a member of a group may be silent before it counts as
 *     lost
 */
public record KafkaClients(
    String bootstrapServers, Map<String, String> properties, Duration failureTimeout) {
  /** The default and the minimum: by default, brokers refuse shorter sessions of group members. */
  public static final Duration MIN_FAILURE_TIMEOUT = Duration.ofSeconds(6);

  /** Longer requests would not fit into the delivery timeouts of producers. */
  public static final Duration MAX_FAILURE_TIMEOUT = Duration.ofSeconds(30);

  /** The maximum age of a client's metadata while brokers respond. */
  public static final int METADATA_AGE_MILLIS = 5_000;

  /** Makes a client for which users' calls wait find a new partition leader within a second. */
  public static final Map<String, Object> FAST_FAILOVER = Map.of("metadata.max.age.ms", 1_000);

  private static final List<String> ALLOWED =
      List.of(
          "security.",
          "ssl.",
          "sasl.",
          "socket.",
          "client.rack",
          "client.dns.lookup",
          "connections.max.idle.ms");

  /** Checks the properties. */
  public KafkaClients {
    properties = Map.copyOf(properties);
    for (String name : properties.keySet()) {
      if (ALLOWED.stream().noneMatch(name::startsWith)) {
        throw new IllegalArgumentException(
            "kafka.properties: "
                + name
                + " is not an allowed property; the allowed properties are "
                + ALLOWED);
      }
    }
    Secrets.registerKafka(properties);
  }

  /** Kafka with the default failure timeout. */
  public KafkaClients(String bootstrapServers, Map<String, String> properties) {
    this(bootstrapServers, properties, MIN_FAILURE_TIMEOUT);
  }

  /** Kafka at an address, without connection settings. */
  public KafkaClients(String bootstrapServers) {
    this(bootstrapServers, Map.of());
  }

  /**
   * The settings for a client that a library creates (Streams, Connect, Debezium): the common ones,
   * overridden by the operator's, overridden by {@code ours}. The map is mutable.
   */
  public Map<String, Object> with(Map<String, ?> ours) {
    Map<String, Object> all = new HashMap<>();
    all.put("metadata.max.age.ms", METADATA_AGE_MILLIS);
    all.put("metadata.recovery.strategy", "rebootstrap");
    // A client whose only connection led to the lost broker may get no metadata before this.
    all.put("metadata.recovery.rebootstrap.trigger.ms", failureMillis());
    all.put("request.timeout.ms", failureMillis());
    // A response must arrive whole within that timeout, and a retry asks for the same size.
    all.put("fetch.max.bytes", 4 << 20);
    // Doubles with each failed attempt, so a slow handshake succeeds later.
    all.put("socket.connection.setup.timeout.ms", failureMillis() / 12);
    all.put("socket.connection.setup.timeout.max.ms", failureMillis());
    all.put("reconnect.backoff.ms", 50);
    all.put("reconnect.backoff.max.ms", 1_000);
    all.put("enable.metrics.push", false);
    all.putAll(properties);
    all.put("bootstrap.servers", bootstrapServers);
    all.putAll(ours);
    return all;
  }

  /** The request timeout of producers, which leaves time for a retry within a transaction. */
  public int produceTimeoutMillis() {
    return failureMillis() / 2;
  }

  /**
   * The request timeout of an admin client that is used during rebalances. The client may notice
   * the timeout only after twice this time, which must be less than a session.
   */
  public int rebalanceRequestTimeoutMillis() {
    return failureMillis() / 3;
  }

  /** The settings of a member of a group, which decide how soon others take over its work. */
  public Map<String, Object> memberSettings() {
    return Map.of(
        "session.timeout.ms", failureMillis(), "heartbeat.interval.ms", failureMillis() / 4);
  }

  /** The timeout of a transaction, which blocks readers if its producer is lost. */
  public int transactionTimeoutMillis() {
    return failureMillis() * 4 / 3;
  }

  /** An admin client with Kafka's timeout of one minute per call. */
  public Admin admin(String clientId) {
    return admin(clientId, Map.of());
  }

  /** An admin client whose calls fail after {@code timeout}. */
  public Admin admin(String clientId, Duration timeout) {
    int millis = Math.toIntExact(timeout.toMillis());
    return admin(
        clientId,
        Map.of(
            "request.timeout.ms",
            Math.min(millis / 2, failureMillis()),
            "default.api.timeout.ms",
            millis));
  }

  /** An admin client with additional settings. */
  public Admin admin(String clientId, Map<String, ?> settings) {
    // No JMX: most admin clients are short-lived and share an id, so their beans replace each
    // other.
    return Admin.create(merged(clientId, Map.of("metric.reporters", ""), settings));
  }

  /**
   * The topics of a cluster, on the process's shared admin client, with a timeout of one minute per
   * call.
   */
  public Topics topics(String clusterName) {
    return topics(clusterName, Duration.ofMinutes(1));
  }

  /** Like {@link #topics(String)}. Callers with the same {@code timeout} share a client. */
  public Topics topics(String clusterName, Duration timeout) {
    return new Topics(SharedAdmin.open(this, timeout), clusterName);
  }

  /** An idempotent producer with {@code acks=all}, unless {@code settings} override that. */
  public KafkaProducer<byte[], byte[]> producer(String clientId, Map<String, ?> settings) {
    return producer(clientId, settings, new ByteArraySerializer());
  }

  /** A {@link #producer(String, Map) producer} with its own serializer for values. */
  public KafkaProducer<byte[], byte[]> producer(
      String clientId, Map<String, ?> settings, Serializer<byte[]> values) {
    Map<String, Object> defaults =
        Map.of("acks", "all", "request.timeout.ms", produceTimeoutMillis());
    var all = merged(clientId, defaults, settings);
    return all.containsKey("transactional.id")
        ? new TransactionalProducer(all, values)
        : new FailFastProducer(all, values);
  }

  /** A {@link #producer(String, Map) producer} that blocks and retries for {@code timeout} each. */
  public KafkaProducer<byte[], byte[]> producer(
      String clientId, Duration timeout, Map<String, ?> settings) {
    int millis = Math.toIntExact(timeout.toMillis());
    Map<String, Object> all = new HashMap<>(settings);
    all.putIfAbsent("max.block.ms", millis);
    all.putIfAbsent("request.timeout.ms", Math.min(millis / 2, produceTimeoutMillis()));
    all.putIfAbsent("delivery.timeout.ms", millis);
    return producer(clientId, all);
  }

  /**
   * A transactional {@link #producer(String, Map) producer}. Its transactional id is {@code name}
   * with a random suffix, so only the offsets of a consumer group can fence its transactions.
   */
  public TransactionalProducer transactionalProducer(String name, Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("transactional.id", name + "." + UUID.randomUUID());
    all.put("transaction.timeout.ms", transactionTimeoutMillis());
    return (TransactionalProducer) producer(name, all);
  }

  /**
   * A consumer. Unless {@code settings} override it, the consumer reads only committed
   * transactions, starts at the earliest offset, does not commit offsets by itself and does not let
   * brokers create topics.
   */
  public KafkaConsumer<byte[], byte[]> consumer(String clientId, Map<String, ?> settings) {
    return consumer(clientId, settings, new ByteArrayDeserializer());
  }

  /** A {@link #consumer(String, Map) consumer} with its own deserializer for values. */
  public KafkaConsumer<byte[], byte[]> consumer(
      String clientId, Map<String, ?> settings, Deserializer<byte[]> values) {
    Map<String, Object> defaults =
        Map.of(
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            false,
            "allow.auto.create.topics",
            false);
    return new KafkaConsumer<>(
        merged(clientId, defaults, settings), new ByteArrayDeserializer(), values) {
      @Override
      public ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
        try {
          return super.poll(timeout);
        } catch (InvalidSessionTimeoutException e) {
          throw sessionTimeoutRejected();
        }
      }
    };
  }

  /** Replaces Kafka's error, which does not name the setting that the operator must change. */
  public static InvalidSessionTimeoutException sessionTimeoutRejected() {
    return new InvalidSessionTimeoutException(
        "the Kafka brokers reject the replayer's session timeout; set kafka.failure-timeout on"
            + " every replayer to a value between the brokers' group.min.session.timeout.ms and"
            + " group.max.session.timeout.ms, and at most "
            + MAX_FAILURE_TIMEOUT.toSeconds()
            + "s");
  }

  /** Omits the values of the properties, which can be passwords. */
  @Override
  public String toString() {
    return "KafkaClients[bootstrapServers=%s, properties=%s]"
        .formatted(bootstrapServers, new TreeSet<>(properties.keySet()));
  }

  private int failureMillis() {
    return Math.toIntExact(failureTimeout.toMillis());
  }

  private Map<String, Object> merged(
      String clientId, Map<String, Object> defaults, Map<String, ?> settings) {
    Map<String, Object> all = with(defaults);
    all.putAll(settings);
    all.put("client.id", clientId);
    return all;
  }
}
