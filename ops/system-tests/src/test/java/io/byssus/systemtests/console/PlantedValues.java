package io.byssus.systemtests.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.StoredRecord;
import io.byssus.client.WriteOptions;
import io.byssus.client.operations.OperationDescription;
import io.byssus.databases.RedisProcess;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.runtime.ServiceLoop;
import io.byssus.testkit.Program;
import io.byssus.testkit.RandomRuns;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import redis.clients.jedis.RedisClient;

/**
 * Plants wrong values in Redis and in the view {@code notes}, and verifies both while rows change.
 */
record PlantedValues(ByssusClient client, EmbeddedMariaDb database, Path folder) {
  private static final String SINK =
      """
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: cache}
      spec:
        from: shop
        tables: [shop.orders]
        redis: {address: "127.0.0.1:%d", key: "'order:' + key.id"}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: page-cache},
        spec: {from: View/notes, redis: {address: "127.0.0.1:%1$d", key: "'page:' + key.id"}}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: found-pages}, spec: {from: View/notes,
        openSearch: {url: "%2$s", user: byssus, passwordFile: search, certificateFile: ca.pem}}}
      ---
      {apiVersion: byssus/v1, kind: Sink, metadata: {name: found}, spec: {from: shop,
        tables: [shop.orders], openSearch: {url: "%2$s", index: "found-{table}", user: byssus,
          passwordFile: search, certificateFile: ca.pem}}}
      """;
  private static final List<String> SINKS = List.of("cache", "page-cache", "found", "found-pages");
  private static final String SCHEDULE =
      "{apiVersion: byssus/v1, kind: Verification, metadata: {name: daily}, spec: {view: notes,"
          + " repair: true}}";

  void assertRepaired() throws Exception {
    database.execute("INSERT INTO shop.orders SELECT seq, 'Zoë' FROM shop.seq_10_to_99");
    var writeFailure = new AtomicReference<Throwable>();
    try (var search = new Elasticsearch(folder.resolve("search"));
        RedisProcess server = RedisProcess.start(Program.REDIS.require(), port -> List.of());
        RedisClient redis = RedisClient.create("127.0.0.1", server.port());
        ServiceLoop writes =
            ServiceLoop.named("writes")
                .interval(Duration.ofMillis(200))
                .onFailure(writeFailure::set)
                .build(
                    () ->
                        database.execute(
                            "UPDATE shop.orders SET note = UUID() WHERE id >= 20 ORDER BY RAND()"
                                + " LIMIT 1"))
                .start()) {
      Files.writeString(folder.resolve("secrets/search"), Elasticsearch.PASSWORD);
      Files.writeString(folder.resolve("secrets/ca.pem"), search.certificate());
      client.definitions().apply(SINK.formatted(server.port(), search.url()));
      for (String sink : SINKS) {
        await(() -> client.definitions().get("Sink", sink).serving().isPresent());
      }
      RandomRuns.of("clean verifications", 1, 200).run(seed -> assertClean());
      inSearch(search, "found", "found-orders");
      inSearch(search, "found-pages", "found-pages");
      redis.hset("page:10", "row", "{}");
      assertFinds("page-cache", true, "1 differed and were repaired");
      assertEquals("{\"label\":\"Zoë\"}", redis.hget("page:10", "row"));
      inRedis(redis);
      inTheView();
      assertNull(writeFailure.get());
      SINKS.forEach(sink -> client.definitions().delete("Sink", sink));
      client.definitions().delete("Verification", "daily");
      await(
          () ->
              client.definitions().list("Sink").size() == 1
                  && client.definitions().list("Verification").isEmpty());
    }
  }

  private void assertClean() {
    List<Long> started = new ArrayList<>(List.of(start("View", "notes", false)));
    SINKS.forEach(sink -> started.add(start("Sink", sink, false)));
    for (long id : started) {
      OperationDescription ended = finish(id);
      assertEquals(0, ended.progress().problems(), ended.result());
      assertTrue(ended.progress().done() > 0, ended.result());
    }
  }

  private void inSearch(Elasticsearch search, String sink, String alias) throws Exception {
    String document = "/" + alias + "/_doc/";
    String source = "/" + alias + "/_source/";
    await(() -> search.call("GET", source + 17, "") != null);
    var right =
        Arrays.asList(
            search.call("GET", source + 16, ""), search.call("GET", source + 17, ""), null);
    search.call("PUT", document + 16, "{}");
    search.call("DELETE", document + 17, "");
    search.call("PUT", document + 777, "{}");

    assertFinds(
        sink,
        true,
        "3 differed and were repaired",
        "different: 16",
        "only in the table: 17",
        "only in the mirror: 777");

    assertEquals(
        right,
        Arrays.asList(
            search.call("GET", source + 16, ""),
            search.call("GET", source + 17, ""),
            search.call("GET", source + 777, "")));
  }

  private void inRedis(RedisClient redis) {
    database.execute("DELETE FROM shop.orders WHERE id = 13");
    await(() -> !redis.hexists("order:13", "row"));
    redis.hset("order:13", "row", "{}");
    redis.hset("order:10", "row", "{}");
    redis.del("order:11");
    database.execute("SET sql_log_bin = 0", "DELETE FROM shop.orders WHERE id = 12");
    assertFinds(
        "cache",
        false,
        "4 differ",
        "different: 10",
        "only in the table: 11",
        "only in the mirror: 12, 13");
    assertEquals("{}", redis.hget("order:13", "row"));
    assertFinds("cache", true, "4 differed and were repaired");
    assertEquals(
        Arrays.asList("{\"id\":10,\"note\":\"Zoë\"}", "{\"id\":11,\"note\":\"Zoë\"}", null, null),
        Stream.of(10, 11, 12, 13).map(id -> redis.hget("order:" + id, "row")).toList());
    database.execute("INSERT INTO shop.orders VALUES (12, 'back')");
    await(() -> redis.hexists("order:12", "row"));
  }

  private void inTheView() throws Exception {
    Key key = Key.of("15");
    Namespace stored =
        client.namespace(
            client
                .definitions()
                .get("View", "notes")
                .serving()
                .orElseThrow()
                .namespaces()
                .get("notes"));
    await(() -> stored.get(key).isPresent());
    StoredRecord right = stored.get(key).orElseThrow();
    stored.put(key, "{}", WriteOptions.defaults().withVersion(right.version() + 1));
    await(() -> stored.get(key).orElseThrow().valueUtf8().equals("{}"));
    client.definitions().apply(SCHEDULE);
    await(() -> stored.get(key).orElseThrow().valueUtf8().equals(right.valueUtf8()));
  }

  private void assertFinds(String sink, boolean repair, String... texts) {
    String result = finish(start("Sink", sink, repair)).result();
    Stream.of(texts).forEach(text -> assertTrue(result.contains(text), result));
  }

  private long start(String kind, String name, boolean repair) {
    return client.operations().start("verify", kind, name, Map.of("repair", "" + repair)).id();
  }

  private OperationDescription finish(long id) {
    OperationDescription ended = client.operations().await(id, progress -> {});
    assertEquals("", ended.error());
    return ended;
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(250))
        .until(condition);
  }
}
