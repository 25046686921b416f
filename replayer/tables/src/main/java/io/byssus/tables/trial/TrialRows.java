package io.byssus.tables.trial;

import com.google.protobuf.ByteString;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.expressions.JsonValues;
import io.byssus.expressions.ValueType;
import io.byssus.keys.KeyExpression;
import io.byssus.keys.RowKey;
import io.byssus.model.ByssusException;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.SourceDatabases;
import io.byssus.tables.TableInput;
import io.byssus.tables.flow.RowLookup;
import io.byssus.tables.flow.RowQuery;
import io.byssus.tables.flow.TableFlow;
import io.byssus.tables.types.Values;
import io.grpc.Context;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The rows of one trial, within a budget. It has one connection to each source. Results of other
 * definitions are read from the namespaces that serve them. Not thread-safe.
 */
public final class TrialRows implements AutoCloseable {
  /** The limit for all tables together. */
  public static final int MAX_ROWS = 20_000;

  private static final int MAX_MEBIBYTES = 32;

  /** The rows that are searched if a source cannot select by a column. */
  private static final int MAX_SEARCHED = 5_000;

  private final Map<DefinitionName, Integer> inputs;
  private final SourceDatabases databases;
  private final ReplayerContext context;
  private final Map<DefinitionName, RowLookup> sources = new HashMap<>();
  private final Map<TableInput, Map<RowKey, ByteString>> searched = new HashMap<>();
  private final List<String> warnings = new ArrayList<>();
  private long rows;
  private long bytes;

  /** Reads the tables of these generations. */
  public TrialRows(
      Map<DefinitionName, Integer> inputs, SourceDatabases databases, ReplayerContext context) {
    this.inputs = inputs;
    this.databases = databases;
    this.context = context;
  }

  /**
   * Reads rows. It may ignore the query's order and limit together.
   *
   * @throws ByssusException INVALID_REQUEST if the budget is exceeded
   */
  public Map<RowKey, ByteString> read(TableInput table, RowQuery query) throws IOException {
    Optional<Map<RowKey, ByteString>> selected = select(table, query);
    if (selected.isPresent()) {
      return selected.get();
    }
    if (!searched.containsKey(table)) {
      searched.put(table, select(table, RowQuery.first(MAX_SEARCHED + 1)).orElseThrow());
      if (searched.get(table).size() > MAX_SEARCHED) {
        warnings.add(
            String.format(
                Locale.ROOT,
                "the results may lack rows of %s: it has no key on %s, so only its first %,d rows"
                    + " were searched",
                table,
                query.columns(),
                MAX_SEARCHED));
      }
    }
    Set<List<String>> wanted =
        query.values().stream().map(TrialRows::loose).collect(Collectors.toSet());
    Map<RowKey, ByteString> found = new LinkedHashMap<>(searched.get(table));
    found
        .entrySet()
        .removeIf(
            row ->
                fields(row.getValue())
                    .map(fields -> table.isDerived() ? withKey(fields, row.getKey()) : fields)
                    .flatMap(fields -> texts(fields, query.columns(), ValueType.Row.UNTYPED))
                    .map(TrialRows::loose)
                    .filter(wanted::contains)
                    .isEmpty());
    return found;
  }

  /** A stored result lacks the key columns that its readers add. */
  private static Map<String, Object> withKey(Map<String, Object> fields, RowKey key) {
    Map<String, Object> all = new HashMap<>(fields);
    all.put(KeyExpression.PARTITION_KEY, RowKey.firstColumn(key.partitionKey()));
    all.put(KeyExpression.SORT_KEY, key.sortKey());
    return all;
  }

  /** Makes equal numbers equal texts. The caller compares the values exactly afterwards. */
  private static List<String> loose(List<String> texts) {
    return texts.stream().map(text -> Values.key(text.stripTrailing(), ValueType.DECIMAL)).toList();
  }

  private Optional<Map<RowKey, ByteString>> select(TableInput table, RowQuery query)
      throws IOException {
    if (Context.current().isCancelled()) {
      throw new IOException("the caller has stopped waiting");
    }
    Map<RowKey, ByteString> found = new LinkedHashMap<>();
    boolean selects =
        sources
            .computeIfAbsent(table.from(), name -> open(table))
            .read(
                table.table(),
                query,
                (key, row) -> {
                  charge(table, row);
                  found.put(key, row);
                });
    return Optional.of(found).filter(any -> selects);
  }

  private void charge(TableInput table, ByteString row) {
    rows++;
    bytes += row.size();
    if (rows > MAX_ROWS || bytes > (long) MAX_MEBIBYTES << 20) {
      throw ByssusException.invalid(
          "keys",
          String.format(
              Locale.ROOT,
              "need more than %,d rows or %d MiB, the last of them from %s; try fewer keys, or one"
                  + " with fewer related rows",
              MAX_ROWS,
              MAX_MEBIBYTES,
              table));
    }
  }

  private RowLookup open(TableInput table) {
    String name = table.from().name();
    if (table.isDerived()) {
      String namespace = DefinitionKinds.byName().get(table.from().kind()).tableNamespace(name);
      return new ResultLookup(table, context.client().namespace(namespace));
    }
    ChangeSourceSpec spec = databases.specs().apply(name);
    int generation = inputs.get(table.from());
    return TableFlow.family(table.from()).lookup(name, generation, spec, context).orElseThrow();
  }

  /** The values of a row's columns for {@link RowQuery#values}; empty if one is null. */
  public static Optional<List<String>> texts(
      ByteString row, List<String> columns, ValueType.Row type) {
    return fields(row).flatMap(fields -> texts(fields, columns, type));
  }

  private static Optional<List<String>> texts(
      Map<String, Object> fields, List<String> columns, ValueType.Row type) {
    List<String> texts = new ArrayList<>();
    for (String column : columns) {
      Object value = fields.get(column);
      switch (value) {
        case String text when type.field(column).kind() == ValueType.Kind.BINARY ->
            texts.add(HexFormat.of().formatHex(Base64.getDecoder().decode(text)));
        case BigDecimal number -> texts.add(number.toPlainString());
        case String _, Number _, Boolean _ -> texts.add(value.toString());
        case null, default -> {
          return Optional.empty();
        }
      }
    }
    return Optional.of(texts);
  }

  private static Optional<Map<String, Object>> fields(ByteString row) {
    try {
      return Optional.of(JsonValues.readExact(row.toByteArray()));
    } catch (IllegalArgumentException tooDeep) {
      // Definitions treat such a row as one without columns.
      return Optional.empty();
    }
  }

  /** Why rows may be missing. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  @Override
  public void close() {
    sources.values().forEach(RowLookup::close);
  }
}
