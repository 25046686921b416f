package io.byssus.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code byssus import --dry-run} with Parquet input. */
class ParquetImportTest {
  private static DuckDb duck;

  @TempDir Path folder;
  private final CommandRun command = new CommandRun();

  @BeforeAll
  static void start() throws SQLException {
    duck = new DuckDb();
  }

  @AfterAll
  static void stop() throws SQLException {
    duck.close();
  }

  @Test
  void directoryNamesAreColumnsAndMarkerFilesAreSkipped() throws Exception {
    Path table =
        duck.write(
            folder.resolve("table"),
            "FROM (VALUES (1, 'a/b+c 5%'), (2, NULL), (1, 'é')) t(id, city)",
            "PARTITION_BY (city)");
    Files.createFile(table.resolve("_SUCCESS"));
    Files.writeString(table.resolve("._SUCCESS.crc"), "crc");
    assertEquals(
        List.of(
            "1={\"id\":1,\"city\":\"a/b+c 5%\"}",
            "1={\"id\":1,\"city\":\"é\"}", "2={\"id\":2,\"city\":null}"),
        records(table).stream().sorted().toList());
    assertErrors("Parquet, 3 rows in 3 files");
    assertErrors("the first in row 1 of " + table.resolve("city=a%2Fb%2Bc%205%25/data_0.parquet"));
  }

  @Test
  void anIncompleteDirectoryIsRefusedBeforeTheFirstRecord() throws Exception {
    refused("contains no Parquet, JSON Lines or CSV files", folder);
    byte[] valid = Files.readAllBytes(duck.write(folder.resolve("a.parquet"), "SELECT 1 AS id"));
    Path cut = Files.write(folder.resolve("b.parquet"), Arrays.copyOf(valid, valid.length / 2));
    refused(cut + " has no Parquet footer", folder);
    assertEquals("", command.text());
    Files.delete(cut);
    Files.createDirectory(folder.resolve("_temporary"));
    refused("_temporary belongs to a job that is running or has failed", folder);
    Path data = Files.createDirectory(folder.resolve("data"));
    Files.createFile(Files.createDirectory(folder.resolve("metadata")).resolve("v1.metadata.json"));
    refused("is an Iceberg table", data);
    Files.createDirectory(folder.resolve("_delta_log"));
    refused("is a Delta Lake table", folder);
  }

  @Test
  void filesThatDatabricksHasNotCommittedOrHasRemovedAreSkipped() throws Exception {
    for (String file : List.of("tid-1-old", "tid-2-new", "tid-2-failed", "tid-3-vacuumed")) {
      duck.write(folder.resolve("part-" + file), "SELECT '" + file + "' AS key, 1 AS value");
    }
    String commit = "{\"added\":[\"part-%s\"],\"removed\":[%s]}";
    Files.writeString(folder.resolve("_committed_1"), commit.formatted("tid-1-old", ""));
    Files.createFile(folder.resolve("_started_2"));
    refused("_started_2 belongs to a job that is running or has failed", folder);
    Path second = Files.createFile(folder.resolve("_committed_2"));
    refused("_committed_2 does not list the committed files", folder);
    Files.writeString(second, commit.formatted("tid-2-new", "\"part-tid-1-old\""));
    assertEquals(List.of("tid-2-new=1", "tid-3-vacuumed=1"), records(folder));
  }

  @Test
  void standardInputAndAFileWithoutRowsAreRead() throws Exception {
    Path file = duck.write(folder.resolve("t"), "SELECT 'a' AS key, 0.000000010 AS value");
    command.input(Files.readAllBytes(file));
    assertEquals(List.of("a=0.000000010"), records("-"));
    assertEquals(List.of(), records(duck.write(file, "SELECT 1 AS id WHERE false")));
    refused("--columns do not apply to Parquet", file, "--columns", "id");
    refused("is a Parquet file; remove --format", file, "--format", "csv");
    command.input("PARENT,id\na,1\n".getBytes(StandardCharsets.UTF_8));
    assertEquals(List.of("1=a"), records("-", "--value", "parent"));
    refused("the input is not a Parquet file", "-", "--format", "parquet");
  }

  @Test
  void binaryColumnsAreBytesInKeysAndBase64InObjects() throws Exception {
    Path file = duck.write(folder.resolve("t"), "SELECT 'k'::BLOB AS id, '\\xFF'::BLOB AS b, 1 n");
    assertEquals(List.of("k={\"b_base64\":\"/w==\",\"n\":1}"), records(file, "--value", "b,n"));
    run(0, file, "--value", "b");
    assertEquals("/w==", command.json().get("value_base64").asText());
  }

  @Test
  void aFloatKeyHasNoExponentAndABase64ColumnKeepsItsName() throws Exception {
    Path file = duck.write(folder.resolve("t"), "SELECT 12345678::DOUBLE id, 'eA==' x_base64");
    assertEquals(List.of("12345678.0=eA=="), records(file, "--value", "x_base64"));
    assertFalse(command.errors().contains("warning"), command::errors);
  }

  @Test
  void aTimestampWithAZoneIsAnExpiry() throws Exception {
    Path file =
        duck.write(folder.resolve("t"), "SELECT 1 id, TIMESTAMPTZ '2100-01-01 02:00:00+02' ends");
    run(0, file, "--expires", "ends");
    assertEquals("2100-01-01T00:00:00Z", command.json().get("expires").asText());
  }

  @Test
  void rejectedRowsAreJsonLinesThatCanBeCorrectedAndImported() throws Exception {
    Path file =
        duck.write(
            folder.resolve("t"), "FROM (VALUES (1, '{}'::JSON), (NULL, E'[1,\\n2]')) t(id, doc)");
    refused("row 2: the column id is null", file);
    Path rejected = folder.resolve("rejected");
    run(1, file, "--rejected", rejected.toString());
    assertEquals("{\"id\":null,\"doc\":[1, 2]}\n", Files.readString(rejected));
    Files.writeString(rejected, Files.readString(rejected).replace("null", "2"));
    assertEquals(List.of("2={\"id\":2,\"doc\":[1, 2]}"), records(rejected));
  }

  @Test
  void anUnsupportedColumnRejectsARowOnlyIfItIsUsed() throws Exception {
    Path file = duck.write(folder.resolve("t"), "SELECT 1 id, 'x' n, 5::VARIANT v");
    refused("row 1: the column v has the unsupported type VARIANT", file);
    assertEquals(List.of("1=x"), records(file, "--value", "n"));
  }

  private void run(int exit, Object input, String... options) {
    List<String> words =
        new ArrayList<>(List.of("import", "--namespace", "t", "--dry-run", input.toString()));
    words.addAll(List.of(options));
    assertEquals(exit, command.execute(words), command::errors);
  }

  private List<String> records(Object input, String... options) throws IOException {
    run(0, input, options);
    return command.jsonLines().stream()
        .map(record -> record.get("partition_key").asText() + "=" + record.get("value").asText())
        .toList();
  }

  private void refused(String message, Object input, String... options) {
    run(2, input, options);
    assertErrors(message);
  }

  private void assertErrors(String text) {
    assertTrue(command.errors().contains(text), command::errors);
  }
}
