package io.byssus.engine.tracking;

import io.byssus.runtime.kafka.TopicSpec;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.tables.flow.DueTimes;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Describes a Kafka Streams application that tracks one table.
 *
 * @param application its id and consumer group. It must begin with the prefix of its generation's
 *     topics, so that its changelog is deleted with them
 * @param input the table's topic
 * @param derived whether the table consists of results
 * @param output the topic that it creates and writes
 * @param partitions of the output; empty for as many as the input has
 * @param settings of the output
 */
public record TrackerPlan(
    String application,
    String input,
    boolean derived,
    String output,
    OptionalInt partitions,
    Map<String, String> settings,
    TrackerFormat format) {
  public TrackerPlan {
    settings = Map.copyOf(settings);
  }

  /** The topics that it writes, for an input with a number of partitions. */
  public List<TopicSpec> topics(int inputPartitions) {
    var written = new TopicSpec(output, partitions.orElse(inputPartitions), settings);
    return format.publishesDueTimes()
        ? List.of(written, DueTimes.spec(application))
        : List.of(written);
  }

  /** The application's stage in a clock. */
  public Stage stage(Topics topics) {
    return new Stage(application, topics.partitions(input));
  }
}
