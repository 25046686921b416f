package io.byssus.changes.source;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.byssus.changes.database.Database;
import io.byssus.changes.database.TableReader;
import io.byssus.changes.hiding.HiddenColumnGuard;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TableSelection;
import io.byssus.tables.flow.RowLookup;
import io.byssus.tables.flow.RowQuery;
import io.byssus.tables.flow.SourceRows;
import io.byssus.tables.origin.DatabaseException;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Reads rows from a change source's database in the form that their mirrors must have. Not
 * thread-safe.
 */
public final class TableRows implements SourceRows, RowLookup {

  private final TableReader reader;
  private final Optional<HiddenColumnGuard> guard;
  private TableName queried;

  private TableRows(TableReader reader, Optional<HiddenColumnGuard> guard) {
    this.reader = reader;
    this.guard = guard;
  }

  /**
   * The rows of a change source; connects when the first table is opened.
   *
   * @param secrets returns the content of a file in the folder for secrets
   */
  public static TableRows of(
      String cluster,
      String source,
      ChangeSourceSpec spec,
      UnaryOperator<String> secrets,
      KafkaClients kafka) {
    // It writes no topic, so that the generation makes no difference.
    Map<String, String> config =
        ChangeSourceConfig.of(ChangeTopics.of(cluster, source, 0), spec, kafka, secrets);
    return new TableRows(ChangeSourceConfig.database(config).reader(), Optional.empty());
  }

  /** The rows of a change source with any origin, including a namespace of this cluster. */
  public static TableRows of(String source, ChangeSourceSpec spec, ReplayerContext context) {
    return new TableRows(database(source, spec, context).reader(), Optional.empty());
  }

  /**
   * The rows for a trial. It refuses the tables that a generation withholds, or may withhold once
   * it has read the rest of the log.
   *
   * @throws IllegalStateException if the generation hides columns, and has not started
   */
  public static RowLookup lookup(
      String source, int generation, ChangeSourceSpec spec, ReplayerContext context) {
    Database database = database(source, spec, context);
    Optional<TableSelection> hiding =
        database.selection().filter(all -> !all.masked().isEmpty() || !all.leftOut().isEmpty());
    TableReader reader = database.reader();
    reader.setTimeout(RowQuery.TIMEOUT_SECONDS);
    if (hiding.isEmpty()) {
      return new TableRows(reader, Optional.empty());
    }
    ChangeTopics names = ChangeTopics.of(context.clusterName(), source, generation);
    Map<String, ?> history =
        new ColumnHistoryTopic(context.kafka(), Map.of(), names)
            .read()
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        ("ChangeSource %s hides columns, so its rows are read only after capture"
                                + " has started; see 'byssus describe'")
                            .formatted(source)));
    return new TableRows(reader, Optional.of(new HiddenColumnGuard(hiding.get(), history)));
  }

  private static Database database(String source, ChangeSourceSpec spec, ReplayerContext context) {
    ChangeTopics names = ChangeTopics.of(context.clusterName(), source, 0);
    Map<String, String> config =
        ChangeSourceConfig.of(names, spec, context.kafka(), context.secrets());
    return ChangeSourceConfig.driver(spec).database(config, context.client());
  }

  /**
   * Turns to a table, or finds out what has become of its columns.
   *
   * @return false where there is no such table any more, or it has no key
   */
  @Override
  public boolean open(TableName table) throws DatabaseException {
    return reader.open(table);
  }

  /**
   * Reads the next rows in the order of the table's key.
   *
   * @param last the row behind which to begin; empty: with the first one
   * @param most how many rows
   * @param rows takes each
   */
  @Override
  public void after(Optional<RowKey> last, int most, Consumer<Row> rows) throws DatabaseException {
    reader.after(
        last.map(this::columns).orElse(List.of()),
        most,
        (key, json) -> rows.accept(row(key, json)));
  }

  /** Reads those of some rows that are there. */
  @Override
  public void withKeys(Collection<RowKey> keys, Consumer<Row> rows) throws DatabaseException {
    reader.withKeys(
        keys.stream().map(this::columns).toList(), (key, json) -> rows.accept(row(key, json)));
  }

  /** Those of some rows that are there. */
  @Override
  public Set<RowKey> present(Collection<RowKey> keys) throws DatabaseException {
    Set<RowKey> present = new HashSet<>();
    reader.keys(keys.stream().map(this::columns).toList(), key -> present.add(RowKey.of(key)));
    return present;
  }

  @Override
  public boolean read(TableName table, RowQuery query, BiConsumer<RowKey, ByteString> rows)
      throws IOException {
    BiConsumer<List<String>, byte[]> found =
        (key, json) -> rows.accept(RowKey.of(key), UnsafeByteOperations.unsafeWrap(json));
    if (!table.equals(queried)) {
      try {
        openUnlessWithheld(table);
      } catch (DatabaseException e) {
        throw new IOException(
            "failed to read %s; check the database: %s".formatted(table, e.getMessage()), e);
      }
      queried = table;
    }
    try {
      if (query.columns().isEmpty()) {
        reader.after(List.of(), query.limit(), found);
      } else if (query.columns().equals(keyNames()) && query.collations().isEmpty()) {
        reader.withKeys(query.values(), found);
      } else {
        return reader.matching(query, found);
      }
      return true;
    } catch (DatabaseException e) {
      // Clients must not repeat a query that was too slow for the database.
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "failed to read %s by %s; check the database, and that these columns have an index: %s"
              .formatted(table, query.columns(), e.getMessage()),
          e);
    }
  }

  private void openUnlessWithheld(TableName table) throws DatabaseException, IOException {
    if (!reader.open(table)) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST, table + " cannot be captured; 'byssus describe' shows why");
    }
    Optional<String> obstacle =
        guard.flatMap(rules -> rules.obstacle(table, reader.declaredColumns().orElseThrow()));
    if (obstacle.isPresent()) {
      // Clients would repeat the call after an IOException, until their deadline.
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST, table + " cannot be read: " + obstacle.get());
    }
  }

  @Override
  public List<String> keyNames() {
    return reader.keyNames();
  }

  private List<String> columns(RowKey key) {
    return key.columns(keyNames().size());
  }

  private static Row row(List<String> key, byte[] json) {
    return new Row(RowKey.of(key), UnsafeByteOperations.unsafeWrap(json));
  }

  @Override
  public void close() {
    reader.close();
  }
}
