package io.byssus.replayer;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.runtime.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The copies of the generations' state that Kafka Streams keeps on this replayer's disk. */
public final class LocalState {
  private LocalState() {}

  /** The folder that has a folder for each application. */
  public static Path folder(ReplayerContext context) {
    return context.caches().resolve("streams");
  }

  /** Deletes the state of a generation that does not run here. Its changelogs restore it. */
  static void delete(RunnableGeneration generation, ReplayerContext context) throws IOException {
    if (!Files.isDirectory(folder(context))) {
      return;
    }
    List<Path> own;
    try (Stream<Path> all = Files.list(folder(context))) {
      own = all.filter(one -> generation.isNamedIn(one.getFileName().toString())).toList();
    }
    for (Path application : own) {
      DataDirectory.deleteTree(application);
    }
  }
}
