package io.byssus.systemtests.signals;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.byssus.client.ByssusClient;
import io.byssus.client.ScanAll;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.expressions.JsonValues;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpHeaders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;

/**
 * A notifying and a storing webhook through a rebuild and a rollback. They read the segment {@code
 * shoppers} of {@link ChangedSignalsTest}, which has five members.
 */
final class WebhookScenario {
  private static final int MEMBERS = 5;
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

    enter("cy", 3);
    check();

    SINKS.forEach(sink -> client.definitions().delete("Sink", sink));
    await("the removal of ledger and cache", () -> shared().isEmpty());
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
      await(
          "the switch of " + sink,
          () -> {
            DefinitionDescription definition = client.definitions().get("Sink", sink);
            return definition.serving().equals(definition.current());
          });
    }
  }

  private void enter(String user, int id) {
    int before = notifications.size();
    long rows = records("scores");
    String event = "{\"user\":\"%s\",\"time\":\"%s\",\"id\":%d,\"url\":\"/shop\"}";
    client.signals().send("requests", List.of(event.formatted(user, Instant.now(), 1_000 + id)));
    await("the entry of " + user, () -> notifications.size() > before && records("scores") > rows);
  }

  private List<String> shared() {
    return client.admin().listNamespaces().stream()
        .map(namespace -> namespace.settings().name())
        .filter(name -> name.startsWith("_webhook-"))
        .toList();
  }

  private long records(String namespace) {
    try (var all = client.namespace(namespace).scanAll(ScanAll.defaults())) {
      return StreamSupport.stream(all.spliterator(), false).count();
    }
  }

  private void await(String what, Callable<Boolean> condition) {
    try {
      Awaitility.await(what)
          .atMost(Duration.ofMinutes(1))
          .pollInterval(Duration.ofMillis(300))
          .ignoreExceptions()
          .until(condition);
    } catch (RuntimeException e) {
      List<?> sinks = SINKS.stream().map(sink -> client.definitions().get("Sink", sink)).toList();
      throw new AssertionError(what + ": " + notifications + calls + sinks, e);
    }
  }

  private void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] body = exchange.getRequestBody().readAllBytes();
      var headers = HttpHeaders.of(exchange.getRequestHeaders(), (name, value) -> true);
      boolean notifies = exchange.getRequestURI().getPath().equals("/nudge");
      int status = notifies && rejects.getAndSet(false) ? 422 : 200;
      String id = headers.firstValue("webhook-id").orElseThrow();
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
    } catch (WebhookVerificationException e) {
      return false;
    }
  }
}
