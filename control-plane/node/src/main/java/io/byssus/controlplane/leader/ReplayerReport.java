package io.byssus.controlplane.leader;

import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.OperationReport;
import java.util.List;

/**
 * What a replayer reports with a heartbeat.
 *
 * @param definitionsRevision the revision of the definitions that it works by
 */
public record ReplayerReport(
    long definitionsRevision,
    List<GenerationReport> generations,
    List<OperationReport> operations) {
  /** Of a node that is no replayer. */
  static final ReplayerReport NONE = new ReplayerReport(0, List.of(), List.of());
}
