package io.byssus.changes.source;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.byssus.changes.source.DueCopies.Due;
import io.byssus.keys.TableName;
import io.byssus.tables.StaleColumns;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * How far the requested snapshots are, so that a new task continues them. Not thread-safe.
 *
 * <p>It is a field of the stream's offset, and so is committed with the rows and the notices that
 * it reflects. A task of an earlier release drops the field with its stream's first record.
 * Unfinished snapshots then start again, which is always correct.
 */
final class CopyProgress {
  /** The name of the field. */
  static final String FIELD = "byssus_copies";

  /** These keep the offset far below the size of a Kafka record. */
  private static final int MAX_CURSOR_LENGTH = 32_768;

  private static final int MAX_SKIPPED = 10_000;
  private static final int MAX_STALE_NAMES = 1_000;
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  /**
   * An unfinished copy of a whole table.
   *
   * @param request the offset after the last request that the copy satisfies
   * @param begin the ends of the topic's partitions when the copy started
   */
  record Copy(String database, String table, long request, List<Long> begin, String cursor) {}

  /**
   * The stored form.
   *
   * @param loading whether the first snapshot is running
   * @param finished the requests up to this offset are carried out, except for {@code skipped}
   * @param stale null if the list is too long
   */
  private record Stored(
      boolean loading, long finished, Set<Long> skipped, List<Copy> copies, List<Stale> stale) {}

  private record Stale(TableName table, StaleColumns columns) {}

  private final Map<TableName, Copy> copies = new HashMap<>();
  private final Map<TableName, StaleColumns> stale = new HashMap<>();
  private boolean staleWasStored;
  private boolean loading;
  private long finished;
  private Set<Long> skipped = Set.of();
  private Map<String, ?> fields;

  /** Continues from a stored offset. */
  CopyProgress(Map<String, ?> offset) {
    if (offset.get(FIELD) instanceof String text) {
      try {
        Stored stored = JSON.readValue(text, Stored.class);
        loading = stored.loading;
        finished = stored.finished;
        skipped = stored.skipped;
        staleWasStored = stored.stale != null;
        if (staleWasStored) {
          stored.stale.forEach(one -> stale.put(one.table, one.columns));
        }
        stored.copies.forEach(copy -> copies.put(new TableName(copy.database, copy.table), copy));
      } catch (JsonProcessingException e) {
        throw new ConnectException(
            "the change source's saved Kafka Connect offset has an unreadable field: " + FIELD, e);
      }
    }
  }

  boolean isLoading() {
    return loading;
  }

  void loading(boolean running) {
    loading = running;
    fields = null;
  }

  StaleColumns stale(TableName table) {
    return stale.getOrDefault(table, StaleColumns.NONE);
  }

  void addStale(TableName table, StaleColumns more) {
    stale.merge(table, more, StaleColumns::then);
    fields = null;
  }

  void clearStale(TableName table) {
    stale.remove(table);
    fields = null;
  }

  /** Without stored causes, every table with an unfinished request may lack changes. */
  void restoreStale(List<TableName> requested) {
    stale.keySet().retainAll(Set.copyOf(requested));
    if (!staleWasStored) {
      requested.forEach(table -> addStale(table, StaleColumns.ALL));
    }
  }

  /** The unfinished copy that satisfies a request. */
  Optional<Copy> of(Due due) {
    return Optional.ofNullable(copies.get(due.table()))
        .filter(copy -> due.isWholeTable() && due.next() <= copy.request);
  }

  boolean covers(Due due) {
    return of(due).isPresent();
  }

  /** Records the cursor of a copy, and returns whether it has changed. */
  boolean advance(TableName table, long request, List<Long> begin, String cursor) {
    if (cursor.isEmpty() || cursor.length() > MAX_CURSOR_LENGTH) {
      return false;
    }
    var copy = new Copy(table.database(), table.table(), request, begin, cursor);
    if (copy.equals(copies.put(table, copy))) {
      return false;
    }
    fields = null;
    return true;
  }

  /** Forgets the copy of a table, and returns whether there was one. */
  boolean discard(TableName table) {
    fields = null;
    return copies.remove(table) != null;
  }

  /**
   * Records that a request is carried out. Otherwise, a table that keeps failing would make each
   * new task repeat all later requests.
   *
   * @param due the requests that remain
   */
  void finished(long request, Stream<Long> due) {
    finished = Math.max(finished, request);
    skipped = due.filter(other -> other < finished).collect(Collectors.toSet());
    fields = null;
  }

  boolean isFinished(long request) {
    return request <= finished && !skipped.contains(request);
  }

  /** The fields to add to the stream's offset; none if no snapshot is unfinished. */
  Map<String, ?> fields() {
    if (fields == null) {
      fields =
          !loading
                  && skipped.isEmpty()
                  && copies.isEmpty()
                  && stale.values().stream().allMatch(StaleColumns::all)
              ? Map.of()
              : write();
    }
    return fields;
  }

  private Map<String, ?> write() {
    boolean fits = skipped.size() <= MAX_SKIPPED;
    int names = stale.values().stream().mapToInt(one -> 1 + one.names().size()).sum();
    var stored =
        new Stored(
            loading,
            fits ? finished : 0,
            fits ? skipped : Set.of(),
            List.copyOf(copies.values()),
            names > MAX_STALE_NAMES
                ? null
                : stale.entrySet().stream()
                    .map(one -> new Stale(one.getKey(), one.getValue()))
                    .toList());
    try {
      return Map.of(FIELD, JSON.writeValueAsString(stored));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("failed to encode the progress of snapshots", e);
    }
  }
}
