package io.byssus.changes.source;

import static io.byssus.changes.database.ChangeStream.SNAPSHOT;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.ClusterClients;
import io.byssus.changes.database.ColumnNotice;
import io.byssus.changes.database.CommitMark;
import io.byssus.changes.database.Database;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.database.DebeziumStream;
import io.byssus.changes.database.RowChange;
import io.byssus.changes.database.StreamMark;
import io.byssus.changes.database.TableNotice;
import io.byssus.changes.source.RequestReader.Read;
import io.byssus.changes.source.TopicRecords.Position;
import io.byssus.keys.TableName;
import io.byssus.runtime.Await;
import io.byssus.runtime.FaultPoint;
import io.byssus.tables.Probe;
import io.debezium.DebeziumException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link ChangeStream} and writes what it captures as ops/docs/details/capture.md describes
 * it.
 *
 * <p>A stream without a stored offset names its tables, and the task requests a snapshot of each
 * from itself, in the transaction that stores the stream's first offset. The first snapshot is thus
 * read like any later one, by {@link TableCopies}.
 */
public final class ChangeSourceTask extends SourceTask {
  private static final Logger log = LoggerFactory.getLogger(ChangeSourceTask.class);

  /** In the offset of an earlier release's task that had not yet ended its first snapshot. */
  private static final String OWED_ENDS = "byssus_owed_ends";

  private final IdlePolls idle = new IdlePolls();
  private final LatePositions positions = new LatePositions();
  private final SourceClients clients = new SourceClients();
  private Map<String, String> config;
  private CaptureStatus status;
  private TableTopics topics;
  private TopicRecords out;
  private Database server;
  private DatabaseCheck database;
  private ChangeStream changes;
  private RequestReader requests;
  private ProbeResponder responder;
  private SelfProbes freshness;
  private CutPlanner cuts;
  private TableCopies copies;
  private DueCopies due;
  private SourceSnapshots snapshots;
  private MissedChanges missed;
  private TableEvents tables;
  private WithheldTables withheld;
  private TableHolds holds;
  private ConnectionGuard guard;
  private Map<String, ?> stream;
  private Map<String, ?> position;
  private CopyProgress progress;
  private boolean owing;

  /** Whether capture starts once the database is reachable. */
  private boolean postponed;

  /**
   * Whether a stream has failed on the log during a waiting request, and no change has followed.
   */
  private boolean stuck;

  /** Whether the first snapshot has ended with the records given out so far. */
  private volatile boolean ended;

  @Override
  public void start(Map<String, String> config) {
    this.config = config;
    server = ChangeSourceConfig.database(config);
    String prefix = config.get(ChangeSourceConfig.TOPICS);
    status = CaptureStatus.start(prefix);
    clients.open(config, server);
    topics = clients.topics();
    out =
        new TopicRecords(
            topics, table -> holds.columns().missing(table), () -> ClusterClients.format(config));
    stream = ChangeStream.partition(config);
    requests = clients.requests();
    ColumnHistoryTopic history = clients.history();
    withheld = new WithheldTables(server, stream, context.offsetStorageReader(), topics, history);
    guard = new ConnectionGuard(config, server, context, status, System::nanoTime);
    capture(Optional.empty());
  }

  /**
   * Starts a stream at the stored position, unless that is unusable.
   *
   * @param unreadable why an earlier stream could not continue from there
   */
  private void capture(Optional<String> unreadable) {
    database = server.check();
    Map<String, ?> stored = context.offsetStorageReader().offset(stream);
    Clock clock = Clock.systemUTC();
    missed = new MissedChanges(stream, stored, context.offsetStorageReader(), out, status, clock);
    // Restarts of a failed task would back off for up to two minutes.
    var delay = database.unreachable().or(() -> guard.objection(database, stored, topics::tables));
    status.stalled(delay);
    postponed = stored != null && delay.isPresent();
    if (postponed) {
      return;
    }
    List<String> problems =
        stored == null || stored.containsKey(SNAPSHOT)
            ? database.problems()
            : database.serverProblems();
    if (problems.isEmpty() && stored == null) {
      // Only before the first record, because a migration may drop a hidden column later.
      problems = server.unmatchedEntries(database);
    }
    if (!problems.isEmpty()) {
      throw new ConnectException(String.join("; ", problems));
    }
    position = stored == null || stored.containsKey(SNAPSHOT) ? null : stored;
    if (position != null) {
      server
          .obstacle(position)
          .map(why -> "the database changed: " + why)
          .or(() -> unreadable)
          .ifPresent(this::abandonPosition);
    }
    withheld.start(database, position != null);
    var columns = new CapturedColumns(stream, context.offsetStorageReader()::offset);
    holds = new TableHolds(status, withheld.guard(), columns);
    status.found(database);
    progress = new CopyProgress(position == null ? Map.of() : position);
    owing = position != null && position.containsKey(OWED_ENDS);
    if (position != null) {
      position = new HashMap<>(position);
      position.keySet().removeAll(Set.of(OWED_ENDS, CopyProgress.FIELD));
      if (!owing && !progress.isLoading()) {
        status.complete();
      }
    }
    changes = server.stream();
    changes.initialize(position == null ? new WithoutPosition(context) : context);
    try {
      changes.start(config);
    } catch (KafkaException | DebeziumException e) {
      throw CaptureFault.named(e, topics.source());
    }
    due = new DueCopies(System::nanoTime, progress);
    copies =
        new TableCopies(
            changes,
            topics,
            clients.published(),
            out,
            status,
            due,
            ChangeSourceConfig.rate(config),
            clock::millis,
            this::mark);
    tables = new TableEvents(server, out, copies, due, status, clock, withheld, missed, holds);
    snapshots =
        new SourceSnapshots(
            changes, due, out, status, server::unloggedTables, this::mark, System::nanoTime);
    requests.from(RequestReader.marked(stream, context.offsetStorageReader())).forEach(this::add);
    due.restoreStale();
    responder =
        new ProbeResponder(
            changes, due, holds, topics::requestsEnd, requests::position, System::nanoTime);
    freshness = new SelfProbes(changes, due, status, holds, topics, clock::millis);
    cuts =
        new CutPlanner(
            changes,
            topics,
            table -> due.stale(table).without(columns.missing(table)),
            holds::isUnreadable,
            System::nanoTime);
  }

  private void abandonPosition(String obstacle) {
    log.warn("Change source {} abandons its log position: {}", topics.source(), obstacle);
    missed.abandon(obstacle);
    position = null;
  }

  @Override
  public List<SourceRecord> poll() throws InterruptedException {
    if (postponed) {
      Await.pause(ChangeStream.RECONNECT_PAUSE);
      capture(Optional.empty());
      return null;
    }
    // Kafka Connect commits the records of each poll before the next one.
    freshness.committed();
    List<SourceRecord> records = new ArrayList<>();
    if (owing) {
      owing = false;
      load(database.tables().values(), records);
    }
    requests.poll().forEach(this::add);
    if (isFollowing()) {
      cuts.begin().ifPresent(cut -> out.cut(cut, at(position), records));
      tables.resume(topics::tables, at(position), records);
      copies.open(at(position), records);
    }
    List<SourceRecord> captured;
    try {
      captured = idle.poll(changes);
    } catch (RetriableException e) {
      throw e;
    } catch (KafkaException | DebeziumException e) {
      recover(e);
      return null;
    }
    int taken = captured == null ? 0 : captured.size();
    for (int i = 0; i < taken; i++) {
      translate(captured.get(i), records);
    }
    if (isFollowing()) {
      missed.captured(changes.capturedUntil().orElseGet(status::madeAtMillis));
      snapshots.poll(taken, at(position), records);
      stuck &= snapshots.isWaiting() && TopicRecords.changes(records) == 0;
      copies.poll(taken, at(position), records);
      cuts.end(taken, copies.missingTables(), records);
      List<Probe> arrived = clients.probes().poll(cuts::request);
      arrived.forEach(probe -> probe.tables().forEach(one -> due.order().prefer(one.name())));
      freshness
          .poll(responder, arrived, taken)
          .forEach(one -> out.respond(one, at(position), records));
      guard.save(out, records);
      idle.update(records, arrived, progress.isLoading() || snapshots.isWaiting());
    }
    withheld.save(records);
    holds.columns().save().ifPresent(state -> out.position(state, records));
    TopicRecords.extend(stream, missed.fields(progress.fields()), records);
    ended = isFollowing() && !progress.isLoading();
    status.follow(changes, server.name());
    status.captured(TopicRecords.changes(records));
    FaultPoint.SLOW_CONSUMER.delay(topics.source(), records.size());
    return records.isEmpty() ? null : records;
  }

  /** Whether the stream has found its start. */
  private boolean isFollowing() {
    return position != null && !position.containsKey(SNAPSHOT);
  }

  /** Fails the task, unless a request for all tables waits behind an unreadable part of the log. */
  private void recover(RuntimeException fault) {
    if (!snapshots.isWaiting() || !CaptureFault.isUnreadable(fault)) {
      throw CaptureFault.named(fault, topics.source());
    }
    stopCapture();
    // Only a repeated failure proves that the position is unusable.
    String reason = "a snapshot was requested to skip this error: " + CaptureFault.text(fault);
    stuck = !stuck;
    capture(stuck ? Optional.empty() : Optional.of(reason));
  }

  private void add(Read asked) {
    asked
        .request()
        .table()
        .map(table -> new DueCopies.Due(table, asked.request(), asked.next(), asked.key()))
        .ifPresentOrElse(copies::add, () -> due.addAll(asked.next()));
  }

  private Position mark(long nextRequest) {
    return RequestReader.mark(stream, nextRequest);
  }

  private Position at(Map<String, ?> offset) {
    return new Position(stream, offset);
  }

  @Override
  public void commitRecord(SourceRecord record, RecordMetadata written) {
    cuts.written(record, written.offset());
  }

  /** Called after all records given out so far were committed. */
  @Override
  public void commit() {
    if (ended) {
      status.complete();
    }
    if (changes != null) {
      changes.committed();
      guard.committed();
    }
  }

  @Override
  public void stop() {
    status.end(config.get(ChangeSourceConfig.TOPICS));
    try {
      stopCapture();
    } finally {
      clients.close();
    }
  }

  private void stopCapture() {
    if (copies != null) {
      copies.close();
    }
    if (changes != null) {
      changes.stop();
    }
  }

  @Override
  public String version() {
    return ChangeSourceConfig.VERSION;
  }

  private void translate(SourceRecord record, List<SourceRecord> records) {
    boolean resumable = changes.isResumable(record.sourceOffset());
    if (resumable) {
      position = positions.of(record);
    }
    if (record instanceof RowChange change) {
      cuts.changed();
      tables.change(change, at(position), records);
    } else if (record instanceof CommitMark) {
      if (resumable) {
        // After a failover, the offset of a change would repeat its transaction.
        out.advance(at(position), records);
      }
      cuts.committed(records.size());
    } else if (record instanceof StreamMark mark) {
      mark.started().ifPresent(found -> load(found, records));
      mark.omission().ifPresent(why -> tables.omitted(why, topics.tables(), at(position), records));
      out.position(at(position), records);
    } else if (record instanceof ColumnNotice notice) {
      tables.columns(notice, at(position), records);
    } else if (record instanceof TableNotice notice) {
      cuts.noticed(notice.table());
      tables.notice(notice, at(position), records);
    } else if (!(record.value() instanceof Struct value)) {
      if (!record.sourcePartition().equals(stream)) {
        out.position(new Position(record.sourcePartition(), record.sourceOffset()), records);
      }
    } else if (record.topic().startsWith(DebeziumStream.HEARTBEATS)) {
      out.heartbeat(at(position), records);
    } else if (value.schema().field("op") != null) {
      cuts.changed();
      tables.change(record, (DebeziumStream) changes, at(position), records);
    }
  }

  /** Starts the first snapshot. */
  private void load(Collection<TableName> found, List<SourceRecord> records) {
    if (!found.stream().map(TableName::toString).allMatch(database::isKnown)) {
      // A table was created between the check and the start of the stream.
      DatabaseCheck newest = server.check();
      database = newest.serverProblems().isEmpty() ? newest : database;
      database.leftOut().forEach(status::leftOut);
    }
    tables.started(found, topics.tables(), at(position), records);
    tables.resume(topics::tables, at(position), records);
    snapshots.loaded(at(position), records);
  }
}
