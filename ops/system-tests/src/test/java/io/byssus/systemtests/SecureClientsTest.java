package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientBuilder;
import io.byssus.client.ByssusClientException;
import io.byssus.client.ChangeSubscription;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NotWrittenException;
import io.byssus.client.ReadOptions;
import io.byssus.client.RefusedException;
import io.byssus.client.Scan;
import io.byssus.client.ScanAll;
import io.byssus.client.StoredRecord;
import io.byssus.client.StreamedWriter;
import io.byssus.client.WriteBatch;
import io.byssus.client.WriteResult;
import io.byssus.client.access.AccessLevel;
import io.byssus.client.changes.ChangeBatch;
import io.byssus.client.changes.ChangeOptions;
import io.byssus.clustermap.Threads;
import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.mariadb.EmbeddedMariaDb;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.certs.Authority;
import io.byssus.systemtests.views.Orders;
import io.byssus.testkit.Background;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The SDK and the command line against a cluster that enforces security. */
@Tag("slow")
@Timeout(600)
@ResourceLock("change source local.shop")
final class SecureClientsTest {
  private static final Key KEY = Key.of("a", "b");
  private static final ReadOptions LATEST =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  @TempDir static Path directory;
  @AutoClose private static SecureLocalCluster secure;

  @BeforeAll
  static void start() throws Exception {
    secure = SecureLocalCluster.start(directory);
  }

  private static ByssusClient client(String name, AccessLevel level, String... resources)
      throws IOException {
    return secure
        .client()
        .tokenFile(secure.token(name, level, resources))
        .directReads(true)
        .build();
  }

  private static ByssusClientException fails(ErrorCode code, Executable call) {
    ByssusClientException failure = assertThrows(ByssusClientException.class, call);
    assertEquals(code, failure.code(), failure::getMessage);
    return failure;
  }

  @Test
  void oneGrantOnOneNamespaceIsEnoughForEveryCall() throws IOException {
    secure.admin().admin().createNamespace("least");
    try (ByssusClient writer = client("writer", AccessLevel.WRITE, "namespace/least");
        ByssusClient reader = client("reader", AccessLevel.READ, "namespace/least")) {
      Namespace written = writer.namespace("least");
      written.increment(Key.of("count"), 1);
      written.delete(Key.of("count"));
      written.write(WriteBatch.of("a").put("c", "2").build());
      try (StreamedWriter stream = written.writer()) {
        assertTrue(stream.put(KEY, new byte[] {'1'}).join().tookEffect());
      }

      Namespace read = reader.namespace("least");
      assertEquals("1", read.get(KEY, LATEST).orElseThrow().valueUtf8());
      assertEquals(1, read.multiGet(List.of(KEY), LATEST).records().size());
      assertEquals(2, read.scanPage(Scan.of("a"), LATEST).records().size());
      assertEquals(2, read.scan(Scan.of("a"), LATEST).stream().count());
      List<StoredRecord> all = new ArrayList<>();
      read.scanAll(ScanAll.defaults(), LATEST).forEachRemaining(all::add);
      assertEquals(2, all.size());
      assertEquals(2, read.shardCount());
      assertInstanceOf(
          NotWrittenException.class, fails(ErrorCode.PERMISSION_DENIED, () -> read.put(KEY, "x")));
      fails(ErrorCode.PERMISSION_DENIED, () -> reader.namespace("other").get(KEY));
    }
  }

  @Test
  void replacedTokensLoseAndRepeatNoWrite() throws Exception {
    secure.admin().admin().createNamespace("counted");
    try (ByssusClient client = client("counter", AccessLevel.WRITE, "namespace/counted")) {
      Namespace counted = client.namespace("counted");
      AtomicLong acknowledged = new AtomicLong();
      AtomicBoolean done = new AtomicBoolean();
      CompletableFuture<Void> load =
          Background.run(
              () -> {
                while (!done.get()) {
                  counted.increment(KEY, 1);
                  acknowledged.incrementAndGet();
                }
              });
      try {
        for (int i = 0; i < 3; i++) {
          secure.rotate("counter");
          long before = acknowledged.get();
          await(() -> acknowledged.get() > before + 100 || load.isDone());
        }
      } finally {
        done.set(true);
      }
      load.join();
      assertEquals(acknowledged.get() + 1, counted.increment(KEY, 1).sum().orElseThrow());

      secure.admin().access().revokeToken("counter");
      secure.awaitEnforced();
      fails(ErrorCode.UNAUTHENTICATED, () -> counted.get(KEY));
    }
  }

  @Test
  void losingOneNamespaceDoesNotDisturbAnotherOnTheSharedStream() throws IOException {
    List.of("kept", "lost").forEach(secure.admin().admin()::createNamespace);
    try (ByssusClient client =
        client("shared", AccessLevel.WRITE, "namespace/kept", "namespace/lost")) {
      Namespace kept = client.namespace("kept");
      Namespace lost = client.namespace("lost");
      kept.put(KEY, "1");
      lost.put(KEY, "1");

      secure.grant("shared", AccessLevel.WRITE, "namespace/kept");

      for (int i = 0; i < 20; i++) {
        CompletableFuture<WriteResult> other = kept.putAsync(KEY, "2");
        assertThrows(ByssusClientException.class, () -> lost.put(KEY, "2"));
        assertTrue(other.join().tookEffect());
      }
      assertInstanceOf(
          NotWrittenException.class, fails(ErrorCode.PERMISSION_DENIED, () -> lost.put(KEY, "2")));
      assertEquals(
          "1", secure.admin().namespace("lost").get(KEY, LATEST).orElseThrow().valueUtf8());
    }
  }

  @Test
  void aSubscriptionOutlivesItsTokensWithoutLosingAChangeAndEndsWithTheLast() throws Exception {
    Files.writeString(directory.resolve("data/secrets/shop"), EmbeddedMariaDb.CAPTURE_PASSWORD);
    try (Orders database = Orders.start(directory.resolve("mariadb"), 10);
        ByssusClient client = client("subscriber", AccessLevel.READ, "ChangeSource/shop")) {
      secure.admin().definitions().apply(database.sourceAndOrdersView(1).split("---", -1)[0]);
      await(() -> secure.admin().definitions().get("ChangeSource", "shop").serving().isPresent());
      List<String> received = new CopyOnWriteArrayList<>();
      ChangeSubscription changes =
          client.changes("shop").subscribe(ChangeOptions.fromBeginning().tables("shop.orders"));
      CompletableFuture<Void> reader = new CompletableFuture<>();
      Threads.start(
          "subscriber",
          () -> {
            try {
              for (ChangeBatch batch : changes) {
                // Changes of the whole table have no key.
                batch.changes().stream()
                    .map(change -> change.key())
                    .filter(key -> !key.isEmpty())
                    .forEach(received::add);
              }
            } catch (ByssusClientException e) {
              reader.completeExceptionally(e);
            }
          });

      for (int order = 11; order <= 16; order++) {
        database.execute("INSERT INTO shop.orders VALUES (" + order + ", 1, 0, 1)");
        if (order % 2 == 0) {
          int count = order;
          await(() -> received.size() >= count || reader.isDone());
          secure.rotate("subscriber");
        }
      }
      database.execute("INSERT INTO shop.orders VALUES (17, 1, 0, 1)");
      await(() -> received.size() >= 17 || reader.isDone());
      assertFalse(reader.isDone(), reader::toString);
      assertEquals(17, Set.copyOf(received).size(), received::toString);
      assertEquals(17, received.size(), received::toString);

      secure.admin().access().revokeToken("subscriber");
      Throwable end = assertThrows(CompletionException.class, reader::join).getCause();
      assertEquals(ErrorCode.UNAUTHENTICATED, assertInstanceOf(RefusedException.class, end).code());
      secure.admin().definitions().delete("ChangeSource", "shop");
    }
  }

  @Test
  void wrongTlsSettingsAreExplained() throws IOException {
    Path foreign = directory.resolve("foreign");
    Authority.create("local")
        .issue(foreign, CertificateRole.USER, "ann", List.of(), Duration.ofDays(1));
    Duration never = Duration.ofHours(1);
    assertExplained(
        "authority that this client does not trust",
        secure.client().tls(foreign).readDeadline(never));
    assertExplained(
        "authority that this client does not trust", secure.client().tls().readDeadline(never));
    assertExplained("neither a token nor a client certificate", secure.client());
    assertExplained("the supplier threw", secure.client().token(() -> List.<String>of().get(0)));
    assertExplained(
        "if the cluster requires TLS",
        ByssusClient.builder().endpoints(secure.cluster().endpoint()));

    Files.write(foreign.resolve("ca.crt"), Files.readAllBytes(secure.trust().resolve("ca.crt")));
    assertExplained(
        "client's certificate", secure.client().tls(foreign).readDeadline(Duration.ofSeconds(10)));
  }

  @Test
  void theHttpPortAsAnEndpointIsExplained() {
    String http = URI.create(secure.cluster().httpUrl()).getAuthority();
    assertExplained(
        "is not a gRPC port",
        ByssusClient.builder().endpoints(http).readDeadline(Duration.ofSeconds(10)));
  }

  @Test
  void aCertificateForAnotherHostIsExplained() throws Exception {
    Path other = directory.resolve("other-host");
    secure
        .cluster()
        .security()
        .certificates()
        .authority()
        .issue(
            other, CertificateRole.DISPATCHER, "d", List.of("db.example.org"), Duration.ofDays(1));
    ServerCredentials tls =
        TlsServerCredentials.create(
            other.resolve("tls.crt").toFile(), other.resolve("tls.key").toFile());
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0), tls).build().start();
    try {
      assertExplained(
          "not valid for this host name",
          secure
              .client()
              .endpoints("127.0.0.1:" + server.getPort())
              .readDeadline(Duration.ofHours(1)));
    } finally {
      server.shutdownNow();
    }
  }

  private static void assertExplained(String hint, ByssusClientBuilder builder) {
    try (ByssusClient client = builder.build()) {
      ByssusClientException failure =
          assertThrows(ByssusClientException.class, () -> client.namespace("any").get(KEY));
      assertTrue(failure.getMessage().contains(hint), failure::getMessage);
    }
  }

  @Test
  void ordinaryCommandsNeedOnlyTheirNamespace() throws IOException {
    secure.admin().admin().createNamespace("cli");
    Path writer = secure.token("cli-writer", AccessLevel.WRITE, "namespace/cli");
    Path reader = secure.token("cli-reader", AccessLevel.READ, "namespace/cli");
    Path exported = directory.resolve("cli.jsonl");

    command(0, writer, "kv", "put", "cli", "hello", "world");
    assertTrue(
        command(0, reader, "kv", "get", "cli", "hello", "--consistency", "linearizable")
            .contains("world"));
    assertTrue(command(0, reader, "kv", "scan", "cli", "hello").contains("world"));
    command(0, reader, "export", "--namespace", "cli", "--out", exported.toString());
    assertTrue(Files.readString(exported).contains("world"));
    command(0, writer, "import", "--namespace", "cli", exported.toString());

    assertTrue(command(9, reader, "kv", "put", "cli", "a", "b").contains("write namespace/cli"));
    command(9, reader, "import", "--namespace", "cli", exported.toString());
    secure.admin().access().revokeToken("cli-reader");
    secure.awaitEnforced();
    assertFalse(
        command(9, reader, "kv", "get", "cli", "hello").contains(Files.readString(reader).strip()));
  }

  /** Returns the command's output, followed by its errors. */
  private static String command(int exit, Path token, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(
        List.of(
            "--endpoint",
            secure.cluster().endpoint(),
            "--timeout",
            "1m",
            "--tls",
            secure.trust().toString(),
            "--token-file",
            token.toString()));
    return CommandResult.run(all, "").expect(exit).output();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(3)).until(condition);
  }
}
