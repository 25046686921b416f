package io.byssus.engine.streams;

import com.google.common.reflect.Reflection;
import io.byssus.engine.OffsetBackup;
import io.byssus.runtime.kafka.KafkaClients;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.NoOffsetForPartitionException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.KafkaClientSupplier;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.Topology;

/**
 * Supplies Kafka Streams with clients that keep an {@link OffsetBackup} of its group. Streams has
 * no hook for commits or assignments, so some methods of its clients are intercepted. The topology
 * is not affected.
 */
public final class BackupClients implements KafkaClientSupplier {
  private static final String POLL_INTERVAL = ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG;

  /** A thread with buffered records polls after half of this. See decision 0078. */
  private static final int THREAD_POLL_INTERVAL_MILLIS = 2_000;

  private final KafkaClients kafka;
  private final OffsetBackup backup;
  private final RecordGate gate;
  private final AssignmentCheck check;
  private volatile Runnable polled = () -> {};
  private volatile BooleanSupplier skipsPoll = () -> false;

  /** Examines the copies of the offsets from which newly assigned partitions continue. */
  public interface AssignmentCheck {
    /** Called on the consumer's thread, before a record is read. A failure replaces the thread. */
    void assigned(
        Consumer<?, ?> consumer,
        Collection<TopicPartition> added,
        Map<TopicPartition, OffsetBackup.Saved> saved);
  }

  /** Clients whose offsets are copied to {@code backup}, and whose records pass {@code gate}. */
  public BackupClients(KafkaClients kafka, OffsetBackup backup, RecordGate gate) {
    this(kafka, backup, gate, (consumer, added, saved) -> {});
  }

  /** Clients that also run a check for each assignment. */
  public BackupClients(
      KafkaClients kafka, OffsetBackup backup, RecordGate gate, AssignmentCheck check) {
    this.check = check;
    this.gate = gate;
    this.kafka = kafka;
    this.backup = backup;
  }

  /** Runs an action on the consumer's thread after each poll. */
  public BackupClients afterEachPoll(Runnable action) {
    polled = action;
    return this;
  }

  /**
   * Asks the consumer's thread before each poll whether to omit it. If a thread waits for something
   * after each poll, its next poll could otherwise be due after a single record.
   */
  public BackupClients skipPollIf(BooleanSupplier condition) {
    skipsPoll = condition;
    return this;
  }

  /** Creates an application that uses these clients. */
  public KafkaStreams newStreams(Topology topology, Properties settings) {
    settings.put(POLL_INTERVAL, THREAD_POLL_INTERVAL_MILLIS);
    return new KafkaStreams(topology, settings, this);
  }

  @Override
  @SuppressWarnings("unchecked") // The types are those of the intercepted method.
  public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
    Producer<byte[], byte[]> producer = kafka.producer(clientId(config), config);
    var commits = new RepeatedCommits();
    return Reflection.newProxy(
        Producer.class,
        (proxy, method, args) -> {
          switch (method.getName()) {
            case "beginTransaction" -> commits.begin();
            case "send" -> commits.recordSent();
            case "sendOffsetsToTransaction" -> {
              var offsets = (Map<TopicPartition, OffsetAndMetadata>) args[0];
              var group = (ConsumerGroupMetadata) args[1];
              if (commits.add(offsets, group)) {
                backup.sendOffsets(producer, offsets, group);
              }
              return null;
            }
            case "commitTransaction" -> {
              producer.commitTransaction();
              commits.commit();
              return null;
            }
            default -> {}
          }
          return invoke(producer, method, args);
        });
  }

  @Override
  @SuppressWarnings("unchecked") // The proxy forwards to a consumer of these types.
  public Consumer<byte[], byte[]> getConsumer(Map<String, Object> config) {
    // The group must not expel a thread after the interval that only makes it poll.
    Map<String, Object> settings = new HashMap<>(config);
    settings.remove(POLL_INTERVAL);
    Consumer<byte[], byte[]> consumer = kafka.consumer(clientId(config), settings);
    var timeout = new PollTimeout();
    var commits = new CommitInterval(gate.batched());
    var gated = new GatedConsumer(consumer, gate);
    Optional<StreamThreads> threads =
        Optional.ofNullable((StreamThreads) config.get(StreamThreads.SETTING));
    return Reflection.newProxy(
        Consumer.class,
        (proxy, method, args) -> {
          if (method.getName().equals("poll")) {
            if (skipsPoll.getAsBoolean()) {
              return ConsumerRecords.empty();
            }
            ConsumerRecords<byte[], byte[]> records =
                poll(consumer, gated, timeout.of((Duration) args[0], System.nanoTime()));
            if (!records.isEmpty()) {
              timeout.received(System.nanoTime());
            }
            int backlogs = commits.adjust(consumer, records);
            threads.ifPresent(all -> all.report(consumer, backlogs));
            polled.run();
            return records;
          }
          if (method.getName().equals("position") && args.length == 1) {
            var partition = (TopicPartition) args[0];
            return gated.position(partition).orElseGet(() -> position(consumer, partition));
          }
          if (method.getName().startsWith("seek") || method.getName().equals("unsubscribe")) {
            gated.rewind();
          }
          if (method.getName().equals("close")) {
            threads.ifPresent(all -> all.report(consumer, 0));
          }
          if (method.getName().equals("subscribe")) {
            args[1] = restoringFirst(consumer, gated, (ConsumerRebalanceListener) args[1]);
          }
          return invoke(consumer, method, args);
        });
  }

  /**
   * If a source of the topology has an offset reset policy, Streams resets offsets itself, and the
   * consumer throws instead of silently skipping deleted records.
   */
  private ConsumerRecords<byte[], byte[]> poll(
      Consumer<byte[], byte[]> consumer, GatedConsumer gated, Duration timeout) {
    try {
      return gated.poll(timeout);
    } catch (LogTruncationException e) {
      // Streams would start again at the beginning.
      if (e.divergentOffsets().isEmpty()) {
        throw e;
      }
      Map<TopicPartition, OffsetAndMetadata> divergent = new HashMap<>(e.divergentOffsets());
      divergent
          .entrySet()
          .removeIf(
              at -> gated.position(at.getKey()).orElse(Long.MAX_VALUE) < at.getValue().offset());
      gated.rewind();
      divergent.forEach(consumer::seek);
      return ConsumerRecords.empty();
    } catch (OffsetOutOfRangeException e) {
      String group = consumer.groupMetadata().groupId();
      Map<TopicPartition, Long> positions = e.offsetOutOfRangePartitions();
      consumer
          .beginningOffsets(positions.keySet())
          .forEach((at, earliest) -> backup.checkRetained(group, at, positions.get(at), earliest));
      throw e;
    }
  }

  /**
   * Streams resets partitions without an offset only after a poll. If it commits between their
   * assignment and that poll, the exception would end its thread and cause another rebalance.
   */
  private static long position(Consumer<byte[], byte[]> consumer, TopicPartition partition) {
    try {
      return consumer.position(partition);
    } catch (NoOffsetForPartitionException e) {
      consumer.seekToBeginning(e.partitions());
      return consumer.position(partition);
    }
  }

  /** If the restore fails, the poll throws and Streams replaces the thread and its consumer. */
  private ConsumerRebalanceListener restoringFirst(
      Consumer<?, ?> consumer, GatedConsumer gated, ConsumerRebalanceListener streams) {
    return new ConsumerRebalanceListener() {
      @Override
      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        gated.rewind();
        backup.restore(consumer, partitions, saved -> check.assigned(consumer, partitions, saved));
        streams.onPartitionsAssigned(partitions);
      }

      @Override
      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        gated.rewind();
        streams.onPartitionsRevoked(partitions);
      }

      @Override
      public void onPartitionsLost(Collection<TopicPartition> partitions) {
        gated.rewind();
        streams.onPartitionsLost(partitions);
      }
    };
  }

  @Override
  public Consumer<byte[], byte[]> getRestoreConsumer(Map<String, Object> config) {
    return kafka.consumer(clientId(config), config);
  }

  @Override
  public Consumer<byte[], byte[]> getGlobalConsumer(Map<String, Object> config) {
    return getRestoreConsumer(config);
  }

  @Override
  public Admin getAdmin(Map<String, Object> config) {
    return kafka.admin(clientId(config), config);
  }

  private static String clientId(Map<String, Object> config) {
    return (String) config.get("client.id");
  }

  private static Object invoke(Object client, Method method, Object[] args) throws Throwable {
    try {
      return method.invoke(client, args);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
