package io.byssus.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the launcher's class-data archive in a distribution that consists of three classes. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class LauncherArchiveTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String FROM_ARCHIVE = "io.byssus.cli.ByssusMain source: shared objects file";

  private static final String MAIN =
      "package io.byssus.cli; public class %s { public static void main(String[] none) { %s } }";

  /**
   * Records its id and arguments, waits while the file "hold" exists, and fails if "fail" exists.
   */
  private static final String TRAINING =
      """
      package io.byssus.cli;
      import java.nio.file.*;
      public class ClusterTraining {
        public static void main(String[] arguments) throws Exception {
          Path temp = Path.of(System.getenv("HOME"));
          Path record = temp.resolve("trainings/" + ProcessHandle.current().pid());
          Files.writeString(record, String.join(" ", arguments));
          while (Files.exists(temp.resolve("hold"))) {
            Thread.sleep(50);
          }
          System.exit(Files.exists(temp.resolve("fail")) ? 1 : 0);
        }
      }
      """;

  @TempDir static Path built;
  @TempDir Path temp;
  private Path lib;
  private final List<String> prefix = new ArrayList<>();

  @BeforeAll
  static void buildJar() throws IOException {
    String classes = built.resolve("classes").toString();
    tool(
        "javac",
        "-d",
        classes,
        source("ByssusMain", MAIN.formatted("ByssusMain", "")),
        source("ClassDataTraining", MAIN.formatted("ClassDataTraining", "ByssusMain.main(none);")),
        source("ClusterTraining", TRAINING));
    tool("jar", "-cf", built.resolve("byssus-cli.jar").toString(), "-C", classes, ".");
  }

  @BeforeEach
  void unpack() throws Exception {
    lib = Files.createDirectories(temp.resolve("unpacked/lib"));
    Files.copy(SourceTree.find().root().resolve("byssus"), lib.resolveSibling("byssus"));
    Files.copy(built.resolve("byssus-cli.jar"), lib.resolve("byssus-cli.jar"));
    Files.createDirectory(temp.resolve("trainings"));
    Files.createDirectory(temp.resolve("tmp"));
  }

  @AfterEach
  void noProcessAndNoTemporaryFileRemains() throws IOException {
    Files.deleteIfExists(temp.resolve("hold"));
    awaitNoProcess();
    assertEquals(List.of(), list(temp.resolve("tmp")));
  }

  @Test
  void commandsDoNotWaitForTheArchiveAndCreateItOnce() throws Exception {
    Files.createFile(temp.resolve("hold"));
    for (Process command : List.of(start("background", "kv"), start("background", "server"))) {
      assertFalse(finish(command, 0).contains(FROM_ARCHIVE));
    }
    long training = awaitTraining();
    String[] status = Files.readString(Path.of("/proc/" + training + "/stat")).split(" ", -1);
    assertEquals("19", status[18], "the nice value");
    // Ctrl-C and a closed terminal signal every process of the group.
    for (ProcessHandle process : launchers()) {
      String signals = "kill -INT $0; kill -HUP $0";
      new ProcessBuilder("sh", "-c", signals, Long.toString(process.pid())).start().waitFor();
    }
    assertEquals(List.of(), archives(lib));

    Files.delete(temp.resolve("hold"));
    awaitNoProcess();
    for (String role : List.of("kv", "server", "local", "demo", "bench")) {
      assertTrue(finish(start("background", role), 0).contains(FROM_ARCHIVE), role);
    }
    assertEquals(1, trainings().size());
    assertEquals(1, archives(lib).size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"server", "local --help"})
  void byDefaultOnlyCommandsThatStartABrokerTrainWithOne(String other) throws Exception {
    // In a checkout, because a distribution creates nothing if this test runs in a container.
    Path checkout = lib.getParent();
    Path state = Files.createDirectories(checkout.resolve("target/launcher/build")).getParent();
    Files.move(lib, state.resolve("build/lib"));
    Files.writeString(state.resolve("current"), "build");

    for (var expected : List.of(Map.entry(other, ""), Map.entry("local", "--with-kafka"))) {
      assertFalse(finish(start("", expected.getKey()), 0).contains(FROM_ARCHIVE));
      Path record = temp.resolve("trainings/" + awaitTraining());
      awaitNoProcess();
      assertEquals(expected.getValue(), Files.readString(record));
      Files.delete(record);
      assertTrue(finish(start("", "kv"), 0).contains(FROM_ARCHIVE));
      assertEquals(1, archives(state.resolve("build/lib")).size());
    }
  }

  @Test
  void aKilledCreationIsRepeatedAndAnOutdatedArchiveIsReplaced() throws Exception {
    Files.createFile(temp.resolve("hold"));
    finish(start("background", "kv"), 0);
    awaitTraining();
    launchers().forEach(ProcessHandle::destroy);
    awaitNoProcess();
    assertEquals(List.of(), archives(lib));

    Files.delete(temp.resolve("hold"));
    assertTrue(finish(start("foreground", "kv"), 0).contains(FROM_ARCHIVE));
    List<Path> outdated = archives(lib);
    Files.setLastModifiedTime(lib.resolve("byssus-cli.jar"), FileTime.from(Instant.EPOCH));
    assertTrue(finish(start("foreground", "kv"), 0).contains(FROM_ARCHIVE));
    assertEquals(1, archives(lib).size());
    assertNotEquals(outdated, archives(lib));
  }

  @Test
  void anArchiveOfOtherCodeWithTheSameSizeAndATruncatedOneAreNotUsed() throws Exception {
    assertTrue(finish(start("foreground", "kv"), 0).contains(FROM_ARCHIVE));
    Path archive = archives(lib).get(0);
    Path jar = lib.resolve("byssus-cli.jar");
    FileTime time = Files.getLastModifiedTime(jar);
    byte[] original = Files.readAllBytes(jar);
    byte[] other = original.clone();
    // The modification time of the first entry.
    other[10]++;
    Files.setLastModifiedTime(Files.write(jar, other), time);
    assertFalse(finish(start("never", "kv"), 0).contains(FROM_ARCHIVE));

    Files.setLastModifiedTime(Files.write(jar, original), time);
    assertTrue(finish(start("never", "kv"), 0).contains(FROM_ARCHIVE));
    byte[] whole = Files.readAllBytes(archive);
    Files.delete(archive);
    Files.write(archive, Arrays.copyOf(whole, whole.length / 2));
    assertFalse(finish(start("never", "kv"), 0).contains(FROM_ARCHIVE));
    assertEquals(List.of(), archives(lib));
  }

  @Test
  void theTrainingHoldsNoDescriptorOfTheCaller() throws Exception {
    Files.createFile(temp.resolve("hold"));
    prefix.addAll(List.of("bash", "-c", "exec \"$0\" \"$@\" 63>&1 200>&1"));
    finish(start("background", "kv"), 0);
    awaitTraining();
  }

  @Test
  void aWarningOfTheJvmIsNotPartOfTheOutput() throws Exception {
    String options = "BYSSUS_JAVA_OPTS='-Xmx64m -Xmn128m'";
    prefix.addAll(List.of("sh", "-c", options + " \"$0\" \"$@\" 2> \"$HOME/errors\""));
    assertEquals("", finish(start("never", "kv"), 0));
    assertTrue(Files.readString(temp.resolve("errors")).contains("[warning]"));
  }

  @Test
  void aFailedCreationIsReportedAndNotRepeatedByEveryCommand() throws Exception {
    Files.createFile(temp.resolve("fail"));
    assertTrue(finish(start("foreground", "kv"), 1).contains("could not create the class-data"));
    assertFalse(finish(start("background", "kv"), 0).contains(FROM_ARCHIVE));
    awaitNoProcess();
    assertEquals(1, trainings().size());
  }

  @Test
  void nothingIsCreatedIfCreationIsOffOrForABenchmark() throws Exception {
    finish(start("never", "kv"), 0);
    finish(start("", "bench"), 0);
    assertTrue(finish(start("off", "kv"), 1).contains("must be background, foreground or never"));
    awaitNoProcess();
    assertEquals(List.of(), trainings());
  }

  @Test
  void aReadOnlyDistributionUsesTheCacheAndRemovesArchivesOfDeletedOnes() throws Exception {
    Path cache = temp.resolve(".cache/byssus/class-data");
    Path deleted = Files.createDirectories(cache.resolve("1"));
    Files.createSymbolicLink(deleted.resolve("lib"), temp.resolve("deleted"));
    Files.setPosixFilePermissions(lib, PosixFilePermissions.fromString("r-xr-xr-x"));
    if (Files.isWritable(lib)) {
      // Root ignores permissions unless it gives up this capability.
      prefix.addAll(List.of("setpriv", "--bounding-set=-dac_override"));
    }
    assertTrue(finish(start("foreground", "server"), 0).contains(FROM_ARCHIVE));
    assertEquals(List.of(), archives(lib));
    assertEquals(1, list(cache).size());
    assertEquals(1, archives(list(cache).get(0)).size());
  }

  @Test
  void aPathWithASpaceDoesNotFailTheCreation() throws Exception {
    lib = Files.move(lib.getParent(), temp.resolve("un packed")).resolve("lib");
    finish(start("foreground", "kv"), 0);
    assertEquals(1, archives(lib).size());
  }

  private Process start(String creation, String arguments) throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.add(lib.resolveSibling("byssus").toString());
    command.addAll(List.of(arguments.split(" ", -1)));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("HOME", temp.toString());
    builder.environment().put("TMPDIR", temp.resolve("tmp").toString());
    builder.environment().put("BYSSUS_CLASS_DATA", creation);
    builder.environment().put("BYSSUS_JAVA_OPTS", "-Xmx64m -verbose:class");
    return builder.start();
  }

  /** Reads the output to its end, which requires that no background process holds the pipe. */
  private static String finish(Process process, int exitCode) {
    return assertTimeoutPreemptively(
        TIMEOUT,
        () -> {
          String output = new String(process.getInputStream().readAllBytes(), UTF_8);
          assertEquals(exitCode, process.waitFor(), output);
          return output;
        });
  }

  /** The shells and JVMs that this test's distribution has started, each before its children. */
  private List<ProcessHandle> launchers() {
    return ProcessHandle.allProcesses()
        .filter(process -> process.info().commandLine().orElse("").contains(lib.getParent() + "/"))
        .sorted(Comparator.comparingLong(process -> -process.descendants().count()))
        .toList();
  }

  private void awaitNoProcess() {
    await().atMost(TIMEOUT).until(() -> launchers().isEmpty());
  }

  private long awaitTraining() throws IOException {
    await().atMost(TIMEOUT).until(() -> trainings().size() == 1);
    return Long.parseLong(trainings().get(0).getFileName().toString());
  }

  private List<Path> trainings() throws IOException {
    return list(temp.resolve("trainings"));
  }

  private static List<Path> archives(Path directory) throws IOException {
    return list(directory).stream()
        .filter(file -> file.getFileName().toString().startsWith(".class-data-"))
        .toList();
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  private static String source(String name, String text) throws IOException {
    return Files.writeString(built.resolve(name + ".java"), text).toString();
  }

  private static void tool(String name, String... arguments) {
    assertEquals(
        0, ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments));
  }
}
