package io.byssus.changes.dynamodb;

import io.byssus.changes.database.TableReader;
import io.byssus.clustermap.Backoff;
import io.byssus.keys.TableName;
import io.byssus.tables.dynamodb.DynamoDbClients;
import io.byssus.tables.origin.DatabaseException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BatchGetItemResponse;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.ScanRequest;
import software.amazon.awssdk.services.dynamodb.model.ScanResponse;

/**
 * Reads items for verification, with strongly consistent reads and in the order of a scan. The
 * server sends the same text as in its stream, so both use {@link ItemFormat}. Not thread-safe.
 */
final class ItemReader implements TableReader {
  private static final int MAX_BATCH_KEYS = 100;

  private final DynamoDbSettings settings;
  private DynamoDbClients clients;
  private ItemFormat format;

  ItemReader(DynamoDbSettings settings) {
    this.settings = settings;
  }

  @Override
  public boolean open(TableName table) throws DatabaseException {
    try {
      if (clients == null) {
        clients = settings.connect(true);
      }
      // A table that is not captured gets no watermark, so verification would wait forever.
      format =
          StreamedTable.read(clients, settings, table.table())
              .filter(info -> info.obstacle().isEmpty())
              .map(StreamedTable::format)
              .orElse(null);
      return format != null;
    } catch (SdkException | IllegalArgumentException e) {
      throw failure(e);
    }
  }

  @Override
  public List<String> keyNames() {
    return format.keyNames();
  }

  @Override
  public void after(List<String> last, int limit, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException {
    ScanRequest.Builder request =
        ScanRequest.builder().tableName(format.table().table()).consistentRead(true);
    if (!last.isEmpty()) {
      format.key(last).ifPresent(request::exclusiveStartKey);
    }
    try {
      int remaining = limit;
      while (remaining > 0) {
        ScanResponse page = clients.tables().scan(request.limit(remaining).build());
        page.items().forEach(item -> rows.accept(format.keyTexts(item), format.columns(item)));
        remaining = page.lastEvaluatedKey().isEmpty() ? 0 : remaining - page.items().size();
        request.exclusiveStartKey(page.lastEvaluatedKey());
      }
    } catch (SdkException | IllegalArgumentException e) {
      throw failure(e);
    }
  }

  @Override
  public void withKeys(Collection<List<String>> keys, BiConsumer<List<String>, byte[]> rows)
      throws DatabaseException {
    get(keys, item -> rows.accept(format.keyTexts(item), format.columns(item)));
  }

  @Override
  public void keys(Collection<List<String>> keys, Consumer<List<String>> present)
      throws DatabaseException {
    get(keys, item -> present.accept(format.keyTexts(item)));
  }

  private void get(Collection<List<String>> keys, Consumer<Map<String, AttributeValue>> items)
      throws DatabaseException {
    String table = format.table().table();
    Deque<Map<String, AttributeValue>> remaining = new ArrayDeque<>();
    keys.stream().distinct().forEach(key -> format.key(key).ifPresent(remaining::add));
    var backoff = new Backoff(Duration.ofMillis(5), Duration.ofMillis(500));
    try {
      while (!remaining.isEmpty()) {
        List<Map<String, AttributeValue>> batch = new ArrayList<>();
        while (batch.size() < MAX_BATCH_KEYS && !remaining.isEmpty()) {
          batch.add(remaining.remove());
        }
        var request = KeysAndAttributes.builder().keys(batch).consistentRead(true).build();
        BatchGetItemResponse response =
            clients.tables().batchGetItem(r -> r.requestItems(Map.of(table, request)));
        response.responses().getOrDefault(table, List.of()).forEach(items);
        KeysAndAttributes unprocessed = response.unprocessedKeys().get(table);
        if (unprocessed == null) {
          backoff.reset();
        } else {
          remaining.addAll(unprocessed.keys());
          backoff.sleep();
        }
      }
    } catch (SdkException | IllegalArgumentException e) {
      throw failure(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure(e);
    }
  }

  private static DatabaseException failure(Exception e) {
    return new DatabaseException(
        DatabaseException.Kind.OTHER,
        e instanceof SdkException sdk ? new IllegalStateException(DynamoDbClients.text(sdk)) : e);
  }

  @Override
  public void close() {
    if (clients != null) {
      clients.close();
    }
  }
}
