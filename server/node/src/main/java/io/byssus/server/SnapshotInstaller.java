package io.byssus.server;

import io.byssus.clustermap.Backoff;
import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.ControlPlaneClient;
import io.byssus.model.ByssusException;
import io.byssus.model.Position;
import io.byssus.proto.admin.v1.ReplicaState;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc;
import io.byssus.proto.internal.v1.FindSnapshotsRequest;
import io.byssus.proto.internal.v1.FindSnapshotsResponse;
import io.byssus.proto.internal.v1.ReplicaReport;
import io.byssus.proto.internal.v1.ShardSnapshot;
import io.byssus.runtime.Await;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.ServiceLoop;
import io.byssus.server.restore.DownloadedSnapshot;
import io.byssus.snapshots.DamagedObjectException;
import io.byssus.snapshots.ObjectStore;
import io.byssus.snapshots.Progress;
import io.byssus.snapshots.RetryingStore;
import io.byssus.snapshots.SnapshotStore;
import io.byssus.storage.NodeStorage;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardCopy;
import io.byssus.storage.ShardIdentity;
import io.byssus.wal.ElapsedClock;
import io.byssus.wal.HaltReason;
import io.byssus.wal.ReplayHaltedException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the data for replicas that cannot follow the log from their own: empty ones, those behind
 * the log's start, and those of an earlier log. One thread prepares it beside the shard, and {@link
 * ReplicaHost} installs it. A replica beyond the log's end is never replaced, because it may hold
 * the only copy of writes that the log has lost.
 */
final class SnapshotInstaller implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SnapshotInstaller.class);

  /**
   * After these attempts of one call, the replica reports the cause, and other shards get a turn.
   */
  private static final int MAX_THROTTLED_ATTEMPTS = 10;

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
  private static final Duration MAX_RETRY = Duration.ofSeconds(30);

  private final Path shards;
  private final Path work;
  private final Optional<ObjectStore> store;
  private final ControlPlaneClient controlPlane;
  private final NodeStorage storage;
  private final DamageReports damage;
  private final ServiceLoop loop;
  private final Map<Integer, Job> jobs = new ConcurrentSkipListMap<>();
  private final Map<Replica, Retry> retries = new WeakHashMap<>();
  private final List<Job> staged = new ArrayList<>();
  private volatile long bytesLeft;
  private long downloads;

  /** A change of a shard's directory. */
  interface Step {
    void run() throws IOException;
  }

  /** The end of a request: a step that installs the data, or a failure. */
  record Result(Step install, Optional<Failure> failure) {}

  /** Why no data was found. */
  record Failure(HaltReason reason, String message) {
    void halt(Replica replica) {
      if (!replica.haltReason().orElse("").endsWith(message)) {
        replica.halted(reason, message);
      }
    }
  }

  private record Retry(Backoff backoff, long dueNanos) {}

  private static final class Job {
    final Optional<Shard> open;
    final ShardIdentity identity;
    final int incarnation;
    boolean needsDownload;
    Optional<Path> download = Optional.empty();
    volatile long sequence;
    volatile Optional<Result> result = Optional.empty();
    volatile boolean taken;
    volatile boolean cancelled;

    Job(Optional<Shard> open, ShardIdentity identity, int incarnation) {
      this.open = open;
      this.identity = identity;
      this.incarnation = incarnation;
    }
  }

  SnapshotInstaller(
      Path shards,
      Path work,
      Optional<ObjectStore> store,
      ControlPlaneClient controlPlane,
      NodeStorage storage,
      DamageReports damage) {
    this.shards = shards;
    this.work = work;
    this.store = store;
    this.controlPlane = controlPlane;
    this.storage = storage;
    this.damage = damage;
    this.loop =
        ServiceLoop.named("snapshot-installer")
            .interval(Duration.ofSeconds(10))
            .closeTimeout(Await.FOREVER)
            .build(this::step);
    loop.start();
  }

  /** Whether an empty replica may find a snapshot. A cluster without namespaces has no data. */
  boolean mayHelp(ClusterImage map) {
    return map.cluster().orElseThrow().getIncarnation() > 1
        || (store.isPresent() && !map.namespaces().isEmpty());
  }

  /** Looks for data for a replica. The methods that take a replica are for the host's thread. */
  void request(Replica replica, ShardIdentity identity, int incarnation) {
    jobs.put(replica.shard(), new Job(replica.shardIfOpen(), identity, incarnation));
    loop.wakeUp();
  }

  /** Requests data, with a back-off, for a replica that has halted for the lack of it. */
  void retryIfNeeded(Replica replica, ShardIdentity identity, int incarnation) {
    String halt = replica.haltReason().orElse("");
    boolean ofEarlierLog =
        incarnation > 1
            && replica.shardIfOpen().isEmpty()
            && halt.startsWith(HaltReason.LOG_NOT_OURS.name());
    if (worksOn(replica.shard())
        || !(ofEarlierLog || halt.startsWith(HaltReason.NEEDS_SNAPSHOT.name()))) {
      return;
    }
    long now = ElapsedClock.OF_PROCESS.getAsLong();
    Retry last =
        retries.getOrDefault(
            replica, new Retry(Backoff.withoutJitter(FIRST_RETRY, MAX_RETRY), now));
    if (now - last.dueNanos >= 0) {
      retries.put(replica, new Retry(last.backoff, now + last.backoff.nextNanos()));
      request(replica, identity, incarnation);
    }
  }

  boolean worksOn(int shard) {
    return jobs.containsKey(shard);
  }

  /** Takes a request's result, once it has one. */
  Optional<Result> result(int shard) {
    Job job = jobs.get(shard);
    Optional<Result> result = job == null ? Optional.empty() : job.result;
    if (result.isPresent()) {
      jobs.remove(shard);
      job.taken = true;
    }
    return result;
  }

  void cancel(int shard) {
    Optional.ofNullable(jobs.remove(shard)).ifPresent(job -> job.cancelled = true);
  }

  /** Adds the state of a replica's request to its report. */
  void describe(ReplicaReport.Builder report) {
    Job job = jobs.get(report.getShard());
    if (job != null) {
      report.setInstallingSnapshot(job.sequence).setDownloadBytesLeft(bytesLeft);
      if (report.getState() == ReplicaState.OPENING) {
        report.setState(ReplicaState.CATCHING_UP).setBuilding(true);
      }
    }
  }

  /** Requests that need no download go first. */
  private void step() throws IOException {
    while (loop.isOpen()) {
      for (Job job : List.copyOf(staged)) {
        if (job.cancelled) {
          DataDirectory.deleteTree(job.download.orElseThrow());
        }
        staged.removeIf(each -> each == job && (job.cancelled || job.taken));
      }
      Optional<Job> next =
          jobs.values().stream()
              .filter(job -> job.result.isEmpty())
              .min(Comparator.comparing(job -> job.needsDownload));
      if (next.isEmpty()) {
        return;
      }
      next.get().result = attempt(next.get());
    }
  }

  /** Returns empty the first time that it finds a download necessary. */
  private Optional<Result> attempt(Job job) {
    Path directory = shards.resolve(Integer.toString(job.identity.shard()));
    try {
      Optional<ShardCopy> former =
          job.open.isEmpty() && ShardCopy.exists(directory)
              ? Optional.of(ShardCopy.read(directory, storage))
              : Optional.empty();
      if (former.filter(copy -> !isOfEarlierLog(copy, job)).isPresent()) {
        return failed(
            HaltReason.LOG_NOT_OURS,
            "the data in %s came from %s, but the log belongs to %s"
                .formatted(directory, former.get().identity(), job.identity));
      }
      List<ShardSnapshot> snapshots = find(job);
      Optional<ShardSnapshot> origin =
          snapshots.stream().filter(each -> each.getIncarnation() < job.incarnation).findAny();
      if (former.isPresent() && origin.filter(each -> isEqual(former.get(), each)).isPresent()) {
        return done(() -> ShardCopy.prepare(directory, job.identity, job.incarnation, storage));
      }
      List<ShardSnapshot> further =
          snapshots.stream().filter(each -> isFurther(each, job)).toList();
      if (further.isEmpty()) {
        return needsSnapshot(
            job,
            "there is no later snapshot; configure a store, start a server that has the shard's"
                + " data, and run 'byssus backup create'");
      }
      if (!job.needsDownload) {
        job.needsDownload = true;
        return Optional.empty();
      }
      Path complete = downloadAny(job, further);
      boolean holdsMore =
          former.isPresent()
              && origin.filter(each -> position(each) < position(former.get())).isPresent();
      return done(
          () -> {
            if (holdsMore) {
              ShardDirectories.setAside(directory);
            }
            ShardDirectories.replace(directory, complete);
          });
    } catch (IOException | ByssusException | ReplayHaltedException e) {
      log.info(
          "Found no snapshot to install: shard={} reason={}", job.identity.shard(), e.getMessage());
      return needsSnapshot(job, e.getMessage());
    } catch (RuntimeException e) {
      log.error("Failed to prepare a snapshot: shard={}", job.identity.shard(), e);
      return needsSnapshot(job, e.toString());
    }
  }

  private List<ShardSnapshot> find(Job job) throws IOException {
    FindSnapshotsRequest request =
        FindSnapshotsRequest.newBuilder().setShard(job.identity.shard()).build();
    FindSnapshotsResponse found =
        controlPlane.call(
            CALL_TIMEOUT,
            channel -> ControlPlaneServiceGrpc.newBlockingStub(channel).findSnapshots(request));
    if (found.getIncarnation() != job.incarnation) {
      throw new IOException("the log is being replaced");
    }
    return found.getSnapshotsList();
  }

  private static boolean isOfEarlierLog(ShardCopy copy, Job job) {
    return copy.identity().isFormerLogOf(job.identity) && copy.incarnation() < job.incarnation;
  }

  private static boolean isEqual(ShardCopy copy, ShardSnapshot snapshot) {
    return position(copy) == position(snapshot) && copy.leaderEpoch() == snapshot.getLeaderEpoch();
  }

  private static long position(ShardCopy copy) {
    return Position.pack(copy.incarnation(), copy.nextOffset());
  }

  private static long position(ShardSnapshot snapshot) {
    return Position.pack(snapshot.getIncarnation(), snapshot.getNextOffset());
  }

  private static boolean isFurther(ShardSnapshot snapshot, Job job) {
    return job.open
        .map(shard -> position(snapshot) > Position.pack(shard.incarnation(), shard.nextOffset()))
        .orElse(true);
  }

  /** Downloads the newest snapshot that is intact, and returns its directory. */
  private Path downloadAny(Job job, List<ShardSnapshot> newestFirst) throws IOException {
    ObjectStore configured =
        store.orElseThrow(
            () -> new IOException("this server has no object store; set store.url and restart it"));
    ObjectStore retrying =
        RetryingStore.whileThrottled(
            configured,
            (cause, attempts) -> {
              if (attempts == MAX_THROTTLED_ATTEMPTS || job.cancelled || !loop.isOpen()) {
                throw cause;
              }
            });
    SnapshotStore objects =
        new SnapshotStore(retrying, job.identity.clusterId(), job.identity.shard());
    List<DamagedObjectException> failures = new ArrayList<>();
    for (ShardSnapshot snapshot : newestFirst) {
      try {
        return download(job, objects, snapshot);
      } catch (DamagedObjectException e) {
        damage.add(snapshot.getShard(), e);
        failures.add(e);
      }
    }
    throw failures.get(0);
  }

  private Path download(Job job, SnapshotStore objects, ShardSnapshot snapshot) throws IOException {
    Path directory = Files.createDirectories(work.resolve("download-" + ++downloads));
    job.sequence = snapshot.getSequence();
    bytesLeft = snapshot.getBytes();
    Progress progress =
        bytes -> {
          bytesLeft = Math.max(0, bytesLeft - bytes);
          if (job.cancelled || !loop.isOpen()) {
            throw new InterruptedIOException("the download was abandoned");
          }
        };
    try {
      objects.download(snapshot, directory, progress);
      // A build that reports no progress is given up.
      var downloaded = new DownloadedSnapshot(snapshot, directory);
      bytesLeft = downloaded.bytesLeft();
      downloaded.complete(storage, progress);
      bytesLeft = 0;
      ShardCopy.prepare(directory, job.identity, job.incarnation, storage);
    } catch (IOException | RuntimeException e) {
      DataDirectory.deleteTree(directory);
      throw e;
    }
    log.info(
        "Downloaded a snapshot: shard={} sequence={} bytes={}",
        snapshot.getShard(),
        snapshot.getSequence(),
        snapshot.getBytes());
    job.download = Optional.of(directory);
    staged.add(job);
    return directory;
  }

  private static Optional<Result> done(Step install) {
    return Optional.of(new Result(install, Optional.empty()));
  }

  private static Optional<Result> needsSnapshot(Job job, String why) {
    String lack =
        job.open
            .flatMap(shard -> shard.loads().awaited())
            .map(load -> "the parts of load " + load.id() + " are missing or damaged")
            .orElse("the log lacks the records that this replica needs");
    return failed(HaltReason.NEEDS_SNAPSHOT, lack + ", and " + why);
  }

  private static Optional<Result> failed(HaltReason reason, String message) {
    return Optional.of(new Result(() -> {}, Optional.of(new Failure(reason, message))));
  }

  @Override
  public void close() {
    loop.close();
  }
}
