package io.byssus.cli.export;

import io.byssus.clustermap.AtomicFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;

/**
 * A file that gets its name when it is complete, and not before: until then it stands beside it as
 * {@code NAME.….part}. Where it is closed unfinished, or the process ends, it is removed, and what
 * had the name keeps it; only a process that is killed leaves the part behind.
 *
 * <p>What is there and is no regular file, as {@code /dev/null} or a pipe, is written to as it is.
 */
public final class UnfinishedFile implements AutoCloseable {
  /** Where a process finds its own streams, which may be regular files. */
  private static final List<Path> STREAMS =
      List.of(Path.of("/dev/stdout"), Path.of("/dev/stderr"), Path.of("/dev/fd"));

  private final Path target;
  private final boolean replace;

  /** Null where the target is written to as it is. */
  private final Path part;

  private final FileChannel channel;

  /** Begins a file that is not there yet. */
  public UnfinishedFile(Path target) throws IOException {
    this(target, false);
  }

  /**
   * Begins a file that shall have a name.
   *
   * @param replace whether a file that has the name is replaced
   * @throws NoSuchFileException where its folder is not there
   * @throws FileAlreadyExistsException where a file has the name, and is not to be replaced
   */
  public UnfinishedFile(Path target, boolean replace) throws IOException {
    this.replace = replace;
    if (isStream(target)) {
      this.target = target;
      this.part = null;
      this.channel = FileChannel.open(target, StandardOpenOption.APPEND);
      return;
    }
    Path folder = target.toAbsolutePath().getParent();
    if (folder == null || !Files.isDirectory(folder)) {
      throw new NoSuchFileException(String.valueOf(folder));
    }
    if (Files.isDirectory(target)) {
      throw new FileSystemException(target + " is a directory; specify a file");
    }
    boolean there = Files.exists(target);
    if (there && !replace) {
      throw new FileAlreadyExistsException(target.toString());
    }
    // Where it is a link, the file that it names is replaced.
    this.target = there ? target.toRealPath() : target;
    String suffix = "." + UUID.randomUUID().toString().substring(0, 8) + ".part";
    this.part = this.target.resolveSibling(this.target.getFileName() + suffix);
    this.channel = FileChannel.open(part, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    part.toFile().deleteOnExit();
  }

  private static boolean isStream(Path target) {
    return Files.exists(target) && !Files.isDirectory(target) && !Files.isRegularFile(target)
        || STREAMS.stream().anyMatch(target.toAbsolutePath()::startsWith);
  }

  /** Where its bytes go; not to be closed before {@link #finish}. */
  public OutputStream stream() {
    return Channels.newOutputStream(channel);
  }

  /**
   * Gives it its name, when all of it is on disk.
   *
   * @throws FileAlreadyExistsException where a file has got the name meanwhile, and is not to be
   *     replaced
   */
  public void finish() throws IOException {
    if (part == null) {
      return;
    }
    channel.force(true);
    if (replace) {
      AtomicFile.rename(part, target);
    } else {
      // An atomic move would replace a file that has been created in the meantime.
      Files.move(part, target);
      AtomicFile.syncDirectory(target.toAbsolutePath().getParent());
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
    if (part != null) {
      Files.deleteIfExists(part);
    }
  }
}
