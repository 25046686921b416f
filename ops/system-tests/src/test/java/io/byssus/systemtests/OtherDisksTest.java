package io.byssus.systemtests;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.testkit.Background;
import io.byssus.testkit.SmallDisk;
import io.byssus.testkit.TestJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills the disks of the control plane, Kafka and the object store. No test restarts a process. */
@Tag("slow")
final class OtherDisksTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final List<String> MEMBERS =
      List.of("control-plane-1", "control-plane-2", "control-plane-3");
  private static final String VALUE = "v".repeat(3_000);

  @TempDir private Path directory;
  private final Map<String, SmallDisk> disks = new LinkedHashMap<>();
  private final List<String> acknowledged = new ArrayList<>();
  private int attempts;
  private String endpoint;

  @AfterEach
  void unmount() {
    disks.values().forEach(SmallDisk::close);
  }

  @Test
  void fullMembersKafkaAndStoreAreNamedAndResume() throws Exception {
    disks.put("store", SmallDisk.mount(directory.resolve("store"), 32));
    TestCluster.with(
        "other-disks",
        2,
        this::onSmallDisks,
        cluster -> {
          endpoint = cluster.processes().addresses(NodeRole.DISPATCHER).get(0);
          try (ByssusClient client = client()) {
            client.admin().createNamespace("t");
            fillTheLeader(cluster, client);
            fillAllMembers(cluster, client);
            fillKafkaAndTheStore(cluster);
          }
          // The cluster's folder is deleted next.
          unmount();
        });
  }

  /** The members' disks are too small for RocksDB to reserve space for its log. */
  private ProcessesConfig onSmallDisks(ProcessesConfig config) {
    for (String node : MEMBERS) {
      disks.put(node, SmallDisk.mount(config.directory().resolve(node).resolve("data"), 32));
    }
    disks.put("kafka", SmallDisk.mount(config.directory().resolve("kafka/data"), 256));
    return config
        .withNodes(3, 1, 1)
        .withStore(Map.of("url", "file:" + disks.get("store").path()))
        .withEmbeddedExcept(NodeRole.CONTROL_PLANE);
  }

  private void fillTheLeader(TestCluster cluster, ByssusClient client) throws Exception {
    String leader = cluster.leader().orElseThrow();
    disks.get(leader).fill();
    awaitStatus(
        () -> createNamespace(client),
        leader + " of the control plane has halted: DISK_FAILED",
        disks.get(leader).path() + " is full");
    await().atMost(TIMEOUT).until(() -> createNamespace(client));
    disks.get(leader).free();
    awaitHealthy();
  }

  private void fillAllMembers(TestCluster cluster, ByssusClient client) throws Exception {
    for (String member : MEMBERS) {
      disks.get(member).fill();
    }
    // A member halts at its first failed write, and the last one may never have to write.
    await("a majority to halt")
        .atMost(TIMEOUT)
        .until(
            () -> {
              createNamespace(client);
              String status = status().output();
              return MEMBERS.stream()
                      .filter(one -> status.contains(disks.get(one).path() + " is full"))
                      .count()
                  >= 2;
            });
    System.out.println(status());
    assertFalse(createNamespace(client));
    await("a write without a leader")
        .atMost(TIMEOUT)
        .until(() -> succeeds(() -> client.namespace("t").put(Key.of("k"), VALUE)));

    for (String member : MEMBERS) {
      disks.get(member).free();
    }
    awaitHealthy();
    await().atMost(TIMEOUT).until(() -> createNamespace(client));
    List<String> names = client.admin().listNamespaces().stream().map(one -> one.name()).toList();
    assertTrue(names.containsAll(acknowledged), names + " lacks one of " + acknowledged);
    MEMBERS.forEach(member -> assertTrue(cluster.processes().process(member).isAlive()));
  }

  private void fillKafkaAndTheStore(TestCluster cluster) throws Exception {
    disks.get("kafka").fillTo(92);
    disks.get("store").fill();
    awaitStatus(
        () -> true, "the disk of Kafka broker 1 is 9", "the disk of the object store is full");
    String metrics = cluster.processes().metricsAddress(cluster.leader().orElseThrow());
    assertEquals(256 << 20, Metrics.value(metrics, "byssus_disk_size_bytes", "disk=\"kafka-1:"));
    assertEquals(32 << 20, Metrics.value(metrics, "byssus_disk_size_bytes", "disk=\"store\""));
    var backup = Background.supply(() -> CommandResult.run("backup create --endpoint " + endpoint));
    Path log = cluster.processes().process(cluster.leader().orElseThrow()).log();
    await()
        .atMost(TIMEOUT)
        .until(() -> Files.readString(log).contains("Failed to take a snapshot"));
    assertFalse(backup.isDone());

    disks.get("kafka").free();
    disks.get("store").free();
    backup.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).expect(0);
    awaitHealthy();
  }

  @Test
  void aLocalClusterResumesWithAllAcknowledgedWrites() throws Exception {
    SmallDisk disk = SmallDisk.mount(directory.resolve("data"), 128);
    disks.put("local", disk);
    String[] options = {"--servers", "1", "--shards", "2", "--no-http"};
    try (CliProcess local =
        CliProcess.local(directory, "local", TestJvm.classPath(), disk.path(), options)) {
      await().atMost(TIMEOUT).until(local::output, text -> text.contains("ready "));
      Matcher ready = Pattern.compile("ready (\\S+)").matcher(local.output());
      assertTrue(ready.find());
      endpoint = ready.group(1);
      try (ByssusClient client = client()) {
        client.admin().createNamespace("t");
        for (int round = 1; round <= 2; round++) {
          await().atMost(TIMEOUT).until(() -> put(client) && acknowledged.size() % 20 == 0);
          disk.fill();
          int expected = round;
          // Dispatchers refuse puts on a full disk, but append deletes.
          await("Kafka to fail")
              .atMost(TIMEOUT)
              .until(
                  () -> {
                    put(client);
                    succeeds(() -> client.namespace("t").delete(Key.of("k".repeat(3_000))));
                    disk.fill();
                    return local.output().split("waiting for Kafka's disk", -1).length > expected;
                  });
          awaitStatus(() -> true, " is full");
          disk.free();
          awaitHealthy();
        }
        await().atMost(TIMEOUT).until(() -> put(client));
        for (String key : acknowledged) {
          assertEquals(VALUE, client.namespace("t").get(Key.of(key)).orElseThrow().valueUtf8());
        }
      } finally {
        System.out.println(local.output());
      }
    }
  }

  private ByssusClient client() {
    return ByssusClient.builder()
        .endpoints(endpoint)
        .adminDeadline(Duration.ofSeconds(15))
        .writeDeadline(Duration.ofSeconds(5))
        .build();
  }

  private boolean createNamespace(ByssusClient client) {
    String name = "n" + attempts++ + "-" + "x".repeat(50);
    return succeeds(() -> client.admin().createNamespace(name)) && acknowledged.add(name);
  }

  private boolean put(ByssusClient client) {
    String key = "k" + attempts++;
    return succeeds(() -> client.namespace("t").put(Key.of(key), VALUE)) && acknowledged.add(key);
  }

  private static boolean succeeds(Runnable call) {
    try {
      call.run();
      return true;
    } catch (ByssusClientException e) {
      return false;
    }
  }

  private CommandResult status() {
    return CommandResult.run("admin status --endpoint " + endpoint);
  }

  private void awaitStatus(Callable<Boolean> load, String... texts) {
    CommandResult status =
        await()
            .atMost(TIMEOUT)
            .until(
                () -> {
                  load.call();
                  return status();
                },
                run -> run.exitCode() != 0 && Stream.of(texts).allMatch(run.output()::contains));
    System.out.println(status);
  }

  private void awaitHealthy() {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .until(this::status, run -> run.exitCode() == 0);
  }
}
