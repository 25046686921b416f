package io.byssus.snapshots;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * A directory or an S3 bucket. Keys are names separated by slashes; an empty name, or one that
 * begins with a dot, causes an {@link IllegalArgumentException}. An object is visible either whole
 * or not at all, and is durable when {@code put} returns. Thread-safe.
 *
 * <p>If the store itself is missing or unreachable, every method throws an {@link IOException}
 * other than {@link NoSuchFileException}, with a message that names the store. An interrupt ends a
 * call with an {@link java.io.InterruptedIOException}, and the interrupt status stays set.
 */
public interface ObjectStore extends AutoCloseable {
  /** The size that {@link #list} reports for an object that is archived and cannot be read. */
  long ARCHIVED = -1;

  /** The store's URL, without a trailing slash. */
  String url();

  /** Stores the content of a file. */
  void put(String key, Path file) throws IOException;

  /** Stores bytes. */
  void put(String key, byte[] content) throws IOException;

  /**
   * Opens an object.
   *
   * @throws NoSuchFileException if the store has no such object
   */
  InputStream get(String key) throws IOException;

  /**
   * Lists all objects below a folder.
   *
   * @param folder a key prefix that ends with a slash
   * @return the size of each object or {@link #ARCHIVED}, by its key without that prefix
   */
  SortedMap<String, Long> list(String folder) throws IOException;

  /** The names of the folders at the top of the store. */
  SortedSet<String> folders() throws IOException;

  /** Deletes an object if it exists. */
  void delete(String key) throws IOException;

  @Override
  void close();
}
