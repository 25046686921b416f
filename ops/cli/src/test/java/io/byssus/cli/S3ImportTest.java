package io.byssus.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.StoreConfig;
import io.byssus.testkit.S3Process;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code byssus import} from a real S3 server, of files that DuckDB has exported. */
@Tag("slow")
class S3ImportTest {
  private static final int ROWS = 6_000;

  @TempDir static Path serverDirectory;
  private static S3Process server;
  private static ObjectStore bucket;

  @TempDir Path folder;
  private final CommandRun command = new CommandRun();
  private Path credentials = server.credentialsFile();
  private FakeStore store;

  @BeforeAll
  static void startServer() throws IOException {
    server = S3Process.start(serverDirectory);
    bucket =
        new StoreConfig(
                server.createBucket("exports"),
                Optional.of(server.endpoint()),
                Optional.of(S3Process.REGION),
                Optional.of(server.credentialsFile()),
                1)
            .open();
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      bucket.close();
      server.close();
    }
  }

  @BeforeEach
  void start() throws IOException {
    store = new FakeStore();
    command.expect(0, store.address(), "admin", "namespaces", "create", "t");
  }

  @AfterEach
  void stop() {
    store.close();
  }

  @ParameterizedTest
  @CsvSource({"parquet, snappy", "csv, gzip", "json, zstd"})
  void anInterruptedImportOfAFolderResumesAndRejectsItsBadRow(String format, String codec)
      throws Exception {
    export(format, codec);
    Path rejected = folder.resolve("rejected");
    String[] options = {
      "--value", "{part}:{name}", "--resume", folder + "/progress", "--rejected", rejected + ""
    };
    store.refused = "4500"::equals;
    run(6, format, options);
    assertErrors(" of s3://exports/" + format + "/part=2/");
    assertErrors("to resume after record 4,000");
    store.refused = key -> false;
    run(1, format, options);
    assertErrors("rejected rows: 1");

    assertEquals(
        IntStream.range(0, ROWS)
            .boxed()
            .collect(Collectors.toMap(id -> id + "", id -> id / 2_000 + ":né," + id)),
        records());
    assertTrue(Files.readString(rejected).contains("no id"));
  }

  @Test
  void oneFileOrAPatternIsReadAndMistakesAreNamed() throws IOException {
    bucket.put("few/a.csv", "key,value\na,1\n".getBytes(UTF_8));
    bucket.put("few/a.csv.old", "key,value\na,0\n".getBytes(UTF_8));
    bucket.put("few/b.csv", "key,value\nb,2\n".getBytes(UTF_8));
    run(0, "few/a.csv");
    assertEquals(Map.of("a", "1"), records());
    run(0, "few/*.csv");
    assertEquals(Map.of("a", "1", "b", "2"), records());
    run(2, "few/c.csv");
    assertErrors("s3://exports/few/c.csv contains no Parquet, JSON Lines or CSV files");
    run(2, "few/../few");
    assertErrors("must have the form s3://BUCKET/PATH");
    credentials =
        Files.writeString(
            folder.resolve("wrong"),
            "[default]\naws_access_key_id = dummy\naws_secret_access_key = dummy-wrong\n");
    run(1, "few");
    assertErrors("access is denied");
    assertFalse(command.errors().contains("dummy-wrong"));
  }

  @Test
  void aPartThatIsOverwrittenDuringTheImportStopsIt() throws IOException {
    String rows =
        IntStream.range(0, 30_000).mapToObj(i -> i + ",v\n").collect(Collectors.joining());
    bucket.put("moving/a.csv", ("key,value\n" + rows).getBytes(UTF_8));
    bucket.put("moving/b.csv", "key,value\nb,1\n".getBytes(UTF_8));
    store.refused =
        key -> {
          if (key.equals("0")) {
            overwrite("moving/b.csv");
          }
          return false;
        };
    run(2, "moving");
    assertErrors("s3://exports/moving/b.csv: it was deleted or overwritten after it was listed");
  }

  private static void overwrite(String key) {
    try {
      bucket.put(key, "key,value\nb,2\n".getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void export(String format, String codec) throws IOException, SQLException {
    Path table = folder.resolve("table");
    try (DuckDb duck = new DuckDb()) {
      for (int part = 0; part < 3; part++) {
        String rows =
            "SELECT range AS id, 'né,' || range AS name FROM range(%d, %d)%s"
                .formatted(
                    part * 2_000,
                    part * 2_000 + 2_000,
                    part == 2 ? " UNION ALL SELECT NULL, 'no id' ORDER BY id" : "");
        duck.execute(
            "COPY (%s) TO '%s' (FORMAT %s, COMPRESSION %s)"
                .formatted(rows, table + "-" + part, format, codec));
        bucket.put(format + "/part=" + part + "/0000_part_00", Path.of(table + "-" + part));
      }
    }
    bucket.put(format + "/_SUCCESS", new byte[0]);
  }

  private void run(int exit, String path, String... options) {
    List<String> words =
        new ArrayList<>(List.of("import", "--namespace", "t", "s3://exports/" + path));
    words.addAll(List.of("--s3-endpoint", server.endpoint(), "--s3-region", S3Process.REGION));
    words.addAll(List.of("--s3-credentials-file", credentials.toString()));
    words.addAll(List.of(options));
    command.expect(exit, store.address(), words.toArray(String[]::new));
  }

  private Map<String, String> records() {
    return store.records.entrySet().stream()
        .collect(
            Collectors.toMap(
                record -> record.getKey().getPartitionKey().toStringUtf8(),
                record -> record.getValue().getValue().toStringUtf8()));
  }

  private void assertErrors(String text) {
    assertTrue(command.errors().contains(text), command::errors);
  }
}
