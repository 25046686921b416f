package io.byssus.tables.flow;

import io.byssus.definitions.DefinitionName;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.HeldTable;
import io.byssus.runtime.FreshnessReports;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Probe;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.TableName;
import java.util.Map;
import java.util.Set;

/** Applies the held tables of a change source to one of its readers. */
final class HeldTables {
  private HeldTables() {}

  /** The time before which an input's topics contain every change of the columns that are used. */
  static FreshnessReport narrow(
      DefinitionName input, FreshnessReport report, Map<TableName, ColumnUse> used) {
    FreshnessReport.Builder time =
        FreshnessReport.newBuilder().setAsOfMs(report.getAsOfMs()).setHeldBy(report.getHeldBy());
    for (HeldTable held : report.getHeldTablesList()) {
      var table = new TableName(held.getDatabase(), held.getTable());
      if (used.containsKey(table)
          && stale(held).holds(used.get(table))
          && held.getAsOfMs() < time.getAsOfMs()) {
        time.setAsOfMs(held.getAsOfMs());
        if (report.getHeldBy().isEmpty()) {
          time.setHeldBy(FreshnessReports.obstacle(input.kind(), input.name(), cause(held, table)));
        }
      }
    }
    return time.build();
  }

  private static StaleColumns stale(HeldTable held) {
    return new StaleColumns(
        held.getAllColumns(),
        Set.copyOf(held.getAddedColumnsList()),
        Set.copyOf(held.getChangedColumnsList()));
  }

  private static String cause(HeldTable held, TableName table) {
    return held.getLeftOut()
        ? "it cannot capture the table " + table
        : Probe.REREADING + " of the table " + table + " again";
  }
}
