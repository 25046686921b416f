package io.byssus.systemtests;

import static io.byssus.systemtests.LeastPrivilege.apply;
import static io.byssus.systemtests.LeastPrivilege.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.NamespaceLoad;
import io.byssus.client.OperationOptions;
import io.byssus.client.PageToken;
import io.byssus.client.ReadOptions;
import io.byssus.client.Scan;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import io.byssus.client.WriteOptions;
import io.byssus.client.WriterOptions;
import io.byssus.client.access.AccessLevel;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.model.ErrorCode;
import io.byssus.testkit.Background;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code import --replace} and its rollback on a cluster with security, and the usual mistakes. */
@Tag("slow")
@Timeout(300)
@ResourceLock("change source local.plans")
final class ReplaceCommandsTest {
  private static final String HEADER = "id,value\n";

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
  void anUnfitInputKeepsTheOldTable() throws Exception {
    admin.admin().createNamespace("fees");
    byssus(0, "now serves", "a,1\n", "import --replace --namespace fees");
    String command = "import --replace --namespace fees";
    String rejected = command + " --force --rejected " + folder.resolve("rejected");

    byssus(1, "the input has 0 records", "", command);
    byssus(1, "--min-records is 2", "b,2\n", command + " --min-records 2");
    byssus(1, "the input has 1 record,", "b,2\nb,3\n", command + " --min-records 2");
    byssus(1, "would not be replaced: the input has 0", "", command + " --dry-run");
    byssus(2, "fees was not replaced", "b,2\n,3\n", command);
    byssus(1, "1 row was rejected", "b,2\n,3\n", rejected);
    byssus(2, "require --replace", "b,2\n", "import --namespace fees --min-records 1");
    byssus(3, "there is no namespace feez", "b,2\n", "import --replace --namespace feez");

    assertEquals(Map.of("a", "1"), records("fees", 0));
    assertEquals(1, keptFor("fees").size());
    Path saved = folder.resolve("resume");
    String resumable = rejected + " --resume " + saved;
    byssus(1, "was not replaced", "b,2\n,3\n", resumable);
    byssus(
        2, "with --replace; add that option", "b,2\n", "import --namespace fees --resume " + saved);
    Path copy = Files.copy(saved, folder.resolve("copy"));
    byssus(0, "resuming after 1 record", "b,2\n,3\n", resumable + " --max-rejected 1");
    byssus(6, "already replaced", "b,2\nc,3\n", command + " --resume " + copy);
    assertEquals(Map.of("b", "2"), records("fees", 0));
    assertFalse(Files.exists(saved));
    byssus(0, "now serves", "", command + " --min-records 0");
    assertEquals(Map.of(), records("fees", 0));
  }

  @Test
  void aRollbackCanBeRepeatedAndUndoneAndAMirrorFollows() {
    var settings = NamespaceSettings.of("plans").withChangeRetention(Duration.ofHours(1));
    admin.admin().createNamespace(settings);
    admin.namespace("plans").put(Key.of("old"), "1");
    apply("ChangeSource", "plans", "namespace: plans, partitions: 1").accept(admin);
    apply("Sink", "copy", "from: plans, namespaces: {}").accept(admin);
    awaitMirror("old");
    byssus(3, "has no previous table", "", "admin namespaces rollback plans");
    byssus(6, "belongs to Sink", "a,1\n", "import --replace --namespace copy-plans");

    byssus(0, "now serves", "new,2\n", "import --replace --namespace plans");
    int newer = admin.admin().describeNamespace("plans").id();
    awaitMirror("new");
    admin.namespace("plans").put(Key.of("later"), "3");
    awaitMirror("later", "new");
    byssus(0, "now serves", "", "admin namespaces rollback plans");
    byssus(0, "already serves", "", "admin namespaces rollback plans");
    assertEquals(Map.of("old", "1"), records("plans", 0));
    awaitMirror("old");
    byssus(0, "now serves table " + newer, "", "admin namespaces rollback plans --to " + newer);
    assertEquals(Map.of("later", "3", "new", "2"), records("plans", 0));
  }

  private static void awaitMirror(String... keys) {
    await(() -> assertEquals(Set.of(keys), records("copy-plans", 0).keySet()));
  }

  @Test
  void theFirstOfTwoLoadsWinsAndRunningReadsStayInTheirTable() {
    int first = admin.admin().createNamespace("rates").id();
    Namespace rates = admin.namespace("rates");
    rates.put(Key.of("k", "1"), "old");
    rates.put(Key.of("k", "2"), "old");
    PageToken page = rates.scanPage(Scan.of("k").limit(1)).nextPage().orElseThrow();
    Scan rest = Scan.of("k").after(page);

    try (NamespaceLoad invalid = admin.loads().start("rates")) {
      invalid.writer(WriterOptions.defaults()).put(Key.of("k"), new byte[2 << 20]);
      assertCode(ErrorCode.INVALID_REQUEST, invalid::commit);
      Namespace staging = admin.namespace(invalid.staging().name());
      assertCode(ErrorCode.INVALID_REQUEST, () -> staging.get(Key.of("k")));
    }
    try (NamespaceLoad loser = admin.loads().start("rates");
        NamespaceLoad winner = admin.loads().start("rates")) {
      winner.writer(WriterOptions.defaults()).put(Key.of("k", "2"), "new");
      String previous = winner.commit().previous().orElseThrow().name();
      loser.writer(WriterOptions.defaults()).put(Key.of("k", "2"), "late");
      assertCode(ErrorCode.NAMESPACE_CHANGED, loser::commit);
      Namespace zombie = admin.namespace(winner.staging().name());
      assertCode(ErrorCode.NAMESPACE_NOT_FOUND, () -> zombie.put(Key.of("k", "2"), "late"));
      assertCode(
          ErrorCode.NAMESPACE_READ_ONLY, () -> admin.namespace(previous).put(Key.of("k"), "x"));
    }

    assertEquals("old", rates.scanPage(rest).records().get(0).valueUtf8());
    assertCode(ErrorCode.NAMESPACE_CHANGED, () -> rates.multiScan(List.of(rest, Scan.of("j"))));
    assertEquals(Map.of("k", "old"), records("rates", first));
    assertEquals(Map.of("k", "new"), records("rates", 0));
    ReadOptions pinned = ReadOptions.defaults().withNamespaceId(first);
    assertCode(ErrorCode.NAMESPACE_CHANGED, () -> rates.get(Key.of("k", "2"), pinned));
    byssus(0, "is deleted\n", "", "admin namespaces delete " + keptFor("rates").get(0));
    assertCode(ErrorCode.NAMESPACE_CHANGED, () -> rates.scanPage(rest));
  }

  @Test
  void aReplaceDiscardsWritesOnlyIfThatIsAllowed() {
    admin.admin().createNamespace("tolls");
    Namespace tolls = admin.namespace("tolls");
    tolls.put(Key.of("before"), "1");
    try (NamespaceLoad early = admin.loads().start("tolls")) {
      early.put(Key.of("early"), "2");
      tolls.delete(Key.of("before"));
      tolls.put(Key.of("during"), "3");
      try (NamespaceLoad late = admin.loads().start("tolls")) {
        assertCode(ErrorCode.NAMESPACE_CHANGED, early::commit);
        assertEquals(Map.of("during", "3"), records("tolls", 0));
        late.put(Key.of("late"), "4");
        late.commit();
      }
    }
    assertEquals(Map.of("late", "4"), records("tolls", 0));

    String command = "import --replace --namespace tolls --value value";
    byssus(6, "--discard-writes", writingWhileRead(tolls), command);
    assertEquals(Map.of("late", "4", "during", "5"), records("tolls", 0));
    byssus(0, "now serves", writingWhileRead(tolls), command + " --discard-writes");
    assertEquals(Set.of("file"), Set.copyOf(records("tolls", 0).values()));
  }

  /** An input at whose end another client writes to the namespace. */
  private static InputStream writingWhileRead(Namespace namespace) {
    return new SequenceInputStream(
        stream(HEADER + rows(0, 20_000, "file")),
        new InputStream() {
          @Override
          public int read() {
            namespace.put(Key.of("during"), "5");
            return -1;
          }
        });
  }

  @Test
  void permissionsOnTheNameCoverItsOtherTables() {
    admin.admin().createNamespace("wages");
    admin.namespace("wages").put(Key.of("k"), "old");
    try (var user = new LeastPrivilege(cluster, "payroll")) {
      user.needs(
          client -> {
            try (NamespaceLoad load = client.loads().start("wages")) {
              load.writer(WriterOptions.defaults()).put(Key.of("k"), "new");
              load.commit();
            }
          },
          "manage namespace/wages");
      try (NamespaceLoad ended = user.client().loads().start("wages")) {
        admin.admin().deleteNamespace(ended.staging().name());
        ended.writer(WriterOptions.defaults()).put(Key.of("k"), "late");
        assertCode(ErrorCode.NAMESPACE_CHANGED, ended::commit);
        Namespace gone = user.client().namespace(ended.staging().name());
        await(() -> assertCode(ErrorCode.NAMESPACE_NOT_FOUND, () -> gone.put(Key.of("k"), "late")));
        user.denial(client -> client.admin().createNamespace(gone.name()));
      }
      String previous = keptFor("wages").get(0);
      user.needs(client -> client.namespace(previous).get(Key.of("k")), "read namespace/wages");
      assertEquals(
          List.of(previous, "wages"),
          user.client().admin().listNamespaces().stream().map(NamespaceDescription::name).toList());
      user.needs(client -> client.loads().rollBack("wages"), "manage namespace/wages");
    }
    assertEquals(Map.of("k", "old"), records("wages", 0));
  }

  private static List<String> keptFor(String name) {
    return admin.admin().listNamespaces().stream()
        .filter(each -> each.deleteAt().isPresent() && each.name().endsWith("-" + name))
        .map(NamespaceDescription::name)
        .toList();
  }

  private static Map<String, String> records(String namespace, int id) {
    Map<String, String> records = new TreeMap<>();
    ReadOptions options = ReadOptions.defaults().withNamespaceId(id);
    try (ScanAllCursor all = admin.namespace(namespace).scanAll(ScanAll.defaults(), options)) {
      all.forEach(
          each -> records.put(new String(each.key().partitionKey(), UTF_8), each.valueUtf8()));
    }
    return records;
  }

  private static void assertCode(ErrorCode code, Executable call) {
    ByssusClientException failure = assertThrows(ByssusClientException.class, call);
    assertEquals(code, failure.code(), failure::toString);
  }

  @Test
  void deleteOlderLeavesTheFileAndEveryNewerWrite() throws Exception {
    admin
        .admin()
        .createNamespace(NamespaceSettings.of("features").withConflictRule(ConflictRule.VERSION));
    Namespace features = admin.namespace("features");
    String command = "import --namespace features --value value --delete-older --version ";
    byssus(0, "0 records below version 9 deleted", rows(0, 3_000, "old"), command + 9);
    features.delete(Key.of("k1"), WriteOptions.defaults().withVersion(11));
    byssus(1, "not deleted: the input has 0 records", "", command + 10);
    byssus(1, "one common version", "k2,1\nk3,2\n", command + "value");
    byssus(
        1,
        "1 row was rejected",
        "k2,new\n,3\n",
        command + "10 --force --rejected " + folder.resolve("bad"));

    Map<String, String> expected = new TreeMap<>();
    IntStream.range(0, 1_000).forEach(i -> expected.put("k" + i, "new"));
    expected.remove("k1");
    // The stream overwrites rows of the file, and older records while they are deleted.
    var imported =
        Background.run(
            () -> byssus(0, "below version 10 deleted", rows(0, 1_000, "new"), command + 10));
    for (int i = 0; i < 50 || !imported.isDone(); i++) {
      String key = "k" + (2 + i * 37 % 3_500);
      features.put(Key.of(key), "streamed", WriteOptions.defaults().withVersion(11));
      expected.put(key, "streamed");
    }
    imported.join();
    Map<String, String> found = new TreeMap<>();
    try (ScanAllCursor all =
        features.scanAll(
            ScanAll.defaults(), ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE))) {
      all.forEach(record -> found.put(record.key().partitionKeyUtf8(), record.valueUtf8()));
    }
    assertEquals(expected, found);

    admin.admin().createNamespace("unversioned");
    byssus(2, "use --replace", "a,1\n", "import --namespace unversioned --delete-older");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void anImportChangesNothingInATableThatReplacesItsOwn(int laterRows) {
    String name = "scores" + laterRows;
    admin
        .admin()
        .createNamespace(NamespaceSettings.of(name).withConflictRule(ConflictRule.VERSION));
    admin.namespace(name).put(Key.of("older"), "old", WriteOptions.defaults().withVersion(1));
    String first = rows(0, 20_000, "imported");
    InputStream replacing =
        new InputStream() {
          @Override
          public int read() {
            try (NamespaceLoad load = admin.loads().start(name)) {
              load.put(
                  Key.of("k0"),
                  "loaded".getBytes(UTF_8),
                  OperationOptions.defaults().withVersion(5));
              load.discardWrites();
              load.commit();
            }
            return -1;
          }
        };
    List<InputStream> input =
        List.of(stream(HEADER + first), replacing, stream(rows(0, laterRows, "late")));

    byssus(
        6,
        name,
        new SequenceInputStream(Collections.enumeration(input)),
        "import --namespace " + name + " --value value --delete-older --version 10");

    assertEquals(Map.of("k0", "loaded"), records(name, 0));
  }

  private static InputStream stream(String text) {
    return new ByteArrayInputStream(text.getBytes(UTF_8));
  }

  private static String rows(int from, int to, String value) {
    return IntStream.range(from, to)
        .mapToObj(i -> "k" + i + "," + value + "\n")
        .collect(Collectors.joining());
  }

  /** Runs a command with CSV rows on its standard input, and checks its exit code and output. */
  private static void byssus(int exit, String expected, String rows, String words) {
    byssus(exit, expected, stream(HEADER + rows), words);
  }

  private static void byssus(int exit, String expected, InputStream input, String words) {
    List<String> all = new ArrayList<>(List.of(words.split(" ")));
    all.addAll(List.of("--endpoint", cluster.cluster().endpoint(), "--timeout", "1m"));
    all.addAll(List.of("--tls", cluster.trust().toString(), "--token-file", token.toString()));
    System.out.println(CommandResult.run(all, input).expect(exit, expected));
  }
}
