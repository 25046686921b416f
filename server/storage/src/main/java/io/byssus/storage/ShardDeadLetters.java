package io.byssus.storage;

import java.util.List;

/** A shard's undecodable records, as seen by the code that copies them to the dead-letter topic. */
public final class ShardDeadLetters {
  private final DeadLetters deadLetters;
  private final UseCount uses;

  ShardDeadLetters(DeadLetters deadLetters, UseCount uses) {
    this.deadLetters = deadLetters;
    this.uses = uses;
  }

  /** How many undecodable records wait to be copied to the dead-letter topic. */
  public int size() {
    return deadLetters.size();
  }

  /** The oldest undecodable records that wait to be copied: a hundred or 8 MiB at the most. */
  public List<DeadLetter> oldest() {
    return uses.during(deadLetters::oldest);
  }

  /**
   * Forgets an undecodable record: it has been copied. Takes effect on disk with the next entries
   * applied.
   */
  public void copied(long offset) {
    deadLetters.copied(offset);
  }
}
