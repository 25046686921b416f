package io.byssus.changes.source;

import io.byssus.changes.hiding.HiddenColumnGuard;
import io.byssus.keys.TableName;
import io.byssus.tables.TableSelection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/** The topics of {@link CopyModel}: one table with one partition. */
final class ModelTopics extends TableTopics {
  private final TableName only;
  private final LongSupplier end;

  ModelTopics(TableName only, LongSupplier end) {
    super(null, null, null, 1);
    this.only = only;
    this.end = end;
  }

  /** The holds of a source that hides no column, and has stored none. */
  static TableHolds holds(CaptureStatus status) {
    var selection = new TableSelection(List.of(), List.of(), List.of(), List.of());
    return new TableHolds(
        status, new HiddenColumnGuard(selection, null), new CapturedColumns(Map.of(), key -> null));
  }

  @Override
  Set<TableName> tables() {
    return Set.of(only);
  }

  @Override
  Optional<TableName> table(String topic) {
    return Optional.of(only);
  }

  @Override
  String source() {
    return "shop";
  }

  @Override
  String requests() {
    return "requests";
  }

  @Override
  String positions() {
    return "positions";
  }

  @Override
  void create(List<TableName> wanted, IntConsumer progress) {}

  @Override
  String topic(TableName table) {
    return "rows";
  }

  @Override
  List<Long> ends(String topic) {
    return List.of(end.getAsLong());
  }

  @Override
  List<Long> recordEnds(String topic) {
    return ends(topic);
  }
}
