package io.byssus.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.Write;
import io.byssus.proto.log.v1.WriteBlock;
import io.byssus.proto.log.v1.WriterStamp;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/** Reads and builds the writes of a log record, which holds one write or a block of them. */
public final class WriteBlocks {
  /** Part of the log's format. */
  private static final int MAX_OPERATIONS = 1_000;

  /** A larger block saves no more work, and would not fit into a batch of the producer. */
  private static final int MAX_BYTES = 60 * 1024;

  private WriteBlocks() {}

  /** The number of writes in a record. */
  public static int count(LogRecord record) {
    return record.hasWrite() ? 1 : record.getBlock().getWritesCount();
  }

  /** A record's write, by its index. */
  public static Write write(LogRecord record, int index) {
    return record.hasWrite() ? record.getWrite() : record.getBlock().getWrites(index);
  }

  /** The stamp of a record's write, by its index. */
  public static WriterStamp stamp(LogRecord record, int index) {
    WriterStamp base = record.getStamp();
    if (record.hasWrite()) {
      return base;
    }
    WriteBlock block = record.getBlock();
    return WriterStamp.newBuilder()
        .setWriterHigh(base.getWriterHigh())
        .setWriterLow(base.getWriterLow())
        .setSequence(base.getSequence() + block.getSequenceDeltas(index))
        .setLowestOpen(base.getLowestOpen() + block.getLowestOpenDeltas(index))
        .setAcceptUntilMs(base.getAcceptUntilMs() + block.getAcceptUntilDeltas(index))
        .build();
  }

  /** The work in an encoded record, without decoding it: the writes of a block, and otherwise 1. */
  public static int weight(byte[] record) {
    if (record == null) {
      return 1;
    }
    CodedInputStream input = CodedInputStream.newInstance(record);
    try {
      for (int tag = input.readTag(); tag != 0 && !isBlock(tag); tag = input.readTag()) {
        input.skipField(tag);
      }
      if (input.isAtEnd()) {
        return 1;
      }
      input.pushLimit(input.readRawVarint32());
      int writes = 0;
      for (int tag = input.readTag(); tag != 0 && input.skipField(tag); tag = input.readTag()) {
        writes += WireFormat.getTagFieldNumber(tag) == WriteBlock.WRITES_FIELD_NUMBER ? 1 : 0;
      }
      return Math.max(1, writes);
    } catch (IOException e) {
      // The applier reports the record as undecodable.
      return 1;
    }
  }

  private static boolean isBlock(int tag) {
    return WireFormat.getTagFieldNumber(tag) == LogRecord.BLOCK_FIELD_NUMBER;
  }

  /** Why a block is not valid, apart from its individual writes and stamps; null if it is. */
  public static String problem(WriteBlock block, WriterStamp stamp) {
    int count = block.getWritesCount();
    if (count == 0
        || block.getSequenceDeltasCount() != count
        || block.getLowestOpenDeltasCount() != count
        || block.getAcceptUntilDeltasCount() != count
        || stamp.getWriteHash() != 0) {
      return "a block without writes, or without a valid writer stamp for each";
    }
    Records records = new Records();
    for (Write write : block.getWritesList()) {
      if (!records.add(write)) {
        return "a block that names a record twice";
      }
      if (records.size() > MAX_OPERATIONS) {
        return "a block with more than " + MAX_OPERATIONS + " operations";
      }
    }
    return null;
  }

  /** The records that the writes of one block change. */
  private static final class Records {
    private final Set<Name> names = new HashSet<>();

    private record Name(ByteString partitionKey, ByteString sortKey) {}

    /** Adds a write's records. Returns false, perhaps after adding some, if one is present. */
    boolean add(Write write) {
      for (int i = 0; i < write.getOperationsCount(); i++) {
        if (!names.add(new Name(write.getPartitionKey(), write.getOperations(i).getSortKey()))) {
          return false;
        }
      }
      return true;
    }

    int size() {
      return names.size();
    }
  }

  /** Collects the writes of one log record. Not thread-safe. */
  public static final class Builder {
    private final WriteBlock.Builder block = WriteBlock.newBuilder();
    private final Records records = new Records();
    private WriterStamp first;
    private int bytes;

    /**
     * Reserves room for a write, which may then be added. The first reservation always succeeds.
     * After one has failed, the record is complete.
     */
    public boolean reserve(Write write, WriterStamp stamp) {
      bytes += write.getSerializedSize();
      boolean distinct = records.add(write);
      return first == null
          || (distinct
              && bytes <= MAX_BYTES
              && records.size() <= MAX_OPERATIONS
              && stamp.getWriterHigh() == first.getWriterHigh()
              && stamp.getWriterLow() == first.getWriterLow()
              && stamp.getWriteHash() == 0
              && first.getWriteHash() == 0);
    }

    /** Adds the write for which room was last reserved. */
    public void add(Write write, WriterStamp stamp) {
      first = first == null ? stamp : first;
      block
          .addWrites(write)
          .addSequenceDeltas(stamp.getSequence() - first.getSequence())
          .addLowestOpenDeltas(stamp.getLowestOpen() - first.getLowestOpen())
          .addAcceptUntilDeltas(stamp.getAcceptUntilMs() - first.getAcceptUntilMs());
    }

    /** Sets a record's stamp and body. A single write needs no block. */
    public LogRecord.Builder setBody(LogRecord.Builder record) {
      record.setStamp(first);
      return block.getWritesCount() == 1
          ? record.setWrite(block.getWrites(0))
          : record.setBlock(block.build());
    }
  }
}
