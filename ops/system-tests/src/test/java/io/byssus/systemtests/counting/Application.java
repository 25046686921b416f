package io.byssus.systemtests.counting;

import io.byssus.runtime.Await;
import io.byssus.systemtests.counting.Change.Kind;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Writes a numbered history to one table, and journals each commit. A few rows change about once a
 * second, so that a pipeline which delivers only the latest state of a row loses changes.
 */
final class Application implements AutoCloseable {
  private static final int FIRST_ROWS = 100;
  private static final int HOT_ROWS = 3;
  private static final int MAX_CHANGES_PER_COMMIT = 5;
  private static final Duration PAUSE = Duration.ofMillis(400);

  private final Database database;
  private final String table;
  private final RandomGenerator random;
  private final List<Change> journal = new ArrayList<>();
  private final List<Integer> coldRows = new ArrayList<>();
  private final FutureTask<Void> writing = new FutureTask<>(this::write);
  private Connection connection;
  private int nextKey = FIRST_ROWS;
  private Action action = Action.SUBSCRIBE;
  private volatile boolean stopped;

  /** Creates the table with its first rows, which are not journaled. */
  Application(Database database, String table, RandomGenerator random) throws SQLException {
    this.database = database;
    this.table = table;
    this.random = random;
    connection = database.connect();
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          "CREATE TABLE " + table + " (id int PRIMARY KEY, n int NOT NULL, note varchar(20))");
      statement.execute(
          IntStream.range(0, FIRST_ROWS)
              .mapToObj(key -> "(" + key + ", 0, 'first')")
              .collect(Collectors.joining(",", "INSERT INTO " + table + " VALUES ", "")));
    }
    IntStream.range(HOT_ROWS, FIRST_ROWS).forEach(coldRows::add);
  }

  void start() {
    new Thread(writing, "application-" + table).start();
  }

  /** Ends the history, and throws if a commit has failed. */
  void stop() throws InterruptedException, ExecutionException {
    stopped = true;
    // Has no effect if the thread has started.
    writing.run();
    writing.get();
  }

  /** Attributes the following changes to an action. */
  synchronized void during(Action next) {
    action = next;
  }

  /** Pauses between two commits while the standby is promoted. */
  synchronized void switchPrimary() throws Exception {
    connection.close();
    database.switchPrimary();
    connection = database.connect();
  }

  synchronized List<Change> journal() {
    return List.copyOf(journal);
  }

  private Void write() throws SQLException, InterruptedException {
    while (!stopped) {
      commit();
      Await.pause(PAUSE);
    }
    return null;
  }

  private synchronized void commit() throws SQLException {
    Map<Integer, Kind> changes = new LinkedHashMap<>();
    for (int left = random.nextInt(MAX_CHANGES_PER_COMMIT); left >= 0; left--) {
      choose(changes);
    }
    Instant began = Instant.now();
    connection.setAutoCommit(false);
    try (Statement statement = connection.createStatement()) {
      int number = journal.size();
      for (var change : changes.entrySet()) {
        String sql = sql(change.getValue(), change.getKey(), ++number);
        if (statement.executeUpdate(sql) != 1) {
          throw new SQLException("no row was changed by " + sql);
        }
      }
    }
    connection.commit();
    Instant ended = Instant.now();
    changes.forEach(
        (key, kind) ->
            journal.add(new Change(journal.size() + 1, key, kind, action, began, ended)));
  }

  /** Adds a change, unless the transaction already changes the chosen row. */
  private void choose(Map<Integer, Kind> changes) {
    int choice = random.nextInt(10);
    if (choice < 4) {
      changes.putIfAbsent(random.nextInt(HOT_ROWS), Kind.UPDATE);
    } else if (choice < 6 || coldRows.size() < FIRST_ROWS / 2) {
      coldRows.add(nextKey);
      changes.put(nextKey++, Kind.INSERT);
    } else {
      // Prefers new rows, so that some are inserted and deleted within seconds.
      int age = random.nextInt(random.nextBoolean() ? HOT_ROWS : coldRows.size());
      int index = coldRows.size() - 1 - age;
      Kind kind = choice < 8 ? Kind.UPDATE : Kind.DELETE;
      if (changes.putIfAbsent(coldRows.get(index), kind) == null && kind == Kind.DELETE) {
        coldRows.remove(index);
      }
    }
  }

  private String sql(Kind kind, int key, int number) {
    return switch (kind) {
      case INSERT -> "INSERT INTO %s VALUES (%d, %d, 'later')".formatted(table, key, number);
      case UPDATE -> "UPDATE %s SET n = %d WHERE id = %d".formatted(table, number, key);
      case DELETE -> "DELETE FROM %s WHERE id = %d".formatted(table, key);
    };
  }

  @Override
  public synchronized void close() throws SQLException {
    stopped = true;
    connection.close();
  }
}
