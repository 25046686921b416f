package io.byssus.sinks.opensearch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.Sweep;
import io.byssus.keys.RowKey;
import io.byssus.sinks.ModelTable;
import io.byssus.sinks.NameTemplate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Responses of proxies and of degraded clusters, which a single node does not give. */
@Tag("integration")
final class SearchResponsesTest {
  private static final String ALL_SHARDS = "'_shards':{'total':3,'successful':3,'failed':0}";
  private static final String FAILED_SHARD =
      "'_shards':{'total':3,'successful':2,'failed':1,'failures':[{'reason':{'reason':'lost'}}]}";

  private final ModelTable table = new ModelTable(1);
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private volatile BiFunction<String, String, Response> responses;
  private HttpServer http;
  private OpenSearchServer server;
  private SearchIndex index;

  /** The body has apostrophes in place of quotes. */
  private record Response(int status, String body, String retryAfter) {
    static Response ok(String body) {
      return new Response(200, body, "");
    }
  }

  @BeforeEach
  void start() throws IOException {
    http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    http.createContext(
        "/",
        exchange -> {
          String request = exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
          requests.add(request);
          Response response =
              responses.apply(request, new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          if (!response.retryAfter.isEmpty()) {
            exchange.getResponseHeaders().add("Retry-After", response.retryAfter);
          }
          // A connection that stays open delays each response by an acknowledgement.
          exchange.getResponseHeaders().add("Connection", "close");
          exchange.sendResponseHeaders(response.status, 0);
          exchange.getResponseBody().write(response.body.replace('\'', '"').getBytes(UTF_8));
          exchange.close();
        });
    http.start();
    String url = "http://127.0.0.1:" + http.getAddress().getPort();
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
    index = new SearchIndex(server, "rows-1", "rows", false);
  }

  @AfterEach
  void stop() {
    http.stop(0);
  }

  private static Response page(String state, String hits) {
    return Response.ok(
        "{'_scroll_id':'s',%s,'hits':{'total':{'value':2},'hits':[%s]}}".formatted(state, hits));
  }

  private static Response accepted(String request) {
    return Response.ok(
        request
            .lines()
            .filter(line -> line.contains("version_type"))
            .map(line -> "{'index':{'status':200}}")
            .collect(joining(",", "{'items':[", "]}")));
  }

  private static Response itemError(int status, String type) {
    return Response.ok(
        "{'items':[{'index':{'status':%d,'error':{'type':'%s','reason':'any text'}}}]}"
            .formatted(status, type));
  }

  private static void assertFails(String text, Executable call) {
    String message = assertThrows(RuntimeException.class, call).getMessage();
    assertTrue(message.contains(text), message);
  }

  private List<RefusedRow> write(int rows) {
    return index.write(IntStream.range(0, rows).mapToObj(id -> table.put(id, "a")).toList()).join();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "_refresh | " + FAILED_SHARD + " | 1 of 3 shards failed (lost)",
        "_search | " + FAILED_SHARD + " | 1 of 3 shards failed (lost)",
        "scroll | " + FAILED_SHARD + " | 1 of 3 shards failed (lost)",
        "_search | '_shards':{'total':3,'successful':2,'failed':0} | only 2 of 3 shards",
        "_search | 'timed_out':true," + ALL_SHARDS + " | timed out",
        "scroll | 'timed_out':true," + ALL_SHARDS + " | timed out",
        "scroll | " + ALL_SHARDS + " | ended after 1 of 2 documents"
      })
  void anIncompletePageFailsSweepsAndVerifications(String path, String state, String error) {
    responses =
        (request, body) ->
            request.endsWith("_bulk")
                ? accepted(body)
                : page(
                    request.endsWith(path) ? state : ALL_SHARDS,
                    request.endsWith("_search") ? "{'_id':'1','_version':1}" : "");
    assertFails(error, () -> index.sweep(table.partition(0), new Sweep(5, List.of())));
    assertEquals(!path.equals("_refresh"), requests.contains("DELETE /_search/scroll"));
    try (var copy = new SearchCopy(server, "rows-1")) {
      assertFails(error, () -> IntStream.range(0, 2).forEach(page -> copy.nextKeys()));
    }
  }

  @Test
  void aDocumentWithoutAResultIsNeitherAbsentNorWritten() {
    responses = (request, body) -> Response.ok("{'docs':[],'items':[]}");
    try (var copy = new SearchCopy(server, "rows-1")) {
      assertFails(
          "fewer documents",
          () -> copy.read(List.of(RowKey.of(List.of("1"))), true, (key, row) -> {}));
    }
    assertFails("a result for each write", () -> write(1));
  }

  @ParameterizedTest
  @CsvSource({
    "400, illegal_argument_exception, true",
    "400, a_future_exception, true",
    "500, fail_processor_exception, true",
    "400, index_closed_exception, false",
    "403, cluster_block_exception, false",
    "403, security_exception, false",
    "500, exception, false",
    "503, unavailable_shards_exception, false"
  })
  void statusAndTypeDecideWhetherADocumentMayBeAtFault(int status, String type, boolean suspect) {
    responses = (request, body) -> itemError(status, type);
    if (suspect) {
      assertTrue(write(1).get(0).byTarget());
    } else {
      assertFails(type, () -> write(1));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 413})
  void aRejectedRequestIsSplitUnlessAllAreRejected(int status) {
    var rejection = new Response(status, "<html>", "");
    responses =
        (request, body) ->
            body.length() > 200 || body.contains("\"_id\":\"3\"") ? rejection : accepted(body);
    assertEquals(List.of(3L), write(6).stream().map(one -> one.row().offset()).toList());

    responses = (request, body) -> rejection;
    requests.clear();
    assertFails("returned " + status, () -> write(500));
    assertTrue(requests.size() < 50, requests.size() + " requests");
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 503})
  void retryAfterPausesAllIndexesOfTheSink(int status) {
    responses = (request, body) -> new Response(status, "<html>", "600");
    assertFails("returned " + status, () -> write(1));
    var other = new SearchIndex(server, "other-1", "other", false);
    assertFails("sends no request for ", () -> other.write(List.of(table.put(1, "a"))).join());
    assertFails("slow down", () -> other.sweep(table.partition(0), new Sweep(5, List.of())));
    assertEquals(1, requests.size());
  }

  @Test
  void aThrottledItemPausesTheSinkForAWhile() {
    responses = (request, body) -> itemError(429, "rejected_execution_exception");
    assertFails("rejected_execution_exception", () -> write(1));
    assertTrue(server.throttle().pause().isPresent());
    responses = (request, body) -> accepted(body);
    Awaitility.await().until(() -> server.throttle().pause().isEmpty());
    assertEquals(List.of(), write(1));
  }

  @Test
  void sortKeysStandBehindASlash() {
    assertEquals("a~1b~0/c/d", SearchIndex.id(new RowKey("a/b~", "c/d")));
  }
}
