package io.byssus.controlplane.namespaces;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.proto.admin.v1.CallerLimit;
import io.byssus.proto.admin.v1.CallerLimitUsage;
import io.byssus.proto.admin.v1.GetQuotaUsageRequest;
import io.byssus.proto.admin.v1.GetQuotaUsageResponse;
import io.byssus.proto.admin.v1.SetCallerLimitRequest;
import io.byssus.proto.admin.v1.SetCallerLimitResponse;
import io.byssus.proto.admin.v1.SetQuotaRequest;
import io.byssus.proto.admin.v1.SetQuotaResponse;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.SetCallerLimitCommand;
import io.byssus.proto.internal.v1.SetQuotaCommand;
import java.time.Duration;

/** Shares each namespace's quota among the nodes, and serves the calls that set and read quotas. */
public final class QuotaTask implements LeaderTask {
  private final LeaderTerm term;
  private final QuotaLedger ledger;

  public QuotaTask(LeaderTerm term, Duration lease) {
    this.term = term;
    this.ledger = new QuotaLedger(lease, term.nanos());
  }

  @Override
  public void heartbeat(Heartbeat beat) {
    var demands = beat.request().getQuotaDemandsList();
    String node = beat.node().getNodeId();
    beat.response()
        .addAllQuotaShares(ledger.exchange(beat.state().image(), node, demands, term.nanos()));
  }

  public SetQuotaResponse set(SetQuotaRequest request) {
    ClusterImage after =
        term.submit(
                ControlCommand.newBuilder()
                    .setSetQuota(
                        SetQuotaCommand.newBuilder()
                            .setNamespace(request.getNamespace())
                            .setQuota(request.getQuota())))
            .image();
    return SetQuotaResponse.newBuilder()
        .setNamespace(NamespaceAdmin.described(entry(after, request.getNamespace())))
        .build();
  }

  public SetCallerLimitResponse set(SetCallerLimitRequest request) {
    term.submit(
        ControlCommand.newBuilder()
            .setSetCallerLimit(
                SetCallerLimitCommand.newBuilder()
                    .setNamespace(request.getNamespace())
                    .setLimit(request.getLimit())));
    return SetCallerLimitResponse.getDefaultInstance();
  }

  public GetQuotaUsageResponse usage(GetQuotaUsageRequest request) {
    NamespaceEntry entry = entry(term.state().image(), request.getNamespace());
    int id = entry.getRules().getNamespaceId();
    QuotaLedger.Usage usage = ledger.usage(id, "", term.nanos());
    GetQuotaUsageResponse.Builder answer =
        GetQuotaUsageResponse.newBuilder()
            .setAskedPerSecond(usage.asked())
            .setTakenPerSecond(usage.taken());
    if (entry.hasQuota()) {
      answer.setQuota(entry.getQuota());
    }
    for (CallerLimit limit : entry.getCallerLimitsList()) {
      QuotaLedger.Usage own = ledger.usage(id, limit.getCaller(), term.nanos());
      answer.addCallerLimits(
          CallerLimitUsage.newBuilder()
              .setLimit(limit)
              .setAskedPerSecond(own.asked())
              .setTakenPerSecond(own.taken()));
    }
    return answer.build();
  }

  /** The units per second that a namespace's quota admits in the whole cluster. */
  public long admitted(int namespaceId) {
    return ledger.usage(namespaceId, "", term.nanos()).taken();
  }

  private static NamespaceEntry entry(ClusterImage image, String name) {
    return image.namespace(name).orElseThrow(() -> image.namespaceNotFound(name));
  }
}
