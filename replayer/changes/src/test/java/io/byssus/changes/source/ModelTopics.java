package io.byssus.changes.source;

import io.byssus.tables.TableName;
import java.util.List;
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

  @Override
  Set<TableName> tables() {
    return Set.of(only);
  }

  @Override
  boolean exists(TableName table) {
    return table.equals(only);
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
