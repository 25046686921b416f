package io.byssus.systemtests;

import static io.byssus.systemtests.LeastPrivilege.apply;
import static io.byssus.systemtests.LeastPrivilege.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.client.LoadOptions;
import io.byssus.client.LoadPath;
import io.byssus.client.NamespaceLoad;
import io.byssus.client.OperationOptions;
import io.byssus.client.PartUploader;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.StoredRecord;
import io.byssus.client.UploadTarget;
import io.byssus.client.access.AccessLevel;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.admin.Quota;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.model.ErrorCode;
import io.byssus.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Loads from files on a cluster with security: their results, and every way in which they end. */
@Tag("slow")
@Timeout(300)
final class FileLoadTest {
  private static final LoadOptions FILES = LoadOptions.defaults().withPath(LoadPath.FILES);
  private static final Map<String, String> OLD = Map.of("old", "1");

  @TempDir private static Path folder;
  @AutoClose private static SecureLocalCluster cluster;
  private static ByssusClient admin;
  private static Path token;

  @BeforeAll
  static void start() throws Exception {
    cluster = SecureLocalCluster.start(folder);
    admin = cluster.admin();
    token = cluster.token("loader", AccessLevel.MANAGE, "namespace/*");
  }

  @Test
  void anImportIsServedMirroredAndRolledBack() {
    create(NamespaceSettings.of("stock").withChangeRetention(Duration.ofHours(1)));
    apply("ChangeSource", "stock", "namespace: stock, partitions: 1").accept(admin);
    apply("Sink", "twin", "from: stock, namespaces: {}").accept(admin);
    await(() -> assertEquals(OLD, mirrored()));
    Map<String, String> expected = new TreeMap<>();
    StringBuilder rows = new StringBuilder();
    for (int i = 0; i < 3_000; i++) {
      expected.put("k" + i % 2_000, "v" + i);
      rows.append("k" + i % 2_000 + ",v" + i + "\n");
    }

    byssus(0, "now serves", rows.toString(), "import --replace --via files --namespace stock");

    assertEquals(expected, records("stock"));
    assertEquals(OperationState.SUCCEEDED, operation("stock").state());
    admin.namespace("stock").put(Key.of("k7"), "later");
    expected.put("k7", "later");
    await(() -> assertEquals(expected, mirrored()));
    byssus(0, "now serves", "", "admin namespaces rollback stock");
    assertEquals(OLD, records("stock"));
    await(() -> assertEquals(OLD, mirrored()));
    byssus(0, "now serves", "", "import --replace --via files --namespace stock --min-records 0");
    assertEquals(Map.of(), records("stock"));
  }

  private static Map<String, String> mirrored() {
    Map<String, String> rows = records("twin-stock");
    rows.replaceAll((key, json) -> json.replaceFirst(".*\"_value\":\"(\\w+)\".*", "$1"));
    return rows;
  }

  @Test
  void bothPathsImportTheSameRecordsFromAGeneratedFile() throws IOException {
    RandomGenerator random = Seed.of("FileLoadTest").random();
    List<String> expiries = List.of("", "", "2100-01-01T00:00:00Z", "2001-01-01T00:00:00Z");
    StringBuilder rows = new StringBuilder("partition_key,sort_key,value,version,expires,base64\n");
    for (int i = 0; i < 5_000; i++) {
      String key = "é" + random.nextInt(500) + "," + "s".repeat(random.nextInt(4));
      String expires = expiries.get(random.nextInt(expiries.size()));
      rows.append("%s,v%d,%d,%s,\n".formatted(key, i, 1 + random.nextInt(4), expires));
    }
    Path file = Files.writeString(folder.resolve("generated.csv"), rows);
    for (ConflictRule rule : List.of(ConflictRule.LOG_ORDER, ConflictRule.VERSION)) {
      String name = "paths" + rule.ordinal();
      admin.admin().createNamespace(NamespaceSettings.of(name).withConflictRule(rule));
      Set<List<Object>> logged = imported(name, file, "log");
      assertTrue(logged.size() > 1_000 && logged.size() < 1_700, logged.size() + " records");
      assertEquals(logged, imported(name, file, "files"));
    }
  }

  private static Set<List<Object>> imported(String name, Path file, String via) {
    byssus(
        0,
        "now serves",
        "",
        "import --replace %s --namespace %s --via %s".formatted(file, name, via));
    Set<List<Object>> found = new HashSet<>();
    try (ScanAllCursor all = admin.namespace(name).scanAll(ScanAll.defaults())) {
      all.forEach(each -> found.add(List.of(each.key(), each.valueUtf8(), each.expires())));
    }
    return found;
  }

  @Test
  void aResumedImportUploadsOnlyTheMissingParts() throws IOException {
    create(NamespaceSettings.of("dues"));
    String rows = "a,1\nb,2\nc,3\nd,4\n,5\ne,6\nf,7\ng,8\nh,9\ni,10\nj,11\nk,12\nl,13\nm,14\n";
    Path saved = folder.resolve("resume");
    String command =
        "import --replace --namespace dues --force --rejected %s --resume %s"
            .formatted(folder.resolve("rejected"), saved);
    byssus(2, "cannot be combined", rows, command + " --via files --if-absent");
    byssus(1, "--spool-dir", rows, command + " --via files --spool-dir " + folder.resolve("no"));
    byssus(1, "1 row was rejected", rows, command + " --via files");
    assertEquals(OLD, records("dues"));
    List<Path> parts = objects("dues");
    Files.delete(parts.get(0));
    Files.setLastModifiedTime(parts.get(1), FileTime.fromMillis(0));

    byssus(2, "belongs to a load via files", rows, command + " --via log");
    byssus(0, "only missing parts", rows, command + " --max-rejected 1");

    assertEquals(13, records("dues").size());
    assertEquals(FileTime.fromMillis(0), Files.getLastModifiedTime(parts.get(1)));
    assertFalse(Files.exists(saved));
  }

  @Test
  void aCancelledOrAbortedLoadLeavesNoPart() throws IOException {
    create(NamespaceSettings.of("tolls"));
    try (NamespaceLoad load = uploaded("tolls")) {
      assertEquals(1, objects("tolls").size());
      assertTrue(operation("tolls").progress().step().startsWith("upload"));
      Path operator = cluster.token("operator", AccessLevel.DESCRIBE, "cluster", "namespace/*");
      byssus(operator, 0, "upload; ", "", "operations list");
      assertFails(
          ErrorCode.NAMESPACE_READ_ONLY,
          "being loaded from files",
          () -> admin.namespace(load.staging().name()).put(Key.of("k"), "hidden"));

      admin.operations().cancel(operation("tolls").id());

      assertFails(ErrorCode.NAMESPACE_CHANGED, "was cancelled", load::commit);
    }
    await(() -> assertEquals(List.of(), objects("tolls")));
    uploaded("tolls").close();
    assertEquals(OperationState.CANCELLED, operation("tolls").state());
    await(() -> assertEquals(List.of(), objects("tolls")));
    assertEquals(OLD, records("tolls"));
  }

  @Test
  void aDamagedOrMissingPartFailsTheLoadWithItsName() throws IOException {
    create(NamespaceSettings.of("fares"));
    try (NamespaceLoad load = uploaded("fares")) {
      Path part = objects("fares").get(0);
      Files.delete(part);
      assertFails(ErrorCode.INVALID_REQUEST, part.getFileName().toString(), load::commit);
      Files.writeString(part, "damaged");
      assertFails(ErrorCode.NAMESPACE_CHANGED, part.getFileName().toString(), load::commit);
      assertEquals(OperationState.FAILED, operation("fares").state());
      assertTrue(operation("fares").error().contains(part.getFileName().toString()));
    }
    await(() -> assertEquals(List.of(), objects("fares")));
    assertEquals(OLD, records("fares"));
  }

  @Test
  void onlyTheAddedPartsCountWithTheirVersionsAndLifetimes() {
    admin
        .admin()
        .createNamespace(NamespaceSettings.of("bids").withConflictRule(ConflictRule.VERSION));
    Instant expiry = Instant.parse("2100-01-01T00:00:00Z");
    OperationOptions version = OperationOptions.defaults().withVersion(5);
    try (NamespaceLoad load = admin.loads().start("bids", FILES);
        PartUploader task = admin.loads().uploader(load.uploadTarget(), FILES);
        PartUploader abandoned = admin.loads().uploader(load.uploadTarget(), FILES)) {
      task.put(Key.of("a"), "high".getBytes(UTF_8), version.withVersion(9).withExpiry(expiry));
      abandoned.put(Key.of("b"), "abandoned".getBytes(UTF_8), version);
      abandoned.finish();
      load.addParts(task.finish());
      load.put(Key.of("a"), "low".getBytes(UTF_8), version);
      load.put(Key.of("c"), "expired".getBytes(UTF_8), version.withExpiry(Instant.ofEpochMilli(1)));
      assertFails(ErrorCode.INVALID_REQUEST, "version", () -> load.put(Key.of("d"), "none"));
      load.commit();
    }
    assertEquals(Map.of("a", "high"), records("bids"));
    StoredRecord record = admin.namespace("bids").get(Key.of("a")).orElseThrow();
    assertEquals(List.of(9L, expiry), List.of(record.version(), record.expires().orElseThrow()));
  }

  @Test
  void quotasApply() {
    create(NamespaceSettings.of("rents"));
    admin.admin().setQuota("rents", new Quota(1_000, false, 100));
    try (NamespaceLoad load = admin.loads().start("rents", FILES)) {
      for (int i = 0; i < 100; i++) {
        load.put(Key.of("k", "s" + i), "v");
      }
      assertFails(ErrorCode.NAMESPACE_CHANGED, "quota of 100 B", load::commit);
    }
    assertEquals(OLD, records("rents"));
    admin.admin().setQuota("rents", new Quota(1_000, false, 0));
    try (NamespaceLoad load = admin.loads().start("rents", FILES)) {
      for (int i = 0; i < 8_000; i++) {
        load.put(Key.of("k" + i), "v".repeat(500));
      }
      long start = System.nanoTime();
      load.flush();
      Duration took = Duration.ofNanos(System.nanoTime() - start);
      assertTrue(took.toSeconds() >= 4, "8,000 units at 1,000 a second took " + took);
    }
  }

  @Test
  void aLoaderNeedsOnlyThePermissionOnItsOwnNamespace() {
    create(NamespaceSettings.of("wages"));
    create(NamespaceSettings.of("taxes"));
    try (var user = new LeastPrivilege(cluster, "payroll");
        NamespaceLoad other = admin.loads().start("taxes", FILES)) {
      user.needs(
          client -> {
            try (NamespaceLoad load = client.loads().start("wages", FILES)) {
              load.put(Key.of("new"), "2");
              load.commit();
            }
          },
          "manage namespace/wages");
      user.denial(client -> upload(client, other.uploadTarget()));
      var misnamed = new UploadTarget("wages", other.staging().id(), 2, false);
      user.error(client -> upload(client, misnamed), ErrorCode.NAMESPACE_CHANGED);
    }
    assertEquals(Map.of("new", "2"), records("wages"));
  }

  @Test
  void theSizeOfTheInputOrElseOfTheTableSelectsThePath() {
    admin.admin().createNamespace("loans");
    LoadOptions auto = LoadOptions.defaults();
    assertEquals(
        List.of(true, true, false, false, false),
        Stream.of(
                auto,
                auto.withExpectedBytes(64 << 20),
                auto.withExpectedBytes((64 << 20) - 1),
                auto.withSpoolDirectory(folder.resolve("absent")),
                auto.withPath(LoadPath.LOG))
            .map(FileLoadTest::usesFiles)
            .toList());
    try (NamespaceLoad small = admin.loads().start("loans", auto.withExpectedBytes(1))) {
      small.put(Key.of("old"), "1");
      small.commit();
    }
    assertEquals(OLD, records("loans"));
    assertFalse(usesFiles(auto));
  }

  private static boolean usesFiles(LoadOptions options) {
    try (NamespaceLoad load = admin.loads().start("loans", options)) {
      return load.usesFiles();
    }
  }

  private static void upload(ByssusClient client, UploadTarget target) {
    try (PartUploader uploader = client.loads().uploader(target, FILES)) {
      uploader.put(Key.of("k"), new byte[1], OperationOptions.defaults());
      uploader.finish();
    }
  }

  private static void create(NamespaceSettings settings) {
    admin.admin().createNamespace(settings);
    admin.namespace(settings.name()).put(Key.of("old"), "1");
  }

  private static NamespaceLoad uploaded(String namespace) {
    NamespaceLoad load = admin.loads().start(namespace, FILES);
    load.put(Key.of("new"), "2");
    load.flush();
    return load;
  }

  /** The operation of a namespace's latest load. */
  private static OperationDescription operation(String namespace) {
    return admin.operations().list().stream()
        .filter(each -> each.kind().equals("load"))
        .filter(each -> each.arguments().get("namespace").equals(namespace))
        .findFirst()
        .orElseThrow();
  }

  /** The stored objects of a namespace's latest load. */
  private static List<Path> objects(String namespace) {
    String cluster = admin.admin().describeCluster().id();
    String id = operation(namespace).arguments().get("table");
    Path load = folder.resolve(Path.of("data", "store", cluster, "loads", id));
    List<Path> objects = new ArrayList<>();
    // Unlike Files.walk, File.listFiles tolerates the collector's concurrent deletions.
    for (String subfolder : List.of("0", "1", "manifest")) {
      Stream.ofNullable(load.resolve(subfolder).toFile().listFiles())
          .flatMap(Stream::of)
          .forEach(file -> objects.add(file.toPath()));
    }
    return objects;
  }

  private static Map<String, String> records(String namespace) {
    Map<String, String> records = new TreeMap<>();
    try (ScanAllCursor all = admin.namespace(namespace).scanAll(ScanAll.defaults())) {
      all.forEach(each -> records.put(each.key().partitionKeyUtf8(), each.valueUtf8()));
    }
    return records;
  }

  private static void assertFails(ErrorCode code, String text, Executable call) {
    ByssusClientException failure = assertThrows(ByssusClientException.class, call);
    System.out.println(failure.getMessage());
    assertEquals(code, failure.code(), failure::toString);
    assertTrue(failure.getMessage().contains(text), failure::toString);
  }

  /** Runs a command with CSV rows on its standard input, and checks its exit code and output. */
  private static void byssus(int exit, String expected, String rows, String words) {
    byssus(token, exit, expected, rows, words);
  }

  private static void byssus(Path caller, int exit, String expected, String rows, String words) {
    List<String> all = new ArrayList<>(List.of(words.split(" ")));
    all.addAll(List.of("--endpoint", cluster.cluster().endpoint(), "--timeout", "1m"));
    all.addAll(List.of("--tls", cluster.trust().toString(), "--token-file", caller.toString()));
    System.out.println(CommandResult.run(all, "id,value\n" + rows).expect(exit, expected));
  }
}
