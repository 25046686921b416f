package io.byssus.definitions.family;

import io.byssus.runtime.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The copies of the generations' state that Kafka Streams keeps on this replayer's disk. */
public final class LocalState {
  private LocalState() {}

  /** The folder that has a folder for each application. */
  public static Path folder(ReplayerContext context) {
    return folder(context.caches());
  }

  private static Path folder(Path caches) {
    return caches.resolve("streams");
  }

  /** The names of the applications that have state here. */
  public static List<String> applications(Path caches) throws IOException {
    if (!Files.isDirectory(folder(caches))) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(folder(caches))) {
      return all.map(one -> one.getFileName().toString()).toList();
    }
  }

  /** Deletes the state of applications that do not run here. Their changelogs restore it. */
  public static void delete(ReplayerContext context, Predicate<String> matches) throws IOException {
    for (String application : applications(context.caches())) {
      if (matches.test(application)) {
        DataDirectory.deleteTree(folder(context).resolve(application));
      }
    }
  }
}
