package io.byssus.changes.postgres;

import io.byssus.changes.database.AddressCheck;
import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.CommitMark;
import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.LogEnd;
import io.byssus.changes.database.RowChange;
import io.byssus.changes.database.StreamMark;
import io.byssus.changes.database.TableCopy;
import io.byssus.changes.database.TableNotice;
import io.byssus.changes.postgres.Changes.Change;
import io.byssus.changes.postgres.Pgoutput.Event;
import io.byssus.changes.postgres.RereadRows.Completed;
import io.byssus.changes.postgres.WalReader.DivergedException;
import io.byssus.keys.TableName;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.origin.DatabaseException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.postgresql.replication.LogSequenceNumber;

/**
 * Follows the WAL. Not thread-safe, except for {@link #committed}.
 *
 * <p>The server sends a transaction before queries can see it, and much earlier if it waits for a
 * synchronous standby. A change is therefore held back until it is visible. Every later read of a
 * table then contains all changes that were returned, by this task or by an earlier one.
 */
final class WalFollower implements AutoCloseable {
  private static final int MAX_BYTES = 4 << 20;
  private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final PostgresSettings settings;
  private final Map<String, String> partition;
  private final ReplicationSlot slot;
  private final Catalog catalog;
  private final Publication publication;
  private final UnreportedDdl unreported;
  private final Deque<Change> queue = new ArrayDeque<>();
  private TrackerRecords reports;
  private Session session;
  private Connection replication;
  private WalReader reader;
  private SenderKeepalive keepalive;
  private AddressCheck address;
  private Optional<String> absentStandby = Optional.empty();
  private TableTracker tracker;
  private Changes changes;
  private RereadRows reread;
  private EventBuffer buffer;

  /** Whether {@link #ahead} is in use, so that a poll should prepare its result. */
  private boolean looksAhead;

  private Event lastEvent;
  private WalOffset offset;
  private boolean closed;
  private boolean unmarked;
  private boolean incomplete;
  private long markedLsn;
  private long nextHeartbeat = System.nanoTime();
  private volatile long heartbeat;
  private volatile long confirmable;

  WalFollower(PostgresSettings settings, Map<String, String> partition, WalOffset offset) {
    this.settings = settings;
    this.partition = partition;
    this.offset = offset;
    slot = new ReplicationSlot(settings);
    catalog = new Catalog(settings);
    unreported = new UnreportedDdl(catalog);
    publication = new Publication(settings, catalog);
  }

  /** The source partition in which the versions of the tables are stored. */
  static Map<String, ?> tablesPartition(Map<String, String> partition) {
    return ChangeStream.partition(partition, "tables", "versions");
  }

  /** The source partition in which their {@link TableContent contents} are stored. */
  static Map<String, ?> contentsPartition(Map<String, String> partition) {
    return ChangeStream.partition(partition, "tables", "contents");
  }

  /** Connects. For the parameters, see {@link TableTracker}. */
  void start(TableTracker.Stored versions, Map<TableName, String> obstacles)
      throws SQLException, DivergedException {
    session = settings.connect();
    tracker =
        new TableTracker(
            versions, catalog.tables(session), obstacles, catalog.selection().hidesColumns());
    long startLsn = Long.parseLong(session.text("SELECT pg_current_wal_insert_lsn() - '0/0'"));
    changes = new Changes(tracker, catalog, session, startLsn);
    reread = new RereadRows(catalog, tracker, offset.ahead());
    reports = new TrackerRecords(tracker, partition);
    replication = settings.connectForReplication();
    SenderKeepalive.limitTimeout(replication);
    // The reader checks the history after this, so a concurrent change is never adopted.
    String history = slot.history(session);
    reader = new WalReader(replication, slot, settings.publicationName(), session, offset);
    incomplete = WalHistory.hasOtherOptions(settings, history, offset);
    offset = offset.in(history);
    buffer = new EventBuffer(reader);
    keepalive = new SenderKeepalive(settings, replication, reader);
    address = ServerAddress.watch(settings, session);
  }

  /** Adds the next records. After a failure, they must be discarded and the follower closed. */
  void poll(List<SourceRecord> records) throws SQLException, DivergedException {
    try {
      reader.confirm(confirmable);
      ServerAddress.require(address, settings);
      if (publication.isDue()) {
        pollCatalog();
      }
    } catch (SQLException e) {
      throw reader.cause(e);
    }
    if (incomplete) {
      incomplete = false;
      records.add(StreamMark.incomplete(partition, offset.toMap(), "the publication was altered"));
    }
    if (queue.isEmpty()) {
      fillQueue();
    }
    for (int bytes = 0; !queue.isEmpty() && (bytes < MAX_BYTES || splitsEvent()); ) {
      for (Completed change : reread.complete(session, queue, reader.position())) {
        bytes += add(change, records);
      }
    }
    unmarked |= reports.addSkips(offset, records);
    if (queue.isEmpty() && buffer.isEmpty()) {
      advance(records);
    }
    if (offset.changes() == 0) {
      markCommit(offset.lsn(), records);
      if (looksAhead) {
        buffer.lookAhead(offset.reach());
      }
    }
    reports.addVersions(offset, records);
  }

  static SourceRecord tablesRecord(Map<String, String> partition, Map<String, ?> versions) {
    return new SourceRecord(tablesPartition(partition), versions, "tables", null, null);
  }

  /** Whether the next change belongs to the event of the current offset: a key was changed. */
  private boolean splitsEvent() {
    Event next = queue.element().event();
    return next.transaction().lsn() == offset.lsn() && next.index() < offset.changes();
  }

  private void fillQueue() throws SQLException, DivergedException {
    for (Event event : buffer.takeVisible(session)) {
      changes.add(event, queue);
      lastEvent = event;
    }
  }

  private int add(Completed completed, List<SourceRecord> records) {
    Change change = completed.change();
    Event event = change.event();
    TableName table = change.table().name();
    if (change.lsn() > offset.lsn()) {
      markCommit(change.lsn(), records);
    }
    unmarked = true;
    offset = offset.after(event.transaction(), event.index(), reread.state());
    WalPosition position = offset.position(change.lsn(), event.row());
    if (change.op() == null) {
      // A truncation would also remove the rows that were published in a later state.
      var kind =
          reread.isAnyAhead(change) ? TableNotice.Kind.REDEFINED : TableNotice.Kind.TRUNCATED;
      records.add(
          new TableNotice(partition, offset.toMap(), kind, table, "it was truncated", position)
              .at(event.transaction().millis()));
      return 0;
    }
    long millis = event.transaction().millis();
    records.add(
        new RowChange(
                partition,
                offset.toMap(),
                table,
                change.op(),
                change.row(),
                change.before(),
                position,
                millis)
            .reread(completed.later(), completed.logged())
            .lacking(change.layout().lacking()));
    return change.row().columns() == null ? 0 : change.row().columns().length;
  }

  /** See {@link RereadRows#warnings}. */
  List<String> warnings() {
    return reread.warnings();
  }

  /** Reports that exactly the transactions before an LSN were returned. */
  private void markCommit(long lsn, List<SourceRecord> records) {
    markedLsn = lsn;
    if (unmarked) {
      unmarked = false;
      records.add(new CommitMark(partition));
    }
  }

  /** Moves the offset past all that was read, including what produced no record. */
  private void advance(List<SourceRecord> records) {
    if (lastEvent != null) {
      offset = offset.after(lastEvent.transaction(), lastEvent.index(), reread.state());
      lastEvent = null;
    }
    if (reader.position() > offset.lsn()) {
      reread.advance(reader.position());
      offset = offset.at(reader.position(), reread.state());
    }
    WalPosition position = offset.position(offset.lsn(), 0);
    tracker.advance(
        offset.lsn(),
        (kind, table, stale, reason) -> {
          unmarked = true;
          records.add(
              new TableNotice(partition, offset.toMap(), kind, table, reason, position)
                  .limitedTo(stale));
        });
    if (offset.lsn() > heartbeat && reader.isVerified() && System.nanoTime() - nextHeartbeat >= 0) {
      records.add(StreamMark.heartbeat(partition, offset.toMap()));
      heartbeat = offset.lsn();
      nextHeartbeat = System.nanoTime() + HEARTBEAT_NANOS;
    }
  }

  /** Only heartbeats are confirmed, because the task may discard a change with its offset. */
  void committed() {
    confirmable = heartbeat;
  }

  private void pollCatalog() throws SQLException {
    verify(session);
    ServerCheck.synchronousStandbys(session)
        .ifPresent(
            problem -> {
              throw new ConnectException(problem);
            });
    absentStandby = ReplicationSlot.absentStandby(session);
    Map<TableName, TableDefinition> tables = publication.poll(session);
    if (tracker.needs(tables)) {
      List<Long> added =
          tables.values().stream().flatMap(t -> tracker.addedPartitions(t).stream()).toList();
      Set<Long> empty = Catalog.emptyTables(session, added);
      tracker.observe(tables, empty, ReplicationSlot.mark(session));
    }
  }

  /** Describes why the server sends no changes. */
  Optional<String> waitingFor() {
    return absentStandby;
  }

  /** Fails unless a session has reached the server that sends the changes. */
  private void verify(Session other) throws SQLException {
    int sender =
        other.quickly(() -> slot.state(other)).map(ReplicationSlot.State::reader).orElse(0);
    if (sender != reader.process() || !slot.history(other).equals(offset.history())) {
      throw new SQLException(
          "the replication connection was closed, or the server or the publication was replaced",
          "08006");
    }
  }

  /** The position of the WAL's end. */
  WalPosition mark() throws SQLException {
    return offset.position(ReplicationSlot.mark(session), 0);
  }

  LogEnd end(boolean passive) throws SQLException {
    long lsn =
        session.quickly(
            () -> passive ? ReplicationSlot.flushed(session) : ReplicationSlot.mark(session));
    String position = LogSequenceNumber.valueOf(lsn).asString();
    return new LogEnd(List.of(position), taken -> hasPassed(lsn), Optional.of(address));
  }

  boolean isSkipping(TableName table) {
    return tracker.isSkipping(table);
  }

  /**
   * A row that was read again is current after all, if its key has no further change before that
   * read.
   */
  StaleColumns ahead(TableName name) {
    looksAhead = true;
    TableDefinition table = tracker.definition(name);
    StaleColumns ahead = table == null ? StaleColumns.NONE : reread.ahead(table, markedLsn);
    if (ahead.equals(StaleColumns.NONE) || offset.changes() > 0 || !queue.isEmpty()) {
      return ahead;
    }
    return buffer.mayContain(offset.reach(), event -> reread.mayBeAhead(event, table))
        ? ahead
        : StaleColumns.NONE;
  }

  /** A publication whose options have changed can omit changes of every table. */
  Set<TableName> unreportedDdl(Collection<TableName> tables) throws SQLException {
    return session.quickly(
        () ->
            slot.history(session).equals(offset.history())
                ? unreported.find(session, tracker, tables)
                : Set.copyOf(tables));
  }

  /** Whether all transactions that committed before an LSN were returned. */
  boolean hasPassed(long lsn) {
    return !closed && offset.lsn() >= lsn;
  }

  boolean exists(TableName table) {
    return tracker.exists(table);
  }

  /** Whether the table's changes are captured with this definition, or with more partitions. */
  boolean isCurrent(TableDefinition table) {
    TableDefinition known = tracker.captured(table.oid());
    return known != null && table.isContainedIn(known);
  }

  /** Opens the session of a copy on the server that sends the changes, and ends any earlier one. */
  Session connect() throws SQLException {
    Session other = settings.connect();
    try {
      verify(other);
      other.replace(slot.name());
      return other;
    } catch (SQLException e) {
      other.close();
      throw e;
    }
  }

  Optional<TableCopy> copy(CopyRequest request) throws DatabaseException {
    TableName name = request.table();
    if (!tracker.exists(name)) {
      return Optional.empty();
    }
    TableDefinition table = tracker.definition(name);
    if (table == null || table.obstacle() != null) {
      throw PostgresCopy.notReady();
    }
    var copy = new PostgresCopy(request, this, catalog, table);
    boolean open = false;
    try {
      Optional<String> delay = publication.delay(session, table);
      if (delay.isPresent()) {
        throw new SQLException(delay.get());
      }
      copy.open(request.firstKeys());
      open = true;
      return Optional.of(copy);
    } catch (SQLException e) {
      throw Session.failure(e);
    } finally {
      if (!open) {
        copy.close();
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    if (keepalive != null) {
      keepalive.close();
    }
    if (address != null) {
      address.close();
    }
    Session.disconnect(replication);
    if (session != null) {
      session.close();
    }
  }
}
