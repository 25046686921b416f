package io.byssus.model.parts;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.byssus.proto.admin.v1.LoadBlock;
import io.byssus.proto.admin.v1.LoadRecord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.DigestInputStream;
import java.util.Optional;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Decodes one part, and checks its limits, order, shard and hash. The hash is checked at the end,
 * so nothing that was read may be used before {@link #next} has returned empty. A merge holds many
 * readers, so each keeps only its block's bytes, and decodes one record at a time. Not thread-safe.
 */
public final class PartReader implements AutoCloseable {
  private static final int RECORD_TAG =
      LoadBlock.RECORDS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

  private final DigestInputStream in;
  private final PartRules rules;
  private final int shard;
  private final ByteString sha256;
  private final Inflater inflater = new Inflater(true);
  private CodedInputStream block;
  private int recordsLeft;
  private LoadRecord previous = LoadRecord.getDefaultInstance();
  private long count;
  private long rawBytes;
  private long bytesRead;
  private boolean ended;

  /** Reads from a stream, which {@link #close} closes. */
  public PartReader(InputStream in, PartRules rules, int shard, ByteString sha256) {
    this.in = new DigestInputStream(in, PartRules.digest());
    this.rules = rules;
    this.shard = shard;
    this.sha256 = sha256;
  }

  /**
   * The next record; empty at the end.
   *
   * @throws InvalidPartException if the part is damaged or breaks a rule
   * @throws IOException if the stream fails
   */
  public Optional<LoadRecord> next() throws IOException {
    if (recordsLeft == 0 && (ended || !readBlock())) {
      return Optional.empty();
    }
    LoadRecord record = decodeRecord();
    count++;
    Optional<String> problem = rules.problem(record);
    if (problem.isPresent()) {
      throw invalid(problem.get());
    }
    if (PartRules.compare(previous, record) > 0) {
      throw invalid("its key sorts before that of the previous record");
    }
    if (rules.shard(record) != shard) {
      throw invalid("it belongs to shard " + rules.shard(record));
    }
    previous = recordsLeft > 0 ? record : record.toBuilder().clearValue().build();
    return Optional.of(record);
  }

  /** How many bytes of the stream have been read. */
  public long bytesRead() {
    return bytesRead;
  }

  private boolean readBlock() throws IOException {
    byte[] start = in.readNBytes(BlockHeader.BYTES);
    if (start.length == 0) {
      if (!sha256.equals(ByteString.copyFrom(in.getMessageDigest().digest()))) {
        throw new InvalidPartException("its content does not match its SHA-256 hash");
      }
      ended = true;
      return false;
    }
    BlockHeader header = BlockHeader.read(ByteBuffer.wrap(start));
    rawBytes += header.rawBytes();
    if (rawBytes > PartRules.MAX_PART_BYTES) {
      throw new InvalidPartException(
          "it has more than " + PartRules.MAX_PART_BYTES + " bytes before compression");
    }
    byte[] stored = new byte[header.storedBytes()];
    if (in.readNBytes(stored, 0, stored.length) < stored.length) {
      throw new InvalidPartException("it ends within a block");
    }
    bytesRead += BlockHeader.BYTES + stored.length;
    block = inflate(header, stored);
    recordsLeft = header.records();
    return true;
  }

  private CodedInputStream inflate(BlockHeader header, byte[] stored) throws InvalidPartException {
    // The spare byte shows if the block is longer than its header gives.
    byte[] raw = new byte[header.rawBytes() + 1];
    inflater.setInput(stored);
    try {
      if (inflater.inflate(raw) == header.rawBytes() && inflater.finished()) {
        return CodedInputStream.newInstance(raw, 0, header.rawBytes());
      }
      throw mismatch();
    } catch (DataFormatException e) {
      throw undecodable(e);
    } finally {
      inflater.reset();
    }
  }

  private LoadRecord decodeRecord() throws IOException {
    LoadRecord record;
    try {
      if (block.readTag() != RECORD_TAG) {
        throw mismatch();
      }
      record = block.readMessage(LoadRecord.parser(), ExtensionRegistryLite.getEmptyRegistry());
    } catch (InvalidProtocolBufferException e) {
      throw undecodable(e);
    }
    if (--recordsLeft == 0) {
      if (!block.isAtEnd()) {
        throw mismatch();
      }
      block = null;
    }
    return record;
  }

  private static InvalidPartException mismatch() {
    return new InvalidPartException("a block does not match its header");
  }

  private static InvalidPartException undecodable(Exception cause) {
    return new InvalidPartException("a block cannot be decoded: " + cause.getMessage(), cause);
  }

  private InvalidPartException invalid(String problem) {
    return new InvalidPartException("record " + count + " is invalid: " + problem);
  }

  @Override
  public void close() throws IOException {
    inflater.end();
    in.close();
  }
}
