package io.byssus.controlplane.log;

import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.LogReadyCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the log if the cluster has none, and keeps the error of the last attempt for the callers
 * that wait. Attempts and examinations exclude each other, so none sees a partly created log.
 */
public final class LogProvisioning implements LeaderTask {
  private static final Logger log = LoggerFactory.getLogger(LogProvisioning.class);
  private static final Duration INTERVAL = Duration.ofMillis(250);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final LeaderTerm term;
  private final LogProvisioner provisioner;
  private final ExecutorService examiner;
  private volatile Optional<ByssusException> failure = Optional.empty();
  private final AtomicLong attempts = new AtomicLong();
  private long dueNanos;

  /** Creates the task; {@code examiner} runs the calls of {@link #examine}. */
  public LogProvisioning(LeaderTerm term, LogProvisioner provisioner, ExecutorService examiner) {
    this.term = term;
    this.provisioner = provisioner;
    this.examiner = examiner;
    this.dueNanos = term.nanos();
  }

  @Override
  public List<Loop> loops() {
    return List.of(new Loop("log-provisioning", INTERVAL, INTERVAL, this::step));
  }

  /**
   * Looks, before a cluster is made, whether its log could be: changes nothing, in Kafka or here.
   *
   * @return as {@link LogProvisioner#examine} does
   * @throws ByssusException as {@link LogProvisioner#examine} does; {@link
   *     ErrorCode#LOG_UNAVAILABLE} also where it took longer than the limit
   */
  public int examine(Cluster cluster, boolean limitReplicas, Duration limit)
      throws InterruptedException {
    Future<Integer> look =
        examiner.submit(
            () -> {
              synchronized (provisioner) {
                return provisioner.examine(cluster, limitReplicas);
              }
            });
    try {
      return look.get(Math.max(0, limit.toNanos()), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      look.cancel(true);
      throw new ByssusException(
          ErrorCode.LOG_UNAVAILABLE,
          "the cluster is not initialised: Kafka at "
              + provisioner.bootstrap()
              + " did not answer within "
              + limit.toMillis()
              + " ms",
          e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ByssusException reason) {
        throw new ByssusException(
            reason.code(),
            "the cluster is not initialised: " + reason.getMessage(),
            reason.problems(),
            reason.metadata(),
            reason);
      }
      throw new IllegalStateException(
          "failed to check whether Kafka can hold the cluster's log", e.getCause());
    }
  }

  private void step(ControlPlaneState state) throws InterruptedException {
    if (state.image().cluster().isEmpty()
        || state.image().logReady()
        || term.nanos() - dueNanos < 0) {
      return;
    }
    Cluster cluster = state.image().cluster().orElseThrow();
    try {
      LogReadyCommand.Builder ready = LogReadyCommand.newBuilder();
      synchronized (provisioner) {
        ready.setLog(provisioner.provision(cluster));
      }
      term.submit(ControlCommand.newBuilder().setLogReady(ready.setMadeFor(cluster)));
      failure = Optional.empty();
      log.info("The log is ready: topic={}", LogTopics.wal(cluster));
    } catch (ByssusException e) {
      tell(e);
    } catch (RuntimeException | Error e) {
      tell(new ByssusException(ErrorCode.LOG_UNAVAILABLE, "the log cannot be created: " + e, e));
    } finally {
      dueNanos = term.nanos() + RETRY_DELAY.toNanos();
      attempts.incrementAndGet();
    }
  }

  private void tell(ByssusException error) {
    boolean again = failure.map(f -> f.getMessage().equals(error.getMessage())).orElse(false);
    failure = Optional.of(error);
    if (again) {
      log.debug("The log is still not ready", error);
    } else if (error.code() == ErrorCode.LOG_REFUSED) {
      log.error("The Kafka topic for the log cannot be created or used: {}", error.getMessage());
    } else {
      log.warn("The log is not ready; retrying: {}", error.getMessage());
    }
  }

  /** Why the last attempt failed; empty where it did not, or none was made. */
  public Optional<ByssusException> failure() {
    return failure;
  }

  /** How many attempts have ended. */
  public long attempts() {
    return attempts.get();
  }
}
