package io.byssus.changes.binlog;

import io.byssus.changes.database.DatabaseException;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.TableReader;
import io.byssus.tables.TableName;
import io.debezium.config.Configuration;
import io.debezium.connector.binlog.BinlogConnectorConfig;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.connector.mariadb.MariaDbTaskContext;
import io.debezium.converters.custom.CustomConverterServiceProvider;
import io.debezium.relational.CustomConverterRegistry;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.relational.TableSchema;
import io.debezium.relational.history.MemorySchemaHistory;
import io.debezium.spi.topic.TopicNamingStrategy;
import io.debezium.util.ColumnUtils;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;

/**
 * Reads rows of a MariaDB as {@link BinlogTask} captures them, a few at a time and without
 * following the binlog. For one thread.
 */
final class BinlogTableReader implements TableReader {
  private static final int FETCHED_ROWS = 16;
  private static final int NO_SUCH_TABLE = 1146;
  private static final int NO_SUCH_DATABASE = 1049;

  private final MariaDbConnectorConfig config;
  private final ExactSchema schema;
  private final ExactConnection connection;
  private Table table;
  private TableSchema format;

  /**
   * Connects when it is first used.
   *
   * @param connector the configuration of a connector whose task is {@link BinlogTask}
   */
  BinlogTableReader(Map<String, String> connector) {
    Map<String, String> settings = new HashMap<>(connector);
    settings.put("schema.history.internal", MemorySchemaHistory.class.getName());
    Configuration all = Configuration.from(settings);
    config = new MariaDbConnectorConfig(all);
    config.getServiceRegistry().registerServiceProvider(new CustomConverterServiceProvider());
    // Each names the topics of any id.
    @SuppressWarnings("unchecked")
    TopicNamingStrategy<TableId> topics =
        config.getTopicNamingStrategy(BinlogConnectorConfig.TOPIC_NAMING_STRATEGY);
    schema =
        new ExactSchema(
            config,
            new ExactValues(config),
            topics,
            false,
            config.getServiceRegistry().tryGetService(CustomConverterRegistry.class),
            new MariaDbTaskContext(all, config));
    connection = new ExactConnection(all, config);
  }

  @Override
  public boolean open(TableName name) throws DatabaseException {
    var id = new TableId(name.database(), null, name.table());
    Optional<String> create = create(id);
    if (create.isEmpty()) {
      return false;
    }
    table = schema.read(id, create.get());
    format = schema.schemaFor(id);
    return format != null && format.keySchema() != null;
  }

  private Optional<String> create(TableId id) throws DatabaseException {
    try (Statement statement = connection.connection().createStatement();
        ResultSet row =
            statement.executeQuery("SHOW CREATE TABLE " + connection.quotedTableIdString(id))) {
      row.next();
      return Optional.of(row.getString(2));
    } catch (SQLException e) {
      if (e.getErrorCode() == NO_SUCH_TABLE || e.getErrorCode() == NO_SUCH_DATABASE) {
        return Optional.empty();
      }
      throw BinlogDatabase.failure(e);
    }
  }

  @Override
  public Schema keySchema() {
    return format.keySchema();
  }

  @Override
  public Schema envelopeSchema() {
    return format.getEnvelopeSchema().schema();
  }

  @Override
  public int keyColumns() {
    return table.primaryKeyColumns().size();
  }

  @Override
  public void after(List<String> last, int most, Consumer<Row> rows) throws DatabaseException {
    read(KeyCondition.after(table, last, most), columns(), row -> rows.accept(row(row)));
  }

  @Override
  public void withKeys(Collection<List<String>> keys, Consumer<Row> rows) throws DatabaseException {
    read(KeyCondition.of(table, keys), columns(), row -> rows.accept(row(row)));
  }

  @Override
  public void keys(Collection<List<String>> keys, Consumer<Struct> present)
      throws DatabaseException {
    read(
        KeyCondition.of(table, keys),
        table.primaryKeyColumnNames(),
        row -> present.accept(format.keyFromColumnData(row)));
  }

  private List<String> columns() {
    return ExactSchema.captured(config, table);
  }

  private Row row(Object[] values) {
    return new Row(format.keyFromColumnData(values), format.valueFromColumnData(values));
  }

  private void read(KeyCondition condition, List<String> columnNames, Consumer<Object[]> rows)
      throws DatabaseException {
    String select = ExactConnection.select(table, columnNames);
    try (PreparedStatement statement =
        connection.connection().prepareStatement(select + condition.sql())) {
      // They may be large.
      statement.setFetchSize(FETCHED_ROWS);
      condition.bind(statement);
      try (ResultSet found = statement.executeQuery()) {
        ColumnUtils.ColumnArray columns = ColumnUtils.toArray(found, table);
        while (found.next()) {
          rows.accept(connection.rowToArray(table, found, columns));
        }
      }
    } catch (SQLException e) {
      throw BinlogDatabase.failure(e);
    }
  }

  @Override
  public void close() {
    schema.close();
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IllegalStateException("the connection to the database was not closed", e);
    }
  }
}
