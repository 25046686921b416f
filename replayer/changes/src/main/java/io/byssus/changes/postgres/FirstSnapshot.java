package io.byssus.changes.postgres;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.RowChange;
import io.byssus.changes.database.StreamMark;
import io.byssus.changes.database.TableNotice;
import io.byssus.clustermap.Threads;
import io.byssus.tables.TableName;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the publication and the slot, and reads all tables as they were at the slot's first
 * position. A table that is locked, rewritten or redefined meanwhile gets a later snapshot.
 */
final class FirstSnapshot implements AutoCloseable {
  static final Map<String, ?> OFFSET = Map.of(ChangeStream.SNAPSHOT, true);

  private static final Logger log = LoggerFactory.getLogger(FirstSnapshot.class);
  private static final int MAX_ROWS = 8192;
  private static final int MAX_BYTES = 4 << 20;

  /** Ending the session loses the snapshot of all tables, so cancelling gets about 5 seconds. */
  private static final int MAX_CANCELLATIONS = 10;

  private static final long SLOT_WAIT_MILLIS = 100;
  private static final long QUIET_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The errors for a table or a schema that does not exist. */
  private static final Set<String> UNDEFINED = Set.of("42P01", "3F000");

  private record Exported(long lsn, String snapshot) {}

  private final PostgresSettings settings;
  private final Map<String, String> partition;
  private final ReplicationSlot slot;
  private final Catalog catalog;
  private final Publication publication;
  private final Set<TableName> expected;
  private final Deque<TableDefinition> remaining = new ArrayDeque<>();
  private final Map<String, String> versions = new HashMap<>();
  private Session control;
  private Session session;
  private LockWatcher locks;
  private Connection replication;
  private FutureTask<Exported> creation;
  private int creator;
  private long creatingSince;
  private Optional<String> waitingFor = Optional.empty();
  private WalOffset start;
  private long millis;
  private RowCursor rows;
  private RowLayout layout;

  /**
   * Prepares a snapshot.
   *
   * @param expected the tables that the task expects to be captured
   */
  FirstSnapshot(PostgresSettings settings, Map<String, String> partition, Set<TableName> expected) {
    this.settings = settings;
    this.partition = partition;
    this.expected = expected;
    slot = new ReplicationSlot(settings);
    catalog = new Catalog(settings);
    publication = new Publication(settings, catalog);
    expected.forEach(table -> versions.put(TableTracker.key(table), TableTracker.UNKNOWN));
  }

  /** Where the changes after the snapshot start. */
  WalOffset start() {
    return start;
  }

  /** The versions of the tables that were read, as {@link TableTracker} stores them. */
  Map<String, String> versions() {
    return versions;
  }

  /** Describes the transaction that delays the creation of the slot. */
  Optional<String> waitingFor() {
    return start == null ? waitingFor : Optional.empty();
  }

  /** Adds the next records, and returns whether the snapshot is complete. */
  boolean poll(List<SourceRecord> records) throws SQLException, InterruptedException {
    if (creation == null) {
      createSlot();
    } else if (publication.isDue()) {
      // A table that loses its key must leave the publication, however long the snapshot takes.
      publication.poll(control);
      if (start == null && System.nanoTime() - creatingSince > QUIET_WAIT_NANOS) {
        waitingFor = ReplicationSlot.awaitedTransaction(control, creator);
      }
    }
    if (start == null && !importSnapshot()) {
      return false;
    }
    try {
      if (rows != null) {
        read(records);
      } else if (!remaining.isEmpty()) {
        open(records);
      }
    } catch (SQLException e) {
      if (!Session.isCancelled(e) || !locks.hasInterrupted()) {
        throw e;
      }
      versions.put(TableTracker.key(remaining.element().name()), TableTracker.UNKNOWN);
      next();
    }
    if (remaining.isEmpty()) {
      expected.stream()
          .filter(table -> versions.get(TableTracker.key(table)).equals(TableTracker.UNKNOWN))
          .forEach(table -> postpone(table, records));
    }
    return remaining.isEmpty();
  }

  /** Creates the topic of a skipped table, so that its sinks are not ready before its snapshot. */
  private void postpone(TableName table, List<SourceRecord> records) {
    String reason = "it was locked or altered during the first snapshot";
    WalPosition position = start.position(start.lsn() - 1, 0);
    records.add(StreamMark.snapshotBegins(partition, OFFSET, table));
    records.add(
        new TableNotice(partition, OFFSET, TableNotice.Kind.REDEFINED, table, reason, position));
  }

  private void createSlot() throws SQLException {
    session = settings.connect();
    control = settings.connect();
    slot.drop(control);
    publication.create(control);
    replication = settings.connectForReplication();
    replication.setNetworkTimeout(Runnable::run, 0);
    log.info("Creating replication slot {}, which waits for open transactions to end", slot.name());
    creator = replication.unwrap(PGConnection.class).getBackendPID();
    creatingSince = System.nanoTime();
    creation = new FutureTask<>(this::export);
    Threads.start("create-" + slot.name(), creation);
  }

  private Exported export() throws SQLException {
    try (Statement statement = replication.createStatement();
        ResultSet created = statement.executeQuery(slot.creation())) {
      created.next();
      return new Exported(
          LogSequenceNumber.valueOf(created.getString("consistent_point")).asLong(),
          created.getString("snapshot_name"));
    }
  }

  private boolean importSnapshot() throws SQLException, InterruptedException {
    Exported exported;
    try {
      exported = creation.get(SLOT_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof SQLException cause) {
        throw cause;
      }
      throw new ConnectException(e.getCause());
    }
    session.execute(Session.BEGIN_SNAPSHOT);
    session.execute("SET TRANSACTION SNAPSHOT " + Session.literal(exported.snapshot));
    Session.disconnect(replication);
    start = new WalOffset(slot.history(session), exported.lsn, 0, 0, 0, "");
    millis = Long.parseLong(session.text("SELECT (extract(epoch FROM now()) * 1000)::bigint"));
    catalog.tables(session).values().stream()
        .filter(table -> table.isCaptured() && expected.contains(table.name()))
        .forEach(remaining::add);
    // Each rollback to it releases the lock on a table.
    session.execute("SAVEPOINT unlocked");
    locks = new LockWatcher(settings, session, MAX_CANCELLATIONS);
    return true;
  }

  private void open(List<SourceRecord> records) throws SQLException {
    TableDefinition table = remaining.element();
    try {
      session.execute(PostgresCopy.lock(table));
    } catch (SQLException e) {
      if (!Session.isLockTimeout(e) && !UNDEFINED.contains(Session.state(e))) {
        throw e;
      }
      next();
      return;
    }
    // The snapshot's own session sees the catalog as it was, and a rewritten table as empty.
    if (!catalog.isNow(
        control, table, now -> now.hasVersionOf(table) && now.file() == table.file())) {
      next();
      return;
    }
    var query = new TableQuery(table, catalog.selection());
    layout = query.layout();
    rows = session.cursor(query.rows(TableQuery.ALL));
    versions.put(TableTracker.key(table.name()), table.version());
    records.add(StreamMark.snapshotBegins(partition, OFFSET, table.name()));
    read(records);
  }

  private void read(List<SourceRecord> records) throws SQLException {
    TableName table = remaining.element().name();
    // A transaction can commit exactly at the slot's first position.
    WalPosition position = start.position(start.lsn() - 1, 0);
    for (int count = 0, bytes = 0; count < MAX_ROWS && bytes < MAX_BYTES; count++) {
      String[] values = rows.next();
      if (values == null) {
        next();
        return;
      }
      Row row = layout.row(values);
      bytes += row.columns().length;
      records.add(
          new RowChange(partition, OFFSET, table, RowChange.Op.READ, row, null, position, millis));
    }
  }

  private void next() throws SQLException {
    rows = null;
    session.execute("ROLLBACK TO unlocked");
    remaining.remove();
  }

  @Override
  public void close() {
    Session.disconnect(replication);
    if (session != null) {
      session.close();
    }
    if (locks != null) {
      locks.close();
    }
    if (control != null) {
      control.close();
    }
  }
}
