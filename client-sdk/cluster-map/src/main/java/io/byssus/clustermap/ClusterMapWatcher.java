package io.byssus.clustermap;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.LogIdentity;
import io.byssus.proto.internal.v1.WatchRequest;
import io.byssus.proto.internal.v1.WatchResponse;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the cluster map: watches it at one member of the control plane, and at another when that
 * one fails, falls silent or stays behind. While no member can be reached the last map stands; with
 * a file it also stands after a restart.
 *
 * <p>What holds always:
 *
 * <ul>
 *   <li>The revision never goes back, whichever member answers: a member that is behind is waited
 *       for, and after a while left for another.
 *   <li>A map of another cluster is never applied. It is reported by {@link #refusal} and in the
 *       log, and the watcher goes on asking. Calls through the same client name the cluster too.
 *   <li>Listeners are called one at a time, in order of revision, on a thread of their own. They
 *       see the newest map, not each one between; the file holds a map before listeners see it.
 * </ul>
 */
public final class ClusterMapWatcher implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ClusterMapWatcher.class);

  /** The pause before a watch that lacked a permission is tried again. */
  public static final Duration DENIED_PAUSE = Duration.ofSeconds(15);

  /** The metadata key of the error with which a recovering member refuses a watch. */
  public static final String RECOVERING = "recovering";

  private final ControlPlaneClient client;
  private final Optional<MapFile> file;
  private final String ownClusterId;
  private final Optional<Runnable> logReplaced;
  private final WatchTimings timings;
  private final RandomGenerator random;
  private final Backoff backoff;
  private final MapListeners listeners;
  private final Thread thread;

  private final Object changed = new Object();
  private volatile ClusterImage current;

  /** The first log that a map named; of the watcher's thread. */
  private Optional<LogIdentity> logIdentity;

  private boolean replaced;
  private volatile Optional<String> connectedTo = Optional.empty();
  private volatile Optional<String> refusal = Optional.empty();
  private volatile Consumer<Channel> offer = member -> {};
  private volatile Runnable onMessage = () -> {};
  private volatile boolean closed;

  /**
   * Starts to follow the map.
   *
   * @param client gives the members; stays the caller's, to be closed after the watcher
   * @param file where the last map is kept; empty: nowhere
   * @param clusterId the cluster that the caller's data belongs to; empty: not known yet
   * @throws ByssusException {@link ErrorCode#WRONG_CLUSTER} where the file holds another cluster's
   *     map than {@code clusterId}'s
   */
  public static ClusterMapWatcher start(
      ControlPlaneClient client, Optional<Path> file, String clusterId) {
    return start(
        client,
        file,
        clusterId,
        Optional.empty(),
        WatchTimings.DEFAULT,
        RandomGenerator.of("L64X128MixRandom"));
  }

  /**
   * Starts to follow the map for a node, which never applies a map below the {@link FormatFloor} or
   * with another log. Another log means that the cluster was initialised again, so the node must
   * restart.
   *
   * @param logReplaced is run once, on the watcher's thread
   */
  public static ClusterMapWatcher start(
      ControlPlaneClient client, Optional<Path> file, String clusterId, Runnable logReplaced) {
    return start(
        client,
        file,
        clusterId,
        Optional.of(logReplaced),
        WatchTimings.DEFAULT,
        RandomGenerator.of("L64X128MixRandom"));
  }

  static ClusterMapWatcher start(
      ControlPlaneClient client,
      Optional<Path> file,
      String clusterId,
      Optional<Runnable> logReplaced,
      WatchTimings timings,
      RandomGenerator random) {
    ClusterMapWatcher watcher =
        new ClusterMapWatcher(
            client, file.map(MapFile::new), clusterId, logReplaced, timings, random);
    watcher.thread.start();
    return watcher;
  }

  private ClusterMapWatcher(
      ControlPlaneClient client,
      Optional<MapFile> file,
      String clusterId,
      Optional<Runnable> logReplaced,
      WatchTimings timings,
      RandomGenerator random) {
    this.client = client;
    this.file = file;
    this.ownClusterId = clusterId;
    this.logReplaced = logReplaced;
    this.timings = timings;
    this.random = random;
    this.backoff = new Backoff(timings.firstPause(), timings.maxPause(), random);
    Optional<ClusterImage> last = file.flatMap(MapFile::read).map(ClusterImage::of);
    last.ifPresent(image -> checkCluster(image, "the cached cluster map"));
    this.current =
        last.filter(image -> !FormatFloor.excludes(image)).orElseGet(ClusterImage::empty);
    this.logIdentity = logOf(current);
    client.speakFor(this::knownClusterId, this::knownRevision);
    this.listeners = new MapListeners(file, this::current);
    this.thread = Threads.unstarted("cluster-map-watcher", this::run);
  }

  /** The cluster that an intact cached map belongs to. */
  public static Optional<String> cachedClusterId(Path file) {
    return new MapFile(file)
        .read()
        .map(map -> map.getCluster().getClusterId())
        .filter(id -> !id.isEmpty());
  }

  /** The newest map. */
  public ClusterImage current() {
    return current;
  }

  /**
   * Calls back with the map of now, and whenever there is a newer one, until the answer is closed.
   * A listener that throws is logged and called again with the next map.
   */
  public AutoCloseable listen(Consumer<ClusterImage> listener) {
    return listeners.add(listener);
  }

  /**
   * Sets the action that follows each message of a member that is not behind. A member sends a
   * message after every change of its state, also outside the map. The action must not block.
   */
  public void onMessage(Runnable action) {
    onMessage = action;
  }

  /**
   * Waits for a map that passes a test.
   *
   * @return the map, or empty where none passed in time
   */
  public Optional<ClusterImage> await(Predicate<ClusterImage> test, Duration limit)
      throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (true) {
      ClusterImage image = current;
      if (test.test(image)) {
        return Optional.of(image);
      }
      synchronized (changed) {
        while (current == image) {
          long remaining = end - System.nanoTime();
          if (remaining <= 0) {
            return Optional.empty();
          }
          TimeUnit.NANOSECONDS.timedWait(changed, remaining);
        }
      }
    }
  }

  /** The member whose stream is open and has answered; empty while the control plane is away. */
  public Optional<String> connectedTo() {
    return connectedTo;
  }

  /** Why an answer was refused since the last good one, a sentence; empty where none was. */
  public Optional<String> refusal() {
    return refusal;
  }

  /** Sets the call that gives this node's state to a member that recovers from a lost majority. */
  public void offerWith(Consumer<Channel> call) {
    offer = call;
  }

  private void offerTo(String member) {
    try {
      offer.accept(client.channel(member));
    } catch (StatusRuntimeException | ByssusException e) {
      log.warn("Failed to offer the cluster map to member {}: {}", member, e.getMessage());
    }
  }

  private void run() {
    List<String> members = client.members();
    String member = members.get(random.nextInt(members.size()));
    boolean deniedBefore = false;
    while (!closed) {
      boolean denied = false;
      try {
        String reason = follow(member);
        log.info("Disconnecting from a control-plane member: member={} reason={}", member, reason);
      } catch (ByssusException e) {
        if (replaced) {
          log.warn("Stopped following the cluster map: {}", e.getMessage());
          logReplaced.orElseThrow().run();
          return;
        }
        if (e.code() == ErrorCode.WRONG_CLUSTER || e.code() == ErrorCode.FORMAT_NOT_RAISED) {
          if (refusal.isEmpty()) {
            log.error(
                "Ignoring the cluster map of a control-plane member: member={} reason={}",
                member,
                e.getMessage());
          }
          refusal = Optional.of(member + ": " + e.getMessage());
        }
        if (e.metadata().containsKey(RECOVERING)) {
          offerTo(member);
        }
        denied = e.code() == ErrorCode.PERMISSION_DENIED;
        if (denied && !deniedBefore) {
          log.warn("Cannot follow the cluster map: member={} reason={}", member, e.getMessage());
        }
        if (connectedTo.isPresent()) {
          log.info(
              "Lost the connection to a control-plane member: member={} reason={}",
              member,
              e.getMessage());
        }
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException | Error e) {
        // A member's answer that this process does not understand must not end the watch.
        log.error("A control-plane member sent an invalid response: member={}", member, e);
      } finally {
        connectedTo = Optional.empty();
      }
      member = client.after(member);
      deniedBefore = denied;
      try {
        if (denied) {
          Backoff.withoutJitter(DENIED_PAUSE, DENIED_PAUSE).sleep();
        }
        backoff.sleep();
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** Follows one member until it must be left; answers why. */
  private String follow(String member) throws InterruptedException {
    WatchRequest request =
        WatchRequest.newBuilder()
            .setAfterRevision(knownRevision())
            .setClusterId(knownClusterId())
            .build();
    try (WatchStream stream = WatchStream.open(client.channel(member), request)) {
      long behindSince = 0;
      long openedAt = System.nanoTime();
      while (true) {
        Optional<WatchResponse> step = stream.next(timings.silence());
        if (step.isEmpty()) {
          return "no message received for " + timings.silence().toMillis() + " ms";
        }
        if (!connectedTo.equals(Optional.of(member))) {
          connectedTo = Optional.of(member);
          log.info("Receiving the cluster map from a control-plane member: member={}", member);
        }
        if (Long.compareUnsigned(step.get().getRevision(), current.revision()) < 0) {
          long now = System.nanoTime();
          behindSince = behindSince == 0 ? now : behindSince;
          if (step.get().hasMap() || now - behindSince > timings.behind().toNanos()) {
            return "its cluster map is outdated, at revision " + step.get().getRevision();
          }
          continue;
        }
        behindSince = 0;
        backoff.reset();
        apply(step.get());
        onMessage.run();
        if (current.revision() == 0 && System.nanoTime() - openedAt > timings.behind().toNanos()) {
          return "it has no cluster map, and may be waiting to join the control plane";
        }
      }
    }
  }

  private void apply(WatchResponse step) {
    ClusterImage next = current.apply(step);
    if (next != current) {
      checkCluster(next, "the control plane");
      if (logReplaced.isPresent()) {
        FormatFloor.check(next);
        checkLog(next);
      }
      publish(next);
    }
    refusal = Optional.empty();
  }

  private void publish(ClusterImage next) {
    synchronized (changed) {
      current = next;
      changed.notifyAll();
    }
    listeners.changed();
  }

  /** A control plane that knows no cluster where this process knows one was made anew: not ours. */
  private void checkCluster(ClusterImage image, String source) {
    String known = knownClusterId();
    if (!known.isEmpty() && !image.clusterId().equals(known)) {
      throw new ByssusException(
          ErrorCode.WRONG_CLUSTER,
          source
              + (image.clusterId().isEmpty()
                  ? " has no initialised cluster"
                  : " belongs to cluster " + image.clusterId())
              + ", but this process belongs to cluster "
              + known);
    }
  }

  private void checkLog(ClusterImage next) {
    Optional<LogIdentity> nextLog = logOf(next);
    if (logIdentity.isEmpty()) {
      logIdentity = nextLog;
    }
    if (nextLog.isEmpty() || nextLog.equals(logIdentity)) {
      return;
    }
    replaced = true;
    throw new ByssusException(
        ErrorCode.WRONG_CLUSTER,
        "the cluster's log was replaced, so this process restarts to use the new log");
  }

  private static Optional<LogIdentity> logOf(ClusterImage image) {
    return image.cluster().filter(Cluster::hasLog).map(Cluster::getLog);
  }

  /** Without a cluster id, revisions of two control planes cannot be distinguished. */
  private long knownRevision() {
    ClusterImage image = current;
    return image != null && image.cluster().isPresent() ? image.revision() : 0;
  }

  private String knownClusterId() {
    ClusterImage image = current;
    return ownClusterId.isEmpty() && image != null ? image.clusterId() : ownClusterId;
  }

  /** Ends the watch; the last map stays. Returns when no listener runs any more. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    Threads.join(thread, ChronoUnit.FOREVER.getDuration());
    listeners.close();
    if (replaced) {
      // With the former log in it, the process would begin anew for ever.
      file.ifPresent(MapFile::remove);
    }
  }
}
