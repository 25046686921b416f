package io.byssus.systemtests.damage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.RefusedException;
import io.byssus.cluster.NodeRole;
import io.byssus.proto.admin.v1.ReplicaDescription;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.systemtests.CommandResult;
import io.byssus.systemtests.Metrics;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.backup.ClusterOperator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A shard's only replica is rebuilt from the log, unless that loses writes or does not help. */
@Tag("slow")
final class OnlyReplicaTest {
  private static final String SERVER = "server-1";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Key KEY = Key.of("key");
  private static final ReadOptions LINEARIZABLE =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE).withDeadline(TIMEOUT);

  private TestCluster cluster;
  private ClusterOperator operator;
  private Namespace records;
  private Path shard;

  @Test
  void itIsRebuiltThreeTimesAndOnlyFromACompleteLog() throws Exception {
    TestCluster.with(
        "only-replica",
        1,
        config ->
            config
                .withNodes(1, 1, 1)
                .withEmbedded(NodeRole.values())
                .withSetting(NodeRole.CONTROL_PLANE, "lease", "3s"),
        started -> {
          try (ClusterOperator opened = new ClusterOperator(started)) {
            cluster = started;
            operator = opened;
            shard = cluster.directory().resolve(SERVER + "/data/shards/0");
            cluster.createNamespace("records");
            records = operator.client().namespace("records");
            records.put(KEY, "value");
            assertReadable();
            rebuildsStopAtTheFourthDamage();
            aReplicaThatWasAheadOfTheLogIsKept();
          }
        });
  }

  private void rebuildsStopAtTheFourthDamage() throws Exception {
    for (String name : List.of("CURRENT", "MANIFEST", ".sst")) {
      int before = operator.client().operations().list().size();
      stop();
      Files.write(file(name), new byte[0]);
      operator.start(SERVER);
      await(() -> operator.client().operations().list().size() > before);
      operator.awaitSuccess(operator.client().operations().list().get(0));
      assertReadable();
      await(() -> !Files.exists(Path.of(shard + ".damaged")));
      assertEquals(1, metric("byssus_storage_damages_total"));
    }
    stop();
    Files.delete(file("CURRENT"));
    operator.start(SERVER);
    awaitWithheld("every replica of the shard was rebuilt 3 times");
    assertEquals(1, metric("byssus_replica_damaged"));
    String error =
        assertThrows(RefusedException.class, () -> records.get(KEY, LINEARIZABLE)).getMessage();
    assertTrue(error.contains("FILE_DAMAGED: CURRENT is missing"), error);
    admin("status").expect(1, "CURRENT is missing", "rebuild-replica 0 " + SERVER);
    admin("rebuild-replica 0 " + SERVER).expect(0, "rebuilt shard 0");
    assertReadable();
    assertTrue(Files.exists(Path.of(shard + ".discarded-1")));
  }

  /** The replica's flush mark claims records that the log does not have. */
  private void aReplicaThatWasAheadOfTheLogIsKept() throws Exception {
    stop();
    String mark = Files.readString(file("FLUSHED"), ISO_8859_1).substring(0, 120);
    String position = mark.split(" ", -1)[3];
    String ahead = mark.replace(position, Long.toString(Long.parseLong(position) + 100_000));
    CRC32C crc = new CRC32C();
    crc.update(ahead.getBytes(ISO_8859_1));
    Files.writeString(file("FLUSHED"), ahead + "%08x\n".formatted(crc.getValue()), ISO_8859_1);
    Files.delete(file("CURRENT"));
    Path data = file(".sst");
    operator.start(SERVER);
    awaitWithheld("the log has lost records");
    assertTrue(Files.exists(data));
  }

  private void stop() {
    assertTrue(cluster.processes().stop(SERVER, TIMEOUT));
  }

  private Path file(String name) throws IOException {
    try (Stream<Path> files = Files.list(shard)) {
      return files
          .filter(file -> file.getFileName().toString().contains(name))
          .findAny()
          .orElseThrow();
    }
  }

  private void assertReadable() {
    assertEquals(
        "value", new String(records.get(KEY, LINEARIZABLE).orElseThrow().value(), ISO_8859_1));
  }

  private void awaitWithheld(String why) {
    await(
        () -> {
          ReplicaDescription replica = cluster.describeShards().get(0).getReplicas(0);
          return replica.getState() == ReplicaState.HALTED && replica.getHaltReason().contains(why);
        });
  }

  private CommandResult admin(String command) {
    String endpoint = cluster.processes().address("dispatcher-1");
    CommandResult result =
        CommandResult.run("admin " + command + " --timeout 2m --endpoint " + endpoint);
    System.out.println(result);
    return result;
  }

  private double metric(String name) throws IOException, InterruptedException {
    return Metrics.value(cluster.processes().metricsAddress(SERVER), name);
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(TIMEOUT).until(condition);
  }
}
