package io.byssus.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.testkit.Program;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An earlier release, built from this repository's history: once, into this module's build folder.
 *
 * <p>{@code -Dbyssus.released.COMMIT=DIR} uses an existing build instead. {@code DIR} is an
 * unmodified git checkout of that commit in which {@code mvn package} has run.
 */
public final class ReleasedBuild {
  private static final long BUILD_MINUTES = 10;
  private static final String CONNECT_PLUGIN = "replayer/connect-sink";

  private ReleasedBuild() {}

  /** The class path of a release's processes. */
  public static String classPath(String commit) throws Exception {
    return libraries(root(commit)) + "/*";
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
  public static Path root(String commit) throws Exception {
    Program.GIT.require();
    String existing = System.getProperty("byssus.released." + commit);
    if (existing != null) {
      Path checkout = Path.of(existing).toAbsolutePath();
      run(checkout, List.of("git", "--no-pager", "diff", "--stat", "--exit-code", commit));
      return checkout;
    }
    Path sources = Path.of("target", "released", commit).toAbsolutePath();
    Path built = sources.resolve("built");
    if (!Files.exists(built)) {
      build(commit, sources);
      Files.createFile(built);
    }
    return sources;
  }

  private static void build(String commit, Path sources) throws Exception {
    if (Files.exists(sources)) {
      Directories.delete(sources);
    }
    Files.createDirectories(sources);
    Path archive = sources.resolve("sources.tar");
    Path root = SourceTree.find().root();
    run(root, List.of("git", "archive", "--output", archive.toString(), commit));
    run(sources, List.of("tar", "-xf", archive.toString()));
    run(
        sources,
        List.of(
            "mvn",
            "-q",
            "-B",
            "-ntp",
            "-Dmaven.repo.local=" + System.getProperty("localRepository"),
            "-Dmaven.test.skip=true",
            "-Dbyssus.tar.skip=true",
            "-Dmaven.gitcommitid.skip=true",
            "-pl",
            Stream.of(distributionModule(sources), CONNECT_PLUGIN)
                .filter(module -> Files.isDirectory(sources.resolve(module)))
                .collect(Collectors.joining(",")),
            "-am",
            "package"));
  }

  /** Releases up to 262c6f7 pack the distribution in {@code ops/cli}. */
  private static String distributionModule(Path root) {
    return Files.isDirectory(root.resolve("ops/distribution")) ? "ops/distribution" : "ops/cli";
  }

  private static void run(Path where, List<String> command)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .directory(where.toFile())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.INHERIT)
            .start();
    try {
      assertEquals(
          true, process.waitFor(BUILD_MINUTES, TimeUnit.MINUTES), command + " does not end");
      assertEquals(0, process.exitValue(), command + " failed in " + where);
    } finally {
      process.destroyForcibly();
    }
  }
}
