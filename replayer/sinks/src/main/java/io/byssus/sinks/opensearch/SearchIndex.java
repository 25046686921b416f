package io.byssus.sinks.opensearch;

import com.google.protobuf.ByteString;
import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.tables.TableRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * An index of OpenSearch that holds a table's rows, or the documents of a view.
 *
 * <p>A document has the version {@link RowChange#version}, and OpenSearch refuses an older one; so
 * neither a repeated write nor one of a process that was replaced brings an older state back. It
 * remembers the versions of deleted documents for {@code index.gc_deletes}.
 */
final class SearchIndex {
  static final int MAX_ID_BYTES = 512;
  private static final int MOST_CALL_BYTES = 5 << 20;

  private static final int BAD_REQUEST = 400;
  private static final int CONFLICT = 409;
  private static final int TOO_LARGE = 413;
  private static final ByteString END = ByteString.copyFromUtf8("\n");

  /** Each item's status stands in the answer, so that they can be counted. */
  private static final String ANSWER =
      "filter_path=errors,items.*.status,items.*.error.type,items.*.error.reason,"
          + "items.*.error.caused_by,items.delete._index";

  /** After this many single documents in a row, a rejected request is not split any further. */
  private static final int MAX_REJECTED_REQUESTS = 16;

  private final OpenSearchServer server;
  private final String name;
  private final String alias;
  private final String versionRule;

  /**
   * @param alias by which it is written to: an index that was deleted would be created anew by a
   *     write to its own name
   * @param derived whether it holds results. A replay repeats the version with which a refused
   *     result was deleted; captured rows must lose against a sweep of their version instead
   */
  SearchIndex(OpenSearchServer server, String name, String alias, boolean derived) {
    this.server = server;
    this.name = name;
    this.alias = alias;
    this.versionRule = derived ? "external_gte" : "external";
  }

  /** What is asked for one row, and the row. */
  private record Operation(RowChange row, boolean deletes, ByteString lines) {
    static Operation of(RowChange row, String rule) {
      return row.json()
          .map(json -> action("index", row, rule).concat(SearchDocument.of(json)).concat(END))
          .map(lines -> new Operation(row, false, lines))
          .orElseGet(() -> deletion(row));
    }

    /** Of equal versions the deletion wins. */
    static Operation deletion(RowChange row) {
      return new Operation(row, true, action("delete", row, "external_gte"));
    }
  }

  /** Brings rows up to date; returns those that were not written. */
  CompletableFuture<List<RefusedRow>> write(List<RowChange> rows) {
    List<RefusedRow> refused = new ArrayList<>();
    List<Operation> operations = new ArrayList<>();
    for (RowChange row : rows) {
      int bytes = id(row.key()).getBytes(StandardCharsets.UTF_8).length;
      if (bytes > MAX_ID_BYTES) {
        refused.add(
            new RefusedRow(
                row,
                "the OpenSearch document id has "
                    + bytes
                    + " bytes; the limit is "
                    + MAX_ID_BYTES));
        continue;
      }
      if (row.state() instanceof TableRecord.TooLarge large) {
        refused.add(
            new RefusedRow(
                row, "it has " + large.bytes() + " bytes as JSON, which is too large to capture"));
      }
      operations.add(Operation.of(row, versionRule));
    }
    return send(operations)
        .thenApply(rejected -> Stream.concat(refused.stream(), rejected.stream()).toList());
  }

  /** Deletes the documents of rows, unless they have later versions. */
  CompletableFuture<Void> delete(List<RowChange> rows) {
    return send(rows.stream().map(Operation::deletion).toList()).thenAccept(none -> {});
  }

  private static ByteString action(String what, RowChange row, String rule) {
    var action =
        Map.of(what, Map.of("_id", id(row.key()), "version", row.version(), "version_type", rule));
    return ByteString.copyFrom(JsonValues.write(action)).concat(END);
  }

  /** The results of consecutive requests. */
  private static final class Results {
    final List<RefusedRow> rejected = new ArrayList<>();
    int rejectedRequests;

    void reject(Operation operation, String reason) {
      rejected.add(
          new RefusedRow(operation.row, "OpenSearch rejected the document: " + reason, true));
    }
  }

  /** Sends operations in calls of limited size, one after the other. */
  private CompletableFuture<List<RefusedRow>> send(List<Operation> operations) {
    var results = new Results();
    CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);
    int begin = 0;
    while (begin < operations.size()) {
      long bytes = operations.get(begin).lines.size();
      int end = begin + 1;
      while (end < operations.size()
          && bytes + operations.get(end).lines.size() <= MOST_CALL_BYTES) {
        bytes += operations.get(end++).lines.size();
      }
      List<Operation> some = operations.subList(begin, end);
      sent = sent.thenCompose(earlier -> bulk(some, results));
      begin = end;
    }
    return sent.thenApply(all -> results.rejected);
  }

  private CompletableFuture<Void> bulk(List<Operation> operations, Results results) {
    byte[] lines =
        ByteString.copyFrom(operations.stream().map(Operation::lines).toList()).toByteArray();
    return server
        .call("POST", "/" + alias + "/_bulk?require_alias=true&" + ANSWER, lines, Set.of())
        .thenAccept(answer -> read(operations, answer.body(), results))
        .exceptionallyCompose(failure -> split(operations, results, failure));
  }

  /** A proxy can reject a whole request because of its size, or of one document in it. */
  private CompletableFuture<Void> split(
      List<Operation> operations, Results results, Throwable failure) {
    if (!(failure.getCause() instanceof OpenSearchServer.StatusException rejection)
        || (rejection.status != BAD_REQUEST && rejection.status != TOO_LARGE)) {
      return CompletableFuture.failedFuture(failure);
    }
    int half = operations.size() / 2;
    if (half > 0) {
      return bulk(operations.subList(0, half), results)
          .thenCompose(first -> bulk(operations.subList(half, operations.size()), results));
    }
    if (operations.get(0).deletes || ++results.rejectedRequests >= MAX_REJECTED_REQUESTS) {
      return CompletableFuture.failedFuture(failure);
    }
    results.reject(operations.get(0), rejection.getMessage());
    return CompletableFuture.completedFuture(null);
  }

  private void read(List<Operation> operations, Map<String, Object> answer, Results results) {
    if (!(answer.get("items") instanceof List<?> items) || items.size() != operations.size()) {
      throw new IllegalStateException(
          "OpenSearch did not return a result for each write to " + name + "; check any proxy");
    }
    String failure = "";
    for (int i = 0; i < operations.size(); i++) {
      Map<?, ?> item = (Map<?, ?>) ((Map<?, ?>) items.get(i)).values().iterator().next();
      if (alias.equals(item.get("_index"))) {
        // A deletion ignores require_alias, and has created an index with the alias's name.
        throw deleted(name);
      }
      if (!(item.get("error") instanceof Map<?, ?> error)) {
        continue;
      }
      long status = (Long) item.get("status");
      Object type = error.get("type");
      String reason = OpenSearchServer.reason(error) + " (" + type + ")";
      if ("index_not_found_exception".equals(type)) {
        throw deleted(name);
      } else if (!operations.get(i).deletes && mayBeDocumentError(status, type)) {
        results.reject(operations.get(i), reason);
      } else if (status != CONFLICT) {
        failure = "OpenSearch failed to write to " + name + ": " + reason;
        if (status == OpenSearchServer.TOO_MANY_REQUESTS) {
          server.throttle().slowDown(0, failure);
        }
      }
    }
    if (!failure.isEmpty()) {
      throw new IllegalStateException(failure + "; the sink retries until that is fixed");
    }
    results.rejectedRequests = 0;
    server.throttle().succeeded();
  }

  /**
   * Whether a document's content can cause an error. Other errors can be limited to one shard, so
   * the success of other documents would not show that this one is at fault.
   */
  private static boolean mayBeDocumentError(long status, Object type) {
    return status == BAD_REQUEST
        ? !"index_closed_exception".equals(type)
        : "fail_processor_exception".equals(type);
  }

  static IllegalStateException deleted(String index) {
    return new IllegalStateException(
        "index " + index + " was deleted with its documents; delete the sink and apply it again");
  }

  /** Removes old rows of a partition; waits until that is done. */
  void sweep(TablePartition from, Sweep sweep) {
    try (var scroll = new SearchScroll(server, name)) {
      for (List<?> hits = scroll.next(); !hits.isEmpty(); hits = scroll.next()) {
        remove(from, sweep, hits);
      }
    }
  }

  private void remove(TablePartition from, Sweep sweep, List<?> hits) {
    List<RowChange> deletions = new ArrayList<>();
    for (Object hit : hits) {
      RowKey key = key((String) ((Map<?, ?>) hit).get("_id"));
      if (sweep.covers(key, (Long) ((Map<?, ?>) hit).get("_version"))
          && from.holds(key.partitionKey().getBytes(StandardCharsets.UTF_8))) {
        deletions.add(sweep.deletion(key));
      }
    }
    delete(deletions).join();
  }

  /** Different rows have different ones. */
  static String id(RowKey key) {
    String first = RowKey.escaped(key.partitionKey());
    return key.sortKey().isEmpty() ? first : first + "/" + key.sortKey();
  }

  static RowKey key(String id) {
    int slash = id.indexOf('/');
    String first = slash < 0 ? id : id.substring(0, slash);
    return new RowKey(RowKey.unescaped(first), slash < 0 ? "" : id.substring(slash + 1));
  }
}
