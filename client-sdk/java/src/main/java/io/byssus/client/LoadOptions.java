package io.byssus.client;

import java.nio.file.Path;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The options of a bulk load; see {@link LoadsClient#start(String, LoadOptions)}.
 *
 * @param path how the records reach the servers
 * @param expectedBytes the approximate size of the input, for {@link LoadPath#AUTO}. If it is
 *     empty, the size of the namespace counts, and an empty namespace counts as large
 * @param spoolDirectory where a load from files collects its records, unencrypted. It needs up to
 *     64 MiB for each shard of the cluster, and 64 MiB more
 * @param progress receives a line about a load from files every few seconds of its upload, and
 *     while it waits for the cluster. It is called on any thread
 */
public record LoadOptions(
    LoadPath path, OptionalLong expectedBytes, Path spoolDirectory, Consumer<String> progress) {
  /** Checks that no component is null. */
  public LoadOptions {
    Objects.requireNonNull(path);
    Objects.requireNonNull(expectedBytes);
    Objects.requireNonNull(spoolDirectory);
    Objects.requireNonNull(progress);
  }

  /** {@link LoadPath#AUTO}, an unknown size, and the directory {@code java.io.tmpdir}. */
  public static LoadOptions defaults() {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    return new LoadOptions(LoadPath.AUTO, OptionalLong.empty(), temporary, line -> {});
  }

  /** The same with another path. */
  public LoadOptions withPath(LoadPath newPath) {
    return new LoadOptions(newPath, expectedBytes, spoolDirectory, progress);
  }

  /** The same with the size of the input. */
  public LoadOptions withExpectedBytes(long bytes) {
    return new LoadOptions(path, OptionalLong.of(bytes), spoolDirectory, progress);
  }

  /** The same with another spool directory. */
  public LoadOptions withSpoolDirectory(Path directory) {
    return new LoadOptions(path, expectedBytes, directory, progress);
  }

  /** The same with a receiver of progress lines. */
  public LoadOptions withProgress(Consumer<String> receiver) {
    return new LoadOptions(path, expectedBytes, spoolDirectory, receiver);
  }
}
