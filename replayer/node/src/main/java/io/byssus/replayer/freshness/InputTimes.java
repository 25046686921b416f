package io.byssus.replayer.freshness;

import io.byssus.definitions.DefinitionName;
import io.byssus.proto.definitions.v1.InputFreshness;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.HeldTable;
import io.byssus.runtime.FreshnessReports;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Probe;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.TableName;
import java.util.Map;
import java.util.Set;

/** Determines how current an input is for one of its readers. */
final class InputTimes {
  private InputTimes() {}

  /**
   * The time before which an input's topics contain every change of the columns that are used.
   *
   * @param report the default instance if the input has reported nothing
   */
  static InputFreshness of(
      DefinitionName input, FreshnessReport report, Map<TableName, ColumnUse> used) {
    InputFreshness.Builder time =
        InputFreshness.newBuilder()
            .setKind(input.kind())
            .setName(input.name())
            .setAsOfMs(report.getAsOfMs())
            .setHeldBy(report.getHeldBy());
    if (report.getAsOfMs() == 0 && report.getHeldBy().isEmpty()) {
      time.setHeldBy(obstacle(input, "it has not reported its freshness"));
    }
    for (HeldTable held : report.getHeldTablesList()) {
      var table = new TableName(held.getDatabase(), held.getTable());
      if (used.containsKey(table)
          && stale(held).holds(used.get(table))
          && held.getAsOfMs() < time.getAsOfMs()) {
        time.setAsOfMs(held.getAsOfMs());
        if (report.getHeldBy().isEmpty()) {
          time.setHeldBy(obstacle(input, cause(held, table)));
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

  private static String obstacle(DefinitionName input, String cause) {
    return FreshnessReports.obstacle(input.kind(), input.name(), cause);
  }
}
