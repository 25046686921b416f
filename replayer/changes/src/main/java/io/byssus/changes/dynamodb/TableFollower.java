package io.byssus.changes.dynamodb;

import io.byssus.changes.database.RowChange.Op;
import io.byssus.changes.database.TableNotice.Kind;
import io.byssus.changes.dynamodb.StreamProgress.Cursor;
import io.byssus.keys.TableName;
import io.byssus.tables.dynamodb.DynamoDbClients;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DescribeStreamResponse;
import software.amazon.awssdk.services.dynamodb.model.ExpiredIteratorException;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsResponse;
import software.amazon.awssdk.services.dynamodb.model.GetShardIteratorRequest;
import software.amazon.awssdk.services.dynamodb.model.Identity;
import software.amazon.awssdk.services.dynamodb.model.Record;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.model.ShardIteratorType;
import software.amazon.awssdk.services.dynamodb.model.StreamDescription;
import software.amazon.awssdk.services.dynamodb.model.StreamRecord;
import software.amazon.awssdk.services.dynamodb.model.StreamStatus;
import software.amazon.awssdk.services.dynamodb.model.TrimmedDataAccessException;

/**
 * Follows the stream of one table, and reports when the table must be scanned. Not thread-safe.
 *
 * <p>A scan has no position in the stream, and a shard does not report that it has no more records.
 * Scans and records are therefore ordered by the server's clock, with three rules that ScanModel
 * tests:
 *
 * <ol>
 *   <li>A scanned page is held until the stream has probably passed the time at which it was read.
 *   <li>Releasing a page raises the table's <em>horizon</em> to that time, as does starting on a
 *       new stream. A record up to the horizon may be older than an emitted row, and is dropped.
 *   <li>Every dropped record is followed by a scan that starts later.
 * </ol>
 *
 * <p>A wrong estimate in rule 1 costs another scan. A wrong timestamp in rule 2 can show an older
 * state until the stream delivers the next record. Neither loses a change.
 */
final class TableFollower {
  private static final long BACKLOG_SECONDS = 2;
  private static final long HEARTBEAT_SECONDS = 60;

  /** Replacing a stream leaves the table without one for a while. Five minutes by default. */
  private static final int MAX_DESCRIPTIONS_WITHOUT_STREAM = 30;

  private static final String TRIMMED = "its stream may have trimmed records that were not read";

  private static final String LATE = "its stream delivered a change after a newer snapshot";

  private final DynamoDbClients clients;
  private final DynamoDbSettings settings;
  private final TableName table;
  private final Duration interval;
  private final Pace describing;
  private final List<Shard> listing = new ArrayList<>();
  private String lastListed;
  private long listingBegan;
  private StreamedTable info;
  private ItemFormat format;
  private StreamProgress progress;
  private long stored;
  private boolean exists;
  private boolean described;
  private boolean scanDue;
  private String obstacle;
  private int descriptionsWithoutStream;

  /** Why the progress is useless. It is still stored, so a new task finds the same gap. */
  private String gap;

  /**
   * Creates a follower that has not described its table yet.
   *
   * @param progress the stored progress, or null
   * @param exists whether the table's absence must be reported
   */
  TableFollower(
      DynamoDbClients clients,
      DynamoDbSettings settings,
      String name,
      StreamProgress progress,
      boolean exists) {
    this.clients = clients;
    this.table = DynamoDbSettings.table(name);
    this.settings = settings;
    this.interval = settings.pollInterval();
    this.progress = progress;
    this.exists = exists;
    describing = new Pace("the description of " + table, interval);
  }

  /** The {@link Pace#urgency} of the next description. */
  double urgency(long now) {
    return describing.urgency(now);
  }

  /** Describes the table and its stream if that is due, and returns whether it was. */
  boolean describeIfDue(Batch batch, ListingLimit limit) {
    return describing.run(() -> describe(batch, limit));
  }

  /** Reads the shards that are due, and returns whether there were any. */
  boolean poll(Batch batch) {
    if (!isFollowing()) {
      return false;
    }
    boolean worked = false;
    long now = System.nanoTime();
    List<Cursor> cursors = new ArrayList<>(progress.readable());
    cursors.sort(Comparator.comparingLong(cursor -> pace(cursor).remaining(now)));
    for (Cursor cursor : cursors) {
      if (gap != null || !pace(cursor).run(() -> read(cursor, batch))) {
        break;
      }
      worked = true;
      if (batch.isFull()) {
        break;
      }
    }
    if (gap == null) {
      progress.estimate();
    }
    if (!canScan() || progress.awaitsShards()) {
      hurry();
    }
    if (progress.reached() - stored >= HEARTBEAT_SECONDS) {
      stored = progress.reached();
      batch.storeOffset();
    }
    return worked;
  }

  private Pace pace(Cursor cursor) {
    if (cursor.pace == null) {
      cursor.pace = new Pace(cursor.id + " of " + table, interval);
    }
    return cursor.pace;
  }

  /** Lists one page of shards. Before the first page it describes the table. */
  private int describe(Batch batch, ListingLimit limit) {
    if (lastListed == null && !describeTable(batch)) {
      described = true;
      return Pace.LONG;
    }
    DescribeStreamResponse response;
    limit.sending();
    try {
      response =
          clients
              .streams()
              .describeStream(r -> r.streamArn(info.streamArn()).exclusiveStartShardId(lastListed));
    } catch (ResourceNotFoundException e) {
      lastListed = null;
      throw e;
    }
    long now = ServerTime.of(response);
    limit.received(now);
    if (lastListed == null) {
      listing.clear();
      listingBegan = now;
    }
    StreamDescription stream = response.streamDescription();
    boolean enabled = stream.streamStatus() == StreamStatus.ENABLED;
    listing.addAll(stream.shards());
    lastListed = enabled ? stream.lastEvaluatedShardId() : null;
    if (!enabled || lastListed != null) {
      return enabled ? 1 : Pace.SHORT;
    }
    listed(now, batch);
    return Pace.LONG;
  }

  /** Returns whether the table can be captured. */
  private boolean describeTable(Batch batch) {
    String problem;
    try {
      info = StreamedTable.read(clients, settings, table.table()).orElse(null);
      problem = info == null ? null : info.obstacle().orElse(null);
    } catch (SdkException e) {
      // A new table that matches a wildcard must not stop the capture of the others.
      boolean isNew = progress == null && !settings.namedTables().contains(table.table());
      if (!isNew || !DynamoDbClients.isDenied(e)) {
        throw e;
      }
      problem = DynamoDbClients.text(e);
    }
    boolean lostStream = progress != null && StreamedTable.NO_STREAM.equals(problem);
    descriptionsWithoutStream = lostStream ? descriptionsWithoutStream + 1 : 0;
    if (lostStream && descriptionsWithoutStream <= MAX_DESCRIPTIONS_WITHOUT_STREAM) {
      gap = "its stream was replaced";
      return false;
    }
    boolean absent = info == null && problem == null;
    if (absent && exists) {
      batch.notice(Kind.GONE, table, "the table was deleted");
    } else if (problem != null && !problem.equals(obstacle)) {
      batch.notice(Kind.REDEFINED, table, problem);
    }
    exists = !absent;
    obstacle = problem;
    progress = absent || problem != null ? null : progress;
    return !absent && problem == null;
  }

  private void listed(long now, Batch batch) {
    if (progress == null) {
      gap = "capture has just started to read its stream";
    } else if (!progress.arn().equals(info.streamArn())) {
      gap = "its stream was replaced";
    } else if (gap == null && (progress.isTooOld(now) || !progress.list(listing, listingBegan))) {
      gap = TRIMMED;
    }
    if (gap != null) {
      long horizon = now + ServerTime.MARGIN_SECONDS;
      if (progress == null) {
        batch.notice(Kind.REDEFINED, table, gap);
      } else {
        batch.gap(Kind.REDEFINED, table, gap, progress.reached(), horizon);
      }
      progress = StreamProgress.start(info.streamArn(), listing, horizon);
      progress.list(listing, listingBegan);
      scanDue = true;
      gap = null;
    }
    format = info.format();
    described = true;
  }

  /** Reads one page of a shard. */
  private int read(Cursor cursor, Batch batch) {
    GetRecordsResponse response;
    try {
      if (cursor.iterator == null) {
        cursor.iterator = iterator(cursor);
      }
      response = clients.streams().getRecords(r -> r.shardIterator(cursor.iterator));
    } catch (ExpiredIteratorException e) {
      cursor.iterator = null;
      return 0;
    } catch (TrimmedDataAccessException | ResourceNotFoundException e) {
      gap = TRIMMED;
      return 0;
    }
    long now = ServerTime.of(response);
    if (progress.isTooOld(now)) {
      gap = TRIMMED;
      return 0;
    }
    long created = now;
    for (Record record : response.records()) {
      Instant time = record.dynamodb().approximateCreationDateTime();
      created = time == null ? now : time.getEpochSecond();
      emit(record, cursor, created, batch);
      progress.read(cursor, record.dynamodb().sequenceNumber(), created);
    }
    cursor.iterator = response.nextShardIterator();
    if (cursor.iterator == null) {
      progress.finish(cursor);
    } else if (response.records().isEmpty()) {
      progress.readEmptyPage(cursor, now);
    }
    // The children of a closed shard wait for its end, which may follow many empty pages.
    return cursor.isClosed() || now - created > BACKLOG_SECONDS ? 0 : 1;
  }

  private String iterator(Cursor cursor) {
    boolean unread = cursor.sequenceNumber.isEmpty();
    GetShardIteratorRequest request =
        GetShardIteratorRequest.builder()
            .streamArn(progress.arn())
            .shardId(cursor.id)
            .shardIteratorType(
                unread ? ShardIteratorType.TRIM_HORIZON : ShardIteratorType.AFTER_SEQUENCE_NUMBER)
            .sequenceNumber(unread ? null : cursor.sequenceNumber)
            .build();
    return clients.streams().getShardIterator(request).shardIterator();
  }

  private void emit(Record record, Cursor cursor, long created, Batch batch) {
    if (created <= progress.horizon()) {
      // Otherwise this is the backlog from before the first scan, or from a reported gap.
      if (progress.reached() > progress.horizon()) {
        batch.gap(Kind.SUSPECT, table, LATE, created, progress.horizon());
      } else if (!scanDue) {
        batch.notice(Kind.SUSPECT, table, LATE);
      }
      scanDue = true;
      progress.dropped();
      batch.storeOffset();
      return;
    }
    StreamRecord change = record.dynamodb();
    Op op =
        switch (record.eventName()) {
          case INSERT -> Op.CREATE;
          case REMOVE -> Op.DELETE;
          default -> Op.UPDATE;
        };
    Map<String, AttributeValue> old = change.oldImage();
    old = old.isEmpty() && op == Op.DELETE ? change.keys() : old;
    batch.change(
        table,
        op,
        format.row(change.keys(), op == Op.DELETE ? null : change.newImage()),
        old.isEmpty() ? null : format.columns(old),
        new StreamPosition(cursor.id, change.sequenceNumber(), isExpiry(record)),
        created * 1000);
  }

  private static boolean isExpiry(Record record) {
    Identity identity = record.userIdentity();
    return identity != null
        && "Service".equals(identity.type())
        && "dynamodb.amazonaws.com".equals(identity.principalId());
  }

  private boolean isFollowing() {
    return described && progress != null && gap == null;
  }

  /** Whether a scan can start without being invalidated by records that are about to be dropped. */
  boolean canScan() {
    return isFollowing() && progress.reached() > progress.horizon();
  }

  /** Called when a scan of the whole table starts. It covers the records dropped so far. */
  void scanStarted() {
    scanDue = false;
  }

  /** Lists the shards sooner, because the estimate of the progress depends on the listing. */
  void hurry() {
    describing.hurry();
  }

  /** Null while the table is not captured. */
  StreamProgress progress() {
    return progress;
  }

  ItemFormat format() {
    return format;
  }

  Optional<String> obstacle() {
    return Optional.ofNullable(obstacle);
  }

  boolean exists() {
    return exists;
  }

  boolean isDescribed() {
    return described;
  }

  boolean isFailing() {
    return describing.isFailing()
        || descriptionsWithoutStream > 0
        || (isFollowing() && progress.readable().stream().anyMatch(c -> pace(c).isFailing()));
  }
}
