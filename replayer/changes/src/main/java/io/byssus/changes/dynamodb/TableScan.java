package io.byssus.changes.dynamodb;

import io.byssus.changes.database.CopyRequest;
import io.byssus.changes.database.LogPosition;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.SnapshotRate;
import io.byssus.changes.database.TableCopy;
import io.byssus.changes.database.TextLists;
import io.byssus.keys.RowKey;
import io.byssus.tables.dynamodb.DynamoDbClients;
import io.byssus.tables.origin.DatabaseException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkResponse;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;
import software.amazon.awssdk.services.dynamodb.model.QueryResponse;
import software.amazon.awssdk.services.dynamodb.model.ScanResponse;

/**
 * Reads a table or some of its partition keys with strongly consistent reads, and holds each page
 * until the stream has passed it; see {@link TableFollower}. Not thread-safe.
 */
final class TableScan implements TableCopy {
  /** Pages wait for a few seconds, so this bounds the speed of a scan as well as its memory. */
  private static final long MAX_HELD_BYTES = 32 << 20;

  private static final int ROW_OVERHEAD_BYTES = 160;

  private record Page(List<Row> rows, long time) {}

  private final DynamoDbClients clients;
  private final TableFollower follower;
  private final StreamProgress progress;
  private final ItemFormat format;
  private final String table;
  private final Pace pace;
  private final SnapshotRate rate;
  private final boolean isWatermark;
  private final Deque<Page> held = new ArrayDeque<>();
  private final Deque<Row> released = new ArrayDeque<>();

  /** The partition keys that remain to be queried; null for a scan of the whole table. */
  private final Deque<AttributeValue> keys;

  private Map<String, AttributeValue> lastKey;
  private String cursor;
  private RowKey lastReturned;
  private long bytes;
  private boolean complete;
  private boolean closed;
  private DatabaseException failure;

  TableScan(
      DynamoDbClients clients, TableFollower follower, CopyRequest request, Duration interval) {
    List<String> firstKeys = request.firstKeys();
    rate = request.rate();
    cursor = request.cursor();
    this.clients = clients;
    this.follower = follower;
    progress = follower.progress();
    format = follower.format();
    table = format.table().table();
    pace = new Pace("a page of " + format.table(), interval);
    isWatermark = request.isEmpty();
    List<String> resumed = TextLists.decode(cursor);
    if (resumed.size() == format.keyNames().size() + 1) {
      lastKey = format.key(resumed.subList(1, resumed.size())).orElse(null);
    }
    keys = firstKeys == null ? null : new ArrayDeque<>();
    if (keys != null) {
      firstKeys.stream()
          .map(text -> format.key(List.of(text)))
          .flatMap(Optional::stream)
          .forEach(key -> keys.addAll(key.values()));
    }
  }

  /** Releases the pages that the stream has passed. Returns whether it also sent a request. */
  boolean poll(Batch batch) {
    if (closed || isOutdated()) {
      return false;
    }
    follower.hurry();
    while (!held.isEmpty() && progress.reached() > held.peek().time) {
      Page page = held.remove();
      released.addAll(page.rows);
      if (!isWatermark) {
        progress.raiseHorizon(page.time);
        batch.storeOffset();
      }
    }
    return !complete
        && failure == null
        && bytes < MAX_HELD_BYTES
        && (isWatermark || rate.available() > 0)
        && pace.run(this::readPage);
  }

  private int readPage() {
    try {
      if (keys == null) {
        ScanResponse page =
            clients
                .tables()
                .scan(
                    r ->
                        r.tableName(table)
                            .consistentRead(true)
                            .exclusiveStartKey(lastKey)
                            .limit(rate.available()));
        hold(page, page.items(), page.lastEvaluatedKey());
        complete = lastKey == null;
      } else if (keys.isEmpty()) {
        // A copy without rows needs only the server's time.
        hold(clients.tables().describeTable(r -> r.tableName(table)), List.of(), Map.of());
        complete = true;
      } else {
        QueryResponse page = clients.tables().query(query(keys.peek()));
        hold(page, page.items(), page.lastEvaluatedKey());
        if (lastKey == null) {
          keys.remove();
        }
      }
    } catch (SdkException e) {
      if (!(e instanceof AwsServiceException error)
          || error.statusCode() >= 500
          || error.isThrottlingException()) {
        throw e;
      }
      fail(new IllegalStateException(DynamoDbClients.text(e)));
    } catch (IllegalArgumentException e) {
      // The table was recreated with another key.
      fail(e);
    }
    return 0;
  }

  private void fail(Exception cause) {
    failure = new DatabaseException(DatabaseException.Kind.OTHER, cause);
  }

  private QueryRequest query(AttributeValue partitionKey) {
    return QueryRequest.builder()
        .tableName(table)
        .consistentRead(true)
        .keyConditionExpression("#k = :k")
        .expressionAttributeNames(Map.of("#k", format.keyNames().get(0)))
        .expressionAttributeValues(Map.of(":k", partitionKey))
        .exclusiveStartKey(lastKey)
        .limit(rate.available())
        .build();
  }

  private void hold(
      SdkResponse response,
      List<Map<String, AttributeValue>> items,
      Map<String, AttributeValue> lastEvaluated) {
    List<Row> rows = items.stream().map(item -> format.row(item, item)).toList();
    rate.consume(rows.size());
    held.add(new Page(rows, ServerTime.of(response) + ServerTime.MARGIN_SECONDS));
    bytes += rows.stream().mapToLong(TableScan::bytes).sum();
    lastKey = lastEvaluated.isEmpty() ? null : lastEvaluated;
  }

  private static long bytes(Row row) {
    return ROW_OVERHEAD_BYTES + 2L * row.keyJson().length + row.columns().length;
  }

  boolean isFailing() {
    return !closed && pace.isFailing();
  }

  @Override
  public LogPosition position() {
    return StreamPosition.NONE;
  }

  @Override
  public boolean hasKey() {
    return true;
  }

  @Override
  public Optional<List<String>> keyColumns() {
    return Optional.of(format.keyNames());
  }

  @Override
  public String schema() {
    return format.keyNames().toString();
  }

  @Override
  public boolean isReached(int taken) {
    return true;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // A follower that starts over has a new instance.
  public boolean isOutdated() {
    return follower.progress() != progress;
  }

  @Override
  public boolean isNextReady() {
    return failure != null || !released.isEmpty() || (complete && held.isEmpty());
  }

  @Override
  public Row next() throws DatabaseException {
    if (failure != null) {
      throw failure;
    }
    Row row = released.poll();
    if (row != null) {
      bytes -= bytes(row);
      lastReturned = row.key();
    }
    return row;
  }

  @Override
  public String cursor() {
    if (lastReturned != null) {
      List<String> parts = new ArrayList<>(List.of(table));
      parts.addAll(lastReturned.columns(format.keyNames().size()));
      cursor = TextLists.encode(parts);
      lastReturned = null;
    }
    return cursor;
  }

  /** Whether rows can be taken now. */
  boolean hasRows() {
    return !closed && isNextReady();
  }

  @Override
  public void close() {
    closed = true;
    held.clear();
    released.clear();
  }
}
