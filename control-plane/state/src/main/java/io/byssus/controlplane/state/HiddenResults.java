package io.byssus.controlplane.state;

import io.byssus.clustermap.ClusterImage;
import io.byssus.model.Formats;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.HideResultsCommand;
import io.byssus.proto.internal.v1.MapChange;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Records in the map which results may contain hidden values. Reports of freshness are lost in a
 * restart, but servers must refuse those reads even before a replayer runs. Pure.
 */
public final class HiddenResults {
  private HiddenResults() {}

  /**
   * The commands that make the map follow the reports.
   *
   * @param reports by id, the latest reports of the namespaces that hold results
   */
  public static List<ControlCommand> plan(
      ControlPlaneState state, Map<Integer, FreshnessReport> reports, long nowMs) {
    List<ControlCommand> plan = new ArrayList<>();
    if (state.format() < Formats.HIDDEN_RESULTS) {
      return plan;
    }
    reports.forEach(
        (id, report) -> {
          if (!state.image().isInUse(id)) {
            return;
          }
          long sinceMs = state.image().namespace(id).orElseThrow().getHiddenSinceMs();
          boolean hidden = report.getHold() == Code.HIDDEN_VALUES;
          if (sinceMs == 0 ? hidden : !hidden && report.getAsOfMs() > sinceMs) {
            var hide =
                HideResultsCommand.newBuilder().setNamespaceId(id).setSinceMs(hidden ? nowMs : 0);
            plan.add(ControlCommand.newBuilder().setHideResults(hide).build());
          }
        });
    return plan;
  }

  static List<MapChange> set(ClusterImage image, HideResultsCommand command) {
    return image.namespace(command.getNamespaceId()).filter(ClusterImage::isActive).stream()
        .map(entry -> entry.toBuilder().setHiddenSinceMs(command.getSinceMs()))
        .map(entry -> MapChange.newBuilder().setNamespace(entry).build())
        .toList();
  }
}
