package io.byssus.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.testkit.Program;
import io.byssus.testkit.TestJvm;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An earlier release, built from this repository's history into the user's cache. The first caller
 * builds it; other threads, processes and checkouts wait for that build and reuse it.
 *
 * <p>{@code -Dbyssus.released.COMMIT=DIR} uses an existing build instead. {@code DIR} is an
 * unmodified git checkout of that commit in which {@code mvn package} has run.
 */
public final class ReleasedBuild {
  private static final long BUILD_MINUTES = 20;
  private static final String CONNECT_PLUGIN = "replayer/connect-sink";

  /** Turns off everything that does not produce the jars. A release ignores unknown properties. */
  private static final List<String> ONLY_JARS =
      List.of(
          "-Dmaven.test.skip=true",
          "-Dmaven.source.skip=true",
          "-Dmaven.javadoc.skip=true",
          "-Dmaven.antrun.skip=true",
          "-Dmaven.gitcommitid.skip=true",
          "-Denforcer.skip=true",
          "-Dbyssus.tar.skip=true",
          "-Dmaven.compiler.failOnWarning=false",
          "-Dcompiler.lint=-Xlint:none",
          // Error Prone: 7d6f1294 selects it as the compiler, 262c6f7 as a compiler argument.
          "-Dmaven.compiler.compilerId=javac",
          "-Derrorprone.plugin=-Xlint:none");

  private ReleasedBuild() {}

  /** The class path of a release's processes. */
  public static String classPath(String commit) throws Exception {
    String classPath = libraries(root(commit)) + "/*";
    // Creates the class-data archive before the caller's timeouts begin.
    TestJvm.releaseFlags(classPath);
    return classPath;
  }

  /** The folder that holds the jars of the distribution in a built source tree. */
  public static Path libraries(Path root) throws IOException {
    Path target = root.resolve(distributionModule(root)).resolve("target");
    try (Stream<Path> built = Files.isDirectory(target) ? Files.list(target) : Stream.empty()) {
      return built
          .map(path -> path.resolve("lib"))
          .filter(Files::isDirectory)
          .findFirst()
          .orElseThrow(
              () -> new IOException(target + " has no distribution; run 'mvn package' in " + root));
    }
  }

  /** The built source tree of a release. */
  public static synchronized Path root(String commit) throws Exception {
    Program.GIT.require();
    String existing = System.getProperty("byssus.released." + commit);
    if (existing != null) {
      Path checkout = Path.of(existing).toAbsolutePath();
      run(checkout, List.of("git", "--no-pager", "diff", "--stat", "--exit-code", commit));
      return checkout;
    }
    Path sources =
        Program.cache(System.getenv()).resolve("releases").resolve(commit).toAbsolutePath();
    Path built = sources.resolve("built");
    Path lockFile = Files.createDirectories(sources.getParent()).resolve(commit + ".lock");
    try (FileChannel channel = FileChannel.open(lockFile, CREATE, WRITE);
        FileLock lock = channel.lock()) {
      if (!Files.exists(built)) {
        build(commit, sources);
        Files.createFile(built);
      }
    }
    return sources;
  }

  /** Writes some paths of a commit into a folder; all of them if none is given. */
  public static void extract(String commit, Path folder, String... paths) throws Exception {
    Program.GIT.require();
    Path archive = Files.createDirectories(folder).resolve("sources.tar");
    var git = new ArrayList<>(List.of("git", "archive", "--output", archive.toString(), commit));
    git.addAll(List.of(paths));
    run(SourceTree.find().root(), git);
    run(folder, List.of("tar", "-xf", archive.toString()));
    Files.delete(archive);
  }

  private static void build(String commit, Path sources) throws Exception {
    if (Files.exists(sources)) {
      Directories.delete(sources);
    }
    extract(commit, sources);
    List<String> maven = new ArrayList<>(List.of("mvn", "-q", "-B", "-ntp"));
    maven.addAll(ONLY_JARS);
    // Set by Surefire and Failsafe. The enclosing build has downloaded most dependencies there.
    String repository = System.getProperty("localRepository");
    if (repository != null) {
      maven.add("-Dmaven.repo.local=" + repository);
    }
    String modules =
        Stream.of(distributionModule(sources), CONNECT_PLUGIN)
            .filter(module -> Files.isDirectory(sources.resolve(module)))
            .collect(Collectors.joining(","));
    maven.addAll(List.of("-pl", modules, "-am", "package"));
    run(sources, maven);
  }

  /** Releases up to 262c6f7 pack the distribution in {@code ops/cli}. */
  private static String distributionModule(Path root) {
    return Files.isDirectory(root.resolve("ops/distribution")) ? "ops/distribution" : "ops/cli";
  }

  private static void run(Path where, List<String> command)
      throws IOException, InterruptedException {
    Path log = Files.createTempFile("byssus-released-", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(where.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().merge("MAVEN_OPTS", "-Xmx1g", (own, heap) -> heap + " " + own);
    Process process = builder.start();
    try {
      boolean ended = process.waitFor(BUILD_MINUTES, TimeUnit.MINUTES);
      String output = new String(Files.readAllBytes(log), UTF_8);
      assertTrue(ended, command + " does not end:\n" + output);
      assertEquals(0, process.exitValue(), command + " failed in " + where + ":\n" + output);
    } finally {
      process.destroyForcibly();
      Files.delete(log);
    }
  }
}
