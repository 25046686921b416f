package io.byssus.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.byssus.cli.export.ExportFormat;
import io.byssus.cli.export.NamespaceExport;
import io.byssus.cli.export.UnfinishedFile;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ScanAll;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Exports everything to a file, and compares the file with the one that was loaded. */
final class ExportStep {
  private static final JsonMapper JSON = new JsonMapper();

  private final DemoScreen screen;

  ExportStep(DemoScreen screen) {
    this.screen = screen;
  }

  /**
   * Exports and compares.
   *
   * @param file is made, and stays
   */
  void run(List<Row> rows, Namespace namespace, Path file) throws IOException {
    long begin = System.nanoTime();
    long exported;
    try (UnfinishedFile unfinished = new UnfinishedFile(file)) {
      exported =
          NamespaceExport.run(
              namespace,
              ScanAll.defaults(),
              ReadBackStep.OWN_WRITES,
              ExportFormat.JSONL.on(unfinished.stream()),
              progress ->
                  screen.progress(
                      Math.min(progress.records(), rows.size()),
                      rows.size(),
                      System.nanoTime() - begin));
      unfinished.finish();
    }
    long nanos = System.nanoTime() - begin;
    try (BufferedReader lines = Files.newBufferedReader(file)) {
      compare(rows, lines).mustBeNone("the export contains every row of the file exactly once");
    }
    screen.measured(
        "records exported from several shards in parallel", exported, nanos, new Latencies());
    screen.checked("exported records that match the input file", exported);
    screen.line(
        String.format(
            "exported %,d records (%,d KiB) at %s; all match the loaded records",
            exported, Files.size(file) >> 10, DemoScreen.rate(exported, nanos)));
  }

  /** What differs between rows and the lines of an export, which stand in no order. */
  static Differences compare(List<Row> rows, BufferedReader lines) throws IOException {
    Map<Key, Row> missing = new HashMap<>();
    rows.forEach(row -> missing.put(row.key(), row));
    Differences differences = new Differences();
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      Row read = row(JSON.readTree(line));
      Row expected = missing.remove(read.key());
      if (expected == null) {
        differences.add(read + " appears twice in the export, or is not in the input file");
      } else if (!expected.hasValueOf(read)) {
        differences.add(
            read + " has the value " + read.valueUtf8() + ", expected " + expected.valueUtf8());
      }
    }
    missing.keySet().forEach(key -> differences.add(key + " is missing"));
    return differences;
  }

  private static Row row(JsonNode line) {
    return new Row(
        Key.of(line.path("partition_key").asText(), line.path("sort_key").asText()),
        line.path("value").asText().getBytes(StandardCharsets.UTF_8));
  }
}
