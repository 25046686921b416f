package io.byssus.controlplane.log;

import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.leader.LeaderTask;
import io.byssus.controlplane.log.LogSettings.Changed;
import io.byssus.model.ByssusException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.errors.AuthorizationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks regularly whether Kafka still keeps the log as it must, and sets back what would lose data:
 * everything is rebuilt from the log, and a retention that somebody sets on all topics would have
 * Kafka delete it.
 */
public final class LogSettingsTask implements LeaderTask {
  private static final Logger log = LoggerFactory.getLogger(LogSettingsTask.class);

  /** Short, so that frequent elections do not postpone the check. */
  private static final Duration INITIAL_DELAY = Duration.ofSeconds(5);

  private static final Duration PAUSE = Duration.ofMinutes(1);

  private final LogProvisioner kafka;
  private final Counter found;

  /** Creates the task; {@code found} comes from {@link #counter}. */
  public LogSettingsTask(LogProvisioner kafka, Counter found) {
    this.kafka = kafka;
    this.found = found;
  }

  /** Registers the task's metric, which outlives a term. */
  public static Counter counter(MeterRegistry registry) {
    return Counter.builder("byssus.control.log.settings.changed")
        .description("Detected changes to the log's Kafka topic settings that risk data loss")
        .register(registry);
  }

  @Override
  public List<Loop> loops() {
    return List.of(new Loop("log-settings", INITIAL_DELAY, PAUSE, state -> check(state.image())));
  }

  /** Checks the settings once, if the cluster has a log. */
  void check(ClusterImage image) throws InterruptedException {
    try {
      if (image.logReady()) {
        kafka.restoreSettings(image.cluster().orElseThrow()).forEach(this::tell);
      }
    } catch (ByssusException e) {
      if (e.getCause() instanceof AuthorizationException) {
        log.warn(
            "Cannot verify the log's retention settings; grant the control plane"
                + " DescribeConfigs on its topics: {}",
            e.getMessage());
      } else {
        log.info("Failed to check the log's settings: {}", e.getMessage());
      }
    }
  }

  private void tell(Changed setting) {
    found.increment();
    log.warn(
        "A Kafka setting of the log was changed to a value that risks data loss. If a tool manages"
            + " your topic settings, exclude this topic from that tool: topic={} setting={}"
            + " value={} must-be={} {}",
        setting.topic(),
        setting.name(),
        setting.found(),
        setting.wanted(),
        setting
            .keptBecause()
            .map(why -> "and was NOT restored, because " + why)
            .orElse("and was restored"));
  }
}
