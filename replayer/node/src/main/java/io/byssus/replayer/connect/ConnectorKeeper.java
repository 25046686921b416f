package io.byssus.replayer.connect;

import io.byssus.clustermap.Backoff;
import io.byssus.definitions.family.ReplayerContext.ConnectorStatus;
import io.byssus.replayer.connect.ConnectorPlanner.Put;
import io.byssus.replayer.connect.ConnectorPlanner.Restart;
import io.byssus.replayer.connect.ConnectorPlanner.SetStopped;
import io.byssus.replayer.connect.ConnectorPlanner.Step;
import io.byssus.runtime.secrets.Secrets;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the leader of the workers does: brings connectors in line with those that there are to be,
 * and restarts what has failed. Each connector has its own steps and pauses, so that one whose
 * database does not answer holds up no other.
 */
final class ConnectorKeeper {
  private static final Logger log = LoggerFactory.getLogger(ConnectorKeeper.class);
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(2);

  /** After so long without a failure, the next one is a new outage, and is retried at once. */
  private static final Duration RECOVERED_AFTER = Duration.ofSeconds(30);

  private final Map<String, Upkeep> connectors = new ConcurrentHashMap<>();
  private final Counter restarts;
  private final LongSupplier nanoTime;

  ConnectorKeeper(MeterRegistry metrics, LongSupplier nanoTime) {
    this.restarts =
        Counter.builder("byssus.replayer.connector.restarts")
            .description("Restarts of failed connectors and tasks")
            .register(metrics);
    this.nanoTime = nanoTime;
  }

  /** One connector's steps. Guarded by itself. */
  private static final class Upkeep {
    private final Backoff pauses = new Backoff(FIRST_PAUSE, LONGEST_PAUSE);
    private boolean underWay;
    private long notBefore;
    private long calmSince;
    private String refusal = "";
    private Step lastChange;
  }

  /** Begins the steps that are due; returns at once. */
  void keep(ConnectWorker worker, WantedConnectors wanted) {
    Map<String, Map<String, String>> present = worker.connectors();
    for (Step step :
        ConnectorPlanner.plan(wanted, present, worker.failed(present.keySet()), worker.stopped())) {
      Upkeep upkeep = connectors.computeIfAbsent(step.connector(), name -> upkeep());
      if (begins(step, upkeep)) {
        begin(worker, step, upkeep);
      }
    }
    connectors.values().removeIf(this::longCalm);
  }

  /** Why the connector could not be changed last; empty where it could. */
  Optional<String> refusal(String connector) {
    Upkeep upkeep = connectors.get(connector);
    if (upkeep == null) {
      return Optional.empty();
    }
    synchronized (upkeep) {
      return Optional.of(upkeep.refusal).filter(reason -> !reason.isEmpty());
    }
  }

  private Upkeep upkeep() {
    Upkeep upkeep = new Upkeep();
    upkeep.notBefore = nanoTime.getAsLong();
    return upkeep;
  }

  private boolean begins(Step step, Upkeep upkeep) {
    synchronized (upkeep) {
      upkeep.calmSince = nanoTime.getAsLong();
      // A user's change may be the fix, so it does not wait for the pause after the failures.
      if (!upkeep.underWay
          && (step instanceof Put || step instanceof SetStopped)
          && !step.equals(upkeep.lastChange)) {
        upkeep.lastChange = step;
        upkeep.notBefore = upkeep.calmSince;
        upkeep.pauses.reset();
      }
      if (upkeep.underWay || upkeep.calmSince - upkeep.notBefore < 0) {
        return false;
      }
      upkeep.underWay = true;
      return true;
    }
  }

  private void begin(ConnectWorker worker, Step step, Upkeep upkeep) {
    if (step instanceof Restart) {
      restarts.increment();
      log.warn(
          "Restarting a failed connector: connector={} reason=\"{}\"",
          step.connector(),
          worker
              .status(step.connector())
              .map(ConnectorStates::of)
              .map(ConnectorStatus::error)
              .orElse(""));
    } else {
      log.info(
          "Updating a connector: connector={} step={}",
          step.connector(),
          step.getClass().getSimpleName());
    }
    worker.take(step, error -> ended(step, upkeep, error));
  }

  private void ended(Step step, Upkeep upkeep, Throwable error) {
    String refusal = error == null ? "" : Secrets.redact(String.valueOf(error.getMessage()));
    synchronized (upkeep) {
      upkeep.underWay = false;
      // A success too: what was done shows in the next states, and a restart may have helped
      // nothing.
      upkeep.notBefore = nanoTime.getAsLong() + upkeep.pauses.nextNanos();
      if (!refusal.isEmpty() && !refusal.equals(upkeep.refusal)) {
        log.warn(
            "Kafka Connect rejected a change to a connector: connector={} reason={}",
            step.connector(),
            refusal);
      }
      upkeep.refusal = refusal;
    }
  }

  /** Whether nothing had to be done for so long that the next pause may be a short one. */
  private boolean longCalm(Upkeep upkeep) {
    synchronized (upkeep) {
      return !upkeep.underWay
          && nanoTime.getAsLong() - upkeep.calmSince > RECOVERED_AFTER.toNanos();
    }
  }
}
