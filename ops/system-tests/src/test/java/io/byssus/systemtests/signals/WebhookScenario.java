package io.byssus.systemtests.signals;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.EmptyWebhookSecretException;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.byssus.client.ByssusClient;
import io.byssus.client.ScanAll;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.expressions.JsonValues;
import io.byssus.systemtests.Retryable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpHeaders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;

/**
 * A notifying and a storing webhook through a rebuild and a rollback. They read the segment {@code
 * shoppers} of {@link ChangedSignalsTest}, which has five members until it is rebuilt.
 */
final class WebhookScenario {
  private static final int MEMBERS = 5;
  private static final int CROWD = 3_000;
  private static final int LEAVERS = 90;
  private static final Duration LASTS = Duration.ofDays(36_500);
  private static final String EVENT = "{\"user\":\"%s\",\"time\":\"%s\",\"id\":%d,\"url\":\"%s\"}";
  private static final String WIDER_SEGMENT =
      """
      apiVersion: byssus/v1
      kind: Segment
      metadata: {name: shoppers}
      spec: {partitions: 4, signal: pages, enter: "event.page in ['/shop', '/crowd']", lasts: 36500d}
      """;
  private static final String SECRET = "whsec_" + Base64.getEncoder().encodeToString(new byte[32]);
  private static final List<String> SINKS = List.of("nudge", "scores");
  private static final String DEFINITIONS =
      """
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: nudge}
      spec:
        from: Segment/shoppers
        webhook: {url: '%1$s/nudge', secretFile: hook, concurrency: %2$d, body: {at: row.since}}
      ---
      apiVersion: byssus/v1
      kind: Sink
      metadata: {name: scores}
      spec:
        from: Segment/shoppers
        webhook: {url: '%1$s/scores', secretFile: hook, store: true, concurrency: %2$d}
      """;

  private final ByssusClient client;
  private final List<Request> notifications = new CopyOnWriteArrayList<>();
  private final List<Request> calls = new CopyOnWriteArrayList<>();
  private final AtomicBoolean rejects = new AtomicBoolean();

  /** While this is set, the first attempt of each request gets status 400. */
  private final AtomicBoolean hasOutage = new AtomicBoolean();

  private final Set<String> refused = ConcurrentHashMap.newKeySet();

  private record Request(String id, boolean signed, Map<String, Object> payload) {
    String summary() {
      Object user = ((Map<?, ?>) payload.get("key")).values().iterator().next();
      return payload.get("type") + " " + user;
    }
  }

  private WebhookScenario(ByssusClient client) {
    this.client = client;
  }

  static void run(ByssusClient client, Path secrets) throws IOException {
    Files.writeString(Files.createDirectories(secrets).resolve("hook"), SECRET);
    var scenario = new WebhookScenario(client);
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", scenario::receive);
    server.start();
    try {
      scenario.run("http://127.0.0.1:" + server.getAddress().getPort());
    } finally {
      server.stop(0);
    }
  }

  private void run(String url) {
    apply(url, 1);
    await("the first responses", () -> records("scores") == MEMBERS);
    rejects.set(true);
    enter("ada", 1);
    await("the dead letter", () -> client.sink("nudge").deadLetters(9).size() == 1);
    rejects.set(true);
    assertEquals(1, client.sink("nudge").replayDeadLetters());
    await(
        "the second dead letter",
        () -> notifications.size() == 2 && client.sink("nudge").deadLetters(9).size() == 1);

    apply(url, 2);
    assertEquals(MEMBERS + 1, calls.size(), "a rebuild calls only for changed inputs");
    assertEquals("members.shoppers", client.sink("nudge").deadLetters(9).get(0).table());
    enter("bob", 2);
    assertEquals(1, client.sink("nudge").replayDeadLetters(), "a letter outlasts a switch");
    await("the replay", () -> notifications.size() == 4);

    SINKS.forEach(sink -> client.definitions().rollback("Sink", sink));
    client.signals().forget(List.of("ada"));
    await("the exit", () -> notifications.size() == 5 && records("scores") == MEMBERS + 1);

    hasOutage.set(true);
    enter("cy", 3);
    hasOutage.set(false);
    check();

    client.definitions().delete("Sink", "scores");
    rebuildSegment();
    client.definitions().delete("Sink", "nudge");
    await("the removal of ledger and cache", () -> shared().isEmpty());
  }

  /** The new generation has thousands of further members, and timers end others meanwhile. */
  private void rebuildSegment() {
    notifications.clear();
    for (int from = 0; from < CROWD; from += 500) {
      send(
          IntStream.range(from, from + 500)
              .mapToObj(i -> EVENT.formatted("crowd-" + i, Instant.now(), i, "/crowd")));
    }
    Instant firstExit = Instant.now().plusSeconds(4);
    send(
        IntStream.range(0, LEAVERS)
            .mapToObj(
                i ->
                    EVENT.formatted(
                        "leaver-" + i, firstExit.plusSeconds(i).minus(LASTS), i, "/shop")));

    client.definitions().apply(WIDER_SEGMENT);
    Awaitility.await("the switch of the segment")
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(50))
        .until(() -> isSwitched("Segment", "shoppers"));
    // The segment's own name may still resolve to the old generation.
    int number = client.definitions().get("Segment", "shoppers").serving().orElseThrow().number();
    String members = "_members-shoppers-" + number;
    assertEquals(CROWD, records(members, "crowd-"));

    await("the switch of the sink", () -> isSwitched("Sink", "nudge"));
    // An entry that only the new generation has is silent until the handover.
    await("the handover", this::isHandedOver);
    send(Stream.of(EVENT.formatted("new", Instant.now(), 0, "/crowd")));
    await("the first entry after it", () -> received("new").contains("row.created new"));
    long ended = Math.min(LEAVERS, Duration.between(firstExit, Instant.now()).toSeconds());
    await("the exits", () -> LongStream.range(0, ended).allMatch(i -> hasLeft("leaver-" + i)));
    List<String> all = notifications.stream().map(Request::summary).toList();
    System.out.printf(
        "Webhook, across a rebuild that adds %d members while %d leave: %d exits%n",
        CROWD, ended, all.stream().filter(summary -> summary.startsWith("row.deleted")).count());
    assertEquals(0, all.stream().filter(summary -> summary.contains("crowd-")).count());
  }

  /** On a slow machine, a membership can end before it is written, so that nothing is sent. */
  private boolean hasLeft(String user) {
    List<String> changes = received(user);
    return changes.isEmpty()
        || changes.equals(List.of("row.created " + user, "row.deleted " + user));
  }

  /** The changes of a user that were received, without repetitions of an id. */
  private List<String> received(String user) {
    Map<String, String> byId = new LinkedHashMap<>();
    notifications.forEach(request -> byId.put(request.id(), request.summary()));
    return byId.values().stream().filter(summary -> summary.endsWith(" " + user)).toList();
  }

  private void send(Stream<String> events) {
    client.signals().send("requests", events.toList());
  }

  private boolean isSwitched(String kind, String name) {
    DefinitionDescription definition = client.definitions().get(kind, name);
    return definition.serving().equals(definition.current());
  }

  private boolean isHandedOver() {
    return client.definitions().get("Sink", "nudge").serving().orElseThrow().parts().stream()
        .noneMatch(part -> part.reason().equals("AWAITING_HANDOVER"));
  }

  private void check() {
    System.out.printf(
        "Webhooks, for %d members, 3 entries, 1 exit and 2 replays across a rebuild and a rollback:"
            + " %d notifications, %d calls%n",
        MEMBERS, notifications.size(), calls.size());
    assertTrue(notifications.stream().allMatch(Request::signed));
    assertTrue(calls.stream().allMatch(Request::signed));
    assertEquals(
        List.of(
            "row.created ada",
            "row.created ada",
            "row.created bob",
            "row.created ada",
            "row.deleted ada",
            "row.created cy"),
        notifications.stream().map(Request::summary).toList());
    assertTrue(sequence(0) < sequence(3) && sequence(3) < sequence(4));
    assertEquals(notifications.get(0).id(), notifications.get(1).id());

    // Both generations run, so a new input may reach the receiver twice, with one id.
    List<String> ids = calls.stream().map(Request::id).toList();
    assertEquals(MEMBERS + 3, ids.stream().distinct().count());
    ids.subList(0, MEMBERS + 1).forEach(id -> assertEquals(ids.indexOf(id), ids.lastIndexOf(id)));
    // The ledger has two digests and the mark of a deletion. The cache has no entry for ada.
    await(
        "the ledger and the cache",
        () ->
            shared().stream()
                .map(this::records)
                .sorted()
                .toList()
                .equals(List.of(3L, MEMBERS + 2L)));
  }

  private long sequence(int index) {
    return (Long) notifications.get(index).payload().get("sequence");
  }

  private void apply(String url, int version) {
    client.definitions().apply(DEFINITIONS.formatted(url, version));
    for (String sink : SINKS) {
      await("the switch of " + sink, () -> isSwitched("Sink", sink));
    }
  }

  private void enter(String user, int id) {
    int before = notifications.size();
    long rows = records("scores");
    send(Stream.of(EVENT.formatted(user, Instant.now(), 1_000 + id, "/shop")));
    await("the entry of " + user, () -> notifications.size() > before && records("scores") > rows);
  }

  private List<String> shared() {
    return client.admin().listNamespaces().stream()
        .map(namespace -> namespace.settings().name())
        .filter(name -> name.startsWith("_webhook-"))
        .toList();
  }

  private long records(String namespace) {
    return records(namespace, "");
  }

  private long records(String namespace, String keyPrefix) {
    try (var all = client.namespace(namespace).scanAll(ScanAll.defaults())) {
      return StreamSupport.stream(all.spliterator(), false)
          .filter(record -> record.key().partitionKeyUtf8().startsWith(keyPrefix))
          .count();
    }
  }

  private void await(String what, Callable<Boolean> condition) {
    try {
      Awaitility.await(what)
          .atMost(Duration.ofMinutes(3))
          .pollInterval(Duration.ofMillis(300))
          .ignoreExceptionsMatching(Retryable::isTransientOrAbsent)
          .until(condition);
    } catch (RuntimeException e) {
      List<?> sinks = client.definitions().list();
      throw new AssertionError(what + ": " + notifications + calls + sinks, e);
    }
  }

  private void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] body = exchange.getRequestBody().readAllBytes();
      var headers = HttpHeaders.of(exchange.getRequestHeaders(), (name, value) -> true);
      String id = headers.firstValue("webhook-id").orElseThrow();
      if (hasOutage.get() && refused.add(id)) {
        exchange.sendResponseHeaders(400, -1);
        return;
      }
      boolean notifies = exchange.getRequestURI().getPath().equals("/nudge");
      int status = notifies && rejects.getAndSet(false) ? 422 : 200;
      if (status == 422) {
        exchange.getResponseHeaders().add("Byssus-Dead-Letter", "true");
      }
      (notifies ? notifications : calls)
          .add(new Request(id, isSigned(body, headers), JsonValues.readObject(body)));
      byte[] response = "{\"score\":1}".getBytes(UTF_8);
      exchange.sendResponseHeaders(status, response.length);
      exchange.getResponseBody().write(response);
    }
  }

  private static boolean isSigned(byte[] body, HttpHeaders headers) {
    try {
      new Webhook(SECRET).verify(new String(body, UTF_8), headers);
      return true;
    } catch (EmptyWebhookSecretException e) {
      throw new AssertionError(e);
    } catch (WebhookVerificationException e) {
      return false;
    }
  }
}
