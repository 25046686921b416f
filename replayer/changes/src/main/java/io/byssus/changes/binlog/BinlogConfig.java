package io.byssus.changes.binlog;

import io.debezium.config.Configuration;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.relational.history.HistoryRecordComparator;
import java.util.function.Supplier;

/** Debezium's configuration, with this package's hiding, table filters and order of history. */
final class BinlogConfig {
  private BinlogConfig() {}

  /**
   * Creates the configuration of a task.
   *
   * @param historyOrder is known only after the task has connected to the server
   */
  static MariaDbConnectorConfig of(Configuration settings, Supplier<HistoryOrder> historyOrder) {
    Configuration withHiding =
        settings
            .edit()
            .apply(
                builder -> BinlogSettings.hidingInAnyCase(settings.asMap()).forEach(builder::with))
            .build();
    return new MariaDbConnectorConfig(withHiding) {
      private final SelectedTables tables = new SelectedTables(settings, super.getTableFilters());

      @Override
      public SelectedTables getTableFilters() {
        return tables;
      }

      @Override
      public HistoryRecordComparator getHistoryRecordComparator() {
        return historyOrder.get();
      }
    };
  }
}
