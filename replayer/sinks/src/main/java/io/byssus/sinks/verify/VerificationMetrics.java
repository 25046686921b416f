package io.byssus.sinks.verify;

import io.byssus.client.operations.OperationDescription;
import io.byssus.client.operations.OperationState;
import io.byssus.runtime.Meters;
import io.byssus.tables.TableInput;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** What came of the last verifications of a definition. */
final class VerificationMetrics implements AutoCloseable {
  private final Meters meters;
  private final Instant begin;
  private volatile long compared;
  private volatile long differing;
  private volatile Instant clean;

  /**
   * Registers the measurements.
   *
   * @param name the definition's
   * @param begin since when there could have been a clean verification, where none is known
   */
  VerificationMetrics(MeterRegistry registry, String name, VerificationSpec spec, Instant begin) {
    this.begin = begin;
    this.clean = begin;
    this.meters =
        new Meters(
                registry,
                "verification",
                name,
                "sink",
                label(spec, TableInput.SINK),
                "view",
                label(spec, TableInput.VIEW))
            .gauge(
                "byssus.verification.compared.rows",
                "Rows that the last verification compared",
                () -> compared)
            .gauge(
                "byssus.verification.differing.rows",
                "Rows or documents that differed when the last verification ended",
                () -> differing)
            .gauge(
                "byssus.verification.clean.time.seconds",
                "The time at which a verification last finished with no differing rows, in seconds"
                    + " since 1970 UTC",
                () -> clean.getEpochSecond())
            .gauge(
                "byssus.verification.interval.seconds",
                "The configured interval between verifications",
                () -> spec.every().toSeconds());
  }

  private static String label(VerificationSpec spec, String kind) {
    return spec.subject().kind().equals(kind) ? spec.subject().name() : "";
  }

  /** Measures by all operations that are known, the newest first. */
  void follow(List<OperationDescription> operations) {
    List<OperationDescription> ended =
        operations.stream().filter(each -> each.state() == OperationState.SUCCEEDED).toList();
    ended.stream()
        .findFirst()
        .ifPresent(
            last -> {
              compared = last.progress().done();
              differing = last.progress().problems();
            });
    Instant oldest = operations.isEmpty() ? begin : operations.get(operations.size() - 1).started();
    clean =
        ended.stream()
            .filter(each -> each.progress().problems() == 0)
            .map(OperationDescription::ended)
            .flatMap(Optional::stream)
            .findFirst()
            .orElse(oldest);
  }

  @Override
  public void close() {
    meters.close();
  }
}
