package io.byssus.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;

/**
 * Random access to an S3 object. Each block is downloaded once, on first use, into a temporary
 * file: a Parquet reader alternates between all columns, so a cache on the heap would thrash.
 */
final class S3Channel implements SeekableByteChannel {
  private static final int BLOCK_BYTES = 1 << 20;

  private final S3Files store;
  private final FileStore.Entry file;
  private final FileChannel copy;
  private final BitSet fetched = new BitSet();
  private long position;

  S3Channel(S3Files store, FileStore.Entry file) throws IOException {
    this.store = store;
    this.file = file;
    this.copy =
        FileChannel.open(
            Files.createTempFile("byssus-", ".s3"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  @Override
  public int read(ByteBuffer target) {
    if (position >= file.size()) {
      return -1;
    }
    int block = Math.toIntExact(position / BLOCK_BYTES);
    long start = (long) block * BLOCK_BYTES;
    try {
      if (!fetched.get(block)) {
        save(ByteBuffer.wrap(store.fetch(file, start, BLOCK_BYTES)), start);
        fetched.set(block);
      }
      int length = (int) Math.min(target.remaining(), start + BLOCK_BYTES - position);
      int count = copy.read(target.slice(target.position(), length), position);
      target.position(target.position() + count);
      position += count;
      return count;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void save(ByteBuffer bytes, long start) throws IOException {
    try {
      while (bytes.hasRemaining()) {
        copy.write(bytes, start + bytes.position());
      }
    } catch (IOException e) {
      throw new IOException(
          "cannot buffer %s in %s (%s); free some space, or set -Djava.io.tmpdir in BYSSUS_JAVA_OPTS"
              .formatted(file.address(), System.getProperty("java.io.tmpdir"), e.getMessage()),
          e);
    }
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public SeekableByteChannel position(long next) {
    if (next < 0) {
      throw new IllegalArgumentException("negative position " + next);
    }
    position = next;
    return this;
  }

  @Override
  public long size() {
    return file.size();
  }

  @Override
  public int write(ByteBuffer source) {
    throw new NonWritableChannelException();
  }

  @Override
  public SeekableByteChannel truncate(long size) {
    throw new NonWritableChannelException();
  }

  @Override
  public boolean isOpen() {
    return copy.isOpen();
  }

  @Override
  public void close() throws IOException {
    copy.close();
  }
}
