package io.byssus.changes.postgres;

import io.byssus.runtime.Meters;
import io.byssus.runtime.ServiceLoop;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.postgres.PostgresOrigin;
import io.micrometer.core.instrument.MeterRegistry;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * Measures a generation's replication slot. Every replayer does so independently of the connector,
 * because the slot retains the most WAL while the connector is not running.
 */
public final class SlotMetrics implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(15);

  private static final String SIZES =
      """
      SELECT pg_current_wal_lsn() - confirmed_flush_lsn, pg_current_wal_lsn() - restart_lsn
      FROM pg_replication_slots WHERE slot_name = ?
      """;

  private record Sizes(double lag, double retained) {}

  private static final Sizes UNKNOWN = new Sizes(Double.NaN, Double.NaN);

  private final Meters meters;
  private final ServiceLoop loop;
  private volatile Sizes sizes = UNKNOWN;

  /**
   * Starts measuring. The gauges are NaN while there is no slot or the server is unreachable.
   *
   * @param secrets returns the content of a file in the secrets directory
   */
  public SlotMetrics(
      PostgresOrigin origin,
      ChangeTopics topics,
      UnaryOperator<String> secrets,
      MeterRegistry registry) {
    String slot = PostgresSettings.slotName(topics);
    meters =
        new Meters(registry, "source", topics.source(), "slot", slot)
            .gauge(
                "byssus.source.slot.lag.bytes",
                "WAL of a PostgreSQL server that a change source has not confirmed",
                () -> sizes.lag)
            .gauge(
                "byssus.source.slot.retained.bytes",
                "WAL that a PostgreSQL server keeps on disk for a change source",
                () -> sizes.retained);
    loop =
        ServiceLoop.named("measure-" + slot)
            .interval(INTERVAL)
            .onFailure(failure -> sizes = UNKNOWN)
            .build(() -> measure(origin, secrets, slot))
            .start();
  }

  private void measure(PostgresOrigin origin, UnaryOperator<String> secrets, String slot)
      throws SQLException {
    try (Session session = Session.of(origin.connect(secrets))) {
      sizes =
          session.query(SIZES, row -> new Sizes(row.getDouble(1), row.getDouble(2)), slot).stream()
              .findFirst()
              .orElse(UNKNOWN);
    }
  }

  @Override
  public void close() {
    loop.close();
    meters.close();
  }
}
