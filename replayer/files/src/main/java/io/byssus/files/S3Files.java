package io.byssus.files;

import io.byssus.snapshots.S3Reader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The objects of S3 buckets. Each request reads one block of the listed version, so a slow reader
 * holds no connection, and never sees parts of two versions.
 */
public final class S3Files implements FileStore {
  /** The beginning of every address. */
  public static final String SCHEME = "s3://";

  /** An address or a pattern. It has no dot segments, which some servers would resolve. */
  public static final Pattern ADDRESS =
      Pattern.compile(
          "s3://[a-z0-9][a-z0-9._-]{1,61}[a-z0-9](?!.*(//|/\\.\\.?(/|$)))(/[^\\\\\\p{Cc}]{0,1024})?");

  private static final int STREAM_BLOCK_BYTES = 4 << 20;
  private static final int SAMPLE_ENTRIES = 1_000;

  private final S3Reader reader;

  /** Takes ownership of the reader. */
  public S3Files(S3Reader reader) {
    this.reader = reader;
  }

  @Override
  public List<Entry> list(String folder, String prefix) throws IOException {
    List<Entry> entries = list(folder + prefix, MAX_ENTRIES + 1);
    if (entries.size() > MAX_ENTRIES) {
      throw DataFolder.invalid(
          "more than %d objects begin with %s; specify a subfolder, or write larger files"
              .formatted(MAX_ENTRIES, folder + prefix));
    }
    return entries;
  }

  private List<Entry> list(String prefix, int limit) throws IOException {
    String bucket = bucket(prefix);
    return reader.list(bucket, key(prefix), limit).stream()
        .map(one -> new Entry(SCHEME + bucket + "/" + one.key(), one.size(), one.etag()))
        .toList();
  }

  @Override
  public List<String> sample(String folder) throws IOException {
    try {
      return list(folder, SAMPLE_ENTRIES).stream().map(Entry::address).toList();
    } catch (IOException e) {
      // Credentials are often limited to the prefix that is read.
      if (S3Reader.isDenied(e)) {
        return List.of();
      }
      throw e;
    }
  }

  @Override
  public List<String> ancestors(String folder) {
    List<String> above = new ArrayList<>();
    int slash = folder.indexOf('/', SCHEME.length());
    for (; slash < folder.length() - 1; slash = folder.indexOf('/', slash + 1)) {
      above.add(folder.substring(0, slash + 1));
    }
    return above;
  }

  @Override
  public InputStream open(Entry file) {
    return new InputStream() {
      private ByteBuffer block = ByteBuffer.allocate(0);
      private long fetched;

      @Override
      public int read() throws IOException {
        return fill() ? Byte.toUnsignedInt(block.get()) : -1;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        if (length > 0 && !fill()) {
          return -1;
        }
        int count = Math.min(length, block.remaining());
        block.get(bytes, offset, count);
        return count;
      }

      private boolean fill() throws IOException {
        if (!block.hasRemaining() && fetched < file.size()) {
          block = ByteBuffer.wrap(fetch(file, fetched, STREAM_BLOCK_BYTES));
          fetched += block.remaining();
        }
        return block.hasRemaining();
      }
    };
  }

  @Override
  public SeekableByteChannel channel(Entry file) throws IOException {
    return new S3Channel(this, file);
  }

  /** Returns fewer than {@code length} bytes only at the end of the file. */
  byte[] fetch(Entry file, long offset, int length) throws IOException {
    var object = new S3Reader.Entry(key(file.address()), file.size(), file.version());
    return reader.read(
        bucket(file.address()), object, offset, (int) Math.min(length, file.size() - offset));
  }

  private static String bucket(String address) {
    return address.substring(SCHEME.length(), address.indexOf('/', SCHEME.length()));
  }

  private static String key(String address) {
    return address.substring(address.indexOf('/', SCHEME.length()) + 1);
  }

  @Override
  public void close() {
    reader.close();
  }
}
