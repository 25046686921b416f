package io.byssus.signals.events;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Events in a file, one after the other. For one thread. */
public interface HistoryFile extends AutoCloseable {
  /**
   * What is longer is cut, and so can never be read: it goes to the dead letters, as in a topic.
   */
  int MOST_EVENT_BYTES = 1 << 20;

  /** Opens a file: Parquet where its name ends so, else {@link JsonLines}. */
  static HistoryFile open(Path file) throws IOException {
    return file.toString().endsWith(".parquet")
        ? new ParquetEvents(file.toString(), Files.newByteChannel(file))
        : new JsonLines(Files.newInputStream(file), file.toString());
  }

  /** The next event as JSON; null at the end. */
  byte[] next() throws IOException;

  @Override
  void close() throws IOException;
}
