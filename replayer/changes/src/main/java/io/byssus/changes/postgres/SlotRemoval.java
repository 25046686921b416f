package io.byssus.changes.postgres;

import io.byssus.definitions.family.Ownership;
import io.byssus.definitions.family.Ownership.Owner;
import io.byssus.definitions.family.PartFailureException;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.TakeOverRequiredException;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.tables.ChangeTopics;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drops the slot and publication of a PostgreSQL source if this cluster owns them. Thread-safe. */
final class SlotRemoval {
  private static final Logger log = LoggerFactory.getLogger(SlotRemoval.class);

  /** An inherited generation has no topic whose deletion could end the retries. */
  private static final Duration INHERITED_TIMEOUT = Duration.ofHours(1);

  /** When the removal of each inherited generation first failed, in nanoseconds. */
  private final Map<Integer, Long> firstFailures = new ConcurrentHashMap<>();

  /**
   * Drops them, or throws if that must be tried again.
   *
   * @param topics the names of all Kafka topics
   * @param open returns the database of the generation's current or previous spec
   */
  void remove(
      RunnableGeneration generation,
      ReplayerContext context,
      Set<String> topics,
      Function<Object, PostgresDatabase> open) {
    int number = generation.number();
    String source = generation.definition().name();
    Ownership ownership = context.ownership().get();
    Owner owner = ownership.owner(number);
    String tag = ownership.tag(number);
    ChangeTopics names = ChangeTopics.of(ownership.creatorName(number), source, number);
    String slot = PostgresSettings.slotName(names, tag);
    if (owner == Owner.ANOTHER_CLUSTER) {
      throw new TakeOverRequiredException(
          "replication slot " + slot + " belongs to the original cluster, so it is not dropped");
    }
    // A source creates this topic before its slot. One with a wrong address has neither.
    boolean ranHere = !ownership.isInherited(number) && topics.contains(names.positions());
    try {
      // The slot stays at the previous address if the new one was wrong.
      PostgresDatabase database =
          generation
              .connection()
              .previousSpec()
              .filter(previous -> !hasSlot(open, generation.spec()) && hasSlot(open, previous))
              .map(open)
              .orElseGet(() -> open.apply(generation.spec()));
      if (owner == Owner.THIS_CLUSTER || ranHere || !database.hasSlot()) {
        database.remove();
        return;
      }
    } catch (RuntimeException e) {
      if (ranHere) {
        throw retry(
            slot,
            e,
            "if the database no longer exists, delete the Kafka topic " + names.positions());
      }
      if (ownership.isInherited(number) && !hasTimedOut(number)) {
        throw retry(slot, e, "after an hour, the slot is left to you");
      }
      log.warn(
          "Skipping replication slot {} of change source {}: {}", slot, source, e.getMessage());
      return;
    }
    throw new PartFailureException(
        Reason.SLOT_NOT_DROPPED,
        ("replication slot %1$s is not dropped, because it may belong to a cluster from which an"
                + " earlier release restored this one; if no cluster uses it, execute SELECT"
                + " pg_drop_replication_slot('%1$s')")
            .formatted(slot),
        null);
  }

  /** False if that is unknown; the removal then reports the failure of the current settings. */
  private static boolean hasSlot(Function<Object, PostgresDatabase> open, Object spec) {
    try {
      return open.apply(spec).hasSlot();
    } catch (KafkaException e) {
      log.warn("Failed to look for the replication slot of a change source: {}", e.getMessage());
      return false;
    }
  }

  private boolean hasTimedOut(int generation) {
    long now = System.nanoTime();
    return now - firstFailures.computeIfAbsent(generation, first -> now)
        > INHERITED_TIMEOUT.toNanos();
  }

  private static IllegalStateException retry(String slot, RuntimeException cause, String until) {
    String message = String.valueOf(cause.getMessage());
    String named =
        message.contains(slot)
            ? message
            : "replication slot " + slot + " was not dropped: " + message;
    return new PartFailureException(
        Reason.SLOT_NOT_DROPPED, named + "; the removal is retried; " + until, cause);
  }
}
