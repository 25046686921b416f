package io.byssus.bench.stage;

import io.byssus.bench.engine.NotInstalledException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds the executables of servers that are not part of Byssus. */
final class Programs {
  private Programs() {}

  /** Finds an executable of a product on the {@code PATH}. */
  static String find(String executable, String product) throws NotInstalledException {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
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
