package io.byssus.changes.binlog;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.connector.binlog.BinlogConnectorConfig;
import io.debezium.connector.common.CdcSourceTaskContext;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.connector.mariadb.MariaDbDatabaseSchema;
import io.debezium.connector.mariadb.jdbc.MariaDbValueConverters;
import io.debezium.relational.Column;
import io.debezium.relational.CustomConverterRegistry;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.relational.ddl.DdlParser;
import io.debezium.spi.topic.TopicNamingStrategy;
import java.util.List;

/** The tables' columns, as {@link TableStatements} reads them. */
final class ExactSchema extends MariaDbDatabaseSchema {
  ExactSchema(
      MariaDbConnectorConfig config,
      ExactValues values,
      TopicNamingStrategy<TableId> topics,
      boolean anyLetterCase,
      CustomConverterRegistry converters,
      CdcSourceTaskContext<? extends CommonConnectorConfig> context) {
    super(config, values, topics, config.schemaNameAdjuster(), anyLetterCase, converters, context);
  }

  /** The names of a table's columns without those that are left out. */
  static List<String> captured(MariaDbConnectorConfig config, Table table) {
    TableId id = table.id();
    return table.columns().stream()
        .map(Column::name)
        .filter(c -> config.getColumnFilter().matches(id.catalog(), id.schema(), id.table(), c))
        .toList();
  }

  /**
   * Takes a table as the server describes it.
   *
   * @param create what {@code SHOW CREATE TABLE} returns
   */
  Table read(TableId id, String create) {
    // Else the statement would be passed over, as for a table that is there.
    tables().removeTable(id);
    DdlParser parser = getDdlParser();
    parser.setCurrentSchema(id.catalog());
    parser.parse(create, tables());
    refreshSchema(id);
    return tableFor(id);
  }

  @Override
  protected DdlParser createDdlParser(BinlogConnectorConfig config, MariaDbValueConverters values) {
    return new TableStatements(config, getTableFilter());
  }
}
