package io.byssus.signals.epochs;

import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.cuts.CutInput;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The topics of a gated generation.
 *
 * @param application the group of its topology, and the prefix of its topics
 * @param repartition the topic between the topology's two stages
 * @param tables the topics of its results
 * @param marked the one of these that other definitions read
 * @param segment whether it is a segment, and not an aggregate
 * @param partitions of the repartition topic, the draft and the results
 */
public record EpochPlan(
    String application,
    List<CutInput> inputs,
    String repartition,
    List<String> tables,
    String marked,
    boolean segment,
    int partitions) {
  public EpochPlan {
    inputs = List.copyOf(inputs);
    tables = List.copyOf(tables);
  }

  /**
   * The owner's group. Its offset in a partition of the input follows the published records, and
   * the metadata of that offset is the limit of the current epoch.
   */
  public static String group(String application) {
    return application + ".epochs";
  }

  /** Returns the draft of a result. Every record in the marked table must precede a mark. */
  public ProducerRecord<byte[], byte[]> toDraft(ProducerRecord<byte[], byte[]> result) {
    var draft =
        new ProducerRecord<>(
            Draft.topic(application), result.partition(), result.key(), result.value());
    Draft.address(draft.headers(), tables.indexOf(result.topic()));
    return draft;
  }

  /**
   * Whether all results of an epoch get its latest timestamp. A segment that reads them would
   * otherwise record a gap between two rows that one commit has changed. The erasure of a user's
   * results depends on their own timestamps.
   */
  boolean sharesTime() {
    return !segment;
  }

  /** Whether the second stage can write results after it has committed its offsets. */
  boolean defersResults() {
    return segment;
  }

  ChangeTopics topics() {
    return new ChangeTopics(application + ".");
  }

  List<String> inputTopics() {
    return inputs.stream()
        .flatMap(input -> input.tables().keySet().stream().map(input.topics()::topic))
        .toList();
  }

  List<TopicPartition> draft() {
    return Topics.partitions(Draft.topic(application), partitions);
  }
}
