package io.byssus.changes.source;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.Database;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.hiding.HiddenColumnGuard;
import io.byssus.keys.TableName;
import io.byssus.tables.TableSelection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** Connects a task's {@link HiddenColumnGuard} to Kafka Connect's offsets. Not thread-safe. */
final class WithheldTables {
  private final Map<String, ?> key;
  private final HiddenColumnGuard guard;
  private final ColumnHistoryTopic history;
  private final Set<TableName> captured;
  private List<TableName> skipped;

  /** Reads the stored state, which a new snapshot of all tables does not discard. */
  WithheldTables(
      Database server,
      Map<String, ?> stream,
      OffsetStorageReader offsets,
      TableTopics topics,
      ColumnHistoryTopic history) {
    this.history = history;
    key = ChangeStream.partition(stream, "columns", "hidden");
    TableSelection selection =
        server.selection().orElse(new TableSelection(List.of(), List.of(), List.of(), List.of()));
    guard = new HiddenColumnGuard(selection, offsets.offset(key));
    captured = offsets.offset(stream) == null ? Set.of() : topics.tables();
    skipped = captured.stream().filter(selection::skipsAsShadow).toList();
  }

  HiddenColumnGuard guard() {
    return guard;
  }

  /**
   * Moves the withheld tables of a check to those that are left out.
   *
   * @param resumes whether the stream continues from a stored offset
   */
  void start(DatabaseCheck database, boolean resumes) {
    if (guard.needsHistory()) {
      history.readEarlier().ifPresent(earlier -> guard.inherit(earlier, database.columns()));
    }
    guard.start(database.columns(), resumes, captured);
    guard
        .withheld()
        .forEach(
            (table, why) -> {
              database.leftOut().put(table, why);
              database.tables().remove(table.toString());
            });
  }

  /** Returns the shadow tables that an earlier release has captured; later calls return none. */
  List<TableName> takeSkipped() {
    List<TableName> taken = skipped;
    skipped = List.of();
    return taken;
  }

  /** Adds the guard's state, so that it is committed with the notices that have changed it. */
  void save(List<SourceRecord> records) {
    guard.save().ifPresent(state -> records.add(history.record(key, state)));
  }
}
