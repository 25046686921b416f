package io.byssus.controlplane.log;

import io.byssus.controlplane.log.LogSettings.Changed;
import io.byssus.model.ByssusException;
import io.byssus.proto.internal.v1.Cluster;
import io.byssus.runtime.ServiceLoop;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.AuthorizationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks regularly whether Kafka still keeps the log as it must, and sets back what would lose data:
 * everything is rebuilt from the log, and a retention that somebody sets on all topics would have
 * Kafka delete it.
 */
public final class LogSettingsLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LogSettingsLoop.class);

  /** Kafka looks every five minutes for what it may delete. */
  private static final Duration PAUSE = Duration.ofMinutes(1);

  private final LogProvisioner kafka;
  private final Supplier<Optional<Cluster>> led;
  private final Counter found;
  private final ServiceLoop loop =
      ServiceLoop.named("log-settings").initialDelay(PAUSE).interval(PAUSE).build(this::look);

  /**
   * @param led the cluster whose log this member looks after: empty while another leads, or there
   *     is no log
   */
  public LogSettingsLoop(
      LogProvisioner kafka, Supplier<Optional<Cluster>> led, MeterRegistry registry) {
    this.kafka = kafka;
    this.led = led;
    this.found =
        Counter.builder("byssus.control.log.settings.changed")
            .description(
                "The number of times that a setting of the log's Kafka topics was found changed to"
                    + " a value that risks data loss")
            .register(registry);
  }

  public void start() {
    loop.start();
  }

  /** Checks the settings once. */
  void look() throws InterruptedException {
    try {
      Optional<Cluster> cluster = led.get();
      if (cluster.isPresent()) {
        kafka.restoreSettings(cluster.get()).forEach(this::tell);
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

  @Override
  public void close() {
    loop.close();
  }
}
