package io.byssus.changes.postgres;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.clustermap.Threads;
import io.byssus.databases.PostgresProcess;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.Ownership;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.ports.FreePorts;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.runtime.config.HostPort;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.origin.Tls;
import io.byssus.tables.postgres.PostgresOrigin;
import io.byssus.testkit.Program;
import io.byssus.testkit.TestCertificate;
import io.byssus.testkit.proxy.FaultProxy;
import io.byssus.testkit.proxy.Passage;
import io.byssus.testkit.proxy.ProxyLoop;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The slot, and what can happen to a server. */
@Tag("slow")
class PostgresServerTest {
  private static final String TABLE = "public.orders";
  private static final String NOISE =
      "INSERT INTO other SELECT noise(i, 300) FROM generate_series(1, 200) i";

  @TempDir private Path folder;
  private PostgresProcess server;
  private Mirrors mirrors;

  @BeforeEach
  void startCapture() throws Exception {
    server =
        PostgresProcess.start(
            Program.POSTGRESQL.require(), folder.resolve("data"), FreePorts.nextUntilExit());
    server.execute(
        PostgresDifferentialTest.SETUP,
        "CREATE TABLE other (large text)",
        "CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1), (2)");
    mirrors = new Mirrors(server, TABLE).awaitReady();
  }

  @AfterEach
  void stop() {
    if (server != null) {
      try (PostgresProcess last = server) {
        mirrors.close();
      }
    }
  }

  @Test
  void theSlotAdvancesWhileTablesAreIdleIsMeasuredWhileCaptureIsStoppedAndIsRemoved()
      throws Exception {
    server.execute(NOISE);
    String end = Mirrors.value(server, "SELECT pg_current_wal_lsn()");
    mirrors.untilEquals("t", () -> slot("confirmed_flush_lsn >= '" + end + "'"));

    mirrors.capture.stopTask();
    server.execute(NOISE);
    var registry = new SimpleMeterRegistry();
    var topics = new ChangeTopics(mirrors.capture.config().get("topic.prefix") + ".");
    try (var running = monitor(topics, false, registry);
        var frozen = monitor(topics, true, new SimpleMeterRegistry())) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> registry.get("byssus.source.slot.lag.bytes").gauge().value() > 1_000_000);
      assertTrue(registry.get("byssus.source.slot.retained.bytes").gauge().value() > 1_000_000);
      await().atMost(Duration.ofMinutes(1)).until(() -> frozen.report().getPartsCount() == 1);
      assertTrue(frozen.report().getParts(0).getError().contains(slot("slot_name")));
      assertEquals(0, running.report().getPartsCount());
    }

    mirrors.poll();
    new PostgresDatabase(mirrors.capture.config()).remove();
    assertEquals(null, slot("1"));
    assertEquals("0", Mirrors.value(server, "SELECT count(*) FROM pg_publication"));
  }

  private SlotMonitor monitor(ChangeTopics topics, boolean frozen, SimpleMeterRegistry registry) {
    var name = new DefinitionName(ChangeTopics.SOURCE_KIND, topics.source());
    return new SlotMonitor(
        Mirrors.origin(server.port()),
        new RunnableGeneration(
            topics.generation(), name, "", Map.of(), GenerationState.SERVING, frozen, 0),
        new ReplayerContext(
            topics.cluster(),
            () -> Ownership.of("id", topics.cluster()),
            null,
            null,
            null,
            file -> PostgresProcess.CAPTURE_PASSWORD,
            registry,
            folder,
            Optional.empty(),
            Optional.empty(),
            () -> {}));
  }

  @Test
  void theSlotDoesNotPassWhatKafkaHasNotCommitted() throws Exception {
    mirrors.capture.stopTask();
    server.execute("INSERT INTO orders VALUES (3)");
    var database = new PostgresDatabase(mirrors.capture.config());
    database.check();
    var stream = database.stream();
    stream.initialize(mirrors.capture.context());
    stream.start(mirrors.capture.config());
    try {
      String end = Mirrors.value(server, "SELECT pg_current_wal_lsn()");
      String reported = "SELECT count(*) FROM pg_stat_replication WHERE write_lsn >= '" + end + "'";
      server.administer("GRANT pg_read_all_stats TO " + PostgresProcess.OWNER);
      await()
          .atMost(Duration.ofMinutes(1))
          .pollInSameThread()
          .until(() -> stream.poll() != null && Mirrors.value(server, reported).equals("1"));
    } finally {
      stream.stop();
    }
    mirrors.awaitEqual(server, TABLE);
    assertEquals(List.of("c{\"id\":3}"), mirrors.changes(TABLE));
  }

  @Test
  void anUnreachableServerIsNamedAndATaskThatStartsMeanwhileWaitsForIt() throws Exception {
    InetAddress host = InetAddress.getLoopbackAddress();
    try (var loop = new ProxyLoop();
        FaultProxy link =
            loop.open(new InetSocketAddress(host, 0), new InetSocketAddress(host, server.port()));
        var remote =
            new Mirrors(
                new ChangeSourceSpec(
                    Mirrors.origin(link.port()), List.of(TABLE), List.of(), List.of(), 2))) {
      remote.awaitReady();
      String name = "the database at 127.0.0.1:" + link.port();
      // The proxy still acknowledges packets. The usual read timeout is 60 seconds.
      link.set(Passage.DROP);
      long start = System.nanoTime();
      remote.untilEquals(
          name + " is not responding; capture resumes when it does", () -> remote.error("capture"));
      assertTrue(System.nanoTime() - start < Duration.ofSeconds(40).toNanos(), "detected late");
      link.cut();
      remote.capture.stopTask();
      remote.poll();
      assertTrue(remote.error("capture").startsWith(name + " cannot be queried"));
      server.execute("INSERT INTO orders VALUES (3)");
      link.heal();
      remote.awaitEqual(server, TABLE);
      assertEquals("", remote.error("capture"));
      assertEquals(List.of(), remote.failures);
    }
  }

  @Test
  @SuppressWarnings("InlineFormatString")
  void aTaskThatDoesNotPollStaysConnectedAndDoesNotBlockAShutdown() throws Exception {
    server.administer("GRANT pg_read_all_stats TO app");
    server.execute("INSERT INTO orders VALUES (3)");
    mirrors.awaitEqual(server, TABLE);
    server.execute("INSERT INTO orders VALUES (4)");
    String replied = "SELECT 1 FROM pg_stat_replication WHERE reply_time > '%s'";
    String later = replied.formatted(Mirrors.value(server, "SELECT now() + '2 s'"));
    await().atMost(Duration.ofMinutes(1)).until(() -> Mirrors.value(server, later) != null);

    Path lock = folder.resolve("data/postmaster.pid");
    // SIGINT requests a fast shutdown, which waits for replication connections.
    String process = Files.readAllLines(lock).get(0);
    assertEquals(0, new ProcessBuilder("sh", "-c", "kill -INT " + process).start().waitFor());
    await().atMost(Duration.ofMinutes(2)).until(() -> Files.notExists(lock));
    restart("data");
    mirrors.awaitEqual(server, TABLE);
    assertEquals(List.of("c{\"id\":3}", "c{\"id\":4}"), mirrors.changes(TABLE));
  }

  @Test
  void aCrashOfTheServerNeedsNoSnapshot() throws Exception {
    server.execute("INSERT INTO orders VALUES (3)");
    mirrors.awaitEqual(server, TABLE);
    server.close();
    mirrors.until(() -> assertFalse(mirrors.capture.parts().get(0).getRunning()));
    restart("data");
    server.execute("INSERT INTO orders VALUES (4)");
    mirrors.awaitEqual(server, TABLE);
    assertEquals(List.of("c{\"id\":3}", "c{\"id\":4}"), mirrors.changes(TABLE));
  }

  @Test
  void aSlotThatWasDroppedAdvancedOrInvalidatedCausesASnapshot() throws Exception {
    String slot = "'" + mirrors.slot() + "'";
    recoversFrom("no longer exists", "SELECT pg_drop_replication_slot(" + slot + ")");
    recoversFrom(
        "was advanced", "SELECT pg_replication_slot_advance(" + slot + ", pg_current_wal_lsn())");
    recoversFrom("publication", "DROP PUBLICATION " + mirrors.slot());
    server.administer("ALTER SYSTEM SET max_slot_wal_keep_size = 0", "SELECT pg_reload_conf()");
    String next = "SELECT pg_switch_wal()";
    recoversFrom("was invalidated", next, NOISE, next, NOISE, "CHECKPOINT");
  }

  private void recoversFrom(String warning, String... statements) throws Exception {
    mirrors.capture.stopTask();
    await().atMost(Duration.ofMinutes(1)).until(() -> slot("active").equals("f"));
    server.execute("UPDATE orders SET id = id + 10");
    server.administer(statements);
    mirrors.awaitEqual(server, TABLE);
    String warnings = mirrors.capture.parts().get(0).getWarningsList().toString();
    assertTrue(warnings.contains(warning), warnings);
  }

  @Test
  void aRestoredCopyOfTheFilesIsDetectedAlthoughItHasTheSlotAndALongerWal() throws Exception {
    backUpAndWriteMore();
    restart("backup");
    server.execute("INSERT INTO orders VALUES (4)", NOISE);
    mirrors.awaitEqual(server, TABLE);
    assertTrue(
        mirrors.failures.toString().contains("the server was restored"), "" + mirrors.failures);
  }

  @Test
  void aPromotedStandbyIsDetectedAlthoughItHasTheSlot() throws Exception {
    backUpAndWriteMore();
    Files.createFile(folder.resolve("backup/standby.signal"));
    restart("backup");
    mirrors.until(() -> assertTrue(mirrors.failures.toString().contains("is a standby")));
    server.administer("SELECT pg_promote()");
    server.execute("INSERT INTO orders VALUES (4)", NOISE);
    mirrors.awaitEqual(server, TABLE);
    assertTrue(mirrors.capture.parts().get(0).getWarnings(0).contains("replaced or restored"));
  }

  private void backUpAndWriteMore() throws Exception {
    mirrors.capture.stopTask();
    server.close();
    PostgresProcess.copy(folder.resolve("data"), folder.resolve("backup"));
    restart("data");
    server.execute("INSERT INTO orders VALUES (3)");
    mirrors.awaitEqual(server, TABLE);
    mirrors.capture.stopTask();
  }

  @Test
  @SuppressWarnings("InlineFormatString")
  void aCommitThatWaitsForAStandbyIsPublishedOnlyOnceItIsVisible() throws Exception {
    restart("data", "synchronous_standby_names=absent");
    var insert =
        new FutureTask<Void>(
            () -> {
              server.execute("INSERT INTO orders VALUES (3)");
              return null;
            });
    Threads.start("insert", insert);
    String waiting = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    mirrors.untilEquals("1", () -> Mirrors.value(server, "SELECT count(*)" + waiting));
    server.administer("SET synchronous_commit = local", "GRANT pg_read_all_stats TO app");
    String received = "SELECT count(*) FROM pg_stat_replication WHERE sent_lsn >= '%s'";
    String end = Mirrors.value(server, "SELECT pg_current_wal_flush_lsn()");
    mirrors.untilEquals("1", () -> Mirrors.value(server, received.formatted(end)));
    for (int i = 0; i < 20; i++) {
      mirrors.poll();
    }
    assertEquals(List.of(), mirrors.changes(TABLE));
    server.administer("SELECT pg_cancel_backend(pid)" + waiting);
    insert.get();
    assertEquals(3, mirrors.awaitEqual(server, TABLE));
  }

  @Test
  void wrongSettingsAndMissingPrivilegesAreNamed() throws Exception {
    mirrors.capture.stopTask();
    new PostgresDatabase(mirrors.capture.config()).remove();
    server.administer("ALTER ROLE capture NOREPLICATION");
    assertProblems(mirrors, "ALTER ROLE \"capture\" REPLICATION");
    server.administer("ALTER ROLE capture REPLICATION", "REVOKE app FROM capture");
    restart("data", "wal_level=replica", "synchronous_standby_names=ANY 1 (a, *)");
    assertProblems(
        mirrors, "wal_level = logical", "GRANT CREATE ON DATABASE shop", "standbys by name");
    mirrors.capture.config().put("database.password", "wrong");
    assertProblems(mirrors, "rejected user 'capture'");
    mirrors.capture.config().put("database.password", PostgresProcess.CAPTURE_PASSWORD);
    restart("data");
  }

  @Test
  void tlsRequiresATrustedCertificateForTheAddress() throws Exception {
    var right = TestCertificate.create(folder.resolve("right"), "ip:127.0.0.1");
    var other = TestCertificate.create(folder.resolve("other"), "dns:db.example.com");
    try (var secure = withTls(right)) {
      assertProblems(secure, "TLS to the database");
      serve(other);
      assertProblems(secure, "TLS to the database");
      try (var trusting = withTls(other)) {
        assertProblems(trusting, "could not be verified");
        // Lets the clean-up connect.
        trusting.capture.config().remove("postgresql.tls");
      }
      serve(right);
      secure.awaitEqual(server, TABLE);
      server.execute("INSERT INTO orders VALUES (3)");
      secure.awaitEqual(server, TABLE);
      server.administer("GRANT pg_read_all_stats TO app");
      String encrypted =
          "SELECT bool_and(ssl) FROM pg_stat_ssl JOIN pg_stat_activity USING (pid) WHERE usename ="
              + " 'capture'";
      secure.untilEquals("t", () -> Mirrors.value(server, encrypted));
    }
  }

  private Mirrors withTls(TestCertificate trusted) throws Exception {
    var origin =
        new PostgresOrigin(
            new HostPort("127.0.0.1", server.port()),
            PostgresProcess.DATABASE,
            PostgresProcess.CAPTURE_USER,
            "password",
            Optional.of(new Tls(Optional.of("ca"))));
    var secure = new Mirrors(new ChangeSourceSpec(origin, List.of(TABLE), List.of(), List.of(), 2));
    secure.capture.config().put("postgresql.certificates", Files.readString(trusted.certificate()));
    return secure;
  }

  private void serve(TestCertificate certificate) throws Exception {
    Path key = certificate.key().resolveSibling("private.pem");
    PostgresProcess.copy(certificate.key(), key);
    restart("data", "ssl=on", "ssl_cert_file=" + certificate.certificate(), "ssl_key_file=" + key);
  }

  private static void assertProblems(Mirrors source, String... texts) {
    String problems = new PostgresDatabase(source.capture.config()).check().problems().toString();
    for (String text : texts) {
      assertTrue(problems.contains(text), problems);
    }
  }

  private void restart(String data, String... settings) throws Exception {
    server.close();
    server =
        PostgresProcess.start(
            Program.POSTGRESQL.require(), folder.resolve(data), server.port(), settings);
  }

  private String slot(String expression) throws Exception {
    return Mirrors.value(server, "SELECT " + expression + " FROM pg_replication_slots");
  }
}
