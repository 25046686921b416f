package io.byssus.changes.source;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.CommitMark;
import io.byssus.runtime.FaultPoint;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;

/** Carries out {@link FaultPoint#LATE_POSITIONS}. Not thread-safe. */
final class LatePositions {
  private Map<String, ?> previous = Map.of(ChangeStream.SNAPSHOT, true);
  private Map<String, ?> returned = previous;

  /** A record's position; with the fault, that of the previous record, except after a snapshot. */
  Map<String, ?> of(SourceRecord record) {
    if (!FaultPoint.LATE_POSITIONS.isPlanted()) {
      return record.sourceOffset();
    }
    if (!(record instanceof CommitMark)) {
      returned = previous.containsKey(ChangeStream.SNAPSHOT) ? record.sourceOffset() : previous;
      previous = record.sourceOffset();
    }
    return returned;
  }
}
