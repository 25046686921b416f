package io.byssus.engine.feed;

import java.util.Arrays;
import java.util.Set;

/** What verifications have asked of the source, and how they judge. */
final class ModelVerification {
  private static final int FAR = Integer.MAX_VALUE;

  final Set<VerificationRule> without;

  /** The watermarks of each table: the last one asked for, and the last one written. */
  private final int[] asked = new int[ModelDatabase.TABLES];

  private final int[] written = new int[ModelDatabase.TABLES];

  /** Where each open window begins, by table and partition. */
  private final int[][] begins = new int[ModelDatabase.TABLES][ModelTopic.PARTITIONS];

  ModelVerification(Set<VerificationRule> without) {
    this.without = without;
    for (int[] table : begins) {
      Arrays.fill(table, FAR);
    }
  }

  boolean keeps(VerificationRule rule) {
    return !without.contains(rule);
  }

  int ask(int table) {
    return ++asked[table];
  }

  int asked(int table) {
    return asked[table];
  }

  boolean isDue(int table) {
    return asked[table] > written[table];
  }

  void written(ModelSource.Write write) {
    if (write.event().isWatermark()) {
      written[write.table()] = Math.max(written[write.table()], write.event().position());
    }
  }

  void open(int table, int partition, int begin) {
    begins[table][partition] = begin;
  }

  void close(int table) {
    Arrays.fill(begins[table], FAR);
  }

  /** How far a partition may be compacted: in Kafka, what is younger than a week stays. */
  int compactable(int table, int partition, int end) {
    return Math.min(end, begins[table][partition]);
  }
}
