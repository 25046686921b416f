package io.byssus.bench.inner;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.runtime.access.CallerName;
import io.byssus.runtime.quotas.QuotaGate;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** What a request costs for finding its caller, passing the quota and being counted. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class QuotaBenchmark {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  private final NamespaceEntry free = namespace(1, 0);
  private final NamespaceEntry limited = namespace(2, 1_000_000_000);
  private final ClusterImage image =
      ClusterImage.of(ClusterMap.newBuilder().addNamespaces(free).addNamespaces(limited).build());

  /** No request waits, so the gate needs no timer. */
  private final QuotaGate gate =
      new QuotaGate(
          () -> image, NodeRole.DISPATCHER, null, System::nanoTime, new SplittableRandom(1), 1_000);

  private static NamespaceEntry namespace(int id, long unitsPerSecond) {
    var namespace = NamespaceEntry.newBuilder();
    namespace.getRulesBuilder().setNamespaceId(id).setName("n" + id);
    namespace.getQuotaBuilder().setUnitsPerSecond(unitsPerSecond);
    return namespace.build();
  }

  /** A namespace without a quota. */
  @Benchmark
  public CompletableFuture<Void> withoutQuota() {
    return request(free);
  }

  /** A quota that is not reached. */
  @Benchmark
  public CompletableFuture<Void> withQuota() {
    return request(limited);
  }

  private CompletableFuture<Void> request(NamespaceEntry namespace) {
    String caller = CallerName.current();
    gate.requests().write(namespace.getRules().getNamespaceId(), caller, KEY, 100);
    return gate.enter(namespace, caller, 1, Long.MAX_VALUE);
  }
}
