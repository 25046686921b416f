package io.byssus.runtime.config;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * A process's configuration file, and the command-line option that overrides one of its settings.
 *
 * @param securityDirectory replaces {@code security.directory}; relative to the working directory
 */
public record ConfigFile(Path path, Optional<Path> securityDirectory) {

  /**
   * Reads the file, and replaces each {@code ${env:NAME}} in a value by that environment variable.
   *
   * @throws ConfigException if it cannot be read or has any problem
   */
  public <T> T read(Function<Section, T> reader) {
    return ConfigReader.read(
        path,
        Optional.of(System.getenv()),
        root -> {
          securityDirectory.ifPresent(
              directory ->
                  root.override("security", "directory", directory.toAbsolutePath().toString()));
          return reader.apply(root);
        });
  }
}
