package io.byssus.changes.binlog;

import io.byssus.changes.columns.ExactValues;
import io.byssus.changes.database.RowFormat;
import io.byssus.tables.mysql.MySqlType;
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
import io.debezium.relational.history.TableChanges;
import io.debezium.spi.topic.TopicNamingStrategy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.connect.data.Field;

/**
 * The definitions of the captured tables at the reader's position, kept in Debezium's schema
 * history. They come from {@link TableDefinition}; Debezium's DDL parser is not used.
 */
final class ExactSchema extends MariaDbDatabaseSchema {
  private final MariaDbConnectorConfig config;
  private final ExactValues values;
  private final boolean ignoresCase;
  private final Function<Table, List<String>> hidingProblems;
  private final Map<TableId, Long> revisions = new ConcurrentHashMap<>();
  private final Map<TableId, RuntimeException> failures = new ConcurrentHashMap<>();

  ExactSchema(
      MariaDbConnectorConfig config,
      ExactValues values,
      TopicNamingStrategy<TableId> topics,
      boolean anyLetterCase,
      CustomConverterRegistry converters,
      CdcSourceTaskContext<? extends CommonConnectorConfig> context) {
    super(config, values, topics, config.schemaNameAdjuster(), anyLetterCase, converters, context);
    this.config = config;
    this.values = values;
    ignoresCase = anyLetterCase;
    hidingProblems = TableCheck.hidingProblems(context.getRawConfig().asMap());
  }

  /** The names of a table's columns without those that are left out. */
  static List<String> captured(MariaDbConnectorConfig config, Table table) {
    return table.columns().stream()
        .map(Column::name)
        .filter(columnFilter(config, table.id()))
        .toList();
  }

  /** Rejects the names of a table's columns that are left out. */
  Predicate<String> columnFilter(TableId id) {
    return columnFilter(config, id);
  }

  private static Predicate<String> columnFilter(MariaDbConnectorConfig config, TableId id) {
    return column ->
        config.getColumnFilter().matches(id.catalog(), id.schema(), id.table(), column);
  }

  /** Converts the binlog's values of a key column to their text in keys. */
  Function<Object, String> keyText(Column column) {
    var field = new Field(column.name(), 0, values.schemaBuilder(column).build());
    return RowFormat.keyText(field.schema()).compose(values.converter(column, field)::convert);
  }

  /** Whether the server compares the names of tables without regard to case. */
  boolean ignoresCase() {
    return ignoresCase;
  }

  /** Whether the change source selects a table of this name. */
  boolean isSelected(TableId id) {
    return getTableFilter().isIncluded(id);
  }

  /**
   * Changes the definition of a table and records it in the history.
   *
   * @param table empty if the table does not exist or its definition is unknown
   * @param offset a task that resumes at or after this offset recovers the change
   */
  void define(TableId id, Optional<Table> table, Map<String, ?> partition, Map<String, ?> offset) {
    revisions.merge(id, 1L, Long::sum);
    tables().removeTable(id);
    removeSchema(id);
    failures.remove(id);
    table.ifPresent(this::refresh);
    store(id, table, partition, offset);
  }

  /** As {@link #define}, for a definition under which all captured values are the same. */
  void alter(Table table, Map<String, ?> partition, Map<String, ?> offset) {
    refresh(table);
    store(table.id(), Optional.of(table), partition, offset);
  }

  /** Changes when a running copy of the table must start again. Thread-safe. */
  long revision(TableId id) {
    return revisions.getOrDefault(id, 0L);
  }

  private void store(
      TableId id, Optional<Table> table, Map<String, ?> partition, Map<String, ?> offset) {
    var changes = table.map(new TableChanges()::create).orElse(new TableChanges().drop(id));
    schemaHistory.record(partition, offset, id.catalog(), null, null, changes, Instant.now());
  }

  /** Why the rows of a known table cannot be converted. */
  Optional<RuntimeException> failure(TableId id) {
    return Optional.ofNullable(failures.get(id));
  }

  /** Whether a known table has a column for which capture leaves it out, and empties its topic. */
  boolean hasUnusableColumn(TableId id) {
    Table table = tableFor(id);
    return table != null
        && (!hidingProblems.apply(table).isEmpty()
            || captured(config, table).stream()
                .anyMatch(
                    name -> MySqlType.named(table.columnWithName(name).typeName()).isEmpty()));
  }

  @Override
  protected void buildAndRegisterSchema(Table table) {
    // Debezium masks only text, and never a key. The catalog may no longer show such a definition.
    List<String> problems = hidingProblems.apply(table);
    if (!problems.isEmpty()) {
      removeSchema(table.id());
      failures.put(table.id(), new IllegalStateException(String.join("; ", problems)));
      return;
    }
    try {
      super.buildAndRegisterSchema(table);
      failures.remove(table.id());
    } catch (RuntimeException e) {
      // Reported for this table alone, when its rows are to be read.
      failures.put(table.id(), e);
    }
  }

  /** The first snapshot reads no definition of a table that is not captured. */
  @Override
  public boolean storeOnlyCapturedTables() {
    return true;
  }

  /** Without a parser, recovery applies only the table definitions of the history. */
  @Override
  protected DdlParser createDdlParser(BinlogConnectorConfig config, MariaDbValueConverters values) {
    return null;
  }
}
