package io.byssus.client.internal.loads;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SPARSE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.byssus.model.parts.BlockHeader;
import io.byssus.model.parts.PartWriter;
import io.byssus.proto.admin.v1.LoadRecord;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.UUID;

/**
 * Collects each shard's next part on disk. One sparse file has a region for each shard, and a last
 * one for the part that was encoded last. On POSIX systems the file has no name, so a killed loader
 * leaves nothing behind. The same records always give the same parts. Not thread-safe.
 */
public final class ShardSpool implements Closeable {
  private static final int ALL_BUFFERS_BYTES = 16 * 1024 * 1024;
  private static final int MAX_BUFFER_BYTES = 256 * 1024;

  /** The JDK copies each transfer through a direct buffer of the same size, and caches it. */
  private static final int MAX_TRANSFER_BYTES = 256 * 1024;

  /** Above this size, the array for sorting is allocated once, for the largest possible part. */
  private static final int SMALL_PART_BYTES = 1024 * 1024;

  private final FileChannel file;
  private final int partBytes;
  private final int bufferBytes;
  private final Region[] regions;
  private byte[] sorting = new byte[0];

  private static final class Region {
    byte[] buffer;
    int buffered;
    int written;
    int records;
  }

  /**
   * An encoded part, which can be read until the next one is encoded.
   *
   * @param rawBytes its size before compression
   * @param storedBytes its size after compression
   */
  public record Part(int shard, ByteString sha256, int rawBytes, long storedBytes) {}

  /**
   * Creates the file.
   *
   * @param partBytes the maximum size of a part before compression; at least that of any record
   */
  public ShardSpool(Path directory, int shardCount, int partBytes) throws IOException {
    this.partBytes = partBytes;
    this.bufferBytes = Math.min(MAX_BUFFER_BYTES, ALL_BUFFERS_BYTES / shardCount);
    this.regions = new Region[shardCount];
    FileAttribute<?>[] owner =
        directory.getFileSystem().supportedFileAttributeViews().contains("posix")
            ? new FileAttribute<?>[] {
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
            }
            : new FileAttribute<?>[0];
    this.file =
        FileChannel.open(
            directory.resolve("byssus-load-" + UUID.randomUUID()),
            Set.of(CREATE_NEW, READ, WRITE, SPARSE, DELETE_ON_CLOSE),
            owner);
  }

  /** Whether a shard's part has room for a record. */
  public boolean fits(int shard, LoadRecord record) {
    Region region = regions[shard];
    return region == null
        || (region.records < PartSorter.MAX_RECORDS
            && region.written + region.buffered + PartWriter.sizeOf(record) <= partBytes);
  }

  /** Whether a shard has no spooled records. */
  public boolean isEmpty(int shard) {
    return regions[shard] == null;
  }

  /** Adds a record that {@link #fits}. */
  public void add(int shard, LoadRecord record) throws IOException {
    if (regions[shard] == null) {
      regions[shard] = new Region();
      regions[shard].buffer = new byte[bufferBytes];
    }
    Region region = regions[shard];
    int size = PartWriter.sizeOf(record);
    if (region.buffered + size > bufferBytes) {
      append(shard, region.buffer, region.buffered);
      region.buffered = 0;
    }
    if (size > bufferBytes) {
      byte[] large = new byte[size];
      PartWriter.encode(record, large, 0);
      append(shard, large, size);
    } else {
      PartWriter.encode(record, region.buffer, region.buffered);
      region.buffered += size;
    }
    region.records++;
  }

  private void append(int shard, byte[] bytes, int length) throws IOException {
    long position = start(shard) + regions[shard].written;
    for (int done = 0; done < length; ) {
      var chunk = ByteBuffer.wrap(bytes, done, Math.min(MAX_TRANSFER_BYTES, length - done));
      done += file.write(chunk, position + done);
    }
    regions[shard].written += length;
  }

  /** Sorts and encodes a shard's records, and empties its region. */
  public Part encode(int shard) throws IOException {
    Region region = regions[shard];
    int size = region.written + region.buffered;
    if (sorting.length < size) {
      sorting = new byte[size <= SMALL_PART_BYTES ? size : partBytes];
    }
    read(start(shard), sorting, region.written);
    System.arraycopy(region.buffer, 0, sorting, region.written, region.buffered);
    regions[shard] = null;
    file.position(start(regions.length));
    try (PartWriter writer = new PartWriter(Channels.newOutputStream(file))) {
      new PartSorter(sorting, region.records).writeTo(writer);
      return new Part(shard, writer.finish(), size, file.position() - start(regions.length));
    }
  }

  /** Reads the block at an offset of the part that was encoded last. */
  ByteString block(long offset) throws IOException {
    byte[] header = new byte[BlockHeader.BYTES];
    read(start(regions.length) + offset, header, header.length);
    byte[] block =
        new byte[header.length + BlockHeader.read(ByteBuffer.wrap(header)).storedBytes()];
    read(start(regions.length) + offset, block, block.length);
    return UnsafeByteOperations.unsafeWrap(block);
  }

  private void read(long position, byte[] into, int length) throws IOException {
    for (int done = 0; done < length; ) {
      var chunk = ByteBuffer.wrap(into, done, Math.min(MAX_TRANSFER_BYTES, length - done));
      int count = file.read(chunk, position + done);
      if (count < 0) {
        throw new EOFException("the spool file was truncated");
      }
      done += count;
    }
  }

  private long start(int region) {
    return (long) region * partBytes;
  }

  @Override
  public void close() throws IOException {
    sorting = new byte[0];
    file.close();
  }
}
