package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.cli.core.ExitCodes;
import io.byssus.client.Acknowledgement;
import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.SessionLostException;
import io.byssus.client.WriteOptions;
import io.byssus.cluster.LocalBackupConfig;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A local cluster loses the end of its log in a power failure, and then everything but its store.
 */
@Tag("integration")
class LostLogEndIT {
  private static final int RECORDS = 500;
  private static final int VALUE_BYTES = 400;
  private static final int LOST_BYTES = 100_000;

  @TempDir Path folder;

  private final CommandRun run = new CommandRun();

  @Test
  void whatTheLogLostComesBackFromTheServersAndLaterFromTheStore() throws Exception {
    Path data = folder.resolve("data");
    Map<String, String> written;
    try (LocalCluster cluster = LocalCluster.start(config(data))) {
      run.expect(ExitCodes.OK, cluster.endpoint(), "admin", "namespaces", "create", "t");
      write(cluster.endpoint());
      written = records(cluster, "linearizable");
      assertEquals(RECORDS, written.size());
    }
    loseEnd(data.resolve("kafka").resolve("logs"));
    data = Files.move(data, folder.resolve("moved"));

    try (LocalCluster cluster = LocalCluster.start(config(data))) {
      assertEquals(1, cluster.halted().size());
      String why = cluster.halted().get(0);
      assertTrue(
          why.matches("shard 0 has halted on server-1: (EPOCH_CONTRADICTED|NEXT_OFFSET_GONE): .*"),
          why);
      assertEquals(written, records(cluster, "eventual"));
      recoverWhileConnected(cluster.endpoint());
      assertEquals(written, records(cluster, "linearizable"));
      run.expect(ExitCodes.OK, cluster.endpoint(), "backup", "create");
    }

    Optional<String> store = Optional.of(data.resolve("store").toUri().toString());
    LocalBackupConfig restore =
        new LocalBackupConfig(Optional.empty(), false, Optional.empty(), Optional.empty(), store);
    try (LocalCluster cluster =
        LocalCluster.start(config(folder.resolve("another")).withBackups(restore))) {
      assertEquals(written, records(cluster, "linearizable"));
    }
  }

  /** A client in direct mode loses its session's position once, and keeps working. */
  private void recoverWhileConnected(String endpoint) {
    Key last = Key.of("p", "s" + (RECORDS - 1));
    ReadOptions inSession = ReadOptions.defaults().withConsistency(Consistency.SESSION);
    try (ByssusClient client =
        ByssusClient.builder().endpoints(endpoint).directReads(true).build()) {
      Namespace namespace = client.namespace("t");
      ReadOptions eventual = ReadOptions.defaults().withConsistency(Consistency.EVENTUAL);
      byte[] value = namespace.get(last, eventual).orElseThrow().value();

      run.expect(ExitCodes.OK, endpoint, "admin", "recover-log", "--prefer", "replica");

      assertThrows(SessionLostException.class, () -> namespace.get(last, inSession));
      assertArrayEquals(value, namespace.get(last, inSession).orElseThrow().value());
      namespace.put(last, value);
      assertArrayEquals(value, namespace.get(last, inSession).orElseThrow().value());
    }
  }

  private static LocalClusterConfig config(Path data) {
    return new LocalClusterConfig(data, OptionalInt.of(1), OptionalInt.of(1), 0);
  }

  private static void write(String endpoint) {
    Random random = new Random(1);
    try (ByssusClient client = ByssusClient.connect(endpoint)) {
      Namespace namespace = client.namespace("t");
      for (int i = 0; i < RECORDS; i++) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        namespace.put(
            Key.of("p", "s" + i),
            value,
            WriteOptions.defaults().withAcknowledgement(Acknowledgement.APPLIED));
      }
    }
  }

  /**
   * Cuts the end off the newest file of the log, as a broker finds it that ended without notice.
   */
  private static void loseEnd(Path logs) throws IOException {
    Files.delete(logs.resolve(".kafka_cleanshutdown"));
    try (Stream<Path> files = Files.list(logs.resolve("local.wal-0"))) {
      Path newest =
          files.filter(file -> file.toString().endsWith(".log")).sorted().reduce((a, b) -> b).get();
      try (FileChannel file = FileChannel.open(newest, StandardOpenOption.WRITE)) {
        assertTrue(file.size() > 2 * LOST_BYTES, "the log has " + file.size() + " bytes");
        file.truncate(file.size() - LOST_BYTES);
      }
    }
  }

  private void export(LocalCluster cluster, String... more) {
    String[] words =
        Stream.concat(Stream.of("export", "--namespace", "t"), Stream.of(more))
            .toArray(String[]::new);
    run.expect(ExitCodes.OK, cluster.endpoint(), words);
  }

  /** Values by sort key. */
  private Map<String, String> records(LocalCluster cluster, String consistency) throws IOException {
    export(cluster, "--consistency", consistency);
    Map<String, String> records = new TreeMap<>();
    for (JsonNode record : run.jsonLines()) {
      records.put(record.get("sort_key").textValue(), record.get("value_base64").textValue());
    }
    return records;
  }
}
