package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.io.MoreFiles;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  /**
   * The databases, receivers and repositories of the definitions no longer exist, and Kafka has
   * deleted the events. So the results can only come from the stored state.
   */
  @ParameterizedTest
  @CsvSource({"262c6f7, 2", "7d6f1294, 3", "67ff5257, 4", "e542dc98, 5"})
  void everyKindOfDefinitionOpensWithItsResults(String commit, int format) throws Exception {
    unpack(commit);
    Path expected = folder.resolve("expected");
    try (LocalCluster cluster =
        LocalCluster.start(
            new LocalClusterConfig(
                folder.resolve("data"), OptionalInt.empty(), OptionalInt.empty(), 0))) {
      String endpoint = cluster.endpoint();
      await(() -> run.expect(ExitCodes.OK, endpoint, "admin", "finish-upgrade"));

      run.input(
          """
          {"user": "u1", "id": "e2", "what": "film", "time": 1767225602000}
          {"user": "u1", "id": "e4", "what": "page", "time": 1767225604000}
          """
              .getBytes(StandardCharsets.UTF_8));
      run.expect(ExitCodes.OK, endpoint, "signals", "send", "events", "-");
      await(
          () -> {
            run.expect(ExitCodes.OK, endpoint, "signals", "session", "visits", "u1");
            assertEquals(3, run.json().findPath("count").asInt(), "the repeated event counts once");
          });
      if (format >= 3) {
        run.expect(ExitCodes.OK, endpoint, "kv", "put", "stock", "u1", "{}");
        await(() -> run.expect(ExitCodes.OK, endpoint, "kv", "get", "stock-stock", "u1"));
      }

      try (Stream<Path> files = Files.list(expected)) {
        for (Path file : files.filter(one -> one.toString().endsWith(".jsonl")).toList()) {
          String name = MoreFiles.getNameWithoutExtension(file);
          run.expect(ExitCodes.OK, endpoint, "export", "--namespace", name);
          assertEquals(
              untouched(Files.readAllLines(file)), untouched(run.text().lines().toList()), name);
        }
      }
      run.expect(ExitCodes.OK, endpoint, "get", "--json");
      assertEquals(
          generations(JSON.readTree(expected.resolve("definitions.json").toFile())),
          generations(run.json()),
          "nothing is rebuilt");
    }
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(assertion);
  }

  /** The values by key, except for the key that the test changes. */
  private static Map<String, JsonNode> untouched(List<String> exported) throws IOException {
    Map<String, JsonNode> values = new TreeMap<>();
    for (String line : exported) {
      JsonNode record = JSON.readTree(line);
      String key = record.get("partition_key").textValue();
      if (!key.equals("u1")) {
        values.put(key + "/" + record.get("sort_key").textValue(), record.get("value"));
      }
    }
    assertFalse(values.isEmpty());
    return values;
  }

  private static Set<String> generations(JsonNode definitions) {
    Set<String> all = new TreeSet<>();
    for (JsonNode definition : definitions) {
      for (JsonNode generation : definition.required("generations")) {
        all.add(
            "%s %s %s %s"
                .formatted(
                    definition.required("kind"),
                    definition.required("name"),
                    generation.required("generation"),
                    generation.required("state")));
      }
    }
    return all;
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
