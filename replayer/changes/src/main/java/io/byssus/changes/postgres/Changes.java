package io.byssus.changes.postgres;

import io.byssus.changes.database.Row;
import io.byssus.changes.database.RowChange.Op;
import io.byssus.changes.postgres.Pgoutput.Event;
import io.byssus.changes.postgres.Pgoutput.Kind;
import io.byssus.changes.postgres.Pgoutput.Relation;
import io.byssus.changes.postgres.TableDefinition.Column;
import io.byssus.tables.postgres.PostgresType;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Converts events into changes of keys. A row has the columns that its table had when it was
 * written, so changes continue across most DDL.
 */
final class Changes {
  /**
   * The change of one key, or the truncation of a table.
   *
   * @param op null for a truncation
   * @param row null if the event lacks values
   * @param before null unless the replica identity is FULL
   * @param layout that of the event's values
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Change(
      Event event,
      TableDefinition table,
      RowLayout layout,
      Op op,
      List<String> key,
      Row row,
      byte[] before) {
    long lsn() {
      return event.transaction().lsn();
    }
  }

  /**
   * How the events of a relation are converted.
   *
   * @param enums the indexes of the captured enum columns
   */
  private record Format(
      Relation relation, TableDefinition table, RowLayout layout, List<Integer> enums) {
    @SuppressWarnings("ReferenceEquality") // Each message and each observation creates new objects.
    boolean isFor(Relation sent, TableDefinition defined) {
      return relation == sent && table == defined;
    }
  }

  private final TableTracker tracker;
  private final Catalog catalog;
  private final Session session;
  private final Selection selection;
  private final long startLsn;
  private final Map<Long, Format> formats = new HashMap<>();

  /** {@code startLsn} is the end of the WAL after the tracker's first definitions were read. */
  Changes(TableTracker tracker, Catalog catalog, Session session, long startLsn) {
    this.startLsn = startLsn;
    this.tracker = tracker;
    this.catalog = catalog;
    this.session = session;
    this.selection = catalog.selection();
  }

  /** Adds the changes of an event: two if it changes a key, and none if its table is skipped. */
  void add(Event event, Collection<Change> changes) throws SQLException {
    long oid = event.relation().oid();
    if (event.partition() != 0) {
      tracker.written(oid, event.partition());
    }
    TableDefinition table = tracker.captured(oid);
    if (table == null) {
      tracker.dropped(event);
      return;
    }
    Format format = formats.get(oid);
    if (format == null || !format.isFor(event.relation(), table)) {
      // A new row filter turns updates into deletes, and a column list looks like dropped columns.
      if (catalog.isRepublished(session, table)) {
        tracker.skip(table, event, "its entry in the publication has changed");
        return;
      }
      format = format(event.relation(), table, event.transaction().lsn());
    }
    if (format == null) {
      tracker.skip(table, event, "its name, its key or its hidden columns have changed");
    } else if (event.kind() == Kind.TRUNCATE) {
      changes.add(new Change(event, table, format.layout, null, null, null, null));
    } else if (!addRow(event, format, changes)) {
      tracker.skip(table, event, "a change lacks the key of its row");
    }
  }

  private boolean addRow(Event event, Format format, Collection<Change> changes) {
    RowLayout layout = format.layout;
    String[] old = event.old();
    String[] values = event.values();
    for (int i = 0; old != null && values != null && i < values.length; i++) {
      // NULL is never TOASTed, so it stands for a column outside the replica identity.
      if (old[i] != null && RowLayout.UNCHANGED.equals(values[i])) {
        values[i] = old[i];
      }
    }
    checkLabels(format, values);
    List<String> oldKey = old == null ? null : layout.key(old);
    List<String> key = values == null ? null : layout.key(values);
    if ((old != null && oldKey == null) || (values != null && key == null)) {
      return false;
    }
    boolean hasBefore = event.oldIsFull() && layout.isComplete(old);
    byte[] before = hasBefore ? layout.columns(old) : null;
    boolean removes = oldKey != null && !oldKey.equals(key);
    if (removes) {
      changes.add(
          new Change(
              event, format.table, layout, Op.DELETE, oldKey, layout.row(oldKey, null), before));
    }
    if (key != null) {
      boolean creates = removes || event.kind() == Kind.INSERT;
      Row row = layout.isComplete(values) ? layout.row(key, values) : null;
      changes.add(
          new Change(
              event,
              format.table,
              layout,
              creates ? Op.CREATE : Op.UPDATE,
              key,
              row,
              creates ? null : before));
    }
    return true;
  }

  private void checkLabels(Format format, String[] values) {
    for (int i : values == null ? List.<Integer>of() : format.enums) {
      String column = format.relation.columns().get(i).name();
      if (values[i] != null && !format.table.content().hasLabel(column, values[i])) {
        tracker.usedLabel(format.table, column, values[i]);
      }
    }
  }

  /** The names and types of those columns that are captured. */
  private List<Map.Entry<String, PostgresType>> captured(
      TableDefinition table, Stream<Column> columns) {
    return columns
        .filter(column -> !selection.leavesOut(table.name(), column.name()))
        .map(column -> Map.entry(column.name(), TableContent.jsonType(column)))
        .toList();
  }

  /** Returns null if the relation has another name, key or hidden columns than the table. */
  private Format format(Relation relation, TableDefinition table, long lsn) {
    // Whether the relation is certainly not older than the definition.
    boolean later = lsn >= startLsn;
    Set<String> key = Set.copyOf(table.keyNames());
    boolean sameKey =
        relation.fullIdentity()
            ? relation.identity().containsAll(key)
            : relation.identity().equals(key);
    if (!sameKey || !relation.name().equals(table.name())) {
      return null;
    }
    List<String> sent = relation.columns().stream().map(Column::name).toList();
    if (later ? selection.mayExposeLater(table, sent) : selection.mayExpose(table, sent)) {
      return null;
    }
    Stream<Column> expected =
        table.columns().stream().filter(c -> !c.generated() || sent.contains(c.name()));
    tracker.compare(
        table, lsn, later, captured(table, expected), captured(table, relation.columns().stream()));
    List<Integer> enums =
        table.content().labels().keySet().stream().map(sent::indexOf).filter(i -> i >= 0).toList();
    var format =
        new Format(relation, table, new RowLayout(table, relation.columns(), selection), enums);
    formats.put(relation.oid(), format);
    return format;
  }
}
