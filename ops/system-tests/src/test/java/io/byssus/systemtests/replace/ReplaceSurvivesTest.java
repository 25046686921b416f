package io.byssus.systemtests.replace;

import static io.byssus.cluster.NodeRole.CONTROL_PLANE;
import static io.byssus.cluster.NodeRole.DISPATCHER;
import static io.byssus.cluster.NodeRole.KAFKA;
import static io.byssus.cluster.NodeRole.SERVER;
import static io.byssus.systemtests.replace.TableReader.KEYS;
import static io.byssus.systemtests.replace.TableReader.NAMESPACE;
import static io.byssus.systemtests.replace.TableReader.UNCOMMITTED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.byssus.cli.ByssusMain;
import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientBuilder;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.LoadOptions;
import io.byssus.client.NamespaceLoad;
import io.byssus.client.ReadOptions;
import io.byssus.client.StreamedWriter;
import io.byssus.client.WriterOptions;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.cluster.ChildProcess;
import io.byssus.cluster.ClusterProcesses;
import io.byssus.cluster.NodeRole;
import io.byssus.systemtests.ReleasedBuild;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.Background;
import io.byssus.testkit.Seed;
import io.byssus.testkit.TestJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** No read mixes two tables or sees a part of one, whatever is killed during a replace. */
@Timeout(1_200)
final class ReplaceSurvivesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Set<String> seen = new ConcurrentSkipListSet<>();
  private TestCluster cluster;
  private ClusterProcesses processes;
  private ByssusClient client;
  private String value;
  private Duration readPause = Duration.ZERO;

  @FunctionalInterface
  private interface Scenario {
    void run() throws Exception;
  }

  @Test
  @Tag("slow")
  void readersSeeOneTableAfterAFewKills() throws Exception {
    RandomGenerator random = Seed.of("ReplaceSurvivesTest").random();
    readPause = Duration.ofMillis(200);
    onCluster(
        () -> {
          whileReading(this::killLoaders);
          whileReading(() -> killNodes(random, CONTROL_PLANE, SERVER));
          whileReading(this::returnWithoutTheLoad);
          plantedFaultIsFound();
        },
        DISPATCHER);
  }

  @Test
  @Tag("faults")
  void readersOfEveryReleaseSeeOneTableWhileLoadersAreKilled() throws Exception {
    onCluster(
        () -> {
          whileReading(this::replaceUnderReleasedReaders);
          assertEquals(List.of(), lines("failed"));
          whileReading(this::killLoaders);
          plantedFaultIsFound();
          onlyAnAbandonedLoadExpires();
        });
  }

  @Test
  @Tag("faults")
  void noNodeServesAPartOfATableAfterItWasKilled() throws Exception {
    RandomGenerator random = Seed.of("ReplaceSurvivesTest").random();
    onCluster(
        () -> {
          whileReading(() -> killNodes(random, CONTROL_PLANE, DISPATCHER, SERVER, KAFKA));
          whileReading(this::returnWithoutTheLoad);
        });
  }

  private void onCluster(Scenario scenario, NodeRole... embedded) throws Exception {
    TestCluster.with(
        "replace",
        4,
        config ->
            config
                .withNodes(1, 2, 2)
                .withEmbedded(embedded)
                .withSetting(CONTROL_PLANE, "lease", "6s"),
        started -> {
          cluster = started;
          processes = started.processes();
          try (ByssusClient opened = patient().build()) {
            client = opened;
            client.admin().createNamespace(NAMESPACE);
            replace("first");
            scenario.run();
          }
        });
  }

  private ByssusClientBuilder patient() {
    Duration deadline = Duration.ofSeconds(20);
    return cluster.client().readDeadline(deadline).writeDeadline(TIMEOUT).adminDeadline(TIMEOUT);
  }

  private void replaceUnderReleasedReaders() throws Exception {
    try (ChildProcess first = releasedReader("d1b5257");
        ChildProcess second = releasedReader("262c6f7");
        ChildProcess third = releasedReader("7d6f1294");
        ChildProcess fourth = releasedReader("67ff5257")) {
      for (String next : List.of("second", "third", "fourth")) {
        awaitSeenBy(first, second, third, fourth);
        replace(next);
      }
      awaitSeenBy(first, second, third, fourth);
      client.loads().rollBack(NAMESPACE);
      value = "third";
      assertEquals(List.of("saw third"), List.copyOf(readOnce()));
      for (ChildProcess reader : List.of(first, second, third, fourth)) {
        String output = Files.readString(reader.log());
        System.out.println(reader.name() + ": " + output.lines().toList());
        assertFalse(output.contains("WRONG"), output);
      }
    }
  }

  private ChildProcess releasedReader(String release) throws Exception {
    ChildProcess reader = new ChildProcess(release, cluster.directory().resolve(release + ".log"));
    List<String> command = TestJvm.command(128);
    String endpoints = String.join(",", processes.addresses(DISPATCHER));
    command.addAll(List.of(TableReader.class.getName(), release, endpoints));
    Path tests =
        Path.of(TableReader.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    reader.start(
        command,
        Map.of("CLASSPATH", ReleasedBuild.classPath(release) + File.pathSeparator + tests));
    return reader;
  }

  private void awaitSeenBy(ChildProcess... readers) {
    List<String> wanted = List.of("direct saw " + value, "dispatched saw " + value);
    for (ChildProcess reader : readers) {
      await()
          .untilAsserted(
              () ->
                  assertTrue(
                      Files.readAllLines(reader.log()).containsAll(wanted), reader.logTail(20)));
    }
    await().until(() -> seen.contains("saw " + value));
  }

  /** Kills one import while it writes, and one while it waits for the replicas. */
  private void killLoaders() throws Exception {
    Process writing = startImport("--replace");
    try {
      awaitStaging(staging -> staging.sizes().orElseThrow().recordsEstimate() > 0);
    } finally {
      writing.destroyForcibly().waitFor();
    }
    Process committing = startImport("--replace");
    try {
      await().until(() -> stagingNames().size() == 2);
      signalServers(true);
      committing.getOutputStream().close();
      await().until(() -> stagings().stream().anyMatch(staging -> staging.rulesVersion() == 2));
    } finally {
      committing.destroyForcibly().waitFor();
      signalServers(false);
    }
    await().until(() -> readOnce().equals(Set.of("saw " + value)));

    replace("after-kills");
    assertEquals(List.of(), stagingNames());
  }

  /** An import without --replace that is killed leaves a mixed table, which the check must find. */
  private void plantedFaultIsFound() throws Exception {
    Process merging = startImport();
    try {
      await().until(() -> readOnce().stream().anyMatch(line -> line.startsWith("WRONG export")));
    } finally {
      merging.destroyForcibly().waitFor();
    }
  }

  private void onlyAnAbandonedLoadExpires() throws Exception {
    String member = processes.nodes(CONTROL_PLANE).get(0);
    processes.process(member).kill();
    processes.configure(member, Map.of("namespace-grace", "12s"));
    processes.start(member);
    try (NamespaceLoad running = client.loads().start(NAMESPACE)) {
      client.loads().start(NAMESPACE).suspend();

      await().until(() -> stagingNames().size() < 2);

      assertEquals(List.of(running.staging().name()), stagingNames());
    }
  }

  /** Starts an import whose input has half of the keys, and has not ended. */
  private Process startImport(String... options) throws IOException {
    List<String> command = TestJvm.command(160);
    command.addAll(List.of(ByssusMain.class.getName(), "import", "--namespace", NAMESPACE));
    command.addAll(List.of("--endpoint", processes.address("dispatcher-1"), "--timeout", "2m"));
    command.addAll(List.of(options));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Files.createTempFile(cluster.directory(), "import", ".log").toFile());
    builder.environment().put("CLASSPATH", TestJvm.classPath());
    Process process = builder.start();
    // The import buffers its input, so the rows are padded.
    String row = "{\"partition_key\":\"p%d\",\"sort_key\":\"s%d\",\"value\":\"%s\"%s}\n";
    for (int i = 0; i < KEYS.size() / 2; i++) {
      String text = row.formatted(i / 10, i % 10, UNCOMMITTED, " ".repeat(2_000));
      process.getOutputStream().write(text.getBytes(UTF_8));
    }
    process.getOutputStream().flush();
    return process;
  }

  private void signalServers(boolean suspend) throws IOException {
    for (String server : processes.nodes(SERVER)) {
      if (suspend) {
        processes.process(server).suspend();
      } else {
        processes.process(server).resume();
      }
    }
  }

  /** Kills each role once, while a load is writing, sealed or just switched. */
  private void killNodes(RandomGenerator random, NodeRole... roles) throws Exception {
    for (NodeRole role : roles) {
      String victim = processes.nodes(role).get(0);
      int step = random.nextInt(3);
      System.out.println("Killing " + victim + " at step " + step);
      try (NamespaceLoad load = client.loads().start(NAMESPACE)) {
        int id = load.staging().id();
        var done = Background.run(() -> write(load, victim).commit());
        await()
            .until(
                () ->
                    client.admin().listNamespaces().stream()
                        .anyMatch(each -> each.id() == id && each.rulesVersion() > step));
        processes.process(victim).kill();
        processes.start(victim);
        done.join();
      }
      value = victim;
      processes.awaitServing(victim, TIMEOUT);
      await().until(() -> readOnce().equals(Set.of("saw " + value)));
    }
  }

  /** A replica that missed the load, and cannot catch up, is the only one that runs. */
  private void returnWithoutTheLoad() throws Exception {
    processes.process("server-2").stop(TIMEOUT);
    replace("missed");
    String kafka = processes.nodes(KAFKA).get(0);
    processes.process("server-1").kill();
    processes.process(kafka).suspend();
    try {
      processes.start("server-2");
      ReadOptions eventual =
          ReadOptions.defaults()
              .withConsistency(Consistency.EVENTUAL)
              .withDeadline(Duration.ofSeconds(3));
      await()
          .until(
              () ->
                  assertThrows(
                          ByssusClientException.class,
                          () -> client.namespace(NAMESPACE).get(KEYS.get(0), eventual))
                      .getMessage()
                      .contains("has not applied the end of the bulk load"));
      assertEquals(List.of(), readOnce().stream().filter(l -> !l.startsWith("failed")).toList());
    } finally {
      processes.process(kafka).resume();
    }
    await().until(() -> readOnce().equals(Set.of("saw missed")));
  }

  /** The cluster has no store, so even a load that announces a large table uses the log. */
  private void replace(String next) {
    var progress = new StringBuffer();
    LoadOptions large =
        LoadOptions.defaults().withExpectedBytes(1L << 40).withProgress(progress::append);
    try (NamespaceLoad load = client.loads().start(NAMESPACE, large)) {
      assertTrue(
          progress.toString().matches("loading through the log.*store.url.*"), progress::toString);
      write(load, next).commit();
    }
    value = next;
  }

  private static NamespaceLoad write(NamespaceLoad load, String next) {
    StreamedWriter writer = load.writer(WriterOptions.defaults());
    KEYS.forEach(key -> writer.put(key, next));
    return load;
  }

  private List<NamespaceDescription> stagings() {
    return client.admin().listNamespaces().stream()
        .filter(each -> each.name().startsWith("_load-"))
        .toList();
  }

  private List<String> stagingNames() {
    return stagings().stream().map(NamespaceDescription::name).toList();
  }

  private void awaitStaging(Predicate<NamespaceDescription> condition) {
    await()
        .until(
            () ->
                stagingNames().stream().map(client.admin()::describeNamespace).anyMatch(condition));
  }

  private Set<String> readOnce() {
    Set<String> lines = new ConcurrentSkipListSet<>();
    try (ByssusClient fresh = cluster.client().readDeadline(Duration.ofSeconds(5)).build()) {
      new TableReader(fresh, TableReader.PRESENT, lines::add).round();
    }
    return lines;
  }

  /** Runs a scenario while this SDK reads through the dispatchers and directly. */
  private void whileReading(Scenario scenario) throws Exception {
    AtomicBoolean ended = new AtomicBoolean();
    List<CompletableFuture<Void>> readers = new ArrayList<>();
    try (ByssusClient direct = patient().directReads(true).build()) {
      for (ByssusClient each : List.of(client, direct)) {
        TableReader reader = new TableReader(each, TableReader.PRESENT, seen::add);
        Runnable rounds =
            () -> {
              while (!ended.get()) {
                reader.round();
                Uninterruptibles.sleepUninterruptibly(readPause);
              }
            };
        readers.add(CompletableFuture.runAsync(rounds, task -> new Thread(task).start()));
      }
      try {
        scenario.run();
      } finally {
        ended.set(true);
        readers.forEach(CompletableFuture::join);
      }
    }
    System.out.println("readers: " + seen);
    assertEquals(List.of(), lines("WRONG"));
  }

  private List<String> lines(String prefix) {
    return seen.stream().filter(line -> line.startsWith(prefix)).toList();
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(100));
  }
}
