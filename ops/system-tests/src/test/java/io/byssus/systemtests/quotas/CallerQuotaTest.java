package io.byssus.systemtests.quotas;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.Scan;
import io.byssus.client.admin.Quota;
import io.byssus.client.status.CallerRates;
import io.byssus.cluster.JvmShape;
import io.byssus.cluster.NodeRole;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.WriteStreamRequest;
import io.byssus.proto.kv.v1.WriteStreamResponse;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.console.Browser;
import io.byssus.testkit.TestJvm;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;

/** Callers of one namespace, with two dispatchers and a server in processes of their own. */
@Tag("slow")
@Isolated
@Execution(ExecutionMode.SAME_THREAD)
final class CallerQuotaTest {
  private static final int LIMIT = 100;

  /** Fewer than the requests that two seconds of the quota admit. */
  private static final int MAX_CALLS = 170;

  @RegisterExtension static final Browser BROWSER = new Browser();

  private static TestCluster cluster;
  private static ByssusClient admin;
  private static String first;
  private static String second;
  private static String server;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        TestCluster.start(
            "caller-quota",
            1,
            config ->
                config
                    .withNodes(1, 1, 2)
                    .withHttp()
                    .withEmbedded(NodeRole.KAFKA, NodeRole.CONTROL_PLANE)
                    .withJvm(NodeRole.DISPATCHER, new JvmShape(128, TestJvm.flags()))
                    .withSetting(NodeRole.DISPATCHER, "most-calls", MAX_CALLS));
    admin = cluster.client().build();
    first = cluster.processes().address("dispatcher-1");
    second = cluster.processes().address("dispatcher-2");
    server = cluster.processes().address("server-1");
  }

  @AfterAll
  static void stop() {
    admin.close();
    cluster.close();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(2)).until(condition);
  }

  private static int create(String namespace) {
    int id = admin.admin().createNamespace(namespace).id();
    try (var warmUp = new RawCaller("warm-up", namespace, id)) {
      List<Runnable> calls =
          List.of(
              warmUp.put(first, 1),
              warmUp.put(second, 1),
              warmUp.get(first),
              warmUp.get(second),
              warmUp.getDirectly(server));
      for (int round = 0; round < 5; round++) {
        IntStream.range(0, 50).forEach(i -> calls.get(i % calls.size()).run());
        await(warmUp::isIdle);
      }
    }
    admin.admin().setQuota(namespace, new Quota(LIMIT, false, 0));
    return id;
  }

  /** Sends a tenth of the quota for 15 seconds. */
  private static void assertNeverRefused(RawCaller modest, int perSecond, List<Runnable> calls) {
    long until = modest.sent.get() + 15L * perSecond;
    Future<?> sending = modest.send(perSecond, calls);
    await(() -> modest.sent.get() >= until);
    sending.cancel(false);
    await(modest::isIdle);
    assertEquals(List.of(), List.copyOf(modest.failures));
  }

  @Test
  void aModestCallerIsNeverRefusedBesideAGreedyOne() {
    int id = create("shared");
    try (var greedy = new RawCaller("greedy", "shared", id);
        var modest = new RawCaller("modest", "shared", id)) {
      Future<?> flood =
          greedy.send(
              10 * LIMIT,
              List.of(greedy.get(first), greedy.put(second, 1), greedy.getDirectly(server)));
      await(() -> greedy.failures.size() > 3 * LIMIT);
      assertNeverRefused(
          modest,
          LIMIT / 10,
          List.of(modest.put(first, 1), modest.get(second), modest.getDirectly(server)));
      flood.cancel(false);
      assertTheCallersAreShown();

      // In one dispatcher, the greedy caller's queue alone would exceed the limit on calls.
      var unused = greedy.send(10 * LIMIT, List.of(greedy.get(first)));
      assertNeverRefused(modest, LIMIT / 10, List.of(modest.get(first), modest.put(first, 1)));
      long before = greedy.admitted.get() + modest.admitted.get();
      long start = System.nanoTime();
      assertNeverRefused(modest, LIMIT / 10, List.of(modest.get(second)));
      double rate =
          (greedy.admitted.get() + modest.admitted.get() - before)
              * 1e9
              / (System.nanoTime() - start);

      System.out.printf(
          "callers: limit=%d admitted=%.0f greedy-refused=%d modest-admitted=%d%n",
          LIMIT, rate, greedy.failures.size(), modest.admitted.get());
      assertEquals(LIMIT, rate, LIMIT * 0.2);
      assertTrue(
          greedy.failures.stream().anyMatch(each -> each.toString().contains("caller 'greedy'")));
    }
  }

  private static void assertTheCallersAreShown() {
    await(() -> callersOf("shared").stream().anyMatch(each -> each.caller().equals("modest")));
    List<CallerRates> callers = callersOf("shared");
    assertEquals("greedy", callers.get(0).caller());
    assertTrue(callers.get(0).throttledPerSecond() > 0, callers::toString);

    admin.admin().setCallerLimit("shared", "oidc:<b>greedy</b>", 20);
    String console = cluster.processes().httpUrl("dispatcher-1") + "/#";
    BROWSER.open(console + "/data/shared?tab=traffic");
    BROWSER.awaitText("[aria-label='Busiest callers'] tr", "modest", "shared");
    BROWSER.screenshot("namespace-callers");
    BROWSER.click("Settings and quota");
    BROWSER.awaitText("dl", "Limit of oidc:<b>greedy</b>", "of 20 units/s");
    BROWSER.screenshot("namespace-caller-limits");
  }

  private static List<CallerRates> callersOf(String namespace) {
    return admin.status().busiestCallers().stream()
        .filter(each -> each.namespace().equals(namespace))
        .toList();
  }

  @Test
  void aCallersWaitingStreamsLeaveMemoryForOtherCallers() throws Exception {
    int id = create("streamed");
    try (var greedy = new RawCaller("greedy", "streamed", id);
        var modest = new RawCaller("modest", "streamed", id)) {
      // A write that the dispatcher's memory refuses shows that the streams hold all that they can.
      var refused = new CompletableFuture<String>();
      // 48 MiB, of which the dispatcher can hold 32.
      IntStream.range(0, 6).forEach(i -> stream(greedy, refused));
      String reason = refused.get(2, TimeUnit.MINUTES);

      assertNeverRefused(modest, 1, List.of(modest.put(first, 9_000)));
      assertTrue(reason.contains("caller 'greedy' already has"), reason);
    }
  }

  private static void stream(RawCaller caller, CompletableFuture<String> refused) {
    StreamObserver<WriteStreamRequest> stream =
        KvServiceGrpc.newStub(caller.channel(first))
            .writeStream(
                new StreamObserver<>() {
                  @Override
                  public void onNext(WriteStreamResponse response) {
                    String text = response.toString();
                    if (text.contains(" bytes")) {
                      refused.complete(text.replace("\\'", "'"));
                    }
                  }

                  @Override
                  public void onError(Throwable failure) {
                    refused.completeExceptionally(failure);
                  }

                  @Override
                  public void onCompleted() {}
                });
    var open = WriteStreamRequest.newBuilder();
    open.getOpenBuilder().setNamespace("streamed");
    stream.onNext(open.build());
    ByteString value = ByteString.copyFrom(new byte[8_000]);
    for (int number = 1; number <= 1_000; number++) {
      var message = WriteStreamRequest.newBuilder();
      message
          .addWritesBuilder()
          .setNumber(number)
          .setPartitionKey(ByteString.copyFromUtf8("k" + number))
          .addOperationsBuilder()
          .setPut(value);
      stream.onNext(message.build());
    }
  }

  @Test
  void aCallersOwnLimitHoldsForEveryKindOfRequestWithoutAQuota() {
    admin.admin().createNamespace("own");
    Namespace unlimited = admin.namespace("own");
    // Each record costs 16 units to read.
    IntStream.range(0, 32).forEach(i -> unlimited.put(Key.of("p", "s" + i), new byte[63 * 1024]));
    for (String caller : List.of("scans", "direct-scans", "direct-gets", "writes")) {
      admin.admin().setCallerLimit("own", caller, 50);
    }
    List<CompletableFuture<Void>> callers = new ArrayList<>();
    for (boolean direct : List.of(false, true)) {
      callers.add(
          assertLimited(
              direct ? "direct-scans" : "scans",
              direct,
              own -> {
                try (var records = own.scan(Scan.of("p"))) {
                  assertEquals(32, records.stream().count());
                }
              }));
    }
    callers.add(
        assertLimited(
            "direct-gets",
            true,
            own -> IntStream.range(0, 32).forEach(i -> own.get(Key.of("p", "s" + i)))));
    callers.add(
        assertLimited(
            "writes",
            false,
            own -> IntStream.range(0, 32).forEach(i -> own.put(Key.of("w"), new byte[16_000]))));
    callers.forEach(CompletableFuture::join);

    // A namespace's first requests may precede the first interval in which it is tracked.
    unlimited.put(Key.of("later"), new byte[1]);
    Awaitility.await()
        .atMost(Duration.ofSeconds(45))
        .untilAsserted(
            () ->
                assertEquals(
                    List.of("anonymous", "direct-gets", "direct-scans", "scans", "writes"),
                    callersOf("own").stream().map(CallerRates::caller).sorted().toList()));
    for (CallerRates each : callersOf("own")) {
      assertEquals(
          !each.caller().equals("anonymous"), each.throttledPerSecond() > 0, each::toString);
    }
  }

  /** The requests cost 500 units. Savings and the last two chunks cover at most half of them. */
  private static CompletableFuture<Void> assertLimited(
      String caller, boolean direct, Consumer<Namespace> requests) {
    return CompletableFuture.runAsync(
        () -> {
          try (ByssusClient client =
              cluster
                  .client()
                  .callerName(caller)
                  .directReads(direct)
                  .readDeadline(Duration.ofSeconds(30))
                  .writeDeadline(Duration.ofSeconds(30))
                  .build()) {
            long start = System.nanoTime();
            requests.accept(client.namespace("own"));
            double seconds = (System.nanoTime() - start) / 1e9;
            System.out.printf("callers: %s took %.1f s%n", caller, seconds);
            assertTrue(seconds > 3, caller + " took only " + seconds + " s");
          }
        },
        task -> new Thread(task, caller).start());
  }

  @Test
  void anHttpClientSetsItsNameInAHeaderAndCannotTakeAPrincipals() throws Exception {
    admin.admin().createNamespace("web");

    assertEquals(200, httpGet("page").statusCode());
    HttpResponse<String> refused = httpGet("token:shop");

    assertEquals(400, refused.statusCode());
    assertTrue(refused.body().contains("x-byssus-caller-name must be 1 to 64"), refused::body);
    await(
        () -> callersOf("web").stream().map(CallerRates::caller).toList().equals(List.of("page")));
  }

  private static HttpResponse<String> httpGet(String name) throws Exception {
    String url = cluster.processes().httpUrl("dispatcher-1") + "/byssus.kv.v1.KvService/Get";
    String body = "{\"namespace\": \"web\", \"key\": {\"partitionKey\": \"YQ==\"}}";
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create(url))
                .header("Content-Type", "application/json")
                .header("X-Byssus-Caller-Name", name)
                .header("Connect-Timeout-Ms", "30000")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString());
  }
}
