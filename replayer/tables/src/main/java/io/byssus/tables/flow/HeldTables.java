package io.byssus.tables.flow;

import com.google.common.collect.Maps;
import io.byssus.definitions.DefinitionName;
import io.byssus.keys.TableName;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.HeldTable;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.runtime.FreshnessReports;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Probe;
import io.byssus.tables.StaleColumns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Applies the held tables of a change source to one of its readers. */
public final class HeldTables {
  private record Hold(Code code, long asOfMs, String reason) {}

  private HeldTables() {}

  /** The time before which an input's topics contain every change of the columns that are used. */
  static FreshnessReport narrow(
      DefinitionName input, FreshnessReport report, Map<TableName, ColumnUse> used) {
    List<Hold> holds = new ArrayList<>();
    boolean newColumn = report.getNewColumn();
    for (HeldTable held : report.getHeldTablesList()) {
      var table = new TableName(held.getDatabase(), held.getTable());
      if (used.containsKey(table)) {
        addHolds(held, table, used.get(table), holds);
        newColumn |= used.get(table).wholeRows() && held.getAddedColumnsCount() > 0;
      }
    }
    holds.removeIf(hold -> hold.code == Code.REREADING && hold.asOfMs >= report.getAsOfMs());
    FreshnessReport.Builder time =
        FreshnessReport.newBuilder()
            .setAsOfMs(holds.stream().map(Hold::asOfMs).reduce(report.getAsOfMs(), Math::min))
            .setHeldBy(report.getHeldBy())
            .setHold(report.getHold())
            .setNewColumn(newColumn);
    for (Hold hold : holds) {
      FreshnessReports.hold(
          time, FreshnessReports.obstacle(hold.code, input.kind(), input.name(), hold.reason));
    }
    return time.build();
  }

  private static void addHolds(HeldTable held, TableName table, ColumnUse use, List<Hold> holds) {
    var stale =
        new StaleColumns(
            held.getAllColumns(),
            Set.copyOf(held.getAddedColumnsList()),
            Set.copyOf(held.getChangedColumnsList()));
    if (stale.holds(use)) {
      Code usual = held.getLeftOut() ? Code.TABLE_NOT_CAPTURED : Code.REREADING;
      Code code = held.getCause() == Code.CODE_UNSPECIFIED ? usual : held.getCause();
      holds.add(new Hold(code, held.getAsOfMs(), reason(code, table, Set.of())));
    }
    Map<String, Long> missing = Maps.filterKeys(held.getMissingColumnsMap(), use.named()::contains);
    if (!missing.isEmpty()) {
      String reason = reason(Code.COLUMN_MISSING, table, missing.keySet());
      holds.add(new Hold(Code.COLUMN_MISSING, Collections.min(missing.values()), reason));
    }
  }

  /**
   * Completes "the source holds the result, because". Any caller who may read a result can see it.
   */
  public static String reason(Code code, TableName table, Set<String> missing) {
    return switch (code) {
      case REREADING -> Probe.REREADING + " of the table " + table + " again";
      case COLUMN_MISSING ->
          "the table %s no longer has the column %s (restore it, or edit the definitions that use it)"
              .formatted(table, String.join(" or ", new TreeSet<>(missing)));
      case TABLE_MISSING ->
          "the table %s was dropped or renamed (restore it, or edit the definitions that use it, and then add it to the source's 'exclude')"
              .formatted(table);
      case TABLE_WITHHELD ->
          "it withholds the table " + table + ", whose new rows may contain hidden values";
      case HIDDEN_VALUES ->
          "the captured rows of the table " + table + " may contain hidden values";
      default -> "it cannot capture the table " + table;
    };
  }
}
