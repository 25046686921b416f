package io.byssus.changes.binlog;

import io.byssus.keys.TableName;
import io.byssus.tables.TableSelection;
import io.debezium.config.Configuration;
import io.debezium.relational.RelationalTableFilters;
import io.debezium.relational.TableId;
import io.debezium.relational.Tables.TableFilter;

/** Debezium's table filters, without excluded tables and shadow tables. */
final class SelectedTables extends RelationalTableFilters {
  private final TableFilter filter;

  SelectedTables(Configuration settings, RelationalTableFilters included) {
    super(settings, included.eligibleForSchemaDataCollectionFilter(), TableId::toString, true);
    TableSelection selection = BinlogSettings.selection(settings.asMap());
    filter =
        TableFilter.cached(
            id ->
                included.dataCollectionFilter().isIncluded(id)
                    && selection.selects(new TableName(id.catalog(), id.table())));
  }

  @Override
  public TableFilter dataCollectionFilter() {
    return filter;
  }
}
