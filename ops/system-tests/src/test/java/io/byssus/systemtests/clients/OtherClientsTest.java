package io.byssus.systemtests.clients;

import static io.byssus.systemtests.clients.ClientSteps.TIMEOUT;
import static io.byssus.systemtests.clients.ClientSteps.header;
import static io.byssus.systemtests.clients.ClientSteps.request;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.console.Browser;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plain HTTP and Python, on a cluster with more shards than a session token lists. */
@Tag("slow")
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class OtherClientsTest {
  private static final String RESULT_AGE = "x-byssus-result-age-ms";
  private static final String RESULT_CONDITION = "x-byssus-result-condition";
  private static final String NOTES = "/v1/namespaces/notes/records";
  private static final String SESSION = "x-byssus-session";
  private static final String KEY = "idempotency-key";
  private static final JsonMapper JSON = new JsonMapper();
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String DEFINITIONS =
      """
      --- {apiVersion: byssus/v1, kind: View, metadata: {name: cards}, spec: {from: people, partitions: 1,
        table: namespace.people, indexes: [{name: ages, by: city, orderBy: {age: number}}]}}
      --- {apiVersion: byssus/v1, kind: Signal, metadata: {name: taps}, spec: {topic: taps, id: event.id, partitions: 1}}
      --- {apiVersion: byssus/v1, kind: Signal, metadata: {name: idle},
        spec: {topic: idle, time: kafka.timestamp, partitions: 1}}
      --- {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: keyless},
        spec: {topic: taps, over: [1d], partitions: 1}}
      --- {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: counts},
        spec: {topic: taps, id: event.id, over: [1d], partitions: 1}}
      --- {apiVersion: byssus/v1, kind: View, metadata: {name: stopped}, spec: {from: people, partitions: 1,
        table: namespace.people, indexes: [{name: ages, by: city, orderBy: {age: number}}]}}
      --- {apiVersion: byssus/v1, kind: Signal, metadata: {name: stopped-taps}, spec: {topic: taps, partitions: 1}}
      --- {apiVersion: byssus/v1, kind: Aggregate, metadata: {name: stopped-counts},
        spec: {topic: taps, over: [1d], partitions: 1}}
      """;

  @RegisterExtension static final Browser BROWSER = new Browser();
  @TempDir private static Path folder;
  @AutoClose private static TestCluster cluster;
  @AutoClose private static ByssusClient client;
  @AutoClose private static Nginx nginx;
  private static int requests;

  /** Opened first, so that the other tests run while it waits for its heartbeat. */
  @AutoClose private static Stream<String> idle;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        TestCluster.start(
            "other-clients",
            80,
            config ->
                config
                    .withNodes(1, 1, 2)
                    .withReplayers(1)
                    .withHttp()
                    .withEmbedded(NodeRole.values()));
    client = cluster.client().build();
    client.admin().createNamespace("notes");
    client
        .admin()
        .createNamespace(NamespaceSettings.of("versioned").withConflictRule(ConflictRule.VERSION));
    ClientSteps.capture(client, "people", DEFINITIONS, "taps", "idle");
    client.definitions().pause("View", "stopped");
    client.definitions().pause("Signal", "stopped-taps");
    client.definitions().pause("Aggregate", "stopped-counts");
    nginx = Nginx.start(folder, cluster.processes().httpUrl("dispatcher-1"));
    idle = events("/v1/changes/Signal/idle?start=latest");
  }

  @Test
  void thePythonPackageWorks() throws Exception {
    ClientTools.run(
        folder,
        "BYSSUS_ENDPOINT=%s byssus-python \"$ROOT/client-sdk/python/tests/test_client.py\""
            .formatted(cluster.processes().address("dispatcher-2")));
  }

  @Test
  void aSessionReadsItsWritesThroughTheOtherDispatcher() throws Exception {
    String token = "";
    for (int i = 0; i < 400; i++) {
      String put =
          "{\"namespace\": \"notes\", \"key\": {\"partitionKey\": \"%s\"}, \"value\": \"eA==\"}"
              .formatted(Base64.getEncoder().encodeToString(("s" + i).getBytes(UTF_8)));
      token =
          header(
              send(
                  200,
                  "POST /byssus.kv.v1.KvService/Put",
                  put,
                  "content-type",
                  "application/json",
                  SESSION,
                  token),
              SESSION);
      assertTrue(token.length() <= 1_024);
      assertEquals(
          token, header(send(200, "GET " + NOTES + "/s" + i, "", SESSION, token), SESSION));
      send(200, "GET " + NOTES + "/s" + i / 2, "", SESSION, token);
    }
  }

  @Test
  void aRetryReturnsTheFirstResultAndUndoesNoLaterWrite() throws Exception {
    String put = "PUT " + NOTES + "/retried";
    String tag = header(send(204, put, "1", KEY, "a", "if-none-match", "*"), "etag");
    send(412, put, "2", KEY, "b", "if-none-match", "*");
    send(204, "DELETE " + NOTES + "/retried", "", "if-match", tag);

    HttpResponse<String> again = send(204, put, "1", KEY, "a", "if-none-match", "*");
    assertEquals(List.of(tag, "a"), List.of(header(again, "etag"), header(again, KEY)));
    send(412, put, "2", KEY, "b", "if-none-match", "*");
    assertTrue(send(400, put, "3", KEY, "a").body().contains("different write"));
    send(400, put, "Z", "content-range", "bytes 5-5/10");
    send(404, "GET " + NOTES + "/retried", "");
  }

  @Test
  void ifMatchFailsIfAVersionRecursWithAnotherValue() throws Exception {
    String record = "/v1/namespaces/versioned/records/tagged";
    String stale = header(send(204, "PUT " + record + "?version=1", "a"), "etag");
    // Of two values with one version, the greater one wins.
    String current = header(send(204, "PUT " + record + "?version=1", "b"), "etag");

    for (String tags : List.of(stale, "W/" + current, "\"1\"", stale + ", \"foreign\"")) {
      send(412, "PUT " + record + "?version=2", "c", "if-match", tags);
      send(412, "DELETE " + record + "?version=2", "", "if-match", tags);
      send(412, "GET " + record + "?consistency=linearizable", "", "if-match", tags);
    }
    for (int attempt = 0; attempt < 2; attempt++) {
      send(204, "PUT " + record + "?version=2", "c", "if-match", stale + "," + current, KEY, "t");
    }
    send(204, "DELETE " + record + "?version=3", "", "if-match", "2");
    send(412, "DELETE " + record + "?version=4", "", "if-match", "*");
    send(404, "GET " + record + "?consistency=linearizable", "", "if-match", "*");
    send(412, "GET /v1/namespaces/versioned/partitions/tagged", "", "if-match", current);
  }

  @Test
  void keysAreTextAndValuesAreNeverPages() throws Exception {
    String page = "<script>alert(1)</script>";
    String tag =
        header(
            send(
                204,
                "PUT " + NOTES + "/a%2Fb+%C3%A9/c/d?ttlSeconds=600",
                page,
                "content-type",
                "text/html"),
            "etag");
    assertTrue(
        client.namespace("notes").get(Key.of("a/b+é", "c/d")).orElseThrow().expires().isPresent());
    String get = "GET " + NOTES + "?partitionKey=a/b%2B%C3%A9&sortKey=c/d";
    HttpResponse<String> found = send(200, get, "");
    assertEquals(
        List.of(page, "application/octet-stream", "nosniff"),
        List.of(
            found.body(), header(found, "content-type"), header(found, "x-content-type-options")));
    send(304, get, "", "if-none-match", tag);
    send(403, get, "", "sec-fetch-site", "cross-site");
    send(403, "POST " + NOTES + "/n?increment=1", "", "origin", "https://other.example.org");
    send(204, "PUT /v1/namespaces/versioned/records/a?version=5", "new");
    send(409, "PUT /v1/namespaces/versioned/records/a?version=4", "old");
  }

  @Test
  void eventsAreSentWithPlainHttp() throws Exception {
    String post = "POST /v1/topics/taps/events";
    String event =
        "{\"user\": \"plain\", \"id\": \"p%d\", \"time\": " + Instant.now().toEpochMilli() + "}";
    send(400, post, event.formatted(0) + "\nnonsense");
    send(400, post, "");
    assertTrue(send(400, post, "[" + event.formatted(0)).body().contains("like a JSON array"));
    send(400, "POST /v1/topics/unread/events", event.formatted(0));
    send(204, post, event.formatted(1));
    send(204, post, "[" + event.formatted(2) + "]");
    send(204, post, event.formatted(3) + "\n" + event.formatted(4) + "\n");
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertEquals(
                    4,
                    json("/v1/aggregates?names=counts&keys=plain")
                        .at("/results/0/values/count_1d")
                        .asInt()));
  }

  @Test
  void eventsThatAreSentAgainWithTheirKeyCountOnce() throws Exception {
    String post = "POST /v1/topics/taps/events";
    String event =
        "{\"user\": \"again\", \"id\": 1, \"time\": " + Instant.now().toEpochMilli() + "}";
    for (String key : List.of("first", "first", "second", "first")) {
      var stored = send(204, post, event + "\n" + event, "Idempotency-Key", key);
      assertEquals(key, header(stored, "Idempotency-Key"));
    }
    client.signals().send("taps", List.of(event));
    String totals = "/v1/aggregates?names=keyless&keys=again";
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertEquals(5, json(totals).at("/results/0/values/count_1d").asInt()));
    String refusal = send(501, "POST /v1/topics/idle/events", event, "Idempotency-Key", "k").body();
    assertTrue(refusal.contains("kafka.timestamp"), refusal);
  }

  @Test
  void aScanHasPagesAndMarksBinaryKeys() throws Exception {
    send(204, "PUT " + NOTES + "/17/a", "1");
    send(204, "PUT " + NOTES + "/17/%FF", "2");
    String scan = "/v1/namespaces/notes/partitions/17?reverse&limit=1";
    JsonNode first = json(scan);
    assertEquals("/w==", first.at("/records/0/sortKeyBase64").asText());
    assertEquals(
        "1",
        json(scan + "&pageToken=" + first.get("nextPageToken").asText())
            .at("/records/0/value")
            .asText());
  }

  @ParameterizedTest
  @CsvSource({
    "400, PUT /v1/namespaces/notes/records/a?ttl=5, ttlSeconds",
    "400, PUT /v1/namespaces/notes/records/a?ttlSeconds=1h, whole number",
    "400, POST /v1/namespaces/notes/records/a, increment",
    "400, GET /v1/namespaces/notes/partitions/a?limit=1&limit=2, only once",
    "400, GET /v1/namespaces/notes/partitions/a?pageToken=*, pageToken",
    "400, GET /v1/views/cards/documents/a?after=soon, SOURCE=POSITION",
    "400, GET /v1/views/cards/indexes/ages?by=a&from=1&above=1, combined",
    "400, GET /v1/changes/people?start=now, earliest",
    "400, GET /v1/changes/people?cursor=x, cursor",
    "404, GET /v1/changes/absent, DEFINITION_NOT_FOUND",
    "404, GET /v1/namespaces/absent/records/a, NAMESPACE_NOT_FOUND",
    "404, GET /v1/records, openapi.json",
    "405, PUT /v1/views/cards/documents/a, openapi.json"
  })
  void aMistakeIsNamed(int status, String line, String hint) throws Exception {
    String body = send(status, line, "").body();
    assertTrue(body.contains(hint), body);
  }

  @Test
  void eventsPassAProxyAndResumeAfterTheirId() throws Exception {
    String changes = "/v1/views/cards/changes?start=latest&keyPrefix=web";
    String id;
    try (Stream<String> stream = events(changes)) {
      send(
          204,
          "PUT /v1/namespaces/people/records/web1",
          "{\"city\": \"Oslo\", \"age\": 9007199254740993}");
      Iterator<String> lines = stream.dropWhile(line -> !line.startsWith("data: ")).iterator();
      assertEquals(9007199254740993L, age(lines.next()));
      id = lines.next().substring("id: ".length());
    }
    send(204, "PUT /v1/namespaces/people/records/web2", "{\"city\": \"Oslo\", \"age\": 2}");
    try (Stream<String> stream = events(changes, "last-event-id", id)) {
      assertEquals(
          2, age(stream.filter(line -> line.startsWith("data: ")).findFirst().orElseThrow()));
    }
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(
            () ->
                json("/v1/views/cards/indexes/ages?by=Oslo&to=3&limit=1")
                        .at("/documents/0/json/age")
                        .asInt()
                    == 2);
    String filtered =
        "/v1/views/cards/indexes/ages?by=Bern&by=Oslo&filter=doc.age%3D%3Dparams.n&params=%7B%22n%22:2%7D";
    assertEquals(2, json(filtered).at("/documents/0/json/age").asInt());
    assertEquals(1, json(filtered).get("documents").size());
    assertEquals(
        "0",
        json("/v1/aggregates?names=counts&keys=a&keys=b")
            .at("/results/1/values/count_1d")
            .toString());
    for (String path :
        List.of(
            "/v1/views/cards/documents/web2",
            "/v1/views/cards/indexes/ages?by=Oslo",
            "/v1/aggregates?names=counts&keys=a")) {
      Awaitility.await(path)
          .atMost(TIMEOUT)
          .until(() -> header(send(200, "GET " + path, ""), RESULT_AGE).matches("\\d{1,4}"));
    }
    assertEquals("", header(send(200, "GET /v1/namespaces/people/records/web2", ""), RESULT_AGE));
    String age = send(400, "GET /v1/namespaces/people/records/web2?maxResultAgeMs=9000", "").body();
    assertTrue(age.contains("RESULT_TOO_OLD") && age.contains("age is unknown"), age);
    assertEquals("", header(send(200, "GET /v1/views/cards/documents/web2", ""), RESULT_CONDITION));
    assertEquals("3.1.0", json("/v1/openapi.json").get("openapi").asText());
  }

  @Test
  @Order(Integer.MAX_VALUE)
  @Timeout(55)
  void anIdleStreamHasHeartbeats() {
    List<String> ids = idle.filter(line -> line.startsWith("id: ")).limit(3).toList();
    assertEquals(ids.get(1), ids.get(2));
  }

  @Test
  void everyReadOfAPausedResultSaysSo() throws Exception {
    Map<String, Integer> statuses =
        Map.of(
            "/v1/views/stopped/documents?partitionKey=absent", 404,
            "/v1/views/stopped/indexes/ages?by=Oslo", 200,
            "/v1/namespaces/stopped/partitions?partitionKey=absent", 200,
            "/v1/signals?names=taps&names=stopped-taps&users=a", 200,
            "/v1/aggregates?names=stopped-counts&keys=a", 200);
    for (var read : statuses.entrySet()) {
      String get = "GET " + read.getKey();
      var paused =
          Awaitility.await(get)
              .atMost(TIMEOUT)
              .until(
                  () -> send(read.getValue(), get, ""),
                  response -> header(response, RESULT_CONDITION).equals("PAUSED"));
      assertTrue(header(paused, "x-byssus-result-reason").contains("run 'byssus resume "));
      assertFalse(paused.body().contains("resultCondition"), paused.body());
      String refusal = send(400, get + "&maxResultAgeMs=1", "").body();
      assertTrue(refusal.contains("RESULT_TOO_OLD"), refusal);
      assertTrue(send(400, get + "&maxResultAgeMs=0", "").body().contains("INVALID_REQUEST"));
    }
  }

  @Test
  void theConsoleWorksUnderAPrefix() {
    BROWSER.open(nginx.url());
    BROWSER.awaitText(".stat", "Replicas caught up", "of 80");
  }

  private static long age(String dataLine) throws Exception {
    return JSON.readTree(dataLine.substring("data: ".length())).at("/changes/0/after/age").asLong();
  }

  private static Stream<String> events(String path, String... headers) throws Exception {
    var response = HTTP.send(request(nginx.url() + path, headers).build(), BodyHandlers.ofLines());
    assertEquals("text/event-stream", header(response, "content-type"));
    return response.body();
  }

  private static JsonNode json(String path) throws Exception {
    return JSON.readTree(send(200, "GET " + path, "").body());
  }

  /** Uses the dispatchers in turn. */
  private static HttpResponse<String> send(int status, String line, String body, String... headers)
      throws Exception {
    String[] words = line.split(" ", 2);
    String url = cluster.processes().httpUrl("dispatcher-" + (1 + requests++ % 2)) + words[1];
    var response =
        HTTP.send(
            request(url, headers).method(words[0], BodyPublishers.ofString(body)).build(),
            BodyHandlers.ofString());
    assertEquals(status, response.statusCode(), () -> line + ": " + response.body());
    return response;
  }
}
