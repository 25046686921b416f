package io.byssus.tables.subscriptions;

import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.PartitionPosition;
import io.byssus.proto.internal.v1.SubscriptionCursor;
import io.byssus.proto.internal.v1.TablePosition;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** How far a subscriber is: what its cursor says. Not thread-safe. */
final class SubscriptionPlace {
  /** How far two running generations may differ in the time at which they write one change. */
  private static final long MAX_SKEW_MS = 10_000;

  private final int generation;
  private final Optional<SubscriptionPlace> previous;
  private final Map<String, Map<Integer, PartitionPosition>> tables = new TreeMap<>();

  /** The place before all changes of a generation. */
  SubscriptionPlace(int generation) {
    this(generation, Optional.empty());
  }

  private SubscriptionPlace(int generation, Optional<SubscriptionPlace> previous) {
    this.generation = generation;
    this.previous = previous;
  }

  /**
   * The place of a cursor.
   *
   * @throws ByssusException INVALID_REQUEST where it is none of ours
   */
  static SubscriptionPlace read(String cursor) {
    try {
      return of(SubscriptionCursor.parseFrom(Base64.getUrlDecoder().decode(cursor)));
    } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
      throw ByssusException.invalid(
          "cursor", "must be a cursor from an earlier response; omit it to start again");
    }
  }

  private static SubscriptionPlace of(SubscriptionCursor stored) {
    var place =
        new SubscriptionPlace(
            stored.getGeneration(),
            stored.hasPrevious() ? Optional.of(of(stored.getPrevious())) : Optional.empty());
    for (TablePosition table : stored.getTablesList()) {
      if (table.getPartitionsMap().values().stream().anyMatch(each -> each.getNextOffset() < 0)) {
        throw new IllegalArgumentException("an offset is negative");
      }
      place.tables.put(table.getTable(), new TreeMap<>(table.getPartitionsMap()));
    }
    return place;
  }

  /** The place before all changes of another generation, which remembers this one's positions. */
  SubscriptionPlace next(int other, long nowMs) {
    var seen = new SubscriptionPlace(generation);
    long settledMs = nowMs - MAX_SKEW_MS;
    tables.forEach(
        (table, partitions) -> {
          Map<Integer, PartitionPosition> settled = new TreeMap<>(partitions);
          settled.replaceAll(
              (partition, at) ->
                  at.toBuilder()
                      .setKnownUntilMs(Math.min(at.getKnownUntilMs(), settledMs))
                      .build());
          seen.tables.put(table, settled);
        });
    return new SubscriptionPlace(other, Optional.of(seen));
  }

  /** Whether a change of a row was sent before, in the generation before this one. */
  boolean had(TableName table, RowKey row, CommitPosition committed, long commitMs) {
    return before(table, row).filter(seen -> committed.isIn(seen, commitMs)).isPresent();
  }

  /** Whether the subscriber had passed a time in the generation before this one. */
  boolean passed(TableName table, RowKey row, long timeMs) {
    return before(table, row).filter(at -> timeMs <= at.getKnownUntilMs()).isPresent();
  }

  private Optional<PartitionPosition> before(TableName table, RowKey row) {
    return previous
        .filter(place -> place.partitions(table) > 0)
        .flatMap(place -> place.of(table, row.partition(place.partitions(table))));
  }

  /** The tables in which it has a position, as {@code DATABASE.TABLE}. */
  Set<String> tables() {
    return Set.copyOf(tables.keySet());
  }

  /** The tables that were read in the generation before this one, and are absent from this one. */
  List<TableName> droppedTables() {
    return previous.stream()
        .flatMap(place -> place.tables.keySet().stream())
        .filter(table -> !tables.containsKey(table) && table.contains("."))
        .map(TableName::parse)
        .toList();
  }

  /** The generation that it is in. */
  int generation() {
    return generation;
  }

  /** How far it is in a partition; empty: at its beginning. */
  Optional<PartitionPosition> of(TableName table, int partition) {
    return Optional.ofNullable(tables.getOrDefault(table.toString(), Map.of()).get(partition));
  }

  /** Moves on in a partition. */
  void set(TableName table, int partition, PartitionPosition position) {
    tables.computeIfAbsent(table.toString(), name -> new TreeMap<>()).put(partition, position);
  }

  private int partitions(TableName table) {
    return tables.getOrDefault(table.toString(), Map.of()).size();
  }

  /** The cursor that says so. */
  String cursor() {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(stored().toByteArray());
  }

  private SubscriptionCursor stored() {
    var cursor = SubscriptionCursor.newBuilder().setGeneration(generation);
    previous.ifPresent(place -> cursor.setPrevious(place.stored()));
    tables.forEach(
        (table, partitions) ->
            cursor.addTables(
                TablePosition.newBuilder().setTable(table).putAllPartitions(partitions)));
    return cursor.build();
  }
}
