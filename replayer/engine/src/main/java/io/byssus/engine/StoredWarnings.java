package io.byssus.engine;

import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.engine.OffsetBackup.Saved;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Uuid;

/**
 * The warnings about skipped changes in the topic of an {@link OffsetBackup}. Earlier releases
 * ignore unknown keys, but require the form of an offset in every value. Thread-safe.
 *
 * <pre>
 * #gap GROUP TOPIC-PARTITION START    END FOUND_MS    offsets that Kafka deleted unread
 * #skipped FROM_MS TO_MS REASON       0               any other {@link SkippedChanges}
 * #topic GROUP TOPIC TOPIC_ID         0               an event topic that was assigned to the group
 * </pre>
 */
final class StoredWarnings {
  /** No group's name starts like these. */
  private static final String GAP = "#gap ";

  private static final String SKIPPED = "#skipped ";
  private static final String TOPIC = "#topic ";

  private final Map<String, Gap> gaps = new ConcurrentHashMap<>();
  private final Map<String, SkippedChanges> periods = new ConcurrentHashMap<>();

  /** Offsets that Kafka deleted before a group read them; {@code end} is exclusive. */
  record Gap(String group, String partition, long start, long end, long foundMs) {
    String key() {
      return GAP + group + " " + partition + " " + start;
    }

    OffsetAndMetadata value() {
      return new OffsetAndMetadata(end, String.valueOf(foundMs));
    }

    /** The times of deleted records are unknown. */
    SkippedChanges skipped(String summary) {
      return new SkippedChanges(
          0,
          foundMs,
          ("Kafka deleted offsets %d to %d of %s before group %s read them%s, so results may be"
                  + " incomplete; raise the topic's retention")
              .formatted(start, end - 1, partition, group, summary));
    }
  }

  static String key(SkippedChanges period) {
    return SKIPPED + period.fromMs() + " " + period.toMs() + " " + period.reason();
  }

  /**
   * The keys to store, in order, when an event topic is assigned to a group: a warning if the group
   * has had another topic of that name, and the topic's id. Empty if the id is stored already.
   *
   * @param saved the records of the backup. The keys of offsets have ids too
   */
  static List<String> keysForTopic(
      Map<String, Saved> saved, String group, String topic, Uuid id, long nowMs) {
    String prefix = group + " " + topic + " ";
    List<String> known =
        saved.keySet().stream()
            .filter(key -> key.startsWith(prefix) || key.startsWith(TOPIC + prefix))
            .toList();
    if (known.stream().anyMatch(key -> key.contains(prefix + id))) {
      return List.of();
    }
    List<String> keys = new ArrayList<>();
    if (!known.isEmpty()) {
      keys.add(
          key(
              new SkippedChanges(
                  0,
                  nowMs,
                  ("topic %s was deleted and created again. The new topic is read from its start,"
                          + " but unread events of the old one are lost")
                      .formatted(topic))));
    }
    keys.add(TOPIC + prefix + id);
    return Collections.unmodifiableList(keys);
  }

  /** Adds a record of the topic, if it is a warning. */
  void load(String key, OffsetAndMetadata value) {
    if (key.startsWith(GAP)) {
      String[] parts = key.substring(GAP.length()).split(" ", -1);
      long foundMs = Long.parseLong(value.metadata());
      gaps.put(key, new Gap(parts[0], parts[1], Long.parseLong(parts[2]), value.offset(), foundMs));
    } else if (key.startsWith(SKIPPED)) {
      String[] parts = key.substring(SKIPPED.length()).split(" ", 3);
      periods.put(
          key, new SkippedChanges(Long.parseLong(parts[0]), Long.parseLong(parts[1]), parts[2]));
    }
  }

  boolean covers(Gap gap) {
    Gap known = gaps.get(gap.key());
    return known != null && known.end() >= gap.end();
  }

  /** One warning for each period, and one for all gaps. */
  List<String> shown(long nowMs) {
    return losses(recentGaps(nowMs)).stream()
        .filter(one -> one.isShown(nowMs))
        .map(SkippedChanges::warning)
        .toList();
  }

  /** As {@link #shown}, whatever their age. */
  List<SkippedChanges> losses() {
    return losses(List.copyOf(gaps.values()));
  }

  private List<SkippedChanges> losses(List<Gap> some) {
    List<SkippedChanges> all = mergedPeriods();
    if (!some.isEmpty()) {
      String summary =
          " (%d such gaps, with %d offsets in total)".formatted(some.size(), offsets(some));
      Gap last = Collections.max(some, Comparator.comparingLong(Gap::foundMs));
      all.add(last.skipped(some.size() == 1 ? "" : summary));
    }
    return all;
  }

  /** Each replayer stores its own period for one incident, so those that overlap are merged. */
  private List<SkippedChanges> mergedPeriods() {
    List<SkippedChanges> sorted = new ArrayList<>(periods.values());
    sorted.sort(
        Comparator.comparing(SkippedChanges::reason).thenComparingLong(SkippedChanges::fromMs));
    List<SkippedChanges> merged = new ArrayList<>();
    for (SkippedChanges next : sorted) {
      SkippedChanges last = merged.isEmpty() ? null : merged.get(merged.size() - 1);
      if (last != null && last.reason().equals(next.reason()) && next.fromMs() <= last.toMs()) {
        merged.set(
            merged.size() - 1,
            new SkippedChanges(last.fromMs(), Math.max(last.toMs(), next.toMs()), last.reason()));
      } else {
        merged.add(next);
      }
    }
    merged.sort(Comparator.comparingLong(SkippedChanges::toMs).reversed());
    return merged;
  }

  long deletedUnread(long nowMs) {
    return offsets(recentGaps(nowMs));
  }

  private static long offsets(List<Gap> some) {
    return some.stream().mapToLong(gap -> gap.end() - gap.start()).sum();
  }

  private List<Gap> recentGaps(long nowMs) {
    return gaps.values().stream().filter(gap -> gap.skipped("").isShown(nowMs)).toList();
  }
}
