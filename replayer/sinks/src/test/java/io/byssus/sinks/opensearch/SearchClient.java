package io.byssus.sinks.opensearch;

import io.byssus.sinks.NameTemplate;
import java.util.Map;
import java.util.Optional;

/** Reads and changes an OpenSearch server without a login, as its administrator would. */
public final class SearchClient {
  final OpenSearchServer server;

  public SearchClient(String url) {
    server =
        new OpenSearchServer(
            new OpenSearchSpec(
                url,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                new NameTemplate(""),
                Optional.empty()),
            file -> file);
  }

  /** The number of documents that have a field. */
  public long count(String index, String field) {
    server.ask("POST", index + "/_refresh", Map.of());
    var query = Map.of("query", Map.of("exists", Map.of("field", field)));
    return (Long) server.ask("POST", index + "/_count", query).body().get("count");
  }

  /** Sets how an index treats unknown fields. */
  public void setDynamicMapping(String index, String mode) {
    server.ask("PUT", index + "/_mapping", Map.of("dynamic", mode));
  }
}
