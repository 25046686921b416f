package io.byssus.changes.postgres;

import io.byssus.changes.database.ChangeStream;
import io.byssus.clustermap.Threads;
import io.byssus.keys.TableName;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the publication and the slot, and finds where a new stream starts. It reads no rows and
 * holds no snapshot.
 */
final class SlotCreation implements AutoCloseable {
  static final Map<String, ?> OFFSET = Map.of(ChangeStream.SNAPSHOT, true);

  private static final Logger log = LoggerFactory.getLogger(SlotCreation.class);
  private static final long SLOT_WAIT_MILLIS = 100;
  private static final long QUIET_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The oldest running transaction, if it is older than the given one. */
  private static final String OLDER =
      "SELECT x FROM pg_snapshot_xmin(pg_current_snapshot()) AS x WHERE x < ?::xid8";

  private final PostgresSettings settings;
  private final ReplicationSlot slot;
  private final Catalog catalog;
  private final Publication publication;
  private final Set<TableName> expected;
  private final Map<String, String> versions = new HashMap<>();
  private Session control;
  private Session creating;
  private FutureTask<Long> creation;
  private int creator;
  private long creatingSince;
  private Optional<String> waitingFor = Optional.empty();
  private WalOffset start;
  private String firstLater;

  /**
   * Prepares the creation.
   *
   * @param expected the tables that the task expects to be captured
   */
  SlotCreation(PostgresSettings settings, Set<TableName> expected) {
    this.settings = settings;
    this.expected = expected;
    slot = new ReplicationSlot(settings);
    catalog = new Catalog(settings);
    publication = new Publication(settings, catalog);
    expected.forEach(table -> versions.put(TableTracker.key(table), TableTracker.UNKNOWN));
  }

  /** Where the changes start. */
  WalOffset start() {
    return start;
  }

  /** The versions of the tables before the start, as {@link TableTracker} stores them. */
  Map<String, String> versions() {
    return versions;
  }

  /** Describes the transaction that delays the start. */
  Optional<String> waitingFor() {
    return waitingFor;
  }

  /** Returns whether the stream can start. */
  boolean poll() throws SQLException, InterruptedException {
    boolean late = creation != null && System.nanoTime() - creatingSince > QUIET_WAIT_NANOS;
    if (creation == null) {
      createSlot();
    } else if (publication.isDue()) {
      // A table that loses its key must leave the publication, however long the creation takes.
      publication.poll(control);
      if (start == null && late) {
        waitingFor = ReplicationSlot.awaitedTransaction(control, creator);
      }
    }
    if (start == null && !isCreated()) {
      return false;
    }
    // A transaction that committed before the start is invisible while it waits for a standby.
    String running = control.text(OLDER, firstLater);
    if (running != null && late) {
      waitingFor = Optional.of(ReplicationSlot.delayedBy(running));
    }
    return running == null;
  }

  private void createSlot() throws SQLException {
    control = settings.connect();
    slot.drop(control);
    publication.create(control);
    catalog.tables(control).values().stream()
        .filter(table -> table.isCaptured() && expected.contains(table.name()))
        .forEach(table -> versions.put(TableTracker.key(table.name()), table.version()));
    creating = settings.connect();
    creating.allowLongWaits();
    log.info("Creating replication slot {}, which waits for open transactions to end", slot.name());
    creator = Integer.parseInt(creating.text("SELECT pg_backend_pid()"));
    creatingSince = System.nanoTime();
    creation = new FutureTask<>(() -> slot.create(creating));
    Threads.start("create-" + slot.name(), creation);
  }

  private boolean isCreated() throws SQLException, InterruptedException {
    long lsn;
    try {
      lsn = creation.get(SLOT_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof SQLException cause) {
        throw cause;
      }
      throw new ConnectException(e.getCause());
    }
    creating.close();
    start = new WalOffset(slot.history(control), lsn, 0, 0, 0, "");
    firstLater = control.text("SELECT pg_current_xact_id()");
    return true;
  }

  @Override
  public void close() {
    Stream.of(creating, control).filter(Objects::nonNull).forEach(Session::close);
  }
}
