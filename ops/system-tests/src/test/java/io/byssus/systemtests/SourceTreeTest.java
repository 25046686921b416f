package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.systemtests.SourceRules.Mechanism;
import io.byssus.systemtests.SourceTree.Module;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Holds this repository to the rules of its layout and style. */
class SourceTreeTest {
  /** In dependency order. */
  private static final List<String> TOP_FOLDERS =
      List.of("proto", "client-sdk", "control-plane", "replayer", "server", "dispatcher", "ops");

  private static final List<String> FAMILIES =
      List.of(
          "replayer/changes",
          "replayer/sinks",
          "replayer/signals",
          "replayer/views",
          "replayer/merge-queue");
  private static final Set<String> TOP_FILES = Set.of("pom.xml", "README.md", "LICENSE", "byssus");
  // What Maven and the launcher make.
  private static final Set<String> BUILT = Set.of("target");

  private static final String CEILINGS = "ops/bench/src/main/java/io/byssus/bench/ceilings";

  private static final String MAP = "client-sdk/cluster-map/src/main/java/io/byssus/clustermap/";
  private static final String RUNTIME = "control-plane/runtime/src/main/java/io/byssus/runtime/";

  /** These must use no other code of Byssus, so they cannot use the shared classes. */
  private static final List<String> STANDALONE = List.of("ops/kafka/", "ops/testkit/", CEILINGS);

  private static final Map<Mechanism, List<String>> SHARED_CLASSES =
      Map.of(
          Mechanism.THREAD, List.of(MAP + "Threads.java"),
          Mechanism.SLEEP, List.of(MAP + "Backoff.java", RUNTIME + "Await.java"),
          Mechanism.WALL_CLOCK, List.of(),
          // Spark's jar cannot contain the runtime, and takes its settings from Spark's options.
          Mechanism.KAFKA_CLIENT,
              List.of(
                  RUNTIME + "kafka/KafkaClients.java",
                  "client-sdk/spark/src/main/java/io/byssus/spark/kafka/KafkaClients.java"),
          Mechanism.TOPIC, List.of(RUNTIME + "kafka/Topics.java"));

  private static SourceTree tree;

  @BeforeAll
  static void read() throws Exception {
    tree = SourceTree.find();
    // A reader that finds nothing would find no violation either.
    assertTrue(tree.modules().size() >= 16, tree.modules()::toString);
    assertTrue(tree.mainSources().size() >= 100);
    assertTrue(tree.modules().stream().anyMatch(module -> module.dependencies().size() > 3));
  }

  @Test
  void theTopHoldsExactlyTheFoldersOfTheDesign() throws Exception {
    try (var entries = Files.list(tree.root())) {
      var names =
          entries
              .map(entry -> entry.getFileName().toString())
              .filter(name -> !name.startsWith(".") && !BUILT.contains(name))
              .collect(Collectors.toCollection(TreeSet::new));
      var expected = new TreeSet<>(TOP_FOLDERS);
      expected.addAll(TOP_FILES);
      assertEquals(expected, names);
    }
  }

  @Test
  void everyTopFolderSaysWhatItIsOnAPageAtMost() throws Exception {
    for (String folder : TOP_FOLDERS) {
      var readme = tree.root().resolve(folder).resolve("README.md");
      assertTrue(Files.exists(readme), readme + " is missing");
      long lines = Files.readString(readme).lines().count();
      assertTrue(lines <= 60, readme + " has " + lines + " lines");
    }
  }

  @Test
  void modulesStandInDependencyOrder() {
    none(SourceRules.upwardDependencies(tree.modules()));
  }

  @Test
  void everyPomOfTheTreeIsAModule() throws Exception {
    try (var files = Files.walk(tree.root())) {
      var poms =
          files
              .filter(file -> file.endsWith("pom.xml") && file.getParent() != tree.root())
              .map(file -> tree.root().relativize(file.getParent()).toString())
              .filter(path -> !path.isEmpty() && !(path + "/").matches(".*(^|/)(target|src)/.*"))
              .collect(Collectors.toCollection(TreeSet::new));
      var modules =
          tree.modules().stream().map(Module::path).collect(Collectors.toCollection(TreeSet::new));
      assertEquals(modules, poms);
    }
  }

  @Test
  void topLevelFoldersFormNoCycle() {
    none(SourceRules.dependenciesOnLaterFolders(TOP_FOLDERS, tree.modules()));
  }

  @Test
  void theProcessesMeetOnlyOnTheWire() {
    Set<String> shared = Set.of("control-plane/runtime", "control-plane/snapshots");
    List<Module> unshared =
        tree.modules().stream().filter(module -> !shared.contains(module.path())).toList();
    none(SourceRules.dependenciesAmong(List.of("server", "dispatcher", "control-plane"), unshared));
  }

  @Test
  void familiesAndTheDispatcherDoNotDependOnEachOther() {
    var groups = new ArrayList<>(FAMILIES);
    groups.add("dispatcher");
    none(SourceRules.dependenciesAmong(groups, tree.modules()));
  }

  @Test
  void theHostsOfFamiliesNameNoFamily() {
    List<JavaSource> hosts =
        tree.mainSources().stream()
            .filter(source -> source.path().matches("(dispatcher|replayer/(definitions|node))/.*"))
            .toList();
    assertTrue(hosts.size() > 100);
    for (String family : List.of("changes", "sinks", "tables", "signals", "views", "mergequeue")) {
      for (String root : List.of("io.byssus.", "io.byssus.proto.", "io.byssus.client.")) {
        none(SourceRules.usedOutside(List.of(), root + family, hosts));
      }
    }
  }

  @Test
  void rocksDbIsUsedOnlyByModulesWithLocalStoresAndJRaftOnlyInTheControlPlane() {
    // The stores of Kafka Streams are RocksDB's, too, and share one cache. Capture indexes keys.
    List<String> users = List.of("server/storage", "replayer/engine", "replayer/changes", CEILINGS);
    none(SourceRules.usedOutside(users, "org.rocksdb", others()));
    none(SourceRules.usedOutside(List.of("control-plane/node"), "com.alipay.sofa.jraft", others()));
  }

  @Test
  void viewsNameNoDatabase() {
    List<JavaSource> views =
        tree.mainSources().stream().filter(s -> s.path().startsWith("replayer/views/")).toList();
    assertTrue(views.size() > 30);
    none(SourceRules.namingADatabase(views));
  }

  @Test
  void onlyTheListOfSinkTargetsUsesTheirPackagesAndNothingElseTestsTheirTypes() {
    var targets = SourceRules.implementing("(Row)?TargetSpec", tree.mainSources());
    assertTrue(targets.size() >= 5, targets::toString);
    for (JavaSource target : targets) {
      String folder = target.path().substring(0, target.path().lastIndexOf('/'));
      List<String> users = List.of(folder, "replayer/sinks/src/main/java/io/byssus/sinks/kind");
      none(SourceRules.usedOutside(users, target.packageName(), tree.mainSources()));
      none(SourceRules.testingTheTypeOf(target, tree.mainSources()));
    }
  }

  @Test
  void onlyTheirDriversTestTheTypesOfOrigins() {
    var origins = SourceRules.implementing("Origin", tree.mainSources());
    var drivers = SourceRules.implementing("SourceDriver", tree.mainSources());
    assertTrue(origins.size() >= 4);
    assertEquals(origins.size(), drivers.size());
    var others = tree.mainSources().stream().filter(source -> !drivers.contains(source)).toList();
    origins.forEach(origin -> none(SourceRules.testingTheTypeOf(origin, others)));
  }

  @Test
  void theControlPlaneNamesKindsOnlyForReleasedDefinitions() {
    Set<String> kinds = DefinitionKinds.byName().keySet();
    assertTrue(kinds.containsAll(List.of("ChangeSource", "Signal", "View")), kinds::toString);
    List<JavaSource> sources =
        tree.mainSources().stream()
            .filter(source -> source.path().startsWith("control-plane/"))
            .filter(source -> !source.path().endsWith("/ReleasedKinds.java"))
            .toList();
    none(SourceRules.namingAKind(kinds, sources));
  }

  @Test
  void theAwsSdkIsUsedOnlyForSnapshotsAndChangeSources() {
    List<String> users =
        List.of(
            "control-plane/snapshots",
            "replayer/tables",
            "replayer/changes",
            "control-plane/runtime/src/main/java/io/byssus/runtime/secrets");
    none(SourceRules.usedOutside(users, "software.amazon", others()));
  }

  @Test
  void whatByssusIsMeasuredAgainstUsesNoneOfIt() {
    assertTrue(tree.sources().stream().anyMatch(source -> source.path().startsWith(CEILINGS)));
    none(SourceRules.oursUsedIn(CEILINGS, "bench.ceilings", tree.sources()));
  }

  @Test
  void packagesBelongToOneModuleAndImportNoneInACircle() {
    none(SourceRules.splitPackages(tree.modules()));
    // The SDK's public classes delegate to internal ones, which take and return public types. The
    // internal packages form no cycle among themselves, nor do all others without them.
    tree.mainSources().stream()
        .collect(
            Collectors.partitioningBy(s -> s.packageName().startsWith("io.byssus.client.internal")))
        .values()
        .forEach(sources -> none(SourceRules.packageCycles(sources)));
  }

  @Test
  void noPackageOfTheControlPlaneNodeHasMoreThan30Files() {
    List<JavaSource> sources =
        tree.sources().stream().filter(s -> s.path().startsWith("control-plane/node/")).toList();
    assertTrue(sources.size() > 100);
    none(SourceRules.largePackages(sources, 30));
  }

  @Test
  void typesAreNamedByWhatTheyAre() {
    none(SourceRules.badNames(tree.sources()));
  }

  @ParameterizedTest
  @EnumSource
  void mainCodeHasOneOfEach(Mechanism mechanism) {
    var allowed = new ArrayList<>(SHARED_CLASSES.get(mechanism));
    for (String path : allowed) {
      var own = tree.mainSources().stream().filter(s -> s.path().startsWith(path)).toList();
      assertEquals(1, SourceRules.handMade(mechanism, own, List.of()).size(), path);
    }
    if (mechanism != Mechanism.WALL_CLOCK) {
      allowed.addAll(STANDALONE);
    }
    none(SourceRules.handMade(mechanism, tree.mainSources(), allowed));
  }

  @Test
  void noWaitIgnoresEveryException() {
    none(SourceRules.ignoringAllExceptions(tree.sources()));
  }

  @Test
  void noFileIsTooLongToKeepInMind() {
    none(SourceRules.tooLong(tree.sources()));
  }

  /**
   * All but the module of this test, which talks about libraries to find them, and the simulation,
   * which has seats in the packages that may use them.
   */
  private static List<JavaSource> others() {
    return tree.sources().stream()
        .filter(source -> !source.path().startsWith("ops/system-tests/"))
        .filter(source -> !source.path().startsWith("ops/simulation/"))
        .toList();
  }

  private static void none(List<String> violations) {
    assertTrue(violations.isEmpty(), () -> "\n" + String.join("\n", violations) + "\n");
  }
}
