package io.byssus.distribution.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.runtime.DataDirectory;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * Builds and runs images without a daemon or registry. Everything runs in one network namespace,
 * which has only loopback, and one mount namespace, so no mount outlives the test.
 */
final class Buildah implements AutoCloseable {
  /** Debian with this JVM's JDK, in place of the Temurin image, which only a registry has. */
  static final String BASE = "localhost/byssus-test-base";

  private static final Duration TIMEOUT = Duration.ofMinutes(15);
  private static final String JDK = "/opt/java/openjdk";
  private static final String PATH =
      JDK + "/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  private final String buildah = Program.BUILDAH.require();
  private final Path directory;
  private final Path baseStore =
      Program.cache(System.getenv()).resolve("image-base-bookworm-" + Runtime.version());
  private final Process namespaces;

  /** Skips the calling test without root. */
  Buildah(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
    String script = Program.IPROUTE2.require() + " link set lo up && echo ready && exec cat";
    namespaces =
        new ProcessBuilder("unshare", "--net", "--mount", "sh", "-c", script)
            .redirectErrorStream(true)
            .start();
    String line = namespaces.inputReader().readLine();
    if (!"ready".equals(line)) {
      // Maven's console output omits the reason of a skipped test.
      String reason = "building the image needs root, to create namespaces: " + line;
      System.out.println("Test skipped: " + reason);
      throw new TestAbortedException(reason);
    }
  }

  /** Creates {@link #BASE}, unless an earlier run has cached it. */
  void requireBase() throws IOException, InterruptedException {
    if (Files.exists(baseStore)) {
      return;
    }
    String archive = directory.resolve("base.tar").toString();
    run(
        List.of(
            Program.BUILDAH.require("mmdebstrap"),
            "--variant=essential",
            "--include=libstdc++6",
            "bookworm",
            archive));
    Path jdk = copyJdk();
    Path store =
        Files.createTempDirectory(Files.createDirectories(baseStore.getParent()), "image-base-");
    try {
      run(inStore(store, "run-base", "from", "--name", "base", "scratch"));
      run(inStore(store, "run-base", "add", "base", archive, "/"));
      run(inStore(store, "run-base", "copy", "base", jdk.toString(), JDK));
      run(inStore(store, "run-base", "config", "--env", "PATH=" + PATH, "base"));
      run(inStore(store, "run-base", "commit", "--rm", "base", BASE));
      run(inside(List.of("sh", "-c", "umount \"$0\" || true", store + "/overlay")));
      Files.move(store, baseStore);
    } finally {
      DataDirectory.deleteTree(store);
    }
  }

  /**
   * Copies this JVM's JDK with files in place of symbolic links, since packaged JDKs link to /etc.
   * Dangling links, such as one to sources that are not installed, are omitted.
   */
  private Path copyJdk() throws IOException {
    Path home = Path.of(System.getProperty("java.home"));
    Path copy = directory.resolve("jdk");
    try (Stream<Path> files = Files.walk(home, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : files.filter(Files::exists).toList()) {
        Files.copy(file, copy.resolve(home.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    return copy;
  }

  /** The command line that runs buildah with these arguments. */
  List<String> command(String... arguments) {
    List<String> words =
        new ArrayList<>(List.of("--storage-opt", "overlay.imagestore=" + baseStore));
    words.addAll(List.of(arguments));
    return inStore(directory.resolve("root"), "run", words.toArray(String[]::new));
  }

  private List<String> inStore(Path root, String runRoot, String... arguments) {
    List<String> command = new ArrayList<>(List.of(buildah, "--storage-driver=overlay"));
    command.addAll(List.of("--root=" + root, "--runroot=" + directory.resolve(runRoot)));
    command.addAll(List.of(arguments));
    return inside(command);
  }

  /** The command line that runs a program of this machine in the namespaces. */
  List<String> inside(List<String> command) {
    var enter = Stream.of("nsenter", "--target=" + namespaces.pid(), "--net", "--mount");
    return Stream.concat(enter, command.stream()).collect(Collectors.toCollection(ArrayList::new));
  }

  /** Runs a command that must succeed, and returns its output. */
  String run(List<String> command) throws IOException, InterruptedException {
    Path output = directory.resolve("output.txt");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      boolean ended = process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertTrue(ended && process.exitValue() == 0, command + "\n" + Files.readString(output));
      return Files.readString(output).strip();
    } finally {
      kill(process.toHandle());
    }
  }

  /** Buildah's own end does not end the process in the container. */
  static void kill(ProcessHandle process) {
    List<ProcessHandle> descendants = process.descendants().toList();
    process.destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
  }

  @Override
  public void close() {
    namespaces.destroyForcibly().onExit().join();
  }
}
