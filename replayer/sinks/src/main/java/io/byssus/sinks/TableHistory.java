package io.byssus.sinks;

import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.TablePartition;
import java.util.List;

/** The topics that a sink's generation reads, for writing their rows again. Its calls block. */
public interface TableHistory {
  /** The partitions of all its tables, in the same order in every process. */
  List<TablePartition> all();

  /** Whether the sink's consumer group has assigned one of {@link #all} to this process. */
  boolean isAssigned(TablePartition partition);

  /**
   * Writes all that a partition holds now to a target, newest records first. A target that compares
   * versions therefore never shows a row's earlier states.
   */
  void rewrite(TablePartition partition, SinkTarget target);
}
