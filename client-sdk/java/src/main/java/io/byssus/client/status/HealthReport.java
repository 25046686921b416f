package io.byssus.client.status;

import io.byssus.client.backups.BackupStatus;
import java.util.List;
import java.util.Optional;

/**
 * The result of a health check.
 *
 * @param healthy whether every finding is a {@link Severity#NOTE}
 * @param findings most severe first
 * @param backups empty if backups could not be checked
 */
public record HealthReport(
    boolean healthy, List<Finding> findings, Optional<BackupStatus> backups) {
  /** Copies the list. */
  public HealthReport {
    findings = List.copyOf(findings);
  }

  /** The severity of a finding. */
  public enum Severity {
    /** Requests are being refused, or soon will be. */
    FAULT,
    /** One more failure would be a fault, or backups need an operator. */
    RISK,
    /** Nothing is urgent. */
    NOTE
  }

  /**
   * A problem and its remedy.
   *
   * @param severity how severe the problem is
   * @param problem the problem, in one sentence
   * @param remedy the next step
   */
  public record Finding(Severity severity, String problem, String remedy) {}
}
