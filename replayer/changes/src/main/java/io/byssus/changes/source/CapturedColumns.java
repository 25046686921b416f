package io.byssus.changes.source;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.CompressedJson;
import io.byssus.changes.source.TopicRecords.Position;
import io.byssus.keys.TableName;
import io.byssus.tables.StaleColumns;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The columns that each SQL table has had in this generation. They are stored as a Kafka Connect
 * offset, in the transaction of the notices that have changed them. Not thread-safe.
 */
final class CapturedColumns {
  private static final String FIELD = "columns";

  private final Map<String, ?> key;
  private final Map<TableName, Table> tables = new HashMap<>();

  /** The columns that have returned, and count as missing until their snapshot is due. */
  private final SetMultimap<TableName, String> returning = HashMultimap.create();

  private boolean unsaved;

  /**
   * The columns of one table.
   *
   * @param missing those that it had earlier, and no longer has
   * @param unpublished those that it has gained while it was withheld
   */
  private record Table(
      TableName name, Set<String> present, Set<String> missing, Set<String> unpublished) {}

  private record Stored(List<Table> tables) {}

  /** Continues from the state that is stored beside a stream's offset. */
  CapturedColumns(Map<String, ?> stream, UnaryOperator<Map<String, ?>> offsets) {
    key = ChangeStream.partition(stream, FIELD, "captured");
    Map<String, ?> stored = offsets.apply(key);
    if (stored != null) {
      CompressedJson.read(stored, FIELD, Stored.class)
          .tables
          .forEach(table -> tables.put(table.name, table));
    }
  }

  /** Sets the columns that a table has from now on. An empty name is ignored. */
  void define(TableName name, List<String> columns, boolean withheld) {
    Table before = table(name);
    Set<String> present = Set.copyOf(columns.stream().filter(c -> !c.isEmpty()).toList());
    returning.putAll(name, Sets.intersection(before.missing, present));
    Set<String> unpublished =
        Sets.union(before.unpublished, Sets.difference(present, before.present));
    put(
        new Table(
            name,
            present,
            Set.copyOf(Sets.difference(Sets.union(before.present, before.missing), present)),
            withheld ? Set.copyOf(unpublished) : Set.of()));
  }

  /**
   * Records the columns for which readers of a table wait anyway. A binlog reports a column before
   * the notice that requests its snapshot, and a poll can end between the two. A reader that has
   * skipped rows would then pass for current.
   */
  void awaited(TableName name, StaleColumns stale) {
    returning.get(name).removeIf(column -> stale.all() || stale.names().contains(column));
  }

  /** Records that the rows of a table are published with all its columns. */
  void released(TableName name) {
    Table table = table(name);
    put(new Table(name, table.present, table.missing, Set.of()));
  }

  /** The columns that a table had earlier, and no longer has. */
  Set<String> missing(TableName name) {
    Table table = tables.get(name);
    Set<String> missing = table == null ? Set.of() : table.missing;
    return returning.containsKey(name)
        ? Set.copyOf(Sets.union(missing, returning.get(name)))
        : missing;
  }

  /** Whether a table's topic can have values in one of some columns, in any letter case. */
  boolean isPublished(TableName name, Collection<String> columns) {
    Table table = table(name);
    return Sets.difference(table.present, table.unpublished).stream()
        .anyMatch(published -> columns.stream().anyMatch(published::equalsIgnoreCase));
  }

  private Table table(TableName name) {
    return tables.getOrDefault(name, new Table(name, Set.of(), Set.of(), Set.of()));
  }

  private void put(Table table) {
    if (!table.equals(table(table.name))) {
      tables.put(table.name, table);
      unsaved = true;
    }
  }

  /** Returns the state to store, if it has changed since the last call. */
  Optional<Position> save() {
    if (!unsaved) {
      return Optional.empty();
    }
    unsaved = false;
    var stored = new Stored(List.copyOf(tables.values()));
    return Optional.of(new Position(key, CompressedJson.offset(FIELD, stored)));
  }
}
