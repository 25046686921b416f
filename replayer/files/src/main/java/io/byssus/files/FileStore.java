package io.byssus.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.SeekableByteChannel;
import java.util.List;

/**
 * A file system or S3. An address is a path or {@code s3://BUCKET/KEY}, and that of a folder ends
 * with a slash. Thread-safe.
 */
public interface FileStore extends AutoCloseable {
  /** The maximum number of entries in a listing. */
  int MAX_ENTRIES = 200_000;

  /**
   * A listed file or folder.
   *
   * @param size in bytes; negative if the file is archived and cannot be read
   * @param version changes with the content; empty if the store does not report it
   */
  record Entry(String address, long size, String version) {}

  /**
   * Lists the files at any depth below a folder whose first name there begins with {@code prefix}.
   * It may also list folders, and may omit the content of a folder whose name marks it as hidden.
   */
  List<Entry> list(String folder, String prefix) throws IOException;

  /** The addresses of some entries of a folder; empty if it is missing or may not be listed. */
  List<String> sample(String folder) throws IOException;

  /** The folders that contain a folder. */
  List<String> ancestors(String folder) throws IOException;

  /**
   * Opens a file for sequential reading. A read throws {@link java.nio.file.NoSuchFileException} if
   * that version of the file no longer exists.
   */
  InputStream open(Entry file) throws IOException;

  /** Opens a file for random access. A read may throw {@link java.io.UncheckedIOException}. */
  SeekableByteChannel channel(Entry file) throws IOException;

  @Override
  void close();
}
