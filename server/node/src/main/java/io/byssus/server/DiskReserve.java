package io.byssus.server;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that occupies disk space for the work that frees a full disk, because deleting data also
 * writes. It grows with the data, so that a small server stays small. Thread-safe.
 */
final class DiskReserve {
  private static final Logger log = LoggerFactory.getLogger(DiskReserve.class);

  static final long MIN_BYTES = 4 << 20;
  private static final long MAX_BYTES = 1 << 30;
  private static final int DATA_DIVISOR = 32;
  private static final int DISK_DIVISOR = 10;
  private static final int CHUNK_BYTES = 256 << 10;

  /** Enough to open a shard and to store a deletion. */
  private static final long UNSHARED_BYTES = 1 << 20;

  private final Path file;
  private final ReentrantLock changing = new ReentrantLock();
  private final Set<Loan> loans = ConcurrentHashMap.newKeySet();

  /** The size to restore while the reserve is lent. Guarded by {@link #changing}. */
  private OptionalLong lent = OptionalLong.empty();

  DiskReserve(Path shards) {
    this.file = shards.resolve("reserve");
  }

  /** The size of the reserve for an amount of data on a disk. */
  static long target(long dataBytes, long diskBytes) {
    long wanted = Math.min(MAX_BYTES, Math.max(MIN_BYTES, dataBytes / DATA_DIVISOR));
    return Math.min(wanted, diskBytes / DISK_DIVISOR);
  }

  /** The present size. */
  long bytes() {
    return file.toFile().length();
  }

  /**
   * Moves the size towards its {@link #target}, unless the reserve is lent. It takes at most half
   * of the free space, and shrinks only from twice the target.
   *
   * @param complete whether all replicas were measured; otherwise the reserve does not shrink
   */
  void maintain(long dataBytes, boolean complete) throws IOException {
    if (!changing.tryLock()) {
      return;
    }
    try {
      if (lent.isPresent()) {
        return;
      }
      FileStore disk = Files.getFileStore(Files.createDirectories(file.getParent()));
      long target = target(dataBytes, disk.getTotalSpace());
      long held = bytes();
      if (complete && held > 2 * target) {
        resize(target);
      } else if (held < target) {
        resize(Math.min(target, held + disk.getUsableSpace() / 2));
      }
    } finally {
      changing.unlock();
    }
  }

  /** Announces work that needs the reserve. The caller must run or end the loan. Does not block. */
  Loan loan() {
    Loan loan = new Loan();
    loans.add(loan);
    return loan;
  }

  /** The first loan that runs releases the reserve, and the last one that ends restores it. */
  final class Loan {
    /** Runs work without the reserve, and ends the loan. */
    void run(Runnable work) {
      changing.lock();
      try {
        lent = OptionalLong.of(lent.orElse(bytes()));
        resize(0);
        work.run();
      } finally {
        changing.unlock();
        end();
      }
    }

    /** Takes back as much of the reserve as is free, unless other loans remain. Idempotent. */
    void end() {
      if (loans.remove(this) && loans.isEmpty()) {
        changing.lock();
        try {
          lent.ifPresent(DiskReserve.this::resize);
          lent = OptionalLong.empty();
        } finally {
          changing.unlock();
        }
      }
    }
  }

  /** Releases half of the reserve until the next {@link #maintain}, for work that may keep it. */
  void share() {
    changing.lock();
    try {
      long held = lent.orElse(bytes());
      long kept = Math.min(held, Math.max(UNSHARED_BYTES, held / 2));
      if (lent.isPresent()) {
        lent = OptionalLong.of(kept);
      } else {
        resize(kept);
      }
    } finally {
      changing.unlock();
    }
  }

  private void resize(long bytes) {
    if (bytes == bytes()) {
      return;
    }
    try (FileChannel channel = FileChannel.open(file, CREATE, WRITE)) {
      channel.truncate(bytes);
      // Random, so that a compressing or deduplicating file system needs the space too.
      SplittableRandom random = new SplittableRandom(channel.size());
      byte[] chunk = new byte[CHUNK_BYTES];
      for (long at = channel.size(); at < bytes; ) {
        random.nextBytes(chunk);
        at += channel.write(ByteBuffer.wrap(chunk, 0, (int) Math.min(CHUNK_BYTES, bytes - at)), at);
      }
    } catch (IOException e) {
      log.warn(
          "Failed to resize the disk reserve: file={} bytes={} wanted={} reason={}",
          file,
          bytes(),
          bytes,
          e.getMessage());
    }
  }
}
