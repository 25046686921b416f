package io.byssus.model.parts;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.byssus.proto.admin.v1.LoadBlock;
import io.byssus.proto.admin.v1.LoadRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.util.Arrays;
import java.util.zip.Deflater;

/** Encodes one part. The caller orders the records and limits their size. Not thread-safe. */
public final class PartWriter implements AutoCloseable {
  /** A replica holds one block of each part that it merges. */
  private static final int BLOCK_BYTES = 128 * 1024;

  private final DigestOutputStream out;
  private final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
  private byte[] raw = new byte[BLOCK_BYTES];
  private byte[] stored = new byte[BLOCK_BYTES];
  private int rawBytes;
  private int records;

  /** Writes to a stream, which stays open. */
  public PartWriter(OutputStream out) {
    this.out = new DigestOutputStream(out, PartRules.digest());
  }

  /** The size that a record adds to a part before compression. */
  public static int sizeOf(LoadRecord record) {
    return CodedOutputStream.computeMessageSize(LoadBlock.RECORDS_FIELD_NUMBER, record);
  }

  /** Encodes a record into {@link #sizeOf} bytes of an array. */
  public static void encode(LoadRecord record, byte[] into, int offset) throws IOException {
    CodedOutputStream.newInstance(into, offset, into.length - offset)
        .writeMessage(LoadBlock.RECORDS_FIELD_NUMBER, record);
  }

  /** Adds the next record. */
  public void add(LoadRecord record) throws IOException {
    int offset = reserve(sizeOf(record));
    encode(record, raw, offset);
  }

  /** Adds the next record, as {@link #encode} has written it. */
  public void add(byte[] encoded, int offset, int length) throws IOException {
    int target = reserve(length);
    System.arraycopy(encoded, offset, raw, target, length);
  }

  private int reserve(int length) throws IOException {
    if (rawBytes + length > BLOCK_BYTES) {
      endBlock();
    }
    if (length > raw.length) {
      raw = new byte[length];
    }
    records++;
    rawBytes += length;
    return rawBytes - length;
  }

  private void endBlock() throws IOException {
    if (records == 0) {
      return;
    }
    deflater.reset();
    deflater.setInput(raw, 0, rawBytes);
    deflater.finish();
    int size = 0;
    while (!deflater.finished()) {
      if (size == stored.length) {
        stored = Arrays.copyOf(stored, 2 * size);
      }
      size += deflater.deflate(stored, size, stored.length - size);
    }
    out.write(new BlockHeader(records, rawBytes, size).encoded());
    out.write(stored, 0, size);
    records = 0;
    rawBytes = 0;
  }

  /** Writes the last block, and returns the part's SHA-256 hash. */
  public ByteString finish() throws IOException {
    endBlock();
    out.flush();
    return ByteString.copyFrom(out.getMessageDigest().digest());
  }

  @Override
  public void close() {
    deflater.end();
  }
}
