package io.byssus.changes.postgres;

import io.byssus.clustermap.health.DefinitionHealth;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.Ownership;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.runtime.Meters;
import io.byssus.runtime.ServiceLoop;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.postgres.PostgresOrigin;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures a generation's replication slot, and reports this cluster's abandoned slots in the same
 * database. Every replayer does so independently of the connector, because a slot retains the most
 * WAL while no connector is running.
 */
public final class SlotMonitor implements GenerationRun {
  private static final Duration INTERVAL = Duration.ofSeconds(15);
  private static final int MAX_NAMED = 10;

  private static final Pattern NAME =
      Pattern.compile("byssus_(.+)_([0-9]{1,9})_(?:[0-9a-f]{8}|(" + Ownership.TAG + "))");

  private static final String SLOTS =
      """
      SELECT slot_name, active,
        pg_current_wal_lsn() - confirmed_flush_lsn, pg_current_wal_lsn() - restart_lsn
      FROM pg_replication_slots WHERE database = current_database() ORDER BY slot_name
      """;

  private record Slot(String name, boolean active, double lag, double retained) {}

  private static final Slot UNKNOWN = new Slot("", false, Double.NaN, Double.NaN);

  private final PostgresOrigin origin;
  private final RunnableGeneration generation;
  private final ReplayerContext context;
  private final String name;
  private final boolean ended;
  private final Meters meters;
  private final ServiceLoop loop;
  private volatile Slot own = UNKNOWN;
  private volatile List<String> abandoned = List.of();

  /** Starts measuring. The gauges are NaN while there is no slot or the server is unreachable. */
  public SlotMonitor(
      PostgresOrigin origin, RunnableGeneration generation, ReplayerContext context) {
    this.origin = origin;
    this.generation = generation;
    this.context = context;
    String source = generation.definition().name();
    int number = generation.number();
    Ownership ownership = context.ownership().get();
    name =
        PostgresSettings.slotName(
            ChangeTopics.of(ownership.creatorName(number), source, number), ownership.tag(number));
    ended = generation.frozen() || generation.state() == GenerationState.REMOVING;
    meters = new Meters(context.metrics(), "source", source, "slot", name);
    // An ended generation may have no slot, and NaN would raise an alert.
    if (!ended) {
      meters
          .gauge(
              "byssus.source.slot.lag.bytes",
              "Bytes of PostgreSQL WAL that a change source has not yet confirmed",
              () -> own.lag)
          .gauge(
              "byssus.source.slot.retained.bytes",
              "WAL that a PostgreSQL server keeps on disk for a change source",
              () -> own.retained);
    }
    loop =
        ServiceLoop.named("measure-" + name)
            .interval(INTERVAL)
            .onFailure(failure -> own = UNKNOWN)
            .build(this::measure)
            .start();
  }

  private void measure() throws SQLException {
    if (context.ownership().get().owner(generation.number()) == Ownership.Owner.ANOTHER_CLUSTER) {
      return;
    }
    List<Slot> slots;
    try (Session session = Session.of(origin.connect(context.secrets()))) {
      slots =
          session.query(
              SLOTS,
              row ->
                  new Slot(
                      row.getString(1), row.getBoolean(2), row.getDouble(3), row.getDouble(4)));
    }
    own = slots.stream().filter(slot -> slot.name.equals(name)).findFirst().orElse(UNKNOWN);
    Ownership ownership = context.ownership().get();
    String source = generation.definition().name();
    abandoned =
        slots.stream()
            .filter(slot -> !slot.active)
            .map(Slot::name)
            .filter(slot -> slot.equals(name) ? ended : isOrphan(slot, source, ownership))
            .limit(MAX_NAMED)
            .toList();
  }

  /**
   * Whether a slot belongs to this cluster, but to none of its generations. For example, the
   * original cluster created it after the backup.
   */
  static boolean isOrphan(String slot, String source, Ownership ownership) {
    Matcher parts = NAME.matcher(slot);
    if (!parts.matches()) {
      return false;
    }
    int number = Integer.parseInt(parts.group(2));
    String tag = parts.group(3) == null ? "" : parts.group(3);
    if (ownership.isStored(number, tag) || !ownership.owns(number, tag)) {
      return false;
    }
    return !tag.isEmpty()
        || Stream.of(source, parts.group(1).replace('_', '-'))
            .map(candidate -> ChangeTopics.of(ownership.untaggedName(), candidate, number))
            .anyMatch(topics -> PostgresSettings.slotName(topics, "").equals(slot));
  }

  @Override
  public GenerationReport report() {
    List<String> slots = abandoned;
    GenerationReport.Builder report = GenerationReport.newBuilder();
    if (!slots.isEmpty()) {
      boolean one = slots.size() == 1;
      report
          .addPartsBuilder()
          .setPart(DefinitionHealth.ABANDONED_PART)
          .setRole(Role.NOTICE)
          .setReason(Reason.SLOT_ABANDONED)
          .setError(
              ("nothing reads replication %s %s, so the server at %s keeps its WAL; unless the"
                   + " reader is another cluster that is stopped, connect to database %s and"
                   + " execute SELECT pg_drop_replication_slot('%5$s'); DROP PUBLICATION IF EXISTS"
                   + " %5$s")
                  .formatted(
                      one ? "slot" : "slots",
                      String.join(", ", slots),
                      origin.address(),
                      origin.database(),
                      one ? slots.get(0) : "NAME"));
    }
    return report.build();
  }

  @Override
  public void close() {
    loop.close();
    meters.close();
  }
}
