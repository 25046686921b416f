package io.byssus.cli.kv;

import io.byssus.cli.core.DurationConverter;
import io.byssus.cli.core.InstantText;
import io.byssus.client.OperationOptions;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** How long a record lives. */
public final class LifetimeOptions {
  @ArgGroup(exclusive = true, multiplicity = "0..1")
  private End end;

  /** One way to say it at most. */
  private static final class End {
    @Option(
        names = "--ttl",
        paramLabel = "TIME",
        converter = DurationConverter.class,
        description = "The record expires this long after the write, as in 30s, 10m or 7d.")
    private Duration ttl;

    @Option(
        names = "--expires-at",
        paramLabel = "MOMENT",
        converter = InstantText.class,
        description = "The record expires at this time, as in 2026-11-22T10:00:00Z.")
    private Instant expiry;

    @Option(
        names = "--no-expiry",
        description = "The record never expires, regardless of the namespace's default TTL.")
    private boolean unending;
  }

  /** The same change, with what was asked for. */
  public OperationOptions applied(OperationOptions operation) {
    if (end == null) {
      return operation;
    }
    if (end.ttl != null) {
      return operation.withTtl(end.ttl);
    }
    return end.expiry == null ? operation.withoutExpiry() : operation.withExpiry(end.expiry);
  }
}
