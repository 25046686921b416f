package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.proto.kv.v1.Record;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code byssus import}, against a store in memory. */
@Tag("slow")
class ImportCommandTest {
  @TempDir Path folder;
  private final CommandRun command = new CommandRun();
  private FakeStore store;

  @BeforeEach
  void start() throws IOException {
    store = new FakeStore();
    command.expect(0, store.address(), "admin", "namespaces", "create", "t");
  }

  @AfterEach
  void stop() {
    store.close();
  }

  private void run(int exit, String... words) {
    List<String> all = new ArrayList<>(List.of("import", "--namespace", "t"));
    all.addAll(Arrays.asList(words));
    command.expect(exit, store.address(), all.toArray(String[]::new));
  }

  private String file(String name, String content) throws IOException {
    return Files.writeString(folder.resolve(name), content).toString();
  }

  private static String rows(int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(i -> i + ",v" + i + "\n")
        .collect(Collectors.joining());
  }

  private String errors(int line) {
    return command.errors().lines().toList().get(line);
  }

  private List<String> records() {
    return store.records.entrySet().stream()
        .map(
            e ->
                e.getKey().getPartitionKey().toStringUtf8()
                    + "/"
                    + e.getKey().getSortKey().toStringUtf8()
                    + "="
                    + e.getValue().getValue().toStringUtf8())
        .toList();
  }

  @Test
  void aFileOrStandardInputBecomesRecords() throws IOException {
    run(0, file("t.csv", "key,value\na,1\nb,2\n"));
    assertEquals(List.of("a/=1", "b/=2"), records());
    assertEquals(
        folder.resolve("t.csv") + ": CSV, ',' between columns, the header in line 1, UTF-8",
        errors(0));
    assertTrue(errors(1).startsWith("2 records written to t in "), command.errors());
    command.input("{\"id\":\"c\"}".getBytes(StandardCharsets.UTF_8));
    run(0);
    assertEquals("c/={\"id\":\"c\"}", records().get(2));
  }

  @Test
  void aDryRunShowsRecordsAndWritesNone() throws IOException {
    String input = file("t.csv", "id,name\n" + rows(0, 9) + "0,again\n");
    run(0, input, "--dry-run", "--sort-key", "{name}\\0x");
    assertEquals(5, command.jsonLines().size());
    assertEquals(
        "{\"partition_key\":\"0\",\"sort_key\":\"v0\\u0000x\",\"value\":\"{\\\"id\\\":\\\"0\\\",\\\"name\\\":\\\"v0\\\"}\"}",
        command.text().lines().findFirst().orElseThrow());
    assertEquals("10 records; nothing was written", errors(1));
    run(0, input, "--dry-run");
    assertTrue(errors(2).startsWith("warning: rows with a duplicate key: 1, the first in line 11"));
    String misspelt = file("t.jsonl", "{\"id\":1,\"name\":2}\n");
    run(0, misspelt, "--dry-run", "--value", "name,agee");
    assertEquals("warning: no row has a column agee", errors(2));
    assertEquals(0, store.written.get());
  }

  @Test
  void aMissingNamespaceIsAnsweredByTheCommandThatCreatesIt() throws IOException {
    command.expect(3, store.address(), "import", "--namespace", "places", file("t.csv", "id\n1\n"));
    assertEquals(
        "byssus: there is no namespace places; create it with: byssus namespaces create"
            + " places",
        errors(1));
  }

  @Test
  void anImportThatTheLogDoesNotTakeStopsAndGoesOnWhereItWas() throws IOException {
    String input = file("t.csv", "key,value\n" + rows(0, 5_000));
    Path progress = folder.resolve("progress");
    store.refused = key -> Integer.parseInt(key) >= 2_500;
    run(6, input, "--resume", progress.toString());
    assertEquals(2_500, store.written.get());
    Matcher report =
        Pattern.compile(
                "the import stopped; 2,500 records are written, [\\d,]+ failed, for example at line"
                    + " (\\d+)\\. Run the same command to resume after record 2,000")
            .matcher(errors(1));
    assertTrue(report.matches(), errors(1));
    // Any refused row can fail first. Row 0 is in line 2.
    int row = Integer.parseInt(report.group(1)) - 2;
    assertTrue(row >= 2_500 && row < 5_000, errors(1));
    assertTrue(errors(2).startsWith("byssus: "), errors(2));

    store.refused = key -> false;
    run(0, input, "--resume", progress.toString());
    assertEquals("resuming after 2,000 records", errors(1));
    assertEquals(2_500 + 3_000, store.written.get());
    assertEquals(5_000, store.records.size());
    assertFalse(Files.exists(progress), "nothing is left to go on with");
  }

  @Test
  void aStateFileInAMissingDirectoryIsRefusedBeforeTheFirstWrite() throws IOException {
    String input = file("t.csv", "key,value\n" + rows(0, 10));
    Path missing = folder.resolve("loads");
    for (String option : List.of("--resume", "--session")) {
      run(2, input, option, missing.resolve("monday").toString());
      assertTrue(command.errors().contains(option), command.errors());
      assertTrue(
          command.errors().contains(missing + " is not a writable directory; create it"),
          command.errors());
    }
    assertEquals(0, store.written.get());
  }

  @Test
  void aResumedImportRepeatsAFailedWriteThatLaterWritesHaveOvertaken() throws IOException {
    String input = file("t.csv", "key,value\n" + rows(0, 5_000));
    String progress = folder.resolve("progress").toString();
    store.refused = "1200"::equals;
    run(6, input, "--resume", progress);
    assertTrue(
        errors(1)
            .endsWith(
                ", 1 failed, for example at line 1202. Run the same command to resume after"
                    + " record 1,000"),
        errors(1));

    store.refused = key -> false;
    run(0, input, "--resume", progress);
    assertEquals(
        IntStream.range(0, 5_000).mapToObj(i -> i + "/=v" + i).collect(Collectors.toSet()),
        Set.copyOf(records()));
  }

  @Test
  void theProgressOfAnotherInputOrNamespaceIsRefused() throws IOException {
    String progress = folder.resolve("progress").toString();
    store.refused = key -> Integer.parseInt(key) >= 1_500;
    run(6, file("t.csv", "key,value\n" + rows(0, 5_000)), "--resume", progress);
    store.refused = key -> false;
    run(2, file("t.csv", "key,value\n" + rows(1, 5_000)), "--resume", progress);
    assertTrue(command.errors().contains("differ from those imported before"));
    command.expect(0, store.address(), "admin", "namespaces", "create", "other");
    command.expect(
        2,
        store.address(),
        "import",
        "--namespace",
        "other",
        folder.resolve("t.csv").toString(),
        "--resume",
        progress);
    assertTrue(command.errors().contains("another namespace"), command.errors());
    assertEquals(1_500, store.written.get());
  }

  @Test
  void aBadRowStopsTheImportUnlessRejectedRowsAreKept() throws IOException {
    String input = file("t.csv", "key;value\na;1\nb\nc;3\n");
    run(2, input);
    assertEquals(List.of("a/=1"), records());
    assertTrue(errors(2).startsWith("byssus: line 3: has 1 of 2 columns"), command.errors());
    assertTrue(errors(2).endsWith("Use --rejected FILE to skip such rows"));

    Path rejected = folder.resolve("bad.csv");
    run(1, input, "--rejected", rejected.toString());
    assertEquals(List.of("a/=1", "c/=3"), records());
    assertEquals("key;value\nb\n", Files.readString(rejected));
    assertEquals("byssus: rejected rows: 1; they are in " + rejected, errors(3));
    run(6, input, "--rejected", rejected.toString());
    assertEquals("byssus: " + rejected + " exists already; --force replaces it", errors(1));

    run(0, file("good.csv", "key,value\na,1\n"), "--rejected", rejected.toString(), "--force");
    assertEquals("key;value\nb\n", Files.readString(rejected), "there was none to replace it");
  }

  @Test
  void recordsThatAreThereCanBeLeftAlone() throws IOException {
    run(0, file("t.csv", "key,value\na,1\n"));
    run(0, file("t.csv", "key,value\na,2\nb,2\n"), "--if-absent");
    assertEquals(List.of("a/=1", "b/=2"), records());
    assertTrue(errors(1).startsWith("1 record written to t"), errors(1));
    assertEquals("existing records left unchanged: 1", errors(2));
  }

  @Test
  void underTheRuleVersionEachRecordBringsItsOwn() throws IOException {
    command.expect(
        0, store.address(), "admin", "namespaces", "create", "v", "--conflict-rule", "version");
    String input = file("t.csv", "id,n\na,18446744073709551615\n");
    command.expect(2, store.address(), "import", "--namespace", "v", input);
    assertTrue(command.errors().contains("choose its column with --version from id, n"));
    command.expect(0, store.address(), "import", "--namespace", "v", input, "--version", "n");
    Record record = store.records.values().iterator().next();
    assertEquals(-1, record.getVersion());
    run(2, input, "--version", "n");
    assertTrue(command.errors().contains("remove --version"), command.errors());
  }
}
