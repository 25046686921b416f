package io.byssus.tables.flow;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.PartDescription;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.keys.TableName;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.ControlRecords;
import io.byssus.tables.Probe;
import io.byssus.tables.SnapshotRequest;
import io.byssus.tables.SnapshotRequests;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Waits at a {@link SourceBarrier} before a generation of a change source is left or taken over,
 * and reports that generation's progress meanwhile. For one thread.
 */
public final class SourceCatchUp implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(50);
  private static final String CLIENT_ID = "byssus-source-wait";

  private final KafkaClients kafka;
  private final ChangeTopics names;
  private final Set<TableName> tables;
  private final boolean hasCommits;
  private final Supplier<Optional<GenerationDescription>> description;
  private final Topics topics;
  private final String watermark = UUID.randomUUID().toString();
  private final Set<TopicPartition> unmarked = new HashSet<>();
  private Producer<byte[], byte[]> producer;
  private SourceBarrier probes;
  private Consumer<byte[], byte[]> watermarks;
  private boolean responded;
  private long captured;

  /**
   * Creates a wait that also reports the source's progress. Does not connect yet.
   *
   * @param tables also waits for the snapshots that these tables need
   */
  public SourceCatchUp(TableGeneration source, Set<TableName> tables, ReplayerContext context) {
    this(
        context.kafka(),
        TableInput.topics(context.clusterName(), source.definition(), source.number()),
        tables,
        ((ChangeSourceSpec) source.spec()).origin().hasCommits(),
        () -> describe(source, context));
  }

  /** Creates a wait for no snapshot. */
  public SourceCatchUp(KafkaClients kafka, ChangeTopics names) {
    this(kafka, names, Set.of(), true, Optional::empty);
  }

  private SourceCatchUp(
      KafkaClients kafka,
      ChangeTopics names,
      Set<TableName> tables,
      boolean hasCommits,
      Supplier<Optional<GenerationDescription>> description) {
    this.kafka = kafka;
    this.names = names;
    this.tables = Set.copyOf(tables);
    this.hasCommits = hasCommits;
    this.description = description;
    this.topics = kafka.topics(names.cluster());
  }

  /** Returns whether the wait is over. Blocks only briefly. */
  public boolean step() {
    if (!responded && probe()) {
      responded = true;
      if (!hasCommits) {
        requestWatermarks();
      }
    }
    if (!unmarked.isEmpty()) {
      byte[] value = ControlRecords.watermark(watermark);
      for (ConsumerRecord<byte[], byte[]> record : watermarks.poll(POLL)) {
        if (Arrays.equals(record.value(), value)) {
          unmarked.remove(new TopicPartition(record.topic(), record.partition()));
        }
      }
    }
    return isOver();
  }

  private boolean probe() {
    if (probes == null) {
      if (topics.describe(names.probes()).isEmpty()) {
        return false;
      }
      producer = kafka.producer(CLIENT_ID, Map.of());
      probes = new SourceBarrier(List.of(names), kafka, topics, producer);
      probes.start(
          names,
          tables.stream().collect(Collectors.toMap(t -> t, t -> ColumnUse.WHOLE_ROWS)),
          true);
    }
    if (!probes.poll(POLL).isEmpty()) {
      return true;
    }
    if (isHeldBy(Probe.BEHIND)) {
      captured =
          description.get().stream()
              .flatMap(generation -> generation.parts().stream())
              .mapToLong(PartDescription::records)
              .sum();
    }
    return false;
  }

  /** Without a single log, a probe proves only that the source runs. */
  private void requestWatermarks() {
    List<TableName> existing =
        tables.stream().filter(table -> topics.describe(names.topic(table)).isPresent()).toList();
    if (existing.isEmpty()) {
      return;
    }
    // One transaction writes a watermark to all partitions.
    existing.forEach(table -> unmarked.add(new TopicPartition(names.topic(table), 0)));
    watermarks = kafka.consumer(CLIENT_ID, Map.of());
    watermarks.assign(unmarked);
    topics.ends(unmarked).forEach(watermarks::seek);
    try {
      new SnapshotRequests(kafka)
          .add(
              names,
              existing.stream().map(t -> SnapshotRequest.ofWatermark(t, watermark)).toList());
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  /** The result of the last {@link #step}. */
  public boolean isOver() {
    return responded && unmarked.isEmpty();
  }

  /** Whether the last {@link #step} found no topics, as of a deleted generation. */
  public boolean isAbsent() {
    return probes == null;
  }

  /** Whether the source has not responded, or has reported that it cannot continue. */
  public boolean isStopped() {
    return !responded && !isHeldBy(Probe.BEHIND) && !isHeldBy(Probe.REREADING);
  }

  private boolean isHeldBy(String reason) {
    return probes != null && probes.heldBy(names).filter(why -> why.contains(reason)).isPresent();
  }

  /** Increases while the source catches up with its database's log. */
  public long captured() {
    return captured;
  }

  /** The source's topics have all changes that were committed before this time. */
  public long completeUntilMs() {
    List<TopicPartition> partitions =
        topics.names().stream()
            .filter(topic -> names.table(topic).isPresent())
            .flatMap(topic -> topics.partitions(topic).stream())
            .toList();
    return new TableTails(topics, kafka)
        .lastCommitMs(partitions)
        .or(() -> description.get().map(generation -> generation.applied().toEpochMilli()))
        .orElse(0L);
  }

  private static Optional<GenerationDescription> describe(
      TableGeneration source, ReplayerContext context) {
    return context
        .client()
        .definitions()
        .get(source.definition().kind(), source.definition().name())
        .generations()
        .stream()
        .filter(generation -> generation.number() == source.number())
        .findFirst();
  }

  @Override
  public void close() {
    topics.close();
    if (probes != null) {
      probes.close();
    }
    if (producer != null) {
      producer.close(Duration.ZERO);
    }
    if (watermarks != null) {
      watermarks.close(CloseOptions.timeout(Duration.ZERO));
    }
  }
}
