package io.byssus.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.opentest4j.TestAbortedException;

/** A tmpfs that a test can fill. A test that cannot mount one is skipped with a message. */
public final class SmallDisk implements AutoCloseable {
  private static final int PAGE_BYTES = 4_096;

  private final Path path;
  private boolean mounted = true;

  private SmallDisk(Path path) {
    this.path = path;
  }

  /** Mounts an empty disk on a directory, which it creates. */
  public static SmallDisk mount(Path directory, int mebibytes) {
    try {
      Files.createDirectories(directory);
      run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", directory.toString());
      return new SmallDisk(directory);
    } catch (IOException e) {
      // Maven's console output omits the reason of a skipped test.
      String reason = "this test needs root on Linux, to mount a tmpfs: " + e.getMessage();
      System.out.println("Test skipped: " + reason);
      throw new TestAbortedException(reason);
    }
  }

  public Path path() {
    return path;
  }

  /** Uses all free space. */
  public void fill() throws IOException {
    fillTo(100);
  }

  /** Uses space until the disk is this full. */
  public void fillTo(int percent) throws IOException {
    var store = Files.getFileStore(path);
    long keptBytes = store.getTotalSpace() * (100 - percent) / 100;
    try (OutputStream out = Files.newOutputStream(filler(), CREATE, APPEND)) {
      for (long excess; (excess = store.getUsableSpace() - keptBytes) > 0; ) {
        try {
          out.write(new byte[Math.max(PAGE_BYTES, (int) Math.min(excess, 1 << 20))]);
        } catch (IOException e) {
          // Another writer may have taken the last pages.
          if (!String.valueOf(e.getMessage()).contains("No space left")) {
            throw e;
          }
        }
      }
    }
  }

  /** Frees the space that this object has used. */
  public void free() throws IOException {
    Files.deleteIfExists(filler());
  }

  /** Changes mount options, such as {@code ro}, {@code size=8m} or {@code nr_inodes=1}. */
  public void remount(String options) throws IOException {
    run("mount", "-o", "remount," + options, path.toString());
  }

  private Path filler() {
    return path.resolve(".filler");
  }

  /** Unmounts the disk, also if a process still uses it. */
  @Override
  public void close() {
    try {
      if (mounted) {
        mounted = false;
        run("umount", "--lazy", path.toString());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void run(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(output.strip());
    }
  }
}
