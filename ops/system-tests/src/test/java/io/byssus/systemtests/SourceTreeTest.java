package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

/** Holds this repository to the rules of its layout and style. */
class SourceTreeTest {
  /** In dependency order. */
  private static final List<String> TOP_FOLDERS =
      List.of("proto", "client-sdk", "control-plane", "replayer", "server", "dispatcher", "ops");

  private static final List<String> FAMILIES =
      List.of("replayer/changes", "replayer/signals", "replayer/views", "replayer/merge-queue");
  private static final Set<String> TOP_FILES = Set.of("pom.xml", "README.md", "LICENSE", "byssus");
  // What Maven and the launcher make.
  private static final Set<String> BUILT = Set.of("target");

  private static final String CEILINGS = "ops/bench/src/main/java/io/byssus/bench/ceilings";

  private static final String OWN_THREAD = "a loop's own thread, between two attempts";
  private static final String POLLED = "polls another process, which has no way to call back";

  /** Main code that may sleep or read the wall clock, and why. */
  private static final Map<String, String> SLEEPERS =
      Map.ofEntries(
          Map.entry(
              "client-sdk/cluster-map/src/main/java/io/byssus/clustermap/ClusterMapWatcher.java",
              OWN_THREAD),
          Map.entry(
              "client-sdk/cluster-map/src/main/java/io/byssus/clustermap/ControlPlaneClient.java",
              "a blocking call, between two attempts and within its deadline"),
          Map.entry(
              "client-sdk/spark/src/main/java/io/byssus/spark/kafka/TopicCatalog.java",
              "a blocking call of Spark's driver, between two attempts"),
          Map.entry(
              "control-plane/node/src/main/java/io/byssus/controlplane/node/LogTopics.java",
              POLLED),
          Map.entry(
              "ops/bench/src/main/java/io/byssus/bench/cases/CaptureProbes.java",
              "probes are due at times that no answer moves"),
          Map.entry(
              "ops/bench/src/main/java/io/byssus/bench/ceilings/BareConnectMain.java", POLLED),
          Map.entry(
              "ops/bench/src/main/java/io/byssus/bench/cases/Signals.java",
              "events are due at times that no answer moves"),
          Map.entry("ops/bench/src/main/java/io/byssus/bench/stage/CapturingCluster.java", POLLED),
          Map.entry("ops/bench/src/main/java/io/byssus/bench/stage/ReplayerCluster.java", POLLED),
          Map.entry("ops/cluster/src/main/java/io/byssus/cluster/ClusterProcesses.java", POLLED),
          Map.entry("ops/cluster/src/main/java/io/byssus/cluster/LocalCluster.java", POLLED),
          Map.entry(
              "replayer/changes/src/main/java/io/byssus/changes/source/TableTopics.java",
              OWN_THREAD),
          Map.entry("ops/cli/src/main/java/io/byssus/cli/definitions/GenerationWait.java", POLLED),
          Map.entry(
              "ops/demo/src/main/java/io/byssus/demo/KillStep.java",
              "the demo's load lasts as long as it is told"),
          Map.entry("ops/demo/src/main/java/io/byssus/demo/DocumentChangesStep.java", POLLED),
          Map.entry("ops/demo/src/main/java/io/byssus/demo/DocumentsStep.java", POLLED),
          Map.entry("ops/demo/src/main/java/io/byssus/demo/MirrorStep.java", POLLED),
          Map.entry("ops/demo/src/main/java/io/byssus/demo/ResultsStep.java", POLLED),
          Map.entry("ops/demo/src/main/java/io/byssus/demo/RowChangesStep.java", POLLED),
          Map.entry(
              "replayer/views/src/main/java/io/byssus/views/service/ViewProgress.java", POLLED),
          Map.entry(
              "replayer/views/src/main/java/io/byssus/views/run/ViewVerification.java", POLLED),
          Map.entry(
              "replayer/views/src/main/java/io/byssus/views/run/NotificationThrottle.java", POLLED),
          Map.entry("replayer/views/src/main/java/io/byssus/views/run/PageTarget.java", OWN_THREAD),
          Map.entry("ops/bench/src/main/java/io/byssus/bench/cases/Views.java", POLLED),
          Map.entry(
              "replayer/changes/src/main/java/io/byssus/changes/verify/TableComparison.java",
              "an operation's own thread: the database it reads from rests as long as it has"
                  + " worked"));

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
    List<Module> withoutRuntime =
        tree.modules().stream()
            .filter(module -> !module.path().equals("control-plane/runtime"))
            .toList();
    none(
        SourceRules.dependenciesAmong(
            List.of("server", "dispatcher", "control-plane"), withoutRuntime));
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
  void
      rocksDbIsUsedOnlyInTheStorageModuleAndWhatItIsMeasuredAgainstAndJRaftOnlyInTheControlPlane() {
    // The stores of Kafka Streams are RocksDB's, too, and share one cache.
    List<String> users = List.of("server/storage", "replayer/node", CEILINGS);
    none(SourceRules.usedOutside(users, "org.rocksdb", others()));
    none(SourceRules.usedOutside(List.of("control-plane/node"), "com.alipay.sofa.jraft", others()));
  }

  @Test
  void whatByssusIsMeasuredAgainstUsesNoneOfIt() {
    assertTrue(tree.sources().stream().anyMatch(source -> source.path().startsWith(CEILINGS)));
    none(SourceRules.oursUsedIn(CEILINGS, "bench.ceilings", tree.sources()));
  }

  @Test
  void packagesBelongToOneModuleAndImportNoneInACircle() {
    none(SourceRules.splitPackages(tree.modules()));
    none(SourceRules.packageCycles(tree.mainSources()));
  }

  @Test
  void typesAreNamedByWhatTheyAre() {
    none(SourceRules.badNames(tree.sources()));
  }

  @Test
  void mainCodeNeitherSleepsNorReadsTheWallClockInTheMiddleOfLogic() {
    none(SourceRules.sleepsAndWallClocks(tree.mainSources(), SLEEPERS.keySet()));
    // An allowance that nobody needs any more would be there for the next one to take.
    for (String path : SLEEPERS.keySet()) {
      var sleeper = tree.mainSources().stream().filter(s -> s.path().equals(path)).toList();
      assertEquals(1, SourceRules.sleepsAndWallClocks(sleeper, Set.of()).size(), path);
    }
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
