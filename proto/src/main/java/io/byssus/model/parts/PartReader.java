package io.byssus.model.parts;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.proto.admin.v1.LoadBlock;
import io.byssus.proto.admin.v1.LoadRecord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.DigestInputStream;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Decodes one part, and checks its limits, order, shard and hash. The hash is checked at the end,
 * so nothing that was read may be used before {@link #next} has returned empty. Not thread-safe.
 */
public final class PartReader implements AutoCloseable {
  private final DigestInputStream in;
  private final PartRules rules;
  private final int shard;
  private final ByteString sha256;
  private final Inflater inflater = new Inflater(true);
  private Iterator<LoadRecord> block = Collections.emptyIterator();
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
    if (!block.hasNext() && (ended || !readBlock())) {
      return Optional.empty();
    }
    LoadRecord record = block.next();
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
    previous = record;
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
    block = decode(header, stored).getRecordsList().iterator();
    return true;
  }

  private LoadBlock decode(BlockHeader header, byte[] stored) throws InvalidPartException {
    // The spare byte shows if the block is longer than its header gives.
    byte[] raw = new byte[header.rawBytes() + 1];
    inflater.reset();
    inflater.setInput(stored);
    try {
      if (inflater.inflate(raw) == header.rawBytes() && inflater.finished()) {
        LoadBlock decoded = LoadBlock.parser().parseFrom(raw, 0, header.rawBytes());
        if (decoded.getRecordsCount() == header.records()) {
          return decoded;
        }
      }
      throw new InvalidPartException("a block does not match its header");
    } catch (DataFormatException | InvalidProtocolBufferException e) {
      throw new InvalidPartException("a block cannot be decoded: " + e.getMessage(), e);
    }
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
