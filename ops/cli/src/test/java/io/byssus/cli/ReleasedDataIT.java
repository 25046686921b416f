package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a release has stored opens whole in every later one. {@code released/COMMIT.zip} holds the
 * data directory of a {@code byssus local} of that commit, partly ended by SIGKILL, and what the
 * same commit exported of it.
 */
@Tag("slow")
class ReleasedDataIT {
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path folder;

  private final CommandRun run = new CommandRun();

  @Test
  void theDataOfTheFirstReleaseOpensWhole() throws IOException, InterruptedException {
    unpack("d1b5257");
    Path expected = folder.resolve("expected");
    Instant now = Instant.now();
    try (LocalCluster cluster =
        LocalCluster.start(
            new LocalClusterConfig(
                folder.resolve("data"), OptionalInt.empty(), OptionalInt.empty(), 0))) {
      String endpoint = cluster.endpoint();
      Set<String> compared = new TreeSet<>();
      for (JsonNode namespace : JSON.readTree(expected.resolve("namespaces.json").toFile())) {
        String name = namespace.get("name").textValue();
        boolean deleted = namespace.get("state").textValue().equals("DELETED");
        if (deleted && gone(namespace.get("undelete_until"), now)) {
          continue;
        }
        if (deleted && name.equals("gone")) {
          run.expect(ExitCodes.OK, endpoint, "admin", "namespaces", "undelete", name);
        }
        if (!deleted || name.equals("gone")) {
          run.expect(ExitCodes.OK, endpoint, "export", "--namespace", name);
          assertEquals(
              lasting(Files.readAllLines(expected.resolve(name + ".jsonl")), now),
              lasting(run.text().lines().toList(), now),
              name);
          compared.add(name);
        }
      }
      assertEquals(13, compared.size(), compared.toString());
      compareVersions(endpoint, Files.readAllLines(expected.resolve("versions.jsonl")));
      run.expect(
          ExitCodes.OK,
          endpoint,
          "kv",
          "get",
          "plain",
          firstKey(expected.resolve("plain.jsonl")),
          "--session",
          expected.resolve("session").toString());
    }
  }

  private void compareVersions(String endpoint, List<String> expected) throws IOException {
    assertFalse(expected.isEmpty());
    for (String line : expected) {
      JsonNode record = JSON.readTree(line);
      run.expect(
          ExitCodes.OK,
          endpoint,
          "kv",
          "versions",
          record.get("namespace").textValue(),
          record.get("key").textValue(),
          "--json");
      List<JsonNode> versions = new ArrayList<>();
      record.get("versions").forEach(versions::add);
      assertEquals(versions, run.jsonLines(), line);
    }
  }

  private static String firstKey(Path lines) throws IOException {
    JsonNode record = JSON.readTree(Files.readAllLines(lines).get(0));
    return record.get("partition_key").textValue() + "/" + record.get("sort_key").textValue();
  }

  /** Without the records that have expired since they were exported, or are about to. */
  private static Set<JsonNode> lasting(List<String> lines, Instant now) throws IOException {
    Set<JsonNode> records = new HashSet<>();
    for (String line : lines) {
      JsonNode record = JSON.readTree(line);
      if (!gone(record.get("expires"), now)) {
        records.add(record);
      }
    }
    return records;
  }

  private static boolean gone(JsonNode instant, Instant now) {
    return instant != null && Instant.parse(instant.textValue()).isBefore(now.plusSeconds(3_600));
  }

  private void unpack(String commit) throws IOException {
    try (InputStream file = getClass().getResourceAsStream("/released/" + commit + ".zip");
        ZipInputStream zip = new ZipInputStream(file)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path target = folder.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(target);
        } else {
          Files.createDirectories(target.getParent());
          Files.copy(zip, target);
        }
      }
    }
  }
}
