package io.byssus.sinks.opensearch;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Pages through the ids and versions of all documents of an index. OpenSearch returns status 200
 * for a page that lacks the hits of some shards, so every page is checked. Not thread-safe.
 */
final class SearchScroll implements AutoCloseable {
  private static final int PAGE = 5_000;

  private final OpenSearchServer server;
  private final String index;
  private Optional<Object> id = Optional.empty();
  private boolean started;
  private long total;
  private long received;

  SearchScroll(OpenSearchServer server, String index) {
    this.server = server;
    this.index = index;
  }

  /**
   * The next hits; empty at the end.
   *
   * @throws IllegalStateException if documents may be missing; the scroll cannot continue then
   */
  List<?> next() {
    Map<String, Object> page =
        started
            ? server
                .ask(
                    "POST",
                    "/_search/scroll",
                    Map.of("scroll", "5m", "scroll_id", id.orElseThrow()))
                .body()
            : first();
    id = Optional.ofNullable(page.get("_scroll_id")).or(() -> id);
    if (Boolean.TRUE.equals(page.get("timed_out"))) {
      throw incomplete("the search timed out");
    }
    Map<?, ?> shards = requireNoFailure(page);
    if (!shards.get("successful").equals(shards.get("total"))) {
      throw incomplete(
          "only %s of %s shards responded"
              .formatted(shards.get("successful"), shards.get("total")));
    }
    Map<?, ?> found = (Map<?, ?>) page.get("hits");
    if (!started) {
      total = (Long) ((Map<?, ?>) found.get("total")).get("value");
      started = true;
    }
    List<?> hits = (List<?>) found.get("hits");
    received += hits.size();
    if (hits.isEmpty() && received < total) {
      throw incomplete("the search ended after %d of %d documents".formatted(received, total));
    }
    return hits;
  }

  private Map<String, Object> first() {
    // Otherwise the search misses the latest writes. Unassigned replicas do not count as failed.
    requireNoFailure(server.ask("POST", "/" + index + "/_refresh", Map.of()).body());
    Map<String, Object> query =
        Map.of("size", PAGE, "_source", false, "version", true, "sort", List.of("_doc"));
    return server.ask("POST", "/" + index + "/_search?scroll=5m", query).body();
  }

  /** Returns the response's counts of shards. */
  private Map<?, ?> requireNoFailure(Map<String, Object> response) {
    if (!(response.get("_shards") instanceof Map<?, ?> shards)) {
      throw incomplete("the response has no _shards");
    }
    if ((Long) shards.get("failed") > 0) {
      Object error =
          shards.get("failures") instanceof List<?> failures && !failures.isEmpty()
              ? ((Map<?, ?>) failures.get(0)).get("reason")
              : null;
      throw incomplete(
          "%s of %s shards failed (%s)"
              .formatted(
                  shards.get("failed"), shards.get("total"), OpenSearchServer.reason(error)));
    }
    return shards;
  }

  private IllegalStateException incomplete(String why) {
    return new IllegalStateException(
        "OpenSearch did not list all documents of index %s: %s; check the health of the index"
            .formatted(index, why));
  }

  @Override
  public void close() {
    id.ifPresent(open -> server.ask("DELETE", "/_search/scroll", Map.of("scroll_id", open), 404));
  }
}
