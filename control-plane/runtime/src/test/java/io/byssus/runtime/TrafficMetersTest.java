package io.byssus.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.proto.internal.v1.ShardServiceGrpc;
import io.byssus.proto.internal.v1.TrafficCounts;
import io.grpc.Metadata;
import io.grpc.Status;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrafficMetersTest {
  @Test
  void readsAreTheCallsForRecordsWithTheirLatenciesInSeparateBuckets() {
    try (ProcessMetrics metrics = new ProcessMetrics("server", "s1")) {
      MeterRegistry registry = metrics.registry();
      String scan = ShardServiceGrpc.getScanMethod().getFullMethodName();
      String sizes = ShardServiceGrpc.getNamespaceSizesMethod().getFullMethodName();
      CallMetrics calls = new CallMetrics(registry, Set.of(scan, sizes), Set.of());
      for (Status status : List.of(Status.OK, Status.CANCELLED, Status.UNAVAILABLE)) {
        calls.newServerStreamTracer(scan, new Metadata()).streamClosed(status);
        calls.newServerStreamTracer(sizes, new Metadata()).streamClosed(status);
      }
      TrafficCounts before = TrafficMeters.reads(registry);
      assertEquals(3, before.getRequests());
      assertEquals(1, before.getFailed());

      Timer gets =
          Timer.builder("byssus.server.gets.latency")
              .serviceLevelObjectives(LatencyBuckets.all())
              .register(registry);
      gets.record(Duration.ofMillis(3));
      gets.record(Duration.ofMillis(4));
      gets.record(Duration.ofMinutes(1));
      TrafficCounts after = TrafficMeters.reads(registry);
      assertEquals(6, after.getRequests());
      assertEquals(
          List.of(0L, 0L, 0L, 0L, 2L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 1L),
          IntStream.range(0, after.getLatenciesCount())
              .mapToObj(i -> after.getLatencies(i) - before.getLatencies(i))
              .toList());
    }
  }
}
