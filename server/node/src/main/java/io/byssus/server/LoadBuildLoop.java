package io.byssus.server;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.byssus.clustermap.Backoff;
import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByteCount;
import io.byssus.model.Limits;
import io.byssus.proto.internal.v1.LoadReport;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.runtime.Await;
import io.byssus.runtime.ServiceLoop;
import io.byssus.server.loads.LoadBuild;
import io.byssus.server.loads.LoadRoom;
import io.byssus.snapshots.LoadStore;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.RetryingStore;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.PendingLoad;
import io.byssus.storage.ShardLoads;
import io.byssus.wal.HaltReason;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the files of the replicas' pending loads, one at a time. Replicas that wait at a mark go
 * first, and their builds are not throttled. A failed build is repeated until its load ends.
 */
final class LoadBuildLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LoadBuildLoop.class);
  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
  private static final Duration MAX_RETRY = Duration.ofSeconds(30);
  private static final int MAX_REPORTED = 100;

  private final ReplicaHost host;
  private final Dependencies server;
  private final Progress pace;
  private final PendingShards changed;
  private final Map<Key, Job> jobs = new ConcurrentHashMap<>();

  /** The disk space that attempts have shown to be necessary. It outlasts a replica's reopening. */
  private final Cache<ShardLoad, Long> neededBytes =
      CacheBuilder.newBuilder()
          .maximumSize(Limits.MAX_SHARDS)
          .expireAfterAccess(Duration.ofHours(1))
          .build();

  private final ServiceLoop loop =
      ServiceLoop.named("load-builds")
          .interval(INTERVAL)
          .closeTimeout(Await.FOREVER)
          .build(this::step);
  private volatile Optional<LoadBuild> running = Optional.empty();

  /** The parts of the server that a build uses. {@code work} is beside the shards. */
  record Dependencies(
      Supplier<ClusterImage> map,
      Optional<ObjectStore> store,
      long bytesPerSecond,
      Path work,
      NodeStorage storage,
      LoadRoom room) {}

  private record ShardLoad(int shard, PendingLoad load) {}

  private record Key(Replica replica, ShardLoads loads, PendingLoad load) {
    boolean isAwaited() {
      return loads.awaited().equals(Optional.of(load));
    }
  }

  private static final class Job {
    final Key key;
    final Backoff backoff = new Backoff(FIRST_RETRY, MAX_RETRY);
    long dueNanos = System.nanoTime();
    boolean lacksRoom;
    volatile Optional<LoadBuild> build = Optional.empty();
    volatile String error = "";
    volatile String obstacle = "";

    Job(Key key) {
      this.key = key;
    }
  }

  LoadBuildLoop(ReplicaHost host, Dependencies server) {
    this.host = host;
    this.server = server;
    this.pace = Progress.NONE.limitedTo(server.bytesPerSecond);
    this.changed = host.watch();
  }

  LoadBuildLoop start() {
    loop.start();
    return this;
  }

  private void step() {
    for (Optional<Job> job = next(); job.isPresent() && loop.isOpen(); job = next()) {
      attempt(job.get());
    }
  }

  private Optional<Job> next() {
    changed.visit(shard -> host.find(shard).map(this::addJobs).orElse(false));
    jobs.keySet().removeIf(key -> !isWanted(key));
    jobs.values().stream()
        .filter(job -> job.lacksRoom || !job.error.isEmpty())
        .forEach(this::haltIfAwaited);
    return jobs.values().stream()
        .filter(job -> System.nanoTime() - job.dueNanos >= 0)
        .min(
            Comparator.comparing((Job job) -> !job.key.isAwaited())
                .thenComparingLong(job -> job.dueNanos));
  }

  /**
   * A replica cannot pass a mark if its parts are lost or its files do not fit, and the drops that
   * would free space come after the mark. Each halt starts a way around it: a later snapshot, or
   * the {@link Rescues} if a namespace was purged, which need no other replica.
   */
  private void haltIfAwaited(Job job) {
    Replica replica = job.key.replica;
    if (!job.key.isAwaited() || StorageRetries.hasFailed(replica)) {
      return;
    }
    if (job.lacksRoom) {
      replica.halted(HaltReason.STORAGE_FAILED, job.obstacle);
    } else if (server.map.get().namespacesToDrop().contains(job.key.load.id())) {
      replica.halted(HaltReason.STORAGE_FAILED, job.error);
    } else if (!replica.halt.isFinal()) {
      replica.halted(HaltReason.NEEDS_SNAPSHOT, job.error);
    }
  }

  /** Returns whether the replica must be visited again. {@link ReplicaHost} reopens it. */
  private boolean addJobs(Replica replica) {
    Optional<ShardLoads> loads = replica.loads.files();
    if (loads.isPresent() && !loads.get().needsRepartitioning()) {
      loads.get().pending().stream()
          .map(load -> new Key(replica, loads.get(), load))
          .filter(this::isWanted)
          .forEach(key -> jobs.computeIfAbsent(key, Job::new));
    }
    return replica.loads.arePending();
  }

  private boolean isWanted(Key key) {
    return host.find(key.replica.shard()).equals(Optional.of(key.replica))
        && (!key.replica.halt.isFinal() || key.isAwaited())
        && key.loads.pending().contains(key.load)
        && key.loads.builtBytes(key.load).isEmpty();
  }

  private void attempt(Job job) {
    int shard = job.key.replica.shard();
    int id = job.key.load.id();
    job.lacksRoom = false;
    try {
      long beginNanos = System.nanoTime();
      build(job);
      log.info(
          "Built the files of a load: load={} shard={} bytes={} ms={}",
          id,
          shard,
          job.key.loads.builtBytes(job.key.load).orElse(0L),
          Duration.ofNanos(System.nanoTime() - beginNanos).toMillis());
    } catch (IOException | RuntimeException e) {
      String why = e.getMessage() == null ? e.toString() : e.getMessage();
      boolean permanent = LoadBuild.isPermanent(e);
      if (loop.isOpen() && isWanted(job.key) && !why.equals(permanent ? job.error : job.obstacle)) {
        log.warn("Failed to build the files of a load: load={} shard={} reason={}", id, shard, why);
        log.debug("The build's failure", e);
      }
      job.error = permanent ? why : "";
      job.obstacle = permanent ? "" : why;
      job.dueNanos = System.nanoTime() + job.backoff.nextNanos();
    } finally {
      running = Optional.empty();
      job.build = running;
    }
  }

  private void build(Job job) throws IOException {
    Key key = job.key;
    LoadBuild build = new LoadBuild(store(job), key.load, key.replica.shard());
    long needed = need(key, build.minDiskBytes());
    if (server.room.bytes() < needed) {
      throw noRoom(job, needed);
    }
    running = Optional.of(build);
    job.build = running;
    Path work = server.work.resolve("load");
    Progress checked =
        bytes -> {
          requireWanted(key);
          job.obstacle = "";
          if (server.room.bytes() == 0) {
            // Otherwise every retry would fill the disk again.
            throw noRoom(job, need(key, ServerSpaceService.size(work.toFile()) * 5 / 4));
          }
        };
    Progress paced =
        bytes -> {
          checked.advance(bytes);
          pace.advance(key.isAwaited() ? 0 : bytes);
        };
    build.run(key.loads, work, server.storage, checked, paced);
  }

  /** Records that a build needs at least this much disk space, and returns the most so far. */
  private long need(Key key, long bytes) {
    return neededBytes
        .asMap()
        .merge(new ShardLoad(key.replica.shard(), key.load), bytes, Math::max);
  }

  private static IOException noRoom(Job job, long needed) {
    job.lacksRoom = true;
    return new IOException(
        "load %d needs %s of disk space above min-free-disk; free space ('byssus admin space')"
            .formatted(job.key.load.id(), ByteCount.show(needed)));
  }

  /** A large build must not start again because of one failed call. */
  private LoadStore store(Job job) throws IOException {
    ObjectStore configured =
        server.store.orElseThrow(
            () -> new IOException("the server has no object store; set store.url and restart it"));
    ObjectStore retrying =
        RetryingStore.whileUnavailable(
            configured,
            (cause, attempts) -> {
              requireWanted(job.key);
              job.obstacle = String.valueOf(cause.getMessage());
            });
    return new LoadStore(retrying, server.map.get().clusterId(), job.key.load.id());
  }

  private void requireWanted(Key key) throws InterruptedIOException {
    if (!loop.isOpen() || !isWanted(key)) {
      throw new InterruptedIOException("the build was abandoned");
    }
  }

  /** Adds the pending loads to the replicas' reports. */
  List<ReplicaReport> describe(List<ReplicaReport> reports) {
    return reports.stream()
        .map(
            report ->
                host.find(report.getShard())
                    .filter(replica -> replica.loads.arePending())
                    .map(replica -> describe(replica, report.toBuilder()))
                    .orElse(report))
        .toList();
  }

  private ReplicaReport describe(Replica replica, ReplicaReport.Builder report) {
    ShardLoads loads = replica.loads.files().orElseThrow();
    loads.pending().stream()
        .sorted(Comparator.comparing(PendingLoad::id).reversed())
        .limit(MAX_REPORTED)
        .forEach(load -> report.addLoads(describe(new Key(replica, loads, load))));
    // The control plane gives up a new replica that reports no progress.
    if (loads.awaited().isPresent() && report.getDownloadBytesLeft() == 0) {
      report.setDownloadBytesLeft(running.map(LoadBuild::bytesLeft).orElse(0L));
    }
    return report.build();
  }

  private LoadReport.Builder describe(Key key) {
    LoadReport.Builder report = LoadReport.newBuilder().setNamespaceId(key.load.id());
    Job job = jobs.get(key);
    Optional<Long> built = key.loads.builtBytes(key.load);
    if (built.isPresent()) {
      report.setBuilt(true).setBuiltBytes(built.get());
    } else if (job != null) {
      report.setError(job.error).setObstacle(job.obstacle);
      report.setDoneBytes(job.build.map(LoadBuild::doneBytes).orElse(0L));
    }
    return report;
  }

  @Override
  public void close() {
    loop.close();
  }
}
