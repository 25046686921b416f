package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.cluster.LocalCluster;
import io.byssus.cluster.LocalClusterConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a real cluster exports, it imports. */
@Tag("slow")
class ImportIT {
  private static final int RECORDS = 2_000;

  @TempDir Path folder;
  private final CommandRun command = new CommandRun();
  private LocalCluster cluster;

  @Test
  void anExportOfAnImportedExportIsTheSame() throws IOException, InterruptedException {
    try (LocalCluster started =
        LocalCluster.start(
            new LocalClusterConfig(
                folder.resolve("data"), OptionalInt.of(1), OptionalInt.of(4), 0))) {
      cluster = started;
      create("first");
      command.input(input().getBytes(StandardCharsets.UTF_8));
      run("import", "--namespace", "first", "--session", session());
      for (String format : List.of("jsonl", "csv", "spreadsheet")) {
        List<String> first = export("first", format);
        create(format);
        run(
            "import",
            "--namespace",
            format,
            "--session",
            session(),
            folder.resolve("first." + format).toString());
        assertEquals(first, export(format, format));
      }
    }
  }

  /** Records with versions of their own, some of which expire in 2100, and some that are bytes. */
  private static String input() {
    StringBuilder lines = new StringBuilder();
    for (int i = 1; i <= RECORDS; i++) {
      lines
          .append("{\"partition_key\":\"=")
          .append(i % 50)
          .append("\",\"sort_key\":\"00")
          .append(i);
      lines.append(
          i % 3 == 0 ? "\",\"value_base64\":\"/wA=\"" : "\",\"value\":\"Köln;\\r\\n\\\"1\\\"\"");
      lines.append(i % 2 == 0 ? ",\"expires\":\"2100-01-01T00:00:00Z\"" : "");
      lines.append(",\"version\":\"").append(i).append("\"}\n");
    }
    return lines.toString();
  }

  private String session() {
    return folder.resolve("session").toString();
  }

  private void create(String name) {
    run("admin", "namespaces", "create", name, "--conflict-rule", "version");
  }

  /** The lines of an export, which stand in no order between shards. */
  private List<String> export(String namespace, String format) throws IOException {
    Path file = folder.resolve(namespace + "." + format);
    run(
        "export",
        "--namespace",
        namespace,
        "--format",
        format,
        "--session",
        session(),
        "--out",
        file.toString());
    List<String> lines = Files.readAllLines(file).stream().sorted().toList();
    assertEquals(
        format.equals("jsonl") ? RECORDS : RECORDS + 1 + (RECORDS - RECORDS / 3), lines.size());
    return lines;
  }

  private void run(String... words) {
    command.expect(0, cluster.endpoint(), words);
  }
}
