package io.byssus.changes.binlog;

import io.byssus.changes.columns.ColumnTypes;
import io.byssus.changes.columns.ExactFieldReader;
import io.debezium.config.Configuration;
import io.debezium.connector.binlog.gtid.GtidSet;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.connector.mariadb.jdbc.MariaDbConnection;
import io.debezium.connector.mariadb.jdbc.MariaDbConnectionConfiguration;
import io.debezium.pipeline.source.snapshot.incremental.ChunkQueryBuilder;
import io.debezium.pipeline.source.snapshot.incremental.DefaultChunkQueryBuilder;
import io.debezium.relational.Column;
import io.debezium.relational.RelationalDatabaseConnectorConfig;
import io.debezium.relational.Table;
import io.debezium.spi.schema.DataCollectionId;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A connection whose queries return every column exactly. */
class ExactConnection extends MariaDbConnection {
  ExactConnection(Configuration jdbc, MariaDbConnectorConfig config) {
    super(new MariaDbConnectionConfiguration(jdbc), new ExactFieldReader(config));
  }

  BinlogPosition binlogEnd() throws SQLException {
    return state().binlogEnd();
  }

  ServerState state() throws SQLException {
    return new ServerState(connection());
  }

  /** None, so that Debezium leaves the start of the binlog to {@link BinlogStart}. */
  @Override
  public GtidSet filterGtidSet(
      Predicate<String> sources, String offset, GtidSet available, GtidSet purged) {
    return null;
  }

  /**
   * The expression with which a snapshot reads a column.
   *
   * @param quoted the column's name in backquotes
   */
  static String selected(Table table, String quoted) {
    String name = quoted.substring(1, quoted.length() - 1).replace("``", "`");
    Column column = table.columnWithName(name);
    return column == null ? quoted : ColumnTypes.selected(column, quoted);
  }

  /** Selects these columns of every row. */
  static String select(Table table, List<String> columnNames) {
    return columnNames.stream()
        .map(c -> selected(table, "`" + c.replace("`", "``") + "`"))
        .collect(Collectors.joining(", ", "SELECT ", " FROM " + table.id().toQuotedString('`')));
  }

  @Override
  public <T extends DataCollectionId> ChunkQueryBuilder<T> chunkQueryBuilder(
      RelationalDatabaseConnectorConfig config) {
    return new DefaultChunkQueryBuilder<T>(config, this) {
      @Override
      protected String buildProjection(Table table) {
        var id = table.id();
        return table.columns().stream()
            .filter(c -> columnFilter.matches(id.catalog(), id.schema(), id.table(), c.name()))
            .map(c -> selected(table, quoteIdentifier(c.name())))
            .collect(Collectors.joining(", "));
      }
    };
  }
}
