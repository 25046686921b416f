package io.byssus.fakes;

import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.WriteBlock;
import io.byssus.proto.log.v1.WriterStamp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Unpacks blocks for the oracles of tests, without the code that replicas use. */
public final class SingleWrites {
  private SingleWrites() {}

  /** One record for each write of a log record; empty for records of other kinds. */
  public static List<LogRecord> of(LogRecord record) {
    if (record.hasWrite()) {
      return List.of(record);
    }
    WriteBlock block = record.getBlock();
    WriterStamp base = record.getStamp();
    List<LogRecord> singles = new ArrayList<>();
    for (int i = 0; i < block.getWritesCount(); i++) {
      WriterStamp.Builder stamp =
          base.toBuilder()
              .setSequence(base.getSequence() + block.getSequenceDeltas(i))
              .setLowestOpen(base.getLowestOpen() + block.getLowestOpenDeltas(i))
              .setAcceptUntilMs(base.getAcceptUntilMs() + block.getAcceptUntilDeltas(i));
      singles.add(record.toBuilder().setStamp(stamp).setWrite(block.getWrites(i)).build());
    }
    return Collections.unmodifiableList(singles);
  }
}
