package io.byssus.wal;

import io.byssus.runtime.kafka.KafkaClients;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A producer for one Kafka cluster and no other: when it meets another it ends itself, on its own
 * thread, before it has written anything there. What it had in hand then fails, unanswered. See
 * {@link ClusterIdGuard}.
 */
final class GuardedProducer {
  private final KafkaProducer<byte[], byte[]> producer;
  private final BatchCompression compression;
  private final Consumer<String> foreign;
  private volatile boolean usable = true;

  /** How many records were acknowledged; written by the producer's thread alone. */
  private volatile long acknowledged;

  private volatile boolean stuck;

  /** Null while the producer, whose thread runs already, is being made. */
  private volatile KafkaProducer<byte[], byte[]> made;

  /**
   * A producer that connects when it is first used.
   *
   * @param clusterId the cluster
   * @param foreign is told of another one, on the producer's thread; must not block
   */
  GuardedProducer(
      KafkaClients kafka,
      Map<String, Object> settings,
      String clusterId,
      Consumer<String> foreign) {
    this.foreign = foreign;
    this.producer =
        kafka.producer("byssus-wal", settings, new ClusterIdGuard(clusterId, this::metForeign));
    this.made = producer;
    this.compression = new BatchCompression(producer);
    if (!usable) {
      producer.close(Duration.ZERO);
    }
  }

  private void metForeign(String clusterId) {
    // First, so that nothing more is handed over.
    foreign.accept(clusterId);
    usable = false;
    KafkaProducer<byte[], byte[]> ending = made;
    if (ending != null) {
      ending.close(Duration.ZERO);
    }
  }

  /**
   * Whether it can still do its work: it has met no other cluster, and no record has expired while
   * nothing else was acknowledged either.
   */
  boolean usable() {
    return usable && !stuck;
  }

  /** How many records were acknowledged so far. */
  long acknowledged() {
    return acknowledged;
  }

  /** A record was acknowledged; called on the producer's thread. */
  void recordAcknowledged() {
    acknowledged++;
  }

  /**
   * A record was given up because time was over. After a failed login an idempotent producer waits
   * for its id for ever, and lets every record expire (KAFKA-20237).
   *
   * @param acknowledgedBefore {@link #acknowledged} from when the record was sent
   */
  void recordExpired(long acknowledgedBefore) {
    stuck |= acknowledged == acknowledgedBefore;
  }

  /** As {@link KafkaProducer#send}, for a record whose batch will have about {@code batchBytes}. */
  void send(ProducerRecord<byte[], byte[]> record, long batchBytes, Callback callback) {
    compression.expect(batchBytes);
    producer.send(record, callback);
  }

  /** Waits so long for what is in flight, and ends. */
  void close(Duration limit) {
    producer.close(limit);
  }
}
