package io.byssus.changes.source;

import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.LogEnd;
import io.byssus.keys.TableName;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.tables.Probe;
import io.byssus.tables.Probe.Response;
import io.byssus.tables.StaleColumns;
import io.byssus.tables.flow.HeldTables;
import io.byssus.tables.origin.DatabaseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a {@link Probe} is complete: the stream has passed the end that the database's log
 * had after the probe's arrival, the source's address has led to the stream's server since then,
 * and the snapshots that those commits need have ended. Snapshots that later commits need do not
 * delay it. Not thread-safe.
 */
final class ProbeResponder {
  private static final Logger log = LoggerFactory.getLogger(ProbeResponder.class);

  /** A probe that was not repeated for this time has no caller. */
  private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Enough for the snapshot of a small table, and less than the default deadline of a read. */
  private static final long NEW_COLUMN_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final ChangeStream stream;
  private final DueCopies due;
  private final TableHolds holds;
  private final LongSupplier requestsEnd;
  private final LongSupplier requestsRead;
  private final LongSupplier nanos;
  private final Map<String, Pending> pending = new HashMap<>();
  private final Map<TableName, NewColumns> newColumns = new HashMap<>();

  private record NewColumns(Set<String> names, long sinceNanos) {}

  private static final class Pending {
    final Probe probe;
    final LogEnd end;
    final Supplier<Optional<String>> addressObstacle;
    long repeatedAt;
    boolean reportDue;
    boolean reached;

    /** A table whose cascades were undetectable at some time since the probe's arrival. */
    Optional<TableName> missesCascades = Optional.empty();

    /** The tables that lacked changes once the end was reached; null until then. */
    List<TableName> unsettled;

    /** The requests for their snapshots precede this offset; negative until it is known. */
    long requests = -1;

    Pending(Probe probe, LogEnd end, long now) {
      this.probe = probe;
      this.end = end;
      this.addressObstacle =
          end.address().map(check -> check.request(probe.passive())).orElse(Optional::empty);
      this.repeatedAt = now;
    }
  }

  /**
   * Creates the responder of one stream.
   *
   * @param requestsEnd queries the end of the topic of snapshot requests
   * @param requestsRead the offset up to which {@code due} has received those requests
   */
  ProbeResponder(
      ChangeStream stream,
      DueCopies due,
      TableHolds holds,
      LongSupplier requestsEnd,
      LongSupplier requestsRead,
      LongSupplier nanos) {
    this.stream = stream;
    this.due = due;
    this.holds = holds;
    this.requestsEnd = requestsEnd;
    this.requestsRead = requestsRead;
    this.nanos = nanos;
  }

  /**
   * Returns the responses that must be committed with the records of this poll of the stream. The
   * records of all earlier polls must be in Kafka.
   *
   * @param taken the number of records that the stream has returned in this poll
   */
  List<Response> poll(List<Probe> arrived, int taken) {
    long now = nanos.getAsLong();
    List<Response> responses = new ArrayList<>();
    var reached = new IdentityHashMap<LogEnd, Boolean>();
    accept(arrived, now, responses).ifPresent(end -> reached.put(end, end.isReached().test(0)));
    pending.values().removeIf(one -> now - one.repeatedAt > EXPIRY_NANOS);
    for (Pending one : List.copyOf(pending.values())) {
      one.reached =
          one.reached || reached.computeIfAbsent(one.end, end -> end.isReached().test(taken));
      Optional<Response> obstacle = advance(checkCascades(one));
      if (obstacle.isEmpty()) {
        pending.remove(one.probe.id());
        boolean partial = one.probe.tables().stream().anyMatch(this::lacksNewColumn);
        responses.add(one.probe.complete(one.end.positions(), partial));
      } else if (one.reportDue) {
        one.reportDue = false;
        responses.add(obstacle.get());
      }
    }
    return responses;
  }

  /** Returns the end for which the new probes wait, which one query finds for all of them. */
  private Optional<LogEnd> accept(List<Probe> arrived, long now, List<Response> responses) {
    List<Probe> added = new ArrayList<>();
    for (Probe probe : arrived) {
      Pending known = pending.get(probe.id());
      if (stream.isAway()) {
        responses.add(probe.held("its database is not responding"));
      } else if (known == null) {
        added.add(probe);
      } else {
        known.repeatedAt = now;
        known.reportDue = true;
      }
    }
    try {
      Optional<LogEnd> end =
          added.isEmpty()
              ? Optional.empty()
              : added.stream().allMatch(Probe::passive) ? stream.passiveEnd() : stream.end();
      for (Probe probe : added) {
        end.ifPresentOrElse(
            found -> pending.put(probe.id(), checkCascades(new Pending(probe, found, now))),
            () -> responses.add(probe.complete(List.of(), false)));
      }
      return end;
    } catch (DatabaseException e) {
      log.warn("Failed to query the end of the database's log: {}", e.getMessage());
      added.forEach(probe -> responses.add(probe.held("its database failed a query")));
      return Optional.empty();
    }
  }

  /**
   * Returns what the probe is waiting for, without the causes, which callers may not be allowed to
   * read.
   */
  private Optional<Response> advance(Pending one) {
    List<TableName> tables = one.probe.tables().stream().map(Probe.Table::name).toList();
    if (!one.reached) {
      return Optional.of(one.probe.held(Probe.BEHIND + " up to " + one.end.positions().get(0)));
    }
    Optional<String> unconfirmed = one.addressObstacle.get();
    if (unconfirmed.isPresent()) {
      return unconfirmed.map(one.probe::held);
    }
    Optional<Response> held =
        one.probe.tables().stream().flatMap(table -> hold(one, table).stream()).findFirst();
    if (held.isPresent()) {
      // The table needs another snapshot once it is corrected.
      one.unsettled = null;
      one.requests = -1;
      return held;
    }
    if (one.missesCascades.isPresent()) {
      // The next repetition gets a new end, which follows the notice that has the table read again.
      pending.computeIfPresent(one.probe.id(), (id, same) -> one.reportDue ? null : same);
      return one.missesCascades.map(
          table ->
              one.probe.held(
                  "it cannot read the foreign keys that lead to the table "
                      + table
                      + "; the capture user needs SELECT on every table that it references"));
    }
    if (one.unsettled == null) {
      if (tables.stream().anyMatch(stream::isSkipping)) {
        return snapshotOf(one.probe, tables, stream::isSkipping);
      }
      try {
        Set<TableName> redefined = one.probe.passive() ? Set.of() : stream.unreportedDdl(tables);
        if (!redefined.isEmpty()) {
          return snapshotOf(one.probe, tables, redefined::contains);
        }
      } catch (DatabaseException e) {
        log.debug("Failed to query the database's catalog", e);
        return Optional.of(one.probe.held("its database failed a query"));
      }
      // Their requests may be among the records of this poll, and so have no offsets yet.
      one.unsettled = stale(one.probe);
      return snapshotOf(one.probe, one.unsettled, table -> true);
    }
    if (one.requests < 0) {
      one.requests = requestsEnd.getAsLong();
    }
    boolean unread = requestsRead.getAsLong() < one.requests;
    List<TableName> stale = stale(one.probe);
    return snapshotOf(
        one.probe,
        one.unsettled,
        table -> stale.contains(table) && (unread || due.hasBefore(table, one.requests)));
  }

  /** Returns a hold that needs a person. It has no code if a correction may be on its way. */
  private Optional<Response> hold(Pending one, Probe.Table table) {
    TableName name = table.name();
    boolean stuck =
        holds.isFailing(name) && holds.lasting(name, due.stale(name)).holds(table.use());
    return holds
        .cause(table)
        .or(() -> Optional.of(Code.TABLE_NOT_CAPTURED).filter(_ -> stuck))
        .map(
            code -> {
              String reason = HeldTables.reason(code, name, holds.missing(table));
              boolean certain = one.reportDue && !one.probe.passive() && isSettled(name);
              return certain ? one.probe.held(code, reason) : one.probe.held(reason);
            });
  }

  private boolean isSettled(TableName table) {
    try {
      return !stream.isSkipping(table) && stream.unreportedDdl(List.of(table)).isEmpty();
    } catch (DatabaseException e) {
      log.debug("Failed to query the database's catalog", e);
      return false;
    }
  }

  private Pending checkCascades(Pending one) {
    if (!one.probe.passive() && one.missesCascades.isEmpty()) {
      one.missesCascades =
          one.probe.tables().stream()
              .map(Probe.Table::name)
              .filter(stream::missesCascades)
              .findFirst();
    }
    return one;
  }

  private List<TableName> stale(Probe probe) {
    return probe.tables().stream()
        .filter(table -> awaitsSnapshot(table, probe.passive()))
        .map(Probe.Table::name)
        .toList();
  }

  /**
   * A read of whole rows waits for a new column only briefly, because a snapshot can take hours.
   */
  private boolean awaitsSnapshot(Probe.Table table, boolean passive) {
    StaleColumns stale = due.stale(table.name());
    var found = new NewColumns(stale.added(), nanos.getAsLong());
    NewColumns known =
        newColumns.merge(
            table.name(), found, (old, _) -> old.names.equals(found.names) ? old : found);
    return stale.holds(table.use())
        || (!passive
            && lacksNewColumn(table)
            && found.sinceNanos - known.sinceNanos < NEW_COLUMN_NANOS);
  }

  private boolean lacksNewColumn(Probe.Table table) {
    return table.use().wholeRows() && !due.stale(table.name()).added().isEmpty();
  }

  private static Optional<Response> snapshotOf(
      Probe probe, List<TableName> tables, Predicate<TableName> waits) {
    return tables.stream()
        .filter(waits)
        .findFirst()
        .map(
            table ->
                probe.held(Code.REREADING, HeldTables.reason(Code.REREADING, table, Set.of())));
  }
}
