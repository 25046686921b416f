package io.byssus.controlplane.raft;

import io.byssus.clustermap.Backoff;
import io.byssus.clustermap.Threads;
import io.byssus.runtime.Await;
import io.byssus.runtime.DataDirectory;
import io.byssus.runtime.WriteProbe;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a member again, inside its process, after a write to its disk has failed. The new instance
 * has only what is on disk, as after a crash. See {@code ops/decisions/0110-damaged-files.md}.
 *
 * <p>One object serves all instances of a member, so that the pause between them can grow.
 */
public final class DiskRecovery {
  private static final Logger log = LoggerFactory.getLogger(DiskRecovery.class);
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
  private static final long RESERVE_BYTES = 4 << 20;

  private final Backoff pauses = new Backoff(PROBE_INTERVAL, MAX_PAUSE);
  private long restartedAt = System.nanoTime();

  /** Why Raft cannot start on a data directory's disk; empty if it can. */
  static Optional<String> problem(Path raftDirectory) {
    // RocksDB copies its write-ahead log into a table when it opens.
    File[] logs = raftDirectory.resolve("log").toFile().listFiles((in, of) -> of.endsWith(".log"));
    long logBytes = Stream.ofNullable(logs).flatMap(Stream::of).mapToLong(File::length).sum();
    return WriteProbe.problem(raftDirectory.getParent(), RESERVE_BYTES + logBytes);
  }

  /**
   * As {@link #problem}, for a member that has halted. If its disk was unmounted, it must not start
   * on the disk below, without its vote and its log.
   */
  static Optional<String> restartProblem(Path raftDirectory) {
    Path data = raftDirectory.getParent();
    return DataDirectory.exists(data)
        ? problem(raftDirectory)
        : Optional.of(
            "the files in %s are missing (mount the disk again, or restart the process if they are lost)"
                .formatted(data));
  }

  /** Runs {@code restart} once, when the member has halted and its disk accepts writes again. */
  public AutoCloseable watch(RaftGroup group, HaltSwitch halt, Runnable restart) {
    Thread thread =
        Threads.start(
            "disk-recovery",
            () -> {
              try {
                if (halt.await().awaitsDisk()) {
                  awaitDisk(group, halt);
                  restart.run();
                }
              } catch (InterruptedException e) {
                log.debug("The member is stopping", e);
              }
            });
    return () -> {
      thread.interrupt();
      Threads.join(thread, STOP_TIMEOUT);
    };
  }

  private synchronized void awaitDisk(RaftGroup group, HaltSwitch halt)
      throws InterruptedException {
    group.leave();
    if (System.nanoTime() - restartedAt > 2 * MAX_PAUSE.toNanos()) {
      pauses.reset();
    }
    // The probe can pass although Raft's own files cannot be written.
    long notBefore = System.nanoTime() + pauses.nextNanos();
    Await.until(
        Await.FOREVER,
        PROBE_INTERVAL,
        () -> {
          Optional<String> problem = restartProblem(group.directory());
          halt.explain(
              problem.orElse("check the files in " + group.directory())
                  + "; it resumes by itself when the disk accepts writes");
          return problem.isEmpty() && System.nanoTime() - notBefore >= 0;
        });
    log.warn("The disk accepts writes; restarting this control-plane member in its process");
    restartedAt = System.nanoTime();
  }
}
