package io.byssus.changes.source;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.byssus.changes.database.ChangeStream;
import io.byssus.changes.database.DatabaseCheck;
import io.byssus.clustermap.health.DefinitionHealth;
import io.byssus.clustermap.health.PartStates;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.definitions.family.LocalTasks;
import io.byssus.keys.TableName;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.internal.v1.ConnectionCheck;
import io.byssus.proto.internal.v1.FreshnessReport;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How the source tasks of this process go, for {@link SourceRun} to report: Kafka Connect creates
 * the tasks and hands them to nobody. Thread-safe.
 */
final class CaptureStatus {
  private static final Logger log = LoggerFactory.getLogger(CaptureStatus.class);

  private static final LocalTasks<CaptureStatus> HERE = new LocalTasks<>();

  /** The gaps of the tasks that have ended, which are reported while the connector fails. */
  private static final Map<String, List<SkippedChanges>> LAST_GAPS = new ConcurrentHashMap<>();

  static final String FOLLOWING = "following changes";

  static final String SUSPECT = "suspect: may be out of date until a new snapshot completes";

  private static final String STARTING =
      "starting: checking the database and reading its tables' definitions";

  static final String NO_TABLES =
      "the change source captures no table; fix the errors of its tables if there are any, or check"
          + " 'tables' and 'exclude', and that the tables exist and the user may read them";

  private static final int MAX_TABLES = 100;
  private static final long LAG_VALID_MILLIS = 10_000;

  private final LongAdder records = new LongAdder();
  private final Map<TableName, String> leftOut = new ConcurrentHashMap<>();
  private final Map<TableName, String> failing = new ConcurrentHashMap<>();
  private final Map<TableName, String> restarting = new ConcurrentHashMap<>();
  private final Map<TableName, String> suspects = new ConcurrentHashMap<>();
  private final Set<TableName> existing = ConcurrentHashMap.newKeySet();
  private final Set<TableName> gone = ConcurrentHashMap.newKeySet();
  private volatile boolean checked;
  private volatile List<String> warnings = List.of();
  private volatile List<String> streamWarnings = List.of();
  private volatile List<SkippedChanges> skipped = List.of();
  private volatile String progress = STARTING;
  private volatile int unloaded;
  private volatile boolean complete;
  private volatile String stall = "";
  private volatile Map<Integer, ConnectionCheck> connection = Map.of();
  private volatile long lagMillis;
  private volatile long capturedAtMillis;
  private volatile long madeAtMillis;
  private volatile Optional<FreshnessReport> freshness = Optional.empty();

  private CaptureStatus() {}

  /** The status of a task that starts here. */
  static CaptureStatus start(String topics) {
    var status = new CaptureStatus();
    HERE.add(topics, status);
    return status;
  }

  /** The status of the task that writes topics which begin so, if it runs here. */
  static Optional<CaptureStatus> of(String topics) {
    return HERE.get(topics);
  }

  /** The task has ended. */
  void end(String topics) {
    if (!skipped.isEmpty()) {
      LAST_GAPS.put(topics, skipped);
    }
    LAST_GAPS.values().removeIf(gaps -> warnings(gaps).isEmpty());
    HERE.remove(topics, this);
  }

  /** The warnings about the gaps that the latest task of these topics in this process has found. */
  static List<String> gapWarnings(String topics) {
    return warnings(
        of(topics)
            .map(here -> here.skipped)
            .filter(gaps -> !gaps.isEmpty())
            .orElseGet(() -> LAST_GAPS.getOrDefault(topics, List.of())));
  }

  private static List<String> warnings(List<SkippedChanges> gaps) {
    long now = Clock.systemUTC().millis();
    return Lists.reverse(gaps).stream()
        .filter(gap -> gap.isShown(now))
        .map(SkippedChanges::warning)
        .toList();
  }

  /** Starts over with the result of checking the database. */
  void found(DatabaseCheck database) {
    List.of(leftOut, failing, restarting, suspects).forEach(Map::clear);
    leftOut.putAll(database.leftOut());
    warnings = List.copyOf(database.warnings());
    existing.addAll(database.tables().values());
    existing.retainAll(Set.copyOf(database.tables().values()));
    gone.clear();
    checked = true;
  }

  /** Sets the periods whose changes capture could not read, the oldest first. */
  void skipped(List<SkippedChanges> gaps) {
    skipped = List.copyOf(gaps);
  }

  /** Records whether a selected table exists. */
  void exists(TableName table, boolean exists) {
    if (exists) {
      existing.add(table);
      gone.remove(table);
    } else {
      existing.remove(table);
      gone.add(table);
    }
  }

  /** Whether a table is known not to exist. One that the user may not list can still exist. */
  boolean isGone(TableName table) {
    return gone.contains(table);
  }

  /** The selected tables that exist, as far as the check and the stream have reported them. */
  Set<TableName> existing() {
    return Set.copyOf(existing);
  }

  /** The {@link #existing} tables, and those that are left out. */
  Set<TableName> selectedTables() {
    return Sets.union(existing, leftOut.keySet()).immutableCopy();
  }

  /** The {@link #existing} tables that are not left out, by name. */
  List<TableName> capturedTables() {
    return existing.stream()
        .filter(table -> !isLeftOut(table))
        .sorted(Comparator.comparing(TableName::toString))
        .toList();
  }

  /** More changes of rows were captured. */
  void captured(long more) {
    records.add(more);
  }

  /** Records when the latest change was made and when it was captured. */
  void timed(long madeAt, long capturedAt) {
    lagMillis = Math.max(0, capturedAt - madeAt);
    capturedAtMillis = capturedAt;
    madeAtMillis = madeAt;
  }

  /** When the latest change of this task was made; 0 if there was none. */
  long madeAtMillis() {
    return madeAtMillis;
  }

  /** Sets the result of {@link SelfProbes}. */
  void freshness(FreshnessReport measured) {
    freshness = Optional.of(measured);
  }

  /** The last result of {@link SelfProbes}. */
  Optional<FreshnessReport> freshness() {
    return freshness;
  }

  /** Takes over the state of a running stream. */
  void follow(ChangeStream stream, String database) {
    stalled(
        stream.isAway()
            ? Optional.of(database + " is not responding; capture resumes when it does")
            : stream.waitingFor());
    streamWarnings = stream.warnings();
  }

  /** Sets or clears the reason why capture makes no progress. */
  void stalled(Optional<String> reason) {
    stall = reason.orElse("");
  }

  /** Sets the result of checking the connection settings of a revision. */
  void connection(int revision, ConnectionCheck check) {
    connection = Map.of(revision, check);
  }

  /** The result for a revision; unspecified if the task runs with another one. */
  ConnectionCheck connection(int revision) {
    return connection.getOrDefault(revision, ConnectionCheck.CONNECTION_CHECK_UNSPECIFIED);
  }

  void progress(String now) {
    progress = now;
  }

  void creatingTopics(int done, int all) {
    progress = "creating the tables' topics: %d of %d".formatted(done, all);
  }

  /** Sets how many tables the first snapshot has not finished. */
  void loading(int tables) {
    unloaded = tables;
  }

  /** Every row that the first snapshot found is committed, and its ends are. */
  void complete() {
    complete = true;
    if (progress.equals(STARTING)) {
      progress = FOLLOWING;
    }
  }

  boolean isComplete() {
    return complete;
  }

  /** A table cannot be captured, for a reason that names the next step. */
  void leftOut(TableName table, String why) {
    leftOut.put(table, why);
  }

  boolean isLeftOut(TableName table) {
    return leftOut.containsKey(table);
  }

  /** Whether a table is left out because it may contain hidden values. */
  boolean isWithheld(TableName table) {
    return leftOut.getOrDefault(table, "").contains(DefinitionHealth.WITHHELD);
  }

  /** Sets the error of a table's snapshot. */
  void failing(TableName table, String error) {
    failing.put(table, error);
  }

  boolean isFailing(TableName table) {
    return failing.containsKey(table);
  }

  /** Sets the error of a snapshot that keeps restarting. It outlasts {@link #forget}. */
  void restarting(TableName table, String error) {
    restarting.put(table, error);
  }

  /** Clears the error of a snapshot that has continued. */
  void advanced(TableName table) {
    failing.remove(table);
  }

  /** Clears the errors of a table's snapshot. */
  void succeeded(TableName table) {
    failing.remove(table);
    restarting.remove(table);
  }

  /** The topic of a table may differ from the table until a snapshot of it has ended. */
  void suspect(TableName table, String why) {
    if (suspects.put(table, why) == null) {
      log.info("Table {} is suspect until a new snapshot completes: {}", table, why);
    }
  }

  /** The snapshot of a suspect table has ended. */
  void trusted(TableName table) {
    suspects.remove(table);
  }

  /** A table is gone or was redefined, so that earlier findings no longer apply. */
  void forget(TableName table) {
    List.of(leftOut, failing, suspects).forEach(findings -> findings.remove(table));
  }

  List<PartStatus> parts() {
    long now = Clock.systemUTC().millis();
    boolean recent = now - capturedAtMillis < LAG_VALID_MILLIS;
    List<PartStatus> parts = new ArrayList<>();
    String error = stall;
    PartStatus.Builder capture =
        PartStates.running("capture", Role.CAPTURE)
            .setRunning(error.isEmpty())
            .setError(error)
            .setRecords(records.sum())
            .setLagMs(recent ? lagMillis : 0)
            .setProgress(
                unloaded > 1 ? progress + "; " + unloaded + " tables left to copy" : progress);
    if (!error.isEmpty()) {
      capture.setReason(Reason.CAPTURE_STALLED);
    } else if (progress.equals(STARTING) && capture.getRecords() == 0) {
      // The task waits for its stored offsets.
      capture.setReason(Reason.NOT_STARTED);
    }
    capture.addAllWarnings(warnings(skipped));
    capture.addAllWarnings(streamWarnings).addAllWarnings(warnings);
    if (checked && leftOut.keySet().containsAll(existing)) {
      capture.addWarnings(NO_TABLES);
    }
    List<TableName> affected =
        Stream.of(leftOut, failing, restarting, suspects)
            .flatMap(
                findings ->
                    findings.keySet().stream().sorted(Comparator.comparing(TableName::toString)))
            .distinct()
            .toList();
    if (affected.size() > MAX_TABLES) {
      capture.addWarnings(
          "%d tables have problems, of which %d are listed; fix those to see the others"
              .formatted(affected.size(), MAX_TABLES));
    }
    parts.add(capture.build());
    affected.stream().limit(MAX_TABLES).forEach(table -> parts.add(part(table)));
    return parts;
  }

  private PartStatus part(TableName table) {
    String error =
        Stream.of(leftOut, failing, restarting)
            .map(errors -> errors.get(table))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse("");
    PartStatus.Builder part =
        PartStates.running(table.toString(), Role.CAPTURED_TABLE)
            .setReason(Reason.TABLE_NOT_CAPTURED)
            .setError(error)
            .setRunning(error.isEmpty());
    String suspicion = suspects.get(table);
    if (suspicion != null) {
      part.setProgress(SUSPECT)
          .setReason(Reason.TABLE_SUSPECT)
          .addWarnings(
              table
                  + " is suspect (its captured rows may be out of date until a new snapshot"
                  + " completes): "
                  + suspicion);
    }
    if (error.contains(DefinitionHealth.WITHHELD)) {
      part.setReason(Reason.TABLE_WITHHELD);
    }
    return part.build();
  }
}
