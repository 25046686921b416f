package io.byssus.systemtests.quotas;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.NotWrittenException;
import io.byssus.client.ReadOptions;
import io.byssus.client.WriteOptions;
import io.byssus.systemtests.CommandResult;
import io.byssus.systemtests.TestCluster;
import io.byssus.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The only server has a disk of 96 MiB, and the default storage settings. */
@Tag("slow")
@Timeout(400)
final class OnlyServerFullTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int VALUE_BYTES = 128 << 10;
  private static final int RECORDS = 96;
  private static final WriteOptions BRIEFLY =
      WriteOptions.defaults().withDeadline(Duration.ofSeconds(5));
  private static final ReadOptions LATEST =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  private SmallDisk disk;
  private TestCluster cluster;
  private ByssusClient client;

  @BeforeEach
  void start(@TempDir Path store) throws Exception {
    cluster =
        TestCluster.start(
            "only-server",
            1,
            config -> {
              disk = SmallDisk.mount(config.directory().resolve("server-1/data"), 96);
              return config
                  .withNodes(1, 1, 1)
                  .withStore(Map.of("url", store.toUri().toString()))
                  .withEmbeddedExcept("server-1");
            });
    client = cluster.client().build();
  }

  @AfterEach
  void stop() throws IOException {
    // A mount point cannot be deleted with the cluster's directory.
    if (disk != null) {
      disk.close();
    }
    if (cluster != null) {
      client.close();
      cluster.close();
    }
  }

  @Test
  void aRestoreWaitsForRoomAndASmallNamespaceIsDeletedBesideALargeOne() throws Exception {
    write("small", RECORDS);
    Instant written = Instant.now();
    disk.fillTo(84);

    var restore = client.backups().restoreNamespace("small", written, "restored");
    awaitOutput("operations list --json", "server-1 has room for only");
    assertFalse(run("admin shards").output().contains("halted"));
    disk.free();
    client.operations().await(restore.id(), step -> {});
    assertRestored();

    assertThrows(NotWrittenException.class, () -> write("large", 1_000));
    awaitOutput("admin status", "no replica has disk space");
    disk.fill();
    run("admin namespaces delete small --now --yes").expect(0);

    await().atMost(TIMEOUT).until(() -> disk.path().toFile().getUsableSpace() > 10 << 20);
    disk.free();
    await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(NotWrittenException.class)
        .untilAsserted(() -> client.namespace("large").put(Key.of("more"), value(0), BRIEFLY));
    assertRestored();
  }

  private void assertRestored() {
    for (int i = 0; i < RECORDS; i++) {
      var record = client.namespace("restored").get(Key.of("k" + i), LATEST);
      assertArrayEquals(value(i), record.orElseThrow().value());
    }
  }

  private void write(String name, int records) {
    client.admin().createNamespace(name);
    for (int i = 0; i < records; i++) {
      client.namespace(name).put(Key.of("k" + i), value(i), BRIEFLY);
    }
  }

  private static byte[] value(int record) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom(record).nextBytes(value);
    return value;
  }

  private void awaitOutput(String command, String text) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> run(command).output(), output -> output.contains(text));
  }

  private CommandResult run(String command) {
    String line = command + " --endpoint " + cluster.processes().address("dispatcher-1");
    return CommandResult.run(List.of(line.split(" ")), "");
  }
}
