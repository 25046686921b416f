package io.byssus.controlplane.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.proto.admin.v1.CallerTraffic;
import io.byssus.proto.admin.v1.HotKey;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.ClusterMap;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.internal.v1.TrafficCounts;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.runtime.quotas.QuotaGate;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Feeds the task from a process's real counter. */
final class NamespaceTrafficTaskTest {
  private long nowMs;
  private ClusterImage image;
  private final InstantSource clock = () -> Instant.ofEpochMilli(nowMs);
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final TrafficHistory cluster = new TrafficHistory(clock, Duration.ofSeconds(9));
  private final NamespaceTrafficTask task =
      new NamespaceTrafficTask(clock, () -> cluster, id -> 0, registry);
  private final QuotaGate gate =
      new QuotaGate(() -> image, NodeRole.SERVER, null, () -> nowMs, new SplittableRandom(1), 100);

  private static NamespaceEntry.Builder namespace(int id, String name) {
    return NamespaceEntry.newBuilder()
        .setRules(NamespaceRules.newBuilder().setNamespaceId(id).setName(name));
  }

  private void create(Stream<NamespaceEntry.Builder> namespaces) {
    image =
        ClusterImage.of(
            ClusterMap.newBuilder()
                .addAllNamespaces(namespaces.map(NamespaceEntry.Builder::build).toList())
                .build());
  }

  private void read(int id, String key, int times) {
    IntStream.range(0, times)
        .parallel()
        .forEach(
            i ->
                gate.requests()
                    .read(id, "app", ByteString.copyFromUtf8(key), 10, 3_000_000, false));
  }

  @Test
  void theBusiestCallersStandOutAmongNewNamesAndTheirSeriesAreBounded() {
    create(IntStream.rangeClosed(1, 50).mapToObj(id -> namespace(id, "n" + id)));
    for (int beat = 0; beat < 4; beat++) {
      for (int i = 0; i < 5_000; i++) {
        gate.requests().read(1, "once-" + beat + "-" + i, ByteString.EMPTY, 10, 1, false);
        if (i % 10 == 0) {
          gate.requests().write(1, "loader", ByteString.EMPTY, 2_048);
          read(2 + i / 10 % 49, "k", 1);
        }
      }
      heartbeat();
      task.refresh(image);
    }

    List<CallerTraffic> callers = task.list(image).getNamespaces(0).getCallersList();
    assertEquals(11, callers.size());
    assertEquals(
        CallerTraffic.newBuilder()
            .setCaller("loader")
            .setWritesPerSecond(100)
            .setUnitsPerSecond(200)
            .build(),
        callers.get(0));
    assertEquals("(other)", callers.get(10).getCaller());
    assertEquals(1_000, callers.stream().mapToDouble(CallerTraffic::getReadsPerSecond).sum(), 0.01);
    var rates = registry.find("byssus.caller.units.rate");
    assertEquals(CallerGauges.MAX_CALLERS, rates.gauges().size());
    assertEquals(200, rates.tags("name", "n1", "caller", "loader").gauge().value());
  }

  /** Delivers it twice, as a retry does. */
  private void heartbeat() {
    nowMs += 5_000;
    var heartbeat =
        HeartbeatRequest.newBuilder().setNodeId("s").setReads(TrafficCounts.getDefaultInstance());
    gate.report(heartbeat);
    cluster.record(heartbeat.build());
    task.record(image, heartbeat.build());
    task.record(image, heartbeat.build());
  }

  private double requests(String... tags) {
    return registry.find("byssus.namespace.requests").tags(tags).functionCounters().stream()
        .mapToDouble(FunctionCounter::count)
        .sum();
  }

  @Test
  void tenThousandNamespacesHaveBoundedSeriesAndANoisyOneGetsItsOwn() {
    create(IntStream.rangeClosed(1, 10_000).mapToObj(id -> namespace(id, "n" + id)));
    IntStream.rangeClosed(1, 10_500).forEach(id -> read(id, "k", 1));
    IntStream.range(0, 40).forEach(i -> heartbeat());
    assertEquals(10_000, requests());
    assertEquals(0, requests("name", "n9999"));
    for (int i = 0; i < 4; i++) {
      read(9_999, "k", 500);
      heartbeat();
      task.refresh(image);
    }
    assertEquals(1_500, requests("name", "n9999"));
    assertEquals(
        (NamespaceTrafficTask.MAX_TRACKED + 1) * 14,
        registry.getMeters().stream()
            .filter(each -> each.getId().getTag("caller") == null)
            .count());
    var busiest = task.list(image).getNamespaces(0);
    assertEquals("n9999", busiest.getNamespace());
    assertEquals(1_000, busiest.getReads().getBytesPerSecond(), 0.01);
    assertEquals(3.5, busiest.getReads().getP50Ms(), 0.01);
    task.close();
    heartbeat();
    task.refresh(image);
    assertEquals(List.of(), registry.getMeters());
  }

  @Test
  void generationsShareTheirServedName() {
    create(
        Stream.of(
            namespace(1, "_view-1").setWasServedAs("pages"),
            namespace(2, "_view-2").setServedAs("pages"),
            namespace(3, "_rows-2")));
    IntStream.rangeClosed(1, 3).forEach(id -> read(id, "k", 5));
    heartbeat();
    assertEquals(10, requests("name", "pages"));
    assertEquals(5, requests("name", "(internal)"));
    assertEquals(0, task.hotKeys(image, "_rows-2").getKeysCount());
  }

  @Test
  void aHotKeyStandsOutAndIsTruncated() {
    create(Stream.of(namespace(1, "n")));
    for (int beat = 0; beat < 12; beat++) {
      for (int i = 0; i < 500; i++) {
        read(1, beat + "-" + i, 1);
      }
      read(1, "h".repeat(200), 500);
      heartbeat();
    }
    List<HotKey> keys = task.hotKeys(image, "n").getKeysList();
    assertEquals(
        List.of("h".repeat(128)),
        keys.stream().map(key -> key.getPartitionKey().toStringUtf8()).toList());
    // Seven standard deviations of 192 samples.
    assertEquals(0.5, keys.get(0).getShare(), 0.25);
  }
}
