package io.byssus.changes.postgres;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.LogEnd;
import io.byssus.changes.database.StreamMark;
import io.byssus.changes.database.TableCopy;
import io.byssus.changes.database.UnreadableLogException;
import io.byssus.changes.postgres.WalReader.DivergedException;
import io.byssus.keys.TableName;
import io.byssus.runtime.Await;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.origin.DatabaseException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;

/**
 * Runs a {@link SlotCreation} and then a {@link WalFollower}. After a failure it returns no more
 * records; the next task continues from the offset that Kafka has committed.
 */
final class PostgresStream implements ChangeStream {
  private static final Duration IDLE_PAUSE = Duration.ofMillis(10);

  private final PostgresSettings settings;
  private final Set<TableName> expected;
  private final Map<TableName, String> obstacles;
  private SourceTaskContext context;
  private Map<String, String> partition;
  private SlotCreation creation;
  private boolean announced;
  private volatile WalFollower follower;
  private SQLException lost;

  /** For the parameters, see {@link SlotCreation} and {@link TableTracker}. */
  PostgresStream(
      PostgresSettings settings, Set<TableName> expected, Map<TableName, String> obstacles) {
    this.settings = settings;
    this.expected = expected;
    this.obstacles = obstacles;
  }

  @Override
  public void initialize(SourceTaskContext context) {
    this.context = context;
  }

  @Override
  public void start(Map<String, String> config) {
    partition = ChangeStream.partition(config);
    Map<String, ?> stored = context.offsetStorageReader().offset(partition);
    if (stored == null) {
      creation = new SlotCreation(settings, expected);
      return;
    }
    Map<String, ?> versions =
        context.offsetStorageReader().offset(WalFollower.tablesPartition(partition));
    try {
      follow(WalOffset.of(stored), Objects.requireNonNullElse(versions, Map.of()));
    } catch (SQLException e) {
      throw failure(e);
    } catch (DivergedException e) {
      throw diverged(e);
    }
  }

  private void follow(WalOffset offset, Map<String, ?> versions)
      throws SQLException, DivergedException {
    follower = new WalFollower(settings, partition, offset);
    Map<String, ?> contents =
        context.offsetStorageReader().offset(WalFollower.contentsPartition(partition));
    follower.start(
        new TableTracker.Stored(versions, Objects.requireNonNullElse(contents, Map.of())),
        obstacles);
  }

  @Override
  public List<SourceRecord> poll() throws InterruptedException {
    List<SourceRecord> records = new ArrayList<>();
    try {
      if (lost != null) {
        awaitServer();
      } else if (creation == null) {
        follower.poll(records);
      } else {
        pollCreation(records);
      }
    } catch (SQLException e) {
      if (!Session.isDisconnect(e)) {
        throw failure(e);
      }
      // A server that shuts down waits for its replication connections.
      stop();
      lost = e;
      return List.of();
    } catch (DivergedException e) {
      throw diverged(e);
    }
    if (records.isEmpty()) {
      Await.pause(IDLE_PAUSE);
    }
    return Collections.unmodifiableList(records);
  }

  private void pollCreation(List<SourceRecord> records)
      throws SQLException, DivergedException, InterruptedException {
    if (!announced) {
      // Before the slot exists, this replaces the old offset and creates the topic of positions.
      announced = true;
      records.add(StreamMark.heartbeat(partition, SlotCreation.OFFSET));
    } else if (creation.poll()) {
      creation.close();
      follow(creation.start(), creation.versions());
      records.add(WalFollower.tablesRecord(partition, creation.versions()));
      records.add(StreamMark.started(partition, creation.start().toMap(), expected));
      creation = null;
    }
  }

  /** Fails the task as soon as its successor can connect. */
  private void awaitServer() throws InterruptedException {
    try {
      settings.connect().close();
    } catch (SQLException e) {
      if (settings.isUnreachable(e)) {
        Await.pause(RECONNECT_PAUSE);
        return;
      }
    }
    throw failure(lost);
  }

  private ConnectException failure(SQLException e) {
    stop();
    return Session.isUnreadableWal(e)
        ? new UnreadableLogException(settings.explain(e), null)
        : new ConnectException(settings.explain(e));
  }

  /** Without a slot, the next task takes a new snapshot. */
  private ConnectException diverged(DivergedException cause) {
    stop();
    try (Session session = settings.connect()) {
      new ReplicationSlot(settings).drop(session);
    } catch (SQLException e) {
      return failure(e);
    }
    return new ConnectException(cause.getMessage() + "; capture reads all tables again");
  }

  @Override
  public void committed() {
    if (follower != null) {
      follower.committed();
    }
  }

  @Override
  public void stop() {
    if (creation != null) {
      creation.close();
    }
    if (follower != null) {
      follower.close();
    }
  }

  @Override
  public boolean isResumable(Map<String, ?> offset) {
    return offset.containsKey(SNAPSHOT) || offset.containsKey(WalOffset.LSN);
  }

  @Override
  public boolean isAway() {
    return lost != null;
  }

  @Override
  public Optional<String> waitingFor() {
    return creation == null ? follower.waitingFor() : creation.waitingFor();
  }

  @Override
  public List<String> warnings() {
    return follower == null ? List.of() : follower.warnings();
  }

  @Override
  public boolean isKnown(TableName table) {
    return follower.exists(table);
  }

  @Override
  public Optional<LogEnd> end() throws DatabaseException {
    return logEnd(false);
  }

  @Override
  public Optional<LogEnd> passiveEnd() throws DatabaseException {
    return logEnd(true);
  }

  private Optional<LogEnd> logEnd(boolean passive) throws DatabaseException {
    try {
      return Optional.of(follower.end(passive));
    } catch (SQLException e) {
      throw Session.failure(e);
    }
  }

  @Override
  public boolean isSkipping(TableName table) {
    return follower.isSkipping(table);
  }

  @Override
  public Set<TableName> unreportedDdl(Collection<TableName> tables) throws DatabaseException {
    try {
      return follower.unreportedDdl(tables);
    } catch (SQLException e) {
      throw Session.failure(e);
    }
  }

  @Override
  public StaleColumns ahead(TableName table) {
    return follower.ahead(table);
  }

  @Override
  public Optional<TableCopy> copy(CopyRequest request) throws DatabaseException {
    if (lost != null) {
      throw new DatabaseException(DatabaseException.Kind.NOT_READY, lost);
    }
    return follower.copy(request);
  }
}
