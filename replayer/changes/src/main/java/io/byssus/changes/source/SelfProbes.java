package io.byssus.changes.source;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.byssus.changes.database.ChangeStream;
import io.byssus.keys.TableName;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.HeldTable;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.runtime.FreshnessReports;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Probe;
import io.byssus.tables.StaleColumns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * Measures the freshness of a source with passive probes, which go to the {@link ProbeResponder}
 * directly and not through Kafka. A probe without tables gives the source's time. A table that is
 * stale at that moment keeps an earlier time, which only a probe for that table advances. For the
 * task's thread.
 */
final class SelfProbes {
  /** The responder examines every open probe in every poll. */
  private static final int MAX_OPEN_PROBES = 16;

  /** Each heartbeat lists them. With more, the time of the whole source stays behind. */
  private static final int MAX_HELD_TABLES = 5_000;

  private final ChangeStream stream;
  private final DueCopies due;
  private final CaptureStatus status;
  private final TableHolds holds;
  private final TableTopics topics;
  private final LongSupplier millis;

  /** By id. */
  private final Map<String, Open> open = new HashMap<>();

  private Map<TableName, HeldTable> held = new HashMap<>();
  private long asOfMs;
  private int tablesDigest;
  private String obstacle = "";
  private long sentMs;
  private boolean changed;

  private record Open(Probe probe, long startedMs) {
    Optional<Probe.Table> table() {
      return probe.tables().stream().findFirst();
    }
  }

  SelfProbes(
      ChangeStream stream,
      DueCopies due,
      CaptureStatus status,
      TableHolds holds,
      TableTopics topics,
      LongSupplier millis) {
    this.stream = stream;
    this.due = due;
    this.status = status;
    this.holds = holds;
    this.topics = topics;
    this.millis = millis;
  }

  /** Reports the results of earlier polls, whose records must all be committed in Kafka. */
  void committed() {
    if (changed) {
      changed = false;
      status.freshness(
          FreshnessReport.newBuilder()
              .setAsOfMs(asOfMs)
              .setHeldBy(
                  obstacle.isEmpty()
                      ? ""
                      : FreshnessReports.obstacle(
                          ChangeSourceSpec.KIND.name(), topics.source(), obstacle))
              .addAllHeldTables(held.values())
              .setTablesDigest(tablesDigest)
              .build());
    }
  }

  /**
   * Calls {@link ProbeResponder#poll} with the probes that have arrived and those that are due.
   *
   * @return the responses to those that have arrived
   */
  List<Probe.Response> poll(ProbeResponder responder, List<Probe> arrived, int taken) {
    List<Probe> all = new ArrayList<>(arrived);
    long nowMs = millis.getAsLong();
    if (Math.abs(nowMs - sentMs) >= FreshnessReports.INTERVAL.toMillis()) {
      sentMs = nowMs;
      startProbes(nowMs);
      open.values().forEach(one -> all.add(one.probe));
    }
    List<Probe.Response> others = new ArrayList<>();
    for (Probe.Response response : responder.poll(all, taken)) {
      Open own = open.get(response.id());
      if (own == null) {
        others.add(response);
      } else {
        accept(own, response);
      }
    }
    return others;
  }

  private void startProbes(long nowMs) {
    // Only a person can complete these.
    open.values().removeIf(one -> one.table().flatMap(holds::cause).isPresent());
    start(Optional.empty(), nowMs);
    for (Map.Entry<TableName, HeldTable> table : held.entrySet()) {
      if (open.size() < MAX_OPEN_PROBES && isRereading(table.getValue())) {
        var use = new ColumnUse(due.stale(table.getKey()).added(), true);
        start(Optional.of(new Probe.Table(table.getKey(), use)), nowMs);
      }
    }
  }

  private void start(Optional<Probe.Table> table, long nowMs) {
    Optional<TableName> name = table.map(Probe.Table::name);
    if (open.values().stream().noneMatch(one -> one.table().map(Probe.Table::name).equals(name))) {
      var probe = new Probe(UUID.randomUUID().toString(), table.stream().toList(), true);
      open.put(probe.id(), new Open(probe, nowMs));
    }
  }

  private void accept(Open own, Probe.Response response) {
    boolean complete = response.heldBy().isEmpty();
    if (complete) {
      open.remove(response.id());
    }
    if (own.table().isEmpty()) {
      changed = true;
      obstacle = response.heldBy();
      if (complete) {
        advance(Math.min(own.startedMs, stream.capturedUntil().orElse(Long.MAX_VALUE)));
      }
    } else if (complete && !response.positions().isEmpty()) {
      // Without a position in a log, the responder does not examine the tables.
      advance(own.table().get(), own.startedMs);
    }
  }

  private void advance(long timeMs) {
    Set<TableName> withTopics = topics.tables();
    Map<TableName, HeldTable> stale = new HashMap<>();
    for (TableName table : Sets.union(withTopics, status.selectedTables())) {
      hold(table).ifPresent(hold -> stale.put(table, hold));
    }
    if (stale.size() > MAX_HELD_TABLES) {
      obstacle = "more than %d of its tables are not current".formatted(MAX_HELD_TABLES);
      return;
    }
    held = stale;
    asOfMs = Math.max(asOfMs, timeMs);
    tablesDigest = withTopics.hashCode();
  }

  private Optional<HeldTable> hold(TableName table) {
    Optional<Code> cause = holds.cause(table);
    StaleColumns stale =
        cause.isPresent() || stream.isSkipping(table)
            ? StaleColumns.ALL
            : holds.lasting(table, due.stale(table));
    Set<String> missing = holds.columns().missing(table);
    if (stale.equals(StaleColumns.NONE) && missing.isEmpty()) {
      return Optional.empty();
    }
    HeldTable before = held.getOrDefault(table, HeldTable.getDefaultInstance());
    long tableMs = before.getLeftOut() || isRereading(before) ? before.getAsOfMs() : asOfMs;
    Map<String, Long> earlier = before.getMissingColumnsMap();
    // A column that has returned is outdated until its snapshot ends.
    long staleMs =
        Maps.filterKeys(earlier, column -> !missing.contains(column)).values().stream()
            .reduce(tableMs, Math::min);
    return Optional.of(
        HeldTable.newBuilder()
            .setDatabase(table.database())
            .setTable(table.table())
            .setAsOfMs(staleMs)
            .setAllColumns(stale.all())
            .addAllAddedColumns(stale.added())
            .addAllChangedColumns(stale.changed())
            .setLeftOut(cause.isPresent())
            .setCause(
                cause.orElse(
                    status.isFailing(table) ? Code.TABLE_NOT_CAPTURED : Code.CODE_UNSPECIFIED))
            .putAllMissingColumns(Maps.toMap(missing, one -> earlier.getOrDefault(one, tableMs)))
            .build());
  }

  private static boolean isRereading(HeldTable table) {
    return !table.getLeftOut()
        && (table.getAllColumns()
            || table.getAddedColumnsCount() + table.getChangedColumnsCount() > 0);
  }

  /** Frequent cascades can leave a table stale at every moment, although it keeps up. */
  private void advance(Probe.Table table, long timeMs) {
    HeldTable hold = held.get(table.name());
    if (hold != null && table.use().named().containsAll(due.stale(table.name()).added())) {
      changed = true;
      held.put(
          table.name(), hold.toBuilder().setAsOfMs(Math.max(hold.getAsOfMs(), timeMs)).build());
    }
  }
}
