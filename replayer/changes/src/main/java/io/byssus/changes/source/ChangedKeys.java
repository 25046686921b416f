package io.byssus.changes.source;

import com.google.common.hash.Hashing;
import io.byssus.tables.RowKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * A set of keys that uses bounded memory. Not thread-safe.
 *
 * <p>Keys beyond the memory limit are stored in a temporary file, as 127 bits of their SHA-256
 * digest. The file is a series of hash tables, each four times as large as the previous one. A key
 * is stored in the first table in which its bucket has a free slot. Keys never move, so no call
 * stalls the stream to rebuild a table.
 */
final class ChangedKeys implements AutoCloseable {
  private static final long MAX_MEMORY_BYTES = 16 << 20;
  private static final int KEY_OVERHEAD_BYTES = 128;
  private static final int SLOT_BYTES = 16;
  private static final int BUCKET_BYTES = 64 * SLOT_BYTES;

  private final long maxMemoryBytes;
  private final int firstBuckets;
  private final Set<RowKey> memory = new HashSet<>();
  private final byte[] bucket = new byte[BUCKET_BYTES];
  private long memoryBytes;
  private FileChannel file;

  ChangedKeys() {
    this(MAX_MEMORY_BYTES, 1 << 14);
  }

  ChangedKeys(long maxMemoryBytes, int firstBuckets) {
    this.maxMemoryBytes = maxMemoryBytes;
    this.firstBuckets = firstBuckets;
  }

  void add(RowKey key) throws IOException {
    if (memoryBytes < maxMemoryBytes) {
      memoryBytes += memory.add(key) ? KEY_OVERHEAD_BYTES + key.bytes() : 0;
    } else if (!memory.contains(key)) {
      if (file == null) {
        file =
            FileChannel.open(
                Files.createTempFile("byssus-keys-", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      }
      byte[] digest = digest(key);
      long free = freeSlot(digest);
      ByteBuffer slot = ByteBuffer.wrap(digest, 0, SLOT_BYTES);
      while (free >= 0 && slot.hasRemaining()) {
        free += file.write(slot, free);
      }
    }
  }

  boolean contains(RowKey key) throws IOException {
    return memory.contains(key) || (file != null && freeSlot(digest(key)) < 0);
  }

  /** Returns the file position at which a digest belongs, or -1 if it is stored already. */
  private long freeSlot(byte[] digest) throws IOException {
    long hash = ByteBuffer.wrap(digest).getLong(SLOT_BYTES);
    for (long first = 0, buckets = firstBuckets; ; first += buckets, buckets *= 4) {
      long position = (first + Math.floorMod(hash, buckets)) * BUCKET_BYTES;
      int length = readBucket(position);
      for (int at = 0; at < BUCKET_BYTES; at += SLOT_BYTES) {
        if (at >= length || bucket[at] == 0) {
          return position + at;
        }
        if (Arrays.equals(bucket, at, at + SLOT_BYTES, digest, 0, SLOT_BYTES)) {
          return -1;
        }
      }
    }
  }

  /** Returns the number of bytes that were read, which is lower at the end of the file. */
  private int readBucket(long position) throws IOException {
    ByteBuffer buffer = ByteBuffer.wrap(bucket);
    int count = 0;
    while (count >= 0 && buffer.hasRemaining()) {
      count = file.read(buffer, position + buffer.position());
    }
    return buffer.position();
  }

  private static byte[] digest(RowKey key) {
    byte[] digest =
        Hashing.sha256()
            .newHasher()
            .putInt(key.partitionKey().length())
            .putUnencodedChars(key.partitionKey())
            .putUnencodedChars(key.sortKey())
            .hash()
            .asBytes();
    // A free slot starts with zero.
    digest[0] |= 1;
    return digest;
  }

  /** Removes the file. */
  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
