package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.cli.core.ExitCodes;
import io.byssus.client.Acknowledgement;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.WriteOptions;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Power fails, and the log's last records, which a server has applied and kept, never came to the
 * disk. What the page for operators says then loses nothing that the server has.
 */
@Tag("integration")
class LostLogEndIT {
  private static final int RECORDS = 500;
  private static final int VALUE_BYTES = 400;
  private static final int LOST_BYTES = 100_000;

  @TempDir Path folder;

  private final CommandRun run = new CommandRun();

  @Test
  void whatTheLogLostComesBackFromTheServers() throws Exception {
    Path data = folder.resolve("data");
    Map<String, String> written;
    try (LocalCluster cluster = start(data)) {
      run.expect(ExitCodes.OK, cluster.endpoint(), "admin", "namespaces", "create", "t");
      write(cluster.endpoint());
      written = records(cluster, "linearizable");
      assertEquals(RECORDS, written.size());
    }
    loseEnd(data.resolve("kafka").resolve("logs"));

    Path saved = folder.resolve("t.jsonl");
    try (LocalCluster cluster = start(data)) {
      assertEquals(1, cluster.halted().size());
      String why = cluster.halted().get(0);
      assertTrue(
          why.matches("shard 0 has halted on server-1: (EPOCH_CONTRADICTED|NEXT_OFFSET_GONE): .*"),
          why);
      assertEquals(written, records(cluster, "eventual"));
      export(cluster, "--consistency", "eventual", "--out", saved.toString());
    }

    try (LocalCluster another = start(folder.resolve("another"))) {
      run.expect(ExitCodes.OK, another.endpoint(), "admin", "namespaces", "create", "t");
      load(another, saved);
      assertEquals(written, records(another, "linearizable"));
    }

    Path shard = data.resolve("server-1").resolve("data").resolve("shards").resolve("0");
    Files.move(shard, folder.resolve("shard-0"));
    try (LocalCluster cluster = start(data)) {
      assertEquals(0, cluster.halted().size(), cluster.halted()::toString);
      int left = records(cluster, "linearizable").size();
      assertTrue(left > 0 && left < RECORDS, left + " records were left in the log");
      load(cluster, saved);
      assertEquals(written, records(cluster, "linearizable"));
    }
  }

  private static LocalCluster start(Path data) throws IOException, InterruptedException {
    return LocalCluster.start(
        new LocalClusterConfig(data, OptionalInt.of(1), OptionalInt.of(1), 0));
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

  private void load(LocalCluster cluster, Path saved) {
    run.expect(ExitCodes.OK, cluster.endpoint(), "import", "--namespace", "t", saved.toString());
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
