package io.byssus.controlplane.namespaces;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.proto.admin.v1.GetQuotaUsageRequest;
import io.byssus.proto.admin.v1.GetQuotaUsageResponse;
import io.byssus.proto.admin.v1.SetQuotaRequest;
import io.byssus.proto.admin.v1.SetQuotaResponse;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.SetQuotaCommand;
import java.time.Duration;
import java.util.function.LongSupplier;

/** What administrators ask of quotas. */
public final class QuotaAdmin {
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(5);

  private final Leadership leadership;
  private final QuotaLedger ledger;
  private final LongSupplier nanos;

  public QuotaAdmin(Leadership leadership, QuotaLedger ledger, LongSupplier nanos) {
    this.leadership = leadership;
    this.ledger = ledger;
    this.nanos = nanos;
  }

  public SetQuotaResponse set(SetQuotaRequest request) {
    ClusterImage after =
        leadership
            .submit(
                leadership
                    .command()
                    .setSetQuota(
                        SetQuotaCommand.newBuilder()
                            .setNamespace(request.getNamespace())
                            .setQuota(request.getQuota()))
                    .build(),
                COMMIT_LIMIT)
            .image();
    return SetQuotaResponse.newBuilder()
        .setNamespace(NamespaceAdmin.described(entry(after, request.getNamespace())))
        .build();
  }

  public GetQuotaUsageResponse usage(GetQuotaUsageRequest request) {
    NamespaceEntry entry = entry(leadership.require().image(), request.getNamespace());
    QuotaLedger.Usage usage = ledger.usage(entry.getRules().getNamespaceId(), nanos.getAsLong());
    GetQuotaUsageResponse.Builder answer =
        GetQuotaUsageResponse.newBuilder()
            .setAskedPerSecond(usage.asked())
            .setTakenPerSecond(usage.taken());
    if (entry.hasQuota()) {
      answer.setQuota(entry.getQuota());
    }
    return answer.build();
  }

  private static NamespaceEntry entry(ClusterImage image, String name) {
    return image.namespace(name).orElseThrow(() -> image.namespaceNotFound(name));
  }
}
