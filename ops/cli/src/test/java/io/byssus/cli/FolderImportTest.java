package io.byssus.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code byssus import --dry-run} with a folder of text files. */
class FolderImportTest {
  @TempDir Path folder;
  @TempDir Path other;
  private final CommandRun command = new CommandRun();

  @Test
  void eachPartHasAHeaderAndItsFoldersAddColumns() throws IOException {
    write("country=DE/part-0.csv.gz", "");
    write("country=DE/part-1.csv.gz", "id;name\n1;Köln\n");
    write("country=NL/part-0.csv", "id;name\n");
    write("country=NL/part-1.csv", "id;name\n2;Delft\n");
    write("_SUCCESS", "");
    write("manifest", "{}");
    assertEquals(
        List.of(
            "DE/1={\"id\":\"1\",\"name\":\"Köln\",\"country\":\"DE\"}",
            "NL/2={\"id\":\"2\",\"name\":\"Delft\",\"country\":\"NL\"}"),
        records(folder, "--partition-key", "{country}/{id}"));
    assertErrors("4 files of CSV, ';' between columns");
    Path swapped = write("country=NL/part-2.csv", "name;id\nGouda;3\n");
    run(2, folder);
    assertErrors(swapped + " has another format or header than ");
  }

  @Test
  void rejectedCsvRowsOfAllPartsCanBeImportedAfterACorrection() throws IOException {
    Path first = write("day=1/a.csv", "id,n\n1,a\n,b\n");
    Path second = write("day=2/a.csv", "id,n\n3,c,d\n");
    run(2, folder);
    assertErrors("line 3 of " + first + ": ");
    Path rejected = other.resolve("rejected");
    run(1, folder, "--rejected", rejected.toString());
    assertErrors("line 2 of " + second + ": ");
    assertEquals("id,n,day\n\"\",b,1\n3,c,d,2\n", Files.readString(rejected));
    Files.writeString(rejected, "id,n,day\n2,b,1\n");
    assertEquals(List.of("2={\"id\":\"2\",\"n\":\"b\",\"day\":\"1\"}"), records(rejected));
  }

  @Test
  void jsonRowsKeepTheirTextAndTheirOwnFields() throws IOException {
    write("day=1/a.json", "{\"id\": 1, \"n\": 1.50}\n{\"id\":2,\"day\":\"own\"}");
    write("day=__HIVE_DEFAULT_PARTITION__/a.json.gz", "{\"id\":3}\n");
    assertEquals(
        List.of(
            "1={\"id\": 1, \"n\": 1.50,\"day\":\"1\"}",
            "2={\"id\":2,\"day\":\"own\"}",
            "3={\"id\":3,\"day\":null}"),
        records(folder));
  }

  @Test
  void aTruncatedPartIsNamedAndStopsTheImport() throws IOException {
    String rows =
        IntStream.range(0, 50_000).mapToObj(i -> i + ",a\n").collect(Collectors.joining());
    Path part = write("a.csv.gz", "id,n\n" + rows);
    byte[] whole = Files.readAllBytes(part);
    Files.write(part, Arrays.copyOf(whole, whole.length - 100));
    run(1, folder, "--rejected", other.resolve("rejected").toString());
    assertErrors("cannot read " + part + ": Unexpected end");
  }

  @Test
  void theOptionsOfS3NeedAnAddressInS3() {
    run(2, folder, "--s3-region", "eu-west-1");
    assertErrors("require an s3:// input");
  }

  private Path write(String name, String text) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    try (OutputStream raw = Files.newOutputStream(file);
        OutputStream out = name.endsWith(".gz") ? new GZIPOutputStream(raw) : raw) {
      out.write(text.getBytes(UTF_8));
    }
    return file;
  }

  private void run(int exit, Path input, String... options) {
    List<String> words =
        new ArrayList<>(List.of("import", "--namespace", "t", "--dry-run", input.toString()));
    words.addAll(List.of(options));
    assertEquals(exit, command.execute(words), command::errors);
  }

  private List<String> records(Path input, String... options) throws IOException {
    run(0, input, options);
    return command.jsonLines().stream()
        .map(record -> record.get("partition_key").asText() + "=" + record.get("value").asText())
        .toList();
  }

  private void assertErrors(String text) {
    assertTrue(command.errors().contains(text), command::errors);
  }
}
