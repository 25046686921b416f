package io.byssus.views.run;

import com.google.protobuf.ByteString;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.Sweep;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.tables.TableRecord;
import io.byssus.views.run.RandomSchema.Table;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The changes of a table as capture publishes them, found by comparing its rows after each
 * statement. Some are lost until a repair, like those of a cascading foreign key.
 */
final class TableLog {
  final Table table;
  private final RandomGenerator random;
  private final List<RowChange> log = new ArrayList<>();
  private final Set<String> lost = new LinkedHashSet<>();
  private Map<RowKey, ByteString> rows = Map.of();
  private int delivered;

  TableLog(Table table, RandomGenerator random) {
    this.table = table;
    this.random = random;
  }

  int size() {
    return log.size();
  }

  /** Appends what has changed since the last call, or loses it. */
  void capture(TestServer server, boolean lose) throws SQLException {
    Map<RowKey, ByteString> before = rows;
    rows = read(server);
    Set<RowKey> keys = new LinkedHashSet<>(before.keySet());
    keys.addAll(rows.keySet());
    keys.removeIf(key -> rows.containsKey(key) && rows.get(key).equals(before.get(key)));
    keys.forEach(lose ? key -> lost.add(key.partitionKey()) : this::append);
  }

  private void append(RowKey key) {
    TableRecord state =
        rows.containsKey(key)
            ? new TableRecord.Written(key, rows.get(key), Optional.empty())
            : new TableRecord.Deleted(key);
    log.add(new RowChange(key, state, log.size(), ByteString.EMPTY, 0));
  }

  private Map<RowKey, ByteString> read(TestServer server) throws SQLException {
    List<String> names = List.copyOf(table.columns().keySet());
    String columns =
        names.stream()
            .map(name -> table.columns().get(name).select(name))
            .collect(Collectors.joining(", "));
    Map<RowKey, ByteString> read = new LinkedHashMap<>();
    for (List<String> texts : server.query("SELECT " + columns + " FROM " + table.name())) {
      Map<String, Object> row = new LinkedHashMap<>();
      for (int i = 0; i < names.size(); i++) {
        row.put(names.get(i), table.columns().get(names.get(i)).captured(texts.get(i)));
      }
      read.put(
          RowKey.of(table.primaryKey().stream().map(names::indexOf).map(texts::get).toList()),
          ByteString.copyFrom(JsonValues.write(row)));
    }
    return read;
  }

  /** Delivers one batch, which sometimes repeats earlier changes. */
  void deliverSome(LocalView view) {
    deliver(view, random.nextInt(delivered, log.size() + 1));
  }

  private void deliver(LocalView view, int end) {
    int start = random.nextInt(5) == 0 ? Math.max(0, delivered - random.nextInt(6)) : delivered;
    view.write(table.name(), log.subList(start, end));
    delivered = end;
  }

  /** Delivers everything, with a snapshot of the partition keys whose changes were lost. */
  void deliverAll(LocalView view) {
    int begin = log.size();
    rows.keySet().stream().filter(key -> lost.contains(key.partitionKey())).forEach(this::append);
    deliver(view, log.size());
    if (!lost.isEmpty() && begin > 0) {
      view.sweep(table.name(), new Sweep(begin, List.copyOf(lost)));
    }
    lost.clear();
  }
}
