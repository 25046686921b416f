package io.byssus.changes.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import io.byssus.changes.database.ChunkedCopy;
import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.LogPosition;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.TableCopy;
import io.byssus.changes.database.TableNotice;
import io.byssus.keys.RowKey;
import io.byssus.tables.origin.DatabaseException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/**
 * The table and the log of {@link CopyModel}. A key has two columns of one digit, and a row's value
 * is the position of its last change. A migration of the column v changes all values, and keeps the
 * keys.
 */
final class ModelDatabase {
  /** A position in the log. */
  record Position(int index) implements LogPosition {
    @Override
    public int compareTo(LogPosition other) {
      return Integer.compare(index, ((Position) other).index);
    }

    @Override
    public void write(JsonGenerator json) {}
  }

  /**
   * A changed row, or a notice if {@code row} is null. {@code names} are partition keys or columns.
   */
  record Event(Row row, TableNotice.Kind notice, List<String> names) {
    Event(Row row, TableNotice.Kind notice) {
      this(row, notice, List.of());
    }
  }

  static final Event MIGRATION = new Event(null, TableNotice.Kind.REDEFINED, List.of("v"));

  static final Event UNRELATED = new Event(null, null);

  final List<Event> log = new ArrayList<>();
  final Map<String, Integer> rows = new TreeMap<>();

  /** The rows after each transaction, by the end of the log. */
  final NavigableMap<Integer, Map<String, Integer>> commits = new TreeMap<>();

  boolean quiet;

  private final RandomGenerator random;
  private final Set<CopyRule> omitted;
  private boolean descending;

  ModelDatabase(RandomGenerator random, Set<CopyRule> omitted) {
    this.random = random;
    this.omitted = omitted;
    for (int i = random.nextInt(20); i > 0; i--) {
      rows.put(key(), 0);
    }
    commits.put(0, Map.copyOf(rows));
  }

  private String key() {
    return "" + random.nextInt(4) + random.nextInt(4);
  }

  static Row row(String key, Integer value) {
    List<String> columns = List.of(key.substring(0, 1), key.substring(1));
    return new Row(
        RowKey.of(columns),
        "{\"a\":%s,\"b\":%s}".formatted(columns.toArray()).getBytes(UTF_8),
        value == null ? null : ("{\"v\":" + value + "}").getBytes(UTF_8));
  }

  /** Commits a transaction with a probability of one in {@code odds}. */
  void maybeWrite(int odds) {
    if (quiet || random.nextInt(odds) > 0) {
      return;
    }
    do {
      write();
    } while (random.nextInt(3) == 0);
    commits.put(log.size(), Map.copyOf(rows));
  }

  private void write() {
    int position = log.size() + 1;
    int kind = random.nextInt(40);
    String key = key();
    if (kind == 0) {
      rows.replaceAll((any, value) -> position);
      log.add(new Event(null, TableNotice.Kind.REDEFINED));
    } else if (kind == 1) {
      rows.clear();
      log.add(new Event(null, TableNotice.Kind.TRUNCATED));
    } else if (kind < 4) {
      // A cascade has no row event.
      rows.remove(key);
      log.add(new Event(null, TableNotice.Kind.SUSPECT));
    } else if (kind < 6) {
      // Neither has a new collation.
      descending = true;
    } else if (kind < 14) {
      rows.remove(key);
      log.add(new Event(row(key, null), null));
    } else if (kind >= 37) {
      rows.replaceAll((any, value) -> position);
      log.add(MIGRATION);
    } else if (kind < 20) {
      cascade(key, position);
    } else {
      rows.put(key, position);
      log.add(new Event(row(key, position), null));
    }
  }

  /** Changes or deletes a row without logging it. The log only advances. */
  void writeUnlogged() {
    String key = key();
    log.add(UNRELATED);
    rows.compute(key, (same, old) -> random.nextBoolean() ? null : log.size());
    commits.put(log.size(), Map.copyOf(rows));
  }

  /** Deletes some rows with the key's first column, and may move one row there. */
  private void cascade(String key, int position) {
    String first = key.substring(0, 1);
    rows.keySet().removeIf(other -> other.startsWith(first) && random.nextInt(3) > 0);
    if (random.nextInt(4) == 0) {
      rows.put(key, position);
    }
    log.add(new Event(null, TableNotice.Kind.SUSPECT, List.of(first)));
  }

  /** Opens a copy whose queries race with writes, and can fail. */
  TableCopy copy(CopyRequest request, IntSupplier streamed) {
    return new Copy(request, streamed);
  }

  private final class Copy extends ChunkedCopy {
    private final IntSupplier streamed;
    private final List<String> firstKeys;

    Copy(CopyRequest request, IntSupplier streamed) {
      super(request);
      this.streamed = streamed;
      firstKeys = request.firstKeys();
      try {
        start(mark());
      } catch (SQLException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public String schema() {
      return "";
    }

    @Override
    protected String order() {
      maybeWrite(6);
      return descending && !omitted.contains(CopyRule.ORDER_CHECKED) ? "down" : "up";
    }

    @Override
    protected void begin(Duration timeout) throws SQLException {
      if (!quiet && random.nextInt(10) == 0) {
        throw new SQLException("the table is locked");
      }
    }

    @Override
    protected Rows query(List<String> after, int limit) {
      maybeWrite(6);
      Comparator<String> order = descending ? Comparator.reverseOrder() : Comparator.naturalOrder();
      String prefix = String.join("", after);
      Iterator<Row> found =
          rows.keySet().stream()
              .filter(key -> firstKeys == null || firstKeys.contains(key.substring(0, 1)))
              .filter(
                  key ->
                      prefix.isEmpty()
                          || (key.startsWith(prefix.substring(0, prefix.length() - 1))
                              && order.compare(key.substring(0, prefix.length()), prefix) > 0))
              .sorted(order)
              .limit(limit)
              .map(key -> row(key, rows.get(key)))
              .toList()
              .iterator();
      return new Rows() {
        private Row last;

        @Override
        public Row next() throws SQLException {
          if (!quiet && random.nextInt(20) == 0) {
            throw new SQLException("timeout");
          }
          last = found.hasNext() ? found.next() : null;
          return last;
        }

        @Override
        public List<String> key() {
          return last.key().columns(2);
        }
      };
    }

    @Override
    protected void end(boolean interrupted) {}

    @Override
    protected LogPosition mark() {
      return new Position(log.size());
    }

    @Override
    protected boolean isTimeout(SQLException e) {
      return e.getMessage().equals("timeout");
    }

    @Override
    protected DatabaseException failure(SQLException e) {
      return new DatabaseException(DatabaseException.Kind.OTHER, e);
    }

    @Override
    public boolean hasKey() {
      return true;
    }

    @Override
    public boolean isReached(int taken) {
      return omitted.contains(CopyRule.CHUNK_WAITS)
          || streamed.getAsInt() >= ((Position) position()).index;
    }

    @Override
    public boolean isOutdated() {
      return false;
    }

    @Override
    public void close() {}
  }
}
