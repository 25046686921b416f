package io.byssus.bench.stage;

import io.byssus.bench.engine.NotInstalledException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the executables of servers that are not part of Byssus. */
public final class Programs {
  private Programs() {}

  /**
   * Finds an executable on the {@code PATH}, or where {@code ops/install-test-programs} puts it.
   */
  public static String find(String executable, String product) throws NotInstalledException {
    Map<String, String> environment = System.getenv();
    String cache = environment.getOrDefault("XDG_CACHE_HOME", environment.get("HOME") + "/.cache");
    return Stream.of(
            (environment.getOrDefault("PATH", "") + ":" + cache + "/byssus/programs/bin")
                .split(":"))
        .map(folder -> Path.of(folder, executable))
        .filter(Files::isExecutable)
        .map(Path::toString)
        .findFirst()
        .orElseThrow(
            () ->
                new NotInstalledException(
                    executable
                        + " was not found on the PATH; install "
                        + product
                        + " to measure this baseline"));
  }
}
