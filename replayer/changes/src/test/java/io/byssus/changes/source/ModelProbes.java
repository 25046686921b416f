package io.byssus.changes.source;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.TableName;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Probe;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The dispatchers of {@link CopyModel}. A complete probe must leave no older row in the mirror. */
final class ModelProbes {
  private final TableName table;
  private final ModelDatabase database;
  private final Map<String, Start> open = new TreeMap<>();
  private int started;

  /** The table's rows and the end of the log when a probe was first sent. */
  private record Start(Map<String, Integer> rows, int position) {}

  ModelProbes(TableName table, ModelDatabase database) {
    this.table = table;
    this.database = database;
  }

  void start() {
    open.put("" + started++, new Start(Map.copyOf(database.rows), database.log.size()));
  }

  List<Probe> repeat() {
    return open.keySet().stream()
        .map(id -> new Probe(id, List.of(new Probe.Table(table, ColumnUse.WHOLE_ROWS)), false))
        .toList();
  }

  /** Checks a committed response against the mirror's values. */
  void check(Probe.Response response, Map<String, Integer> mirror) {
    Start start = response.heldBy().isEmpty() ? open.remove(response.id()) : null;
    if (start == null) {
      return;
    }
    mirror.forEach(
        (key, value) ->
            assertTrue(
                value > start.position || value.equals(start.rows.get(key)),
                "row " + key + " is stale after a probe"));
    start.rows.forEach(
        (key, value) ->
            assertTrue(
                mirror.containsKey(key) || !value.equals(database.rows.get(key)),
                "row " + key + " is missing after a probe"));
  }
}
