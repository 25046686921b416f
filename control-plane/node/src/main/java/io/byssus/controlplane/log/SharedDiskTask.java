package io.byssus.controlplane.log;

import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.proto.admin.v1.DiskUsage;
import io.byssus.proto.admin.v1.SharedDisk;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.runtime.DiskMeter;
import io.byssus.runtime.DiskTrend;
import io.byssus.runtime.Meters;
import io.byssus.runtime.kafka.Topics;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the disks that belong to no Byssus process: Kafka's log directories, and a directory
 * store. Thread-safe.
 *
 * <p>A broker exits when its last directory fails, so it cannot report that failure. Its last
 * measurement therefore stays as long as Kafka lists the broker.
 */
public final class SharedDiskTask implements LeaderTask {
  private static final Logger log = LoggerFactory.getLogger(SharedDiskTask.class);
  private static final Duration INITIAL_DELAY = Duration.ofSeconds(5);
  private static final Duration INTERVAL = Duration.ofSeconds(15);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final String STORE = "store";

  private final LogProvisioner kafka;
  private final Optional<DiskMeter> store;
  private final MeterRegistry registry;
  private final LongSupplier nanos;

  /** By the value of the metrics' label {@code disk}. */
  private final Map<String, Disk> disks = new TreeMap<>();

  private boolean closed;

  private final class Disk {
    private final DiskTrend trend = new DiskTrend();
    private final Meters meters;
    private volatile SharedDisk last = SharedDisk.getDefaultInstance();

    Disk(String label) {
      meters = DiskMeter.register(registry, label, () -> last.getUsage());
    }
  }

  /** Creates the task; {@code store} is empty unless the object store is a directory. */
  public SharedDiskTask(
      LogProvisioner kafka, Optional<Path> store, MeterRegistry registry, LongSupplier nanos) {
    this.kafka = kafka;
    this.store = store.map(directory -> new DiskMeter(directory, nanos));
    this.registry = registry;
    this.nanos = nanos;
  }

  /** Two loops, because a network file system can block. */
  @Override
  public List<Loop> loops() {
    Loop brokers =
        new Loop(
            "kafka-disks",
            INITIAL_DELAY,
            INTERVAL,
            state -> state.image().cluster().ifPresent(this::measureKafka));
    return store.isEmpty()
        ? List.of(brokers)
        : List.of(
            brokers,
            new Loop(
                "store-disk", Duration.ZERO, INTERVAL, state -> putStore(store.get().measure())));
  }

  /** The last measurements. */
  public synchronized List<SharedDisk> disks() {
    return disks.values().stream().map(disk -> disk.last).toList();
  }

  private void measureKafka(Cluster cluster) {
    try (Topics topics = kafka.topics(cluster, TIMEOUT)) {
      List<Integer> brokers = topics.brokers().stream().map(Node::id).toList();
      retainBrokers(brokers);
      topics.admin().describeLogDirs(brokers).descriptions().forEach(this::await);
    } catch (InterruptException e) {
      throw e;
    } catch (KafkaException e) {
      log.debug("Failed to list the Kafka brokers", e);
    }
  }

  private void await(int broker, Future<Map<String, LogDirDescription>> response) {
    try {
      putBroker(broker, Topics.get(response, "describe the log directories of broker " + broker));
    } catch (InterruptException e) {
      throw e;
    } catch (KafkaException e) {
      log.debug("Failed to measure a Kafka broker's disks", e);
    }
  }

  synchronized void retainBrokers(List<Integer> brokers) {
    remove(disk -> disk.hasBroker() && !brokers.contains(disk.getBroker()));
  }

  synchronized void putBroker(int broker, Map<String, LogDirDescription> directories) {
    remove(
        disk ->
            disk.hasBroker()
                && disk.getBroker() == broker
                && !directories.containsKey(disk.getUsage().getPath()));
    if (closed) {
      return;
    }
    directories.forEach(
        (path, directory) -> {
          Disk disk = disks.computeIfAbsent("kafka-" + broker + ":" + path, Disk::new);
          DiskUsage.Builder usage = DiskUsage.newBuilder().setPath(path);
          if (directory.error() != null) {
            usage.setError("the broker has taken the directory offline");
          } else if (directory.totalBytes().isPresent() && directory.usableBytes().isPresent()) {
            long free = directory.usableBytes().getAsLong();
            usage.setTotalBytes(directory.totalBytes().getAsLong()).setFreeBytes(free);
            disk.trend.fullInSeconds(nanos.getAsLong(), free).ifPresent(usage::setFullInSeconds);
          }
          disk.last = SharedDisk.newBuilder().setBroker(broker).setUsage(usage).build();
        });
  }

  private synchronized void putStore(DiskUsage usage) {
    if (!closed) {
      disks.computeIfAbsent(STORE, Disk::new).last =
          SharedDisk.newBuilder().setUsage(usage).build();
    }
  }

  private void remove(Predicate<SharedDisk> which) {
    disks.values().stream()
        .filter(disk -> which.test(disk.last))
        .forEach(disk -> disk.meters.close());
    disks.values().removeIf(disk -> which.test(disk.last));
  }

  @Override
  public synchronized void close() {
    closed = true;
    remove(disk -> true);
  }
}
