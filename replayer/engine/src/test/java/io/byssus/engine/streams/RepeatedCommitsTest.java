package io.byssus.engine.streams;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RepeatedCommitsTest {
  private final RepeatedCommits commits = new RepeatedCommits();

  @BeforeEach
  void commitOnce() {
    commits.begin();
    assertTrue(add(7, "time", 1));
    commits.commit();
    commits.begin();
  }

  @Test
  void theSameOffsetsAreNotSentAgain() {
    assertFalse(add(7, "time", 1));
    commits.commit();
    commits.begin();
    assertFalse(add(7, "time", 1));
  }

  @Test
  void anotherOffsetIsSent() {
    assertTrue(add(8, "time", 1));
  }

  @Test
  void otherMetadataIsSent() {
    assertTrue(add(7, "later time", 1));
  }

  @Test
  void offsetsAreSentWithRecords() {
    commits.recordSent();
    assertTrue(add(7, "time", 1));
  }

  @Test
  void offsetsAreSentAfterARebalance() {
    assertTrue(add(7, "time", 2));
  }

  @Test
  void offsetsAreSentAfterACommitWithAnUnknownResult() {
    assertTrue(add(8, "time", 1));
    commits.begin();
    assertTrue(add(7, "time", 1));
  }

  @SuppressWarnings("removal") // Only a consumer creates the metadata otherwise.
  private boolean add(long offset, String metadata, int generation) {
    return commits.add(
        Map.of(new TopicPartition("events", 0), new OffsetAndMetadata(offset, metadata)),
        new ConsumerGroupMetadata("group", generation, "member", Optional.empty()));
  }
}
