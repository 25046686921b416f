package io.byssus.runtime;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.byssus.clustermap.AtomicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;

/**
 * The directory in which a process keeps what it must not lose. Held under an exclusive lock until
 * closed, or until the process ends, however it ends: the operating system drops the lock then.
 *
 * <p>Two files are its own: {@code lock}, which names the holder's process id, and {@code
 * instance-id}. Small files are written whole or not at all. Thread-safe.
 */
public final class DataDirectory implements AutoCloseable {
  private static final String LOCK = "lock";
  private static final String INSTANCE_ID = "instance-id";

  private final Path path;
  private final FileChannel channel;
  private final FileLock lock;
  private final String instanceId;

  private DataDirectory(Path path, FileChannel channel, FileLock lock) throws IOException {
    this.path = path;
    this.channel = channel;
    this.lock = lock;
    removeUnfinished();
    this.instanceId = readOrMakeInstanceId();
  }

  /**
   * Opens the directory, creating it and its parents if need be.
   *
   * @throws DirectoryInUseException if somebody holds it; the message names directory and holder
   * @throws IOException if it cannot be used
   */
  public static DataDirectory open(Path path) throws IOException {
    Files.createDirectories(path);
    var channel =
        FileChannel.open(
            path.resolve(LOCK),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE);
    try {
      var lock = lock(path, channel);
      writePid(channel);
      return new DataDirectory(path, channel, lock);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Whether a directory has been opened before, unlike an empty mount point. */
  public static boolean exists(Path path) {
    return Files.exists(path.resolve(INSTANCE_ID));
  }

  /** Where it is. */
  public Path path() {
    return path;
  }

  /** A file or folder within. */
  public Path resolve(String name) {
    return path.resolve(name);
  }

  /** Random, made when the directory was first opened; tells apart two that claim one node id. */
  public String instanceId() {
    return instanceId;
  }

  /**
   * Writes a small file, durably: after this returns, and after any crash, {@link #read} gives the
   * new content; after a crash during this, the old or the new.
   */
  public synchronized void write(String name, byte[] content) throws IOException {
    AtomicFile.write(path.resolve(name), content);
  }

  /** The content of a small file; empty if it was never written. */
  public Optional<byte[]> read(String name) throws IOException {
    try {
      return Optional.of(Files.readAllBytes(path.resolve(name)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  @Override
  public void close() throws IOException {
    try (channel) {
      if (channel.isOpen()) {
        lock.release();
      }
    }
  }

  private static FileLock lock(Path path, FileChannel channel) throws IOException {
    FileLock lock = null;
    String holder = "this process";
    try {
      lock = channel.tryLock();
      holder = lock == null ? "process " + holderPid(channel) : holder;
    } catch (OverlappingFileLockException e) {
      // Held by this process: the same answer.
    }
    if (lock == null) {
      throw new DirectoryInUseException(
          "data directory " + path.toAbsolutePath() + " is in use by " + holder);
    }
    return lock;
  }

  private static String holderPid(FileChannel channel) throws IOException {
    var bytes = ByteBuffer.allocate(20);
    channel.read(bytes, 0);
    String pid = new String(bytes.array(), 0, bytes.position(), US_ASCII);
    return pid.matches("[0-9]+") ? pid : "(unknown)";
  }

  /** Overwrites in place, which needs no new block on a full disk. */
  private static void writePid(FileChannel file) throws IOException {
    var bytes = ByteBuffer.wrap(Long.toString(ProcessHandle.current().pid()).getBytes(US_ASCII));
    while (bytes.hasRemaining()) {
      file.write(bytes, bytes.position());
    }
    file.truncate(bytes.limit());
  }

  private void removeUnfinished() throws IOException {
    try (var files = Files.newDirectoryStream(path, "*" + AtomicFile.TEMPORARY_SUFFIX)) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
  }

  private String readOrMakeInstanceId() throws IOException {
    // A damaged id is replaced, which makes the process a new instance of its node.
    Optional<String> known =
        read(INSTANCE_ID)
            .map(bytes -> new String(bytes, US_ASCII).trim())
            .filter(id -> id.matches("[!-~]+"));
    if (known.isPresent()) {
      return known.get();
    }
    String made = UUID.randomUUID().toString();
    write(INSTANCE_ID, made.getBytes(US_ASCII));
    return made;
  }

  /** Deletes a directory with its contents, if it exists. */
  public static void deleteTree(Path directory) throws IOException {
    if (Files.exists(directory)) {
      MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }
}
