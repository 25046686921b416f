package io.byssus.changes.dynamodb;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.changes.database.StreamMark;
import io.byssus.changes.database.TableCopy;
import io.byssus.keys.TableName;
import io.byssus.runtime.Await;
import io.byssus.tables.dynamodb.DynamoDbClients;
import io.byssus.tables.dynamodb.DynamoDbOrigin;
import io.byssus.tables.origin.DatabaseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;

/**
 * Polls a {@link TableFollower} for each table, and the open {@link TableScan}. Not thread-safe.
 */
final class DynamoDbStream implements ChangeStream {
  /** Precedes a table's name in the offset. */
  private static final String TABLE = "table:";

  /** Kafka Connect stores an offset in one Kafka record, which has at most 1 MiB by default. */
  private static final int MAX_OFFSET_BYTES = 900_000;

  private static final Duration MAX_IDLE = Duration.ofMillis(20);

  private final DynamoDbSettings settings;
  private final DatabaseCheck check;
  private final Duration interval;
  private final Set<String> named;
  private final Pace listing;
  private final ListingLimit limit = new ListingLimit();
  private final Map<String, TableFollower> followers = new LinkedHashMap<>();
  private SourceTaskContext context;
  private Map<String, String> partition;
  private DynamoDbClients clients;
  private TableScan scan;
  private boolean starting;
  private boolean polled;

  /** The task empties the tables that {@code check} left out, so their progress is discarded. */
  DynamoDbStream(DynamoDbSettings settings, DatabaseCheck check) {
    this.settings = settings;
    this.check = check;
    interval = settings.pollInterval();
    named = Set.copyOf(settings.namedTables());
    listing = new Pace("the list of tables", interval);
  }

  @Override
  public void initialize(SourceTaskContext context) {
    this.context = context;
  }

  @Override
  public void start(Map<String, String> config) {
    partition = ChangeStream.partition(config);
    clients = settings.connect(false);
    Map<String, Object> stored = context.offsetStorageReader().offset(partition);
    starting = stored == null;
    check.leftOut().keySet().forEach(table -> follow(table.table(), null, true));
    if (!starting) {
      progress(stored).forEach((table, progress) -> follow(table, progress, true));
    }
    check.tables().values().forEach(table -> follow(table.table(), null, true));
  }

  /** The progress of each table in a stored offset. */
  static Map<String, StreamProgress> progress(Map<String, ?> offset) {
    Map<String, StreamProgress> tables = new LinkedHashMap<>();
    offset.forEach(
        (key, value) -> {
          if (key.startsWith(TABLE)) {
            tables.put(key.substring(TABLE.length()), StreamProgress.decode((String) value));
          }
        });
    return tables;
  }

  private void follow(String name, StreamProgress progress, boolean exists) {
    followers.computeIfAbsent(
        name, same -> new TableFollower(clients, settings, name, progress, exists));
  }

  @Override
  public List<SourceRecord> poll() throws InterruptedException {
    var batch = new Batch(partition);
    if (!polled) {
      batch.storeOffset();
      polled = true;
    }
    boolean worked = listing.run(this::listTables);
    worked |= describeTables(batch);
    worked |= pollFollowers(batch);
    worked |= scan != null && scan.poll(batch);
    boolean started = starting && followers.values().stream().allMatch(TableFollower::isDescribed);
    if (started) {
      starting = false;
      batch.storeOffset();
    }
    if (batch.isEmpty()) {
      if (!worked && (scan == null || !scan.hasRows())) {
        Await.pause(Collections.min(List.of(interval, MAX_IDLE)));
      }
      return List.of();
    }
    Map<String, Object> offset = offset();
    List<SourceRecord> records = new ArrayList<>(batch.records(offset));
    if (started) {
      List<TableName> tables =
          followers.keySet().stream().map(DynamoDbSettings::table).filter(this::isKnown).toList();
      records.add(StreamMark.started(partition, offset, tables));
    }
    if (batch.needsHeartbeat()) {
      records.add(StreamMark.heartbeat(partition, offset));
    }
    return Collections.unmodifiableList(records);
  }

  private int listTables() {
    followers
        .entrySet()
        .removeIf(
            entry ->
                entry.getValue().isDescribed()
                    && !entry.getValue().exists()
                    && !named.contains(entry.getKey()));
    settings.selected(clients).forEach(name -> follow(name, null, false));
    return Pace.LONG;
  }

  /** If the limit delays descriptions, all pauses grow by the same factor, so no table starves. */
  private boolean describeTables(Batch batch) {
    long now = System.nanoTime();
    List<TableFollower> byUrgency = new ArrayList<>(followers.values());
    byUrgency.sort(Comparator.comparingDouble(follower -> -follower.urgency(now)));
    boolean worked = false;
    for (TableFollower follower : byUrgency) {
      if (!limit.allowsRequest() || !follower.describeIfDue(batch, limit)) {
        break;
      }
      worked = true;
      if (batch.isFull()) {
        break;
      }
    }
    return worked;
  }

  /** The next poll starts with the table after the one that filled the batch. */
  private boolean pollFollowers(Batch batch) {
    boolean worked = false;
    for (String name : List.copyOf(followers.keySet())) {
      TableFollower follower = followers.remove(name);
      followers.put(name, follower);
      worked |= follower.poll(batch);
      if (batch.isFull()) {
        break;
      }
    }
    return worked;
  }

  private Map<String, Object> offset() {
    // Kafka Connect needs an offset even if no table is captured.
    Map<String, Object> offset = new HashMap<>(Map.of(starting ? SNAPSHOT : "following", true));
    long bytes = 0;
    for (Map.Entry<String, TableFollower> entry : followers.entrySet()) {
      StreamProgress progress = entry.getValue().progress();
      if (progress != null) {
        String text = progress.encode();
        offset.put(TABLE + entry.getKey(), text);
        bytes += entry.getKey().length() + text.length();
      }
    }
    if (bytes > MAX_OFFSET_BYTES) {
      throw new ConnectException(
          ("the positions of all stream shards need %d bytes, but the limit is %d; divide the"
                  + " tables among several change sources")
              .formatted(bytes, MAX_OFFSET_BYTES));
    }
    return offset;
  }

  /** Why the table cannot be captured, according to its last description. */
  Optional<String> obstacle(TableName table) {
    return follower(table).flatMap(TableFollower::obstacle);
  }

  private Optional<TableFollower> follower(TableName table) {
    return Optional.ofNullable(followers.get(table.table()))
        .filter(follower -> table.database().equals(DynamoDbOrigin.DATABASE) && follower.exists());
  }

  @Override
  public Optional<TableCopy> copy(CopyRequest request) throws DatabaseException {
    TableName table = request.table();
    TableFollower follower = follower(table).orElse(null);
    if (follower == null) {
      return Optional.empty();
    }
    if (!follower.canScan()) {
      throw new DatabaseException(
          DatabaseException.Kind.NOT_READY,
          new IllegalStateException("capture is still reading the backlog of the table's stream"));
    }
    if (request.firstKeys() == null && request.cursor().isEmpty()) {
      follower.scanStarted();
    }
    scan = new TableScan(clients, follower, request, interval);
    return Optional.of(scan);
  }

  @Override
  public boolean isKnown(TableName table) {
    return follower(table).isPresent();
  }

  @Override
  public boolean isResumable(Map<String, ?> offset) {
    return true;
  }

  @Override
  public boolean isAway() {
    return listing.isFailing()
        || (scan != null && scan.isFailing())
        || followers.values().stream().anyMatch(TableFollower::isFailing);
  }

  @Override
  public void stop() {
    if (clients != null) {
      clients.close();
    }
  }
}
