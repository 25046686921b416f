package io.byssus.signals.plan;

import static io.byssus.engine.letters.DeadLetterReader.header;

import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;

/** Detects a history whose files do not have the form of the events, such as other column names. */
record UnreadableHistory(Topics topics, KafkaClients kafka, String deadLetters) {
  private static final int SAMPLED_LETTERS = 10_000;

  /**
   * Whether more than half of a history's events became dead letters. If there are many dead
   * letters, only the first ones are compared with the events up to them.
   *
   * @param history the topic into which the files were copied
   */
  boolean test(String history) {
    var sampled = new AtomicInteger();
    var unreadable = new AtomicInteger();
    Map<TopicPartition, Long> reached = new HashMap<>();
    try (var reader = new TopicReader(kafka, history + ".check")) {
      boolean whole =
          reader.scanAll(
              topics.partitions(deadLetters),
              letter -> {
                if (header(letter, "topic").equals(history)) {
                  unreadable.incrementAndGet();
                  reached.merge(
                      new TopicPartition(history, Integer.parseInt(header(letter, "partition"))),
                      Long.parseLong(header(letter, "offset")) + 1,
                      Math::max);
                }
                return sampled.incrementAndGet() < SAMPLED_LETTERS;
              });
      var events = new AtomicInteger();
      return unreadable.get() > 0
          && reader.scan(
              Map.of(),
              whole ? topics.ends(topics.partitions(history)) : reached,
              event -> events.incrementAndGet() < 2 * unreadable.get());
    }
  }
}
