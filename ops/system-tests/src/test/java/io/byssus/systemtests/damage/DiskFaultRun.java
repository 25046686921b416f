package io.byssus.systemtests.damage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.ByssusClient;
import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationProgress;
import io.byssus.cluster.NodeRole;
import io.byssus.cluster.ProcessesConfig;
import io.byssus.clustermap.health.HaltAdvice;
import io.byssus.proto.admin.v1.ReplicaDescription;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.systemtests.TestCluster;
import io.byssus.systemtests.backup.ClusterOperator;
import io.byssus.testkit.FileFault;
import io.byssus.testkit.Seed;
import io.byssus.testkit.SmallDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Damages files and fills disks on three replicas under {@link CheckedRecords}. Each round takes
 * one server, running or stopped, and damages one file in each of several shards; some rounds also
 * fill its disk. A round ends when a comparison, which replaces the daily one, finds all replicas
 * intact and equal. The only repair that the run makes itself is to free the space.
 */
final class DiskFaultRun {
  private static final List<String> SERVERS = List.of("server-1", "server-2", "server-3");
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final int DISK_MEBIBYTES = 192;
  private static final int MAX_SHARDS_PER_ROUND = 8;

  /** With more than nine, automatic rebuilds of a shard could stop, as they must. */
  private static final int FAULTS_PER_SHARD = 7;

  private static final List<String> FILES =
      List.of(
          ".sst",
          ".sst",
          ".sst",
          ".sst",
          ".sst",
          "MANIFEST",
          "MANIFEST",
          "CURRENT",
          "OPTIONS",
          "IDENTITY",
          "FLUSHED");
  private static final List<String> SERVER_FILES =
      List.of("instance-id", "cluster-id", "cluster-map");

  /** A file in a damaged replica's directory, which is gone once the old files are deleted. */
  private static final String WITNESS = "witness";

  private final TestCluster cluster;
  private final ClusterOperator operator;
  private final CheckedRecords records;
  private final Map<String, SmallDisk> disks;
  private final RandomGenerator random;
  private final Deque<Integer> deck = new ArrayDeque<>();
  private final Map<Path, Long> damagedNanos = new HashMap<>();
  private final List<Duration> rebuildTimes = new ArrayList<>();
  private int faults;
  private int fills;

  private DiskFaultRun(
      TestCluster cluster,
      ClusterOperator operator,
      CheckedRecords records,
      Map<String, SmallDisk> disks,
      Seed seed) {
    this.cluster = cluster;
    this.operator = operator;
    this.records = records;
    this.disks = disks;
    this.random = seed.random();
  }

  /**
   * Runs at least a number of faults. {@code directory} receives the disks and the object store.
   */
  static void run(Seed seed, int faults, Path directory) throws Exception {
    try (SmallDisk first = SmallDisk.mount(directory.resolve("disk-1"), DISK_MEBIBYTES);
        SmallDisk second = SmallDisk.mount(directory.resolve("disk-2"), DISK_MEBIBYTES);
        SmallDisk third = SmallDisk.mount(directory.resolve("disk-3"), DISK_MEBIBYTES)) {
      Map<String, SmallDisk> disks =
          Map.of("server-1", first, "server-2", second, "server-3", third);
      Path store = Files.createDirectory(directory.resolve("store"));
      TestCluster.with(
          "disk-faults",
          Math.max(4, faults / FAULTS_PER_SHARD + 1),
          config -> shape(config, store, disks),
          cluster -> {
            try (ClusterOperator operator = new ClusterOperator(cluster);
                CheckedRecords records = new CheckedRecords(cluster)) {
              new DiskFaultRun(cluster, operator, records, disks, seed.part(0))
                  .run(faults, seed.part(1));
            }
          });
    }
  }

  /** Each server's data directory becomes a link to its disk. */
  private static ProcessesConfig shape(
      ProcessesConfig config, Path store, Map<String, SmallDisk> disks) {
    try {
      for (String server : SERVERS) {
        Path folder = Files.createDirectories(config.directory().resolve(server));
        Files.createSymbolicLink(folder.resolve("data"), disks.get(server).path());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return config
        .withNodes(1, SERVERS.size(), 1)
        .withEmbedded(NodeRole.values())
        .withStore(Map.of("url", store.toUri().toString()))
        .withBackups(Duration.ofSeconds(20), Duration.ofSeconds(1))
        .withSetting(NodeRole.CONTROL_PLANE, "lease", "3s")
        .withSetting(
            NodeRole.SERVER,
            "storage",
            Map.of("block-cache", "1MiB", "row-cache", "0B", "flush-after", "3s"));
  }

  private void run(int wanted, Seed calls) throws Exception {
    operator.awaitSuccess(operator.client().admin().setReplicas(SERVERS.size()));
    awaitIntact();
    records.start(calls);
    long began = System.nanoTime();
    for (int round = 0; faults < wanted; round++) {
      round(SERVERS.get(random.nextInt(SERVERS.size())), round);
    }
    String counts = records.finish();
    assertFalse(rebuildTimes.isEmpty(), "no replica was rebuilt");
    Collections.sort(rebuildTimes);
    System.out.printf(
        "disk faults: %d faults in %d s, %d of them full disks; %s; %d replicas rebuilt, from"
            + " damage to rebuilt replica: least %d ms, median %d ms, most %d ms%n",
        faults,
        Duration.ofNanos(System.nanoTime() - began).toSeconds(),
        fills,
        counts,
        rebuildTimes.size(),
        rebuildTimes.get(0).toMillis(),
        rebuildTimes.get(rebuildTimes.size() / 2).toMillis(),
        rebuildTimes.get(rebuildTimes.size() - 1).toMillis());
  }

  /** The first two rounds cover a stopped server and a full disk, so that a short run has both. */
  private void round(String server, int round) throws Exception {
    boolean stopped = round < 2 ? round == 0 : random.nextInt(3) == 0;
    boolean full = round < 2 ? round == 1 : random.nextInt(3) == 0;
    SmallDisk disk = disks.get(server);
    List<String> done = new ArrayList<>();
    if (stopped) {
      assertTrue(cluster.processes().stop(server, TIMEOUT));
      done.add(damage(disk.path(), SERVER_FILES));
    }
    for (int shard : nextShards()) {
      Path directory = disk.path().resolve("shards/" + shard);
      Files.write(directory.resolve(WITNESS), new byte[0]);
      damagedNanos.put(directory, System.nanoTime());
      done.add(shard + ": " + damage(directory, FILES));
    }
    faults += done.size();
    System.out.printf(
        "disk faults: %s%s%s: %s%n",
        server, stopped ? ", stopped" : "", full ? ", full" : "", done);
    if (stopped) {
      operator.start(server);
    }
    if (full) {
      fill(server, disk);
    }
    awaitIntact();
    damagedNanos.clear();
  }

  private void fill(String server, SmallDisk disk) {
    await(
        "a replica on " + server + " halts or waits for lack of space",
        () -> {
          disk.fill();
          return replicas()
              .filter(replica -> replica.getNodeId().equals(server))
              .map(ReplicaDescription::getHaltReason)
              .anyMatch(why -> why.contains("No space left") || why.contains(HaltAdvice.NO_ROOM));
        });
    try {
      disk.free();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    faults++;
    fills++;
  }

  /** Deals the shards like cards, so that all get the same number of faults. */
  private List<Integer> nextShards() {
    if (deck.isEmpty()) {
      List<Integer> all =
          IntStream.range(0, cluster.shards())
              .boxed()
              .collect(Collectors.toCollection(ArrayList::new));
      Collections.shuffle(all, new Random(random.nextLong()));
      deck.addAll(all);
    }
    return Stream.generate(deck::pop).limit(Math.min(deck.size(), MAX_SHARDS_PER_ROUND)).toList();
  }

  private String damage(Path directory, List<String> kinds) {
    String kind = kinds.get(random.nextInt(kinds.size()));
    FileFault fault = FileFault.values()[random.nextInt(FileFault.values().length)];
    RandomGenerator place = new Seed(random.nextLong()).random();
    List<String> done = new ArrayList<>();
    await(
        directory + " has a file " + kind,
        () -> {
          try (Stream<Path> listed = Files.list(directory)) {
            List<Path> files =
                listed
                    .filter(file -> file.getFileName().toString().contains(kind))
                    .filter(file -> file.toFile().length() > 0)
                    .sorted()
                    .toList();
            if (files.isEmpty() && !kind.equals(".sst")) {
              // An earlier fault has removed the file, and nothing needs it.
              return done.add(damage(directory, kinds));
            }
            return !files.isEmpty()
                && done.add(fault.apply(files.get(place.nextInt(files.size())), place));
          } catch (NoSuchFileException e) {
            // A compaction has replaced the file.
            return false;
          }
        });
    return done.get(0);
  }

  private Stream<ReplicaDescription> replicas() {
    return cluster.describeShards().stream().flatMap(shard -> shard.getReplicasList().stream());
  }

  /** Waits until nothing is being rebuilt, and a comparison finds nothing. */
  private void awaitIntact() {
    ByssusClient client = operator.client();
    for (int comparisons = 0; comparisons < 10; comparisons++) {
      await(
          "all replicas are caught up, and none is being rebuilt",
          () ->
              replicas().filter(each -> each.getState() == ReplicaState.CAUGHT_UP).count()
                      == (long) SERVERS.size() * cluster.shards()
                  && client.operations().list(true).stream()
                      .noneMatch(operation -> operation.kind().equals("rebuild-replica")));
      long id = client.pools().compare().id();
      await(
          "the comparison ends",
          () -> client.operations().list(true).stream().noneMatch(each -> each.id() == id));
      OperationDescription comparison = client.operations().await(id, step -> {});
      assertFalse(comparison.result().contains("differs"), comparison.result());
      OperationProgress progress = comparison.progress();
      if (progress.problems() == 0 && progress.done() == cluster.shards()) {
        assertEquals(
            List.of(), damagedNanos.keySet().stream().filter(DiskFaultRun::isKept).toList());
        return;
      }
    }
    throw new AssertionError("ten comparisons in a row were incomplete or found damage");
  }

  private static boolean isKept(Path directory) {
    return Files.exists(Path.of(directory + ".damaged"));
  }

  /** Also notes the replicas that were rebuilt meanwhile, and fails with the first failed call. */
  private void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(200))
        .atMost(TIMEOUT)
        .until(
            () -> {
              records.assertNoFailure();
              for (Path directory : List.copyOf(damagedNanos.keySet())) {
                if (!Files.exists(directory.resolve(WITNESS)) && !isKept(directory)) {
                  rebuildTimes.add(
                      Duration.ofNanos(System.nanoTime() - damagedNanos.remove(directory)));
                }
              }
              return condition.call();
            });
  }
}
