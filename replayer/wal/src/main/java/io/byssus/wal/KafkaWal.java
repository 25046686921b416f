package io.byssus.wal;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import io.byssus.proto.admin.v1.ShardProblem;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.runtime.kafka.KafkaClients;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * The log in Kafka: one partition per shard, an idempotent producer with {@code acks=all}.
 *
 * <p>Kafka's producer reports a record's fate through one callback, whether the record was never
 * queued, was lost on the way or timed out although a broker may still write it. What the callback
 * gets from within {@code send} comes before the record is queued: no metadata or no room in time,
 * a failed login, a missing right, an invalid topic, a record that is too large. It is {@code
 * LOG_UNAVAILABLE}. The exceptions are two that a transactional producer's state leads to, after
 * the record was queued. They, what {@code send} itself throws, and all that comes later are {@code
 * INDETERMINATE}: where a broker refuses a record by name, it may have taken it at an attempt
 * before whose answer was lost.
 */
public final class KafkaWal implements Wal {
  private static final int MAX_BATCH_BYTES = 128 * 1024;

  /** Kafka's own default. */
  private static final int MIN_BATCH_BYTES = 16 * 1024;

  private final String topic;
  private final ShardGate[] gates;
  private final LogProbe probe;
  private final LogTimeReader times;
  private final String clusterId;
  private final String place;
  private final ProducerHost producers;
  private final LogClock clock = new LogClock(System::currentTimeMillis, System::nanoTime);
  private volatile boolean closed;

  /**
   * Opens the log for writes. Never waits for Kafka: until it has been reached and checked,
   * appending fails.
   *
   * @param identity what the log must be
   */
  public KafkaWal(KafkaClients config, LogIdentity identity, int shardCount) {

    this.topic = identity.getTopic();
    this.clusterId = identity.getKafkaClusterId();
    this.place = "Kafka at " + config.bootstrapServers();
    this.gates = new ShardGate[shardCount];
    // One shard without a leader must not fill the buffer that all share.
    long bytesInFlight = Math.max(Limits.MAX_LOG_RECORD_BYTES, bufferBytes() / 8);
    for (int shard = 0; shard < shardCount; shard++) {
      gates[shard] = new ShardGate(shard, bytesInFlight);
    }
    Map<String, Object> producerSettings = settings(shardCount);
    this.producers =
        new ProducerHost(
            () -> new GuardedProducer(config, producerSettings, clusterId, this::metForeign));
    this.times = new LogTimeReader(config, topic, shardCount, clock);
    this.probe =
        new LogProbe(
            new LogIdentityCheck<>(
                config, "byssus-wal-probe", identity, shardCount, AclOperation.WRITE),
            gates,
            this::beforeOurs);
  }

  /** The log's time is known before the first record is sent. */
  private void beforeOurs() {
    times.readOnce();
    producers.logSeen();
  }

  private static Map<String, Object> settings(int shardCount) {
    Map<String, Object> settings = new HashMap<>(KafkaClients.FAST_FAILOVER);
    settings.put("acks", "all");
    settings.put("enable.idempotence", true);
    settings.put("linger.ms", 0);
    // While one request is under way the next records gather: batches grow with the load, and a
    // record for an idle log loses no time. Several requests in flight gain little, since a broker
    // takes one at a time from a connection, and cut the records into more and smaller batches,
    // each of which has its price in the client, the broker and every consumer.
    settings.put("max.in.flight.requests.per.connection", 1);
    settings.put("batch.size", batchBytes(shardCount));
    settings.put("buffer.memory", bufferBytes());
    settings.put("max.block.ms", 1_000);
    settings.put("max.request.size", Limits.MAX_LOG_RECORD_BYTES);
    settings.put("delivery.timeout.ms", 30_000);
    settings.put("metadata.max.idle.ms", 24 * 60 * 60 * 1000L);

    return settings;
  }

  /** An eighth of the heap, but room for a few of the largest records and no more than 64 MiB. */
  private static long bufferBytes() {
    long eighth = Runtime.getRuntime().maxMemory() / 8;
    return Math.max(3L * Limits.MAX_LOG_RECORD_BYTES, Math.min(eighth, 64L * 1024 * 1024));
  }

  /**
   * A batch takes its whole size from the buffer, however little is in it. There is room for one of
   * each shard under way and one that gathers: else senders would wait for a buffer full of batches
   * of one record each. A batch is also the most that a shard gets into one request, so that it is
   * never tiny, though the buffer may then be too small for thousands of shards that are all busy.
   */
  private static int batchBytes(int shardCount) {
    long share = bufferBytes() / (2L * shardCount);
    return (int) Math.max(MIN_BATCH_BYTES, Math.min(MAX_BATCH_BYTES, share));
  }

  private void metForeign(String otherClusterId) {
    for (ShardGate gate : gates) {
      gate.seenNotOurs(LogIdentityCheck.otherCluster(otherClusterId, clusterId));
    }
  }

  @Override
  public CompletableFuture<Long> append(int shard, LogRecord record) {
    byte[] bytes = record.toByteArray();
    ShardGate gate = gates[shard];
    ShardGate.HandOver handOver;
    try {
      if (closed) {
        throw new ByssusException(ErrorCode.LOG_UNAVAILABLE, "the process is stopping");
      }
      handOver = gate.enter(bytes.length, System.nanoTime());
    } catch (ByssusException e) {
      return CompletableFuture.failedFuture(e);
    }
    // After the gate, which opens when there is one.
    GuardedProducer producer = producers.current();
    if (producer == null) {
      gate.failed(handOver);
      return CompletableFuture.failedFuture(
          new ByssusException(ErrorCode.LOG_UNAVAILABLE, "reconnecting to the log"));
    }
    Answer answer = new Answer(gate, handOver, producer, clock);
    try {
      producer.send(new ProducerRecord<>(topic, shard, null, bytes), handOver.batchBytes, answer);
    } catch (RuntimeException e) {
      answer.onCompletion(null, e);
      producers.brokeDown(producer, e);
    }
    answer.sendReturned();
    return answer;
  }

  @Override
  public CompletableFuture<Void> firstLook() {
    return probe.firstLook();
  }

  @Override
  public List<ShardProblem> problems() {
    return probe.problems();
  }

  @Override
  public String place() {
    return place;
  }

  @Override
  public LogClock clock() {
    return clock;
  }

  @Override
  public void readTimes() {
    times.read();
  }

  /** Whether a shard takes no writes now. */
  public boolean shut(int shard) {
    return gates[shard].shut(System.nanoTime());
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    probe.close();
    producers.close();
  }

  /** Turns the producer's callback into the fate of one record. */
  private static final class Answer extends CompletableFuture<Long> implements Callback {
    private final ShardGate gate;
    private final ShardGate.HandOver handOver;
    private final GuardedProducer producer;
    private final long acknowledgedBefore;
    private final LogClock clock;
    private final Thread sender = Thread.currentThread();
    private volatile boolean sendReturned;

    Answer(ShardGate gate, ShardGate.HandOver handOver, GuardedProducer producer, LogClock clock) {
      this.gate = gate;
      this.handOver = handOver;
      this.producer = producer;
      this.acknowledgedBefore = producer.acknowledged();
      this.clock = clock;
    }

    @Override
    public void onCompletion(RecordMetadata metadata, Exception failure) {
      if (failure != null) {
        gate.failed(handOver);
        if (!sendReturned && Thread.currentThread() == sender && precedesQueue(failure)) {
          fail(ErrorCode.LOG_UNAVAILABLE, "the record could not be sent to the log: ", failure);
        } else {
          if (failure instanceof TimeoutException) {
            producer.recordExpired(acknowledgedBefore);
          }
          fail(ErrorCode.INDETERMINATE, "the log did not acknowledge the record: ", failure);
        }
        return;
      }
      producer.recordAcknowledged();
      if (!metadata.hasOffset()) {
        // Kafka found a duplicate of its own retry and no longer knows where the first copy stands.
        gate.failed(handOver);
        fail(ErrorCode.INDETERMINATE, "the log accepted the record but returned no offset", null);
      } else if (gate.acknowledged(handOver, metadata.offset())) {
        clock.answered(metadata.timestamp());
        complete(metadata.offset());
      } else {
        fail(ErrorCode.INDETERMINATE, "the log lost records that it had acknowledged", null);
      }
    }

    private static boolean precedesQueue(Exception failure) {
      return failure instanceof ApiException
          && !(failure instanceof ProducerFencedException)
          && !(failure instanceof InvalidProducerEpochException);
    }

    void sendReturned() {
      sendReturned = true;
    }

    private void fail(ErrorCode code, String message, Exception cause) {
      completeExceptionally(
          cause == null
              ? new ByssusException(code, message)
              : new ByssusException(code, message + cause.getMessage(), cause));
    }
  }
}
