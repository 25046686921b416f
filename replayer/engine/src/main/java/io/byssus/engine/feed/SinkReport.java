package io.byssus.engine.feed;

import io.byssus.clustermap.health.PartStates;
import io.byssus.engine.tracking.MissedDeletions;
import io.byssus.keys.TableName;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * How a sink goes.
 *
 * @param parts what this process carries
 * @param complete the tables of which the target has every row, from any process
 * @param ready whether those are all tables that there are
 * @param assigned the partitions that this process reads
 */
public record SinkReport(
    List<PartStatus> parts, Set<TableName> complete, boolean ready, Set<TopicPartition> assigned) {
  static final SinkReport NOTHING_YET = new SinkReport(List.of(), Set.of(), false, Set.of());

  public SinkReport {
    parts = List.copyOf(parts);
    complete = Set.copyOf(complete);
    assigned = Set.copyOf(assigned);
  }

  /** This report after the consumer has failed. Complete tables stay complete. */
  SinkReport failed(Throwable failure) {
    PartStatus sink =
        PartStates.failing("sink", Role.AUXILIARY, Reason.TASK_FAILED, failure.toString()).build();
    return new SinkReport(List.of(sink), complete, ready, Set.of());
  }

  /**
   * What a process carries, a part for each table.
   *
   * @param unrepaired see {@link MissedDeletions#isUnrepaired}
   */
  static List<PartStatus> parts(
      Map<TopicPartition, SinkPartition> partitions,
      Consumer<?, ?> consumer,
      Predicate<TopicPartition> unrepaired) {
    // A failing or held partition is not fetched, so its end must be queried.
    consumer.endOffsets(
        partitions.keySet().stream()
            .filter(p -> !partitions.get(p).error().isEmpty() || partitions.get(p).isFetched())
            .toList(),
        SinkFeed.KAFKA_TIMEOUT);
    Map<String, PartStatus.Builder> parts = new TreeMap<>();
    partitions.forEach(
        (source, partition) -> {
          PartStatus.Builder part =
              parts.computeIfAbsent(
                  partition.table().table().toString(),
                  table -> PartStates.running(table, Role.TABLE));
          part.setRecords(part.getRecords() + partition.records());
          long lag = consumer.currentLag(source).orElse(0) + partition.stuckRecords();
          part.setLagRecords(part.getLagRecords() + lag);
          if (!partition.error().isEmpty()) {
            part.setRunning(false).setReason(Reason.TARGET_FAILING).setError(partition.error());
          }
          if (unrepaired.test(source) && part.getWarningsCount() == 0) {
            part.addWarnings(MissedDeletions.WARNING);
          }
          if (!partition.isComplete()) {
            part.setProgress("first load");
          }
        });
    return parts.values().stream().map(PartStatus.Builder::build).toList();
  }
}
