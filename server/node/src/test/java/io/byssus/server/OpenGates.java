package io.byssus.server;

import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.runtime.quotas.QuotaGate;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** Gates of namespaces as a server has them. */
final class OpenGates {
  private OpenGates() {}

  static NamespaceGate of(Supplier<ClusterImage> map, ReadWaits waits) {
    return new NamespaceGate(
        map,
        new QuotaGate(
            map, NodeRole.SERVER, waits.timer(), System::nanoTime, new SplittableRandom(1), 4_096),
        waits,
        new ResultTimes(map, false, () -> 0));
  }
}
