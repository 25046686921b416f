package io.byssus.server;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ErrorValue;
import io.byssus.model.Limits;
import io.byssus.model.ResultConditions;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.runtime.FreshnessReports;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The age and the condition of the namespaces that hold results of definitions, as the control
 * plane has reported them. A report's time applies to a replica only once that has all writes which
 * were acknowledged when the report arrived, so the last few reports are kept. Thread-safe; reads
 * take no lock.
 */
final class ResultTimes {
  private static final int MAX_REPORTS = 8;
  private static final ResultCondition HIDDEN =
      ResultConditions.anonymous(ResultConditions.of(Code.HIDDEN_VALUES, ""));

  private static final ResultCondition LONG_KEY =
      ResultConditions.of(
          Code.INCOMPLETE,
          ("an absent key may exceed a view's limit of %d bytes, although its row exists; 'byssus"
                  + " dead-letters' shows such rows")
              .formatted(Limits.MAX_VIEW_KEY_BYTES));

  private final Supplier<ClusterImage> map;
  private final boolean anonymous;
  private final LongSupplier millis;

  /** The newest first. */
  private volatile List<Report> reports = List.of();

  private volatile Derived derived = new Derived(ClusterImage.empty(), new BitSet());

  /** The state of one namespace; its time is 0 if it is unknown. */
  private record Result(long asOfMs, ResultCondition condition) {
    static final Result UNKNOWN = new Result(0, ResultConditions.NONE);
  }

  private record Report(Map<Integer, Result> results, long arrivedNanos, long arrivedMs) {
    Result of(int namespaceId) {
      return results.getOrDefault(namespaceId, Result.UNKNOWN);
    }
  }

  /** The namespaces that definitions serve in a map, and those in the newest report. */
  private record Derived(ClusterImage image, BitSet ids) {}

  /**
   * Creates an instance without a report.
   *
   * @param anonymous whether reasons must name nothing, because a reader may lack the permission to
   *     describe definitions
   */
  ResultTimes(Supplier<ClusterImage> map, boolean anonymous, LongSupplier millis) {
    this.map = map;
    this.anonymous = anonymous;
    this.millis = millis;
  }

  /** Takes the leader's response, which has arrived at a moment of the replicas' clock. */
  synchronized void accept(HeartbeatResponse response, long nowNanos) {
    Map<Integer, Result> last = reports.isEmpty() ? Map.of() : reports.getFirst().results;
    Set<Integer> ids = new HashSet<>(last.keySet());
    ids.removeIf(id -> !map.get().isInUse(id));
    ids.addAll(response.getResultsAsOfMsMap().keySet());
    ids.addAll(response.getResultConditionsMap().keySet());
    Map<Integer, Result> results = new HashMap<>();
    ids.forEach(id -> results.put(id, next(last.getOrDefault(id, Result.UNKNOWN), id, response)));
    var newest = new Report(results, nowNanos, millis.getAsLong());
    reports = Stream.concat(Stream.of(newest), reports.stream()).limit(MAX_REPORTS).toList();
    findDerived();
  }

  /** A new leader has no time and no hold until a replayer has reported them. */
  private Result next(Result last, int id, HeartbeatResponse response) {
    ResultCondition reported = response.getResultConditionsOrDefault(id, ResultConditions.NONE);
    ResultCondition condition = anonymous ? ResultConditions.anonymous(reported) : reported;
    long asOfMs = response.getResultsAsOfMsOrDefault(id, 0);
    return asOfMs > 0
        ? new Result(asOfMs, condition)
        : new Result(last.asOfMs, FreshnessReports.retain(last.condition, condition));
  }

  private synchronized Derived findDerived() {
    var found = new Derived(map.get(), new BitSet());
    found.image.namespaces().stream()
        .filter(entry -> !entry.getServedAs().isEmpty() || entry.getHiddenSinceMs() != 0)
        .forEach(entry -> found.ids.set(entry.getRules().getNamespaceId()));
    reports.stream().limit(1).forEach(newest -> newest.results.keySet().forEach(found.ids::set));
    derived = found;
    return found;
  }

  /** Whether a namespace holds results. Reads of other namespaces call nothing else. */
  boolean isDerived(int namespaceId) {
    Derived known = derived;
    return namespaceId >= 0
        && (known.image == map.get() ? known : findDerived()).ids.get(namespaceId);
  }

  /** The condition for which a namespace must not be read; otherwise empty. */
  Optional<ResultCondition> refusal(int namespaceId) {
    return isDerived(namespaceId)
        ? Optional.of(current(reports, namespaceId))
            .filter(one -> one.getCode() == Code.HIDDEN_VALUES)
        : Optional.empty();
  }

  /** Only the map's mark of hidden values outlasts a restart. */
  private ResultCondition current(List<Report> known, int namespaceId) {
    ResultCondition reported =
        known.isEmpty() ? ResultConditions.NONE : known.getFirst().of(namespaceId).condition;
    return map.get()
            .namespace(namespaceId)
            .filter(entry -> entry.getHiddenSinceMs() != 0)
            .isPresent()
        ? ResultConditions.worse(reported, HIDDEN)
        : reported;
  }

  /**
   * Marks a read that has not found a key, if a view could not store that key. A view's encoding
   * can double a key's length.
   */
  ReadContext markAbsent(ReadContext read, int namespaceId, Key key) {
    int bytes = key.getPartitionKey().size() + key.getSortKey().size();
    boolean unknown =
        2 * bytes > Limits.MAX_VIEW_KEY_BYTES
            && map.get()
                .namespace(namespaceId)
                .filter(entry -> entry.getRules().getName().startsWith("_view-"))
                .isPresent();
    return unknown
        ? read.toBuilder()
            .setResultCondition(ResultConditions.worse(read.getResultCondition(), LONG_KEY))
            .build()
        : read;
  }

  /**
   * Adds the age and the condition to a read of a namespace that {@link #isDerived}.
   *
   * @param freshNanos the replica has every write that was acknowledged before this moment
   * @param values the values in the response
   */
  void mark(ReadContext.Builder read, int namespaceId, long freshNanos, Stream<ByteString> values) {
    List<Report> known = reports;
    ResultCondition condition = current(known, namespaceId);
    // A hold applies at once, and ends for a replica when it has caught up.
    Report applied = null;
    for (int i = 0; applied == null && i < known.size(); i++) {
      condition = ResultConditions.worse(condition, known.get(i).of(namespaceId).condition);
      applied = freshNanos - known.get(i).arrivedNanos >= 0 ? known.get(i) : null;
    }
    long nowMs = millis.getAsLong();
    long asOfMs = applied == null ? 0 : applied.of(namespaceId).asOfMs;
    if (asOfMs > 0) {
      read.setResultAgeMs(Math.max(0, nowMs - asOfMs));
      condition = ResultConditions.atAge(condition, read.getResultAgeMs());
    } else if (applied == null
        || nowMs - applied.arrivedMs > ResultConditions.MAX_USUAL_AGE_MILLIS) {
      condition = ResultConditions.worse(condition, ResultConditions.UNEXPLAINED);
    }
    if (values.anyMatch(ErrorValue::occursIn)) {
      condition = ResultConditions.worse(condition, ResultConditions.INCOMPLETE);
    }
    if (ResultConditions.isSet(condition)) {
      read.setResultCondition(condition);
    }
  }
}
