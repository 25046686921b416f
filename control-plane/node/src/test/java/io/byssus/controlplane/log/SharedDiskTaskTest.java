package io.byssus.controlplane.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;

final class SharedDiskTaskTest {
  private static final LogDirDescription USED = new LogDirDescription(null, Map.of(), 1_000, 40);

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final SharedDiskTask task =
      new SharedDiskTask(
          new LogProvisioner("127.0.0.1:1", Map.of(), Clock.systemUTC()),
          Optional.empty(),
          registry,
          () -> 0);

  @Test
  void anOfflineDirectoryIsReportedAsFailed() {
    var offline = new LogDirDescription(new KafkaStorageException(), Map.of());
    task.putBroker(1, Map.of("/a", USED, "/b", offline));

    assertEquals("", task.disks().get(0).getUsage().getError());
    assertFalse(task.disks().get(1).getUsage().getError().isEmpty());
  }

  @Test
  void aMeasurementStaysUntilItsBrokerIsRemovedOrTheTermEnds() {
    task.putBroker(1, Map.of("/a", USED));
    task.putBroker(2, Map.of("/a", USED));
    task.retainBrokers(List.of(2));
    assertEquals(1, task.disks().size());
    assertEquals(
        40, registry.get("byssus.disk.free.bytes").tag("disk", "kafka-2:/a").gauge().value());

    task.close();
    task.putBroker(2, Map.of("/a", USED));
    assertEquals(List.of(), registry.getMeters());
  }
}
