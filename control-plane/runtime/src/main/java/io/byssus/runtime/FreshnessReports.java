package io.byssus.runtime;

import com.google.common.collect.Sets;
import io.byssus.clustermap.health.SkippedChanges;
import io.byssus.model.ResultConditions;
import io.byssus.proto.definitions.v1.InputFreshness;
import io.byssus.proto.definitions.v1.InputFreshnessOrBuilder;
import io.byssus.proto.internal.v1.FreshnessReport;
import io.byssus.proto.internal.v1.FreshnessReportOrBuilder;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import java.time.Duration;
import java.util.stream.Stream;

/** The rules for reports of freshness that replayers, the leader and dispatchers share. */
public final class FreshnessReports {
  /** How often change sources and event topics are measured. */
  public static final Duration INTERVAL = Duration.ofSeconds(2);

  private FreshnessReports() {}

  /**
   * Combines a report with the next one of its generation. The time does not decrease, and a hold
   * does not end, although a task that has restarted reports neither. {@code HIDDEN_VALUES} ends
   * only when the time advances, because the results contain the values until then.
   */
  public static FreshnessReport merge(FreshnessReport last, FreshnessReport next) {
    FreshnessReport whole = mergeWhole(last, next);
    if (!last.hasOtherMirrors() && !next.hasOtherMirrors()) {
      return whole;
    }
    FreshnessReport others = mergeWhole(ofOtherMirrors(last), ofOtherMirrors(next));
    FreshnessReport.Builder merged = whole.toBuilder().clearHeldMirrors().clearOtherMirrors();
    for (String name :
        Sets.union(last.getHeldMirrorsMap().keySet(), next.getHeldMirrorsMap().keySet())) {
      FreshnessReport mirror = mergeWhole(ofNamespace(last, name), ofNamespace(next, name));
      if (mirror.getAsOfMs() < others.getAsOfMs()
          || mirror.getHold() != others.getHold()
          || mirror.getNewColumn()) {
        merged.putHeldMirrors(name, mirror).setOtherMirrors(others);
      }
    }
    return merged.build();
  }

  private static FreshnessReport mergeWhole(FreshnessReport last, FreshnessReport next) {
    boolean repeats = next.getAsOfMs() == last.getAsOfMs() && next.getAsOfMs() > 0;
    if (next.getAsOfMs() > last.getAsOfMs() || (repeats && last.getHold() != Code.HIDDEN_VALUES)) {
      return next;
    }
    ResultCondition obstacle = retain(condition(last), condition(next));
    return next.getAsOfMs() < last.getAsOfMs()
        ? heldBy(last, obstacle)
        : hold(next.toBuilder(), obstacle).build();
  }

  /** The obstacle after a report that has no information about capture's holds. */
  public static ResultCondition retain(ResultCondition last, ResultCondition next) {
    boolean ofCapture = ResultConditions.needsOperator(last.getCode()) && !isStop(last.getCode());
    boolean uninformed = next.getCode() == Code.BEHIND || !ResultConditions.isSet(next);
    return last.getCode() == Code.HIDDEN_VALUES || (ofCapture && uninformed) ? last : next;
  }

  /** The reasons why any result of a generation can be wrong. */
  public static Stream<String> lostInput(GenerationReport report) {
    return Stream.concat(
        Stream.of(report.getLostInput()).filter(cause -> !cause.isEmpty()),
        report.getPartsList().stream()
            .flatMap(part -> part.getWarningsList().stream())
            .filter(warning -> warning.contains(SkippedChanges.MARKS_READS)));
  }

  /** Whether a code follows from the stored definitions, and not from a measurement. */
  public static boolean isStop(Code code) {
    return code == Code.PAUSED || code == Code.FROZEN;
  }

  /** The time and the obstacle of one of a generation's namespaces, given by its own name. */
  public static FreshnessReport ofNamespace(FreshnessReport report, String namespace) {
    return report.getHeldMirrorsOrDefault(namespace, ofOtherMirrors(report));
  }

  private static FreshnessReport ofOtherMirrors(FreshnessReport report) {
    return report.hasOtherMirrors()
        ? report.getOtherMirrors()
        : hold(FreshnessReport.newBuilder().setAsOfMs(report.getAsOfMs()), condition(report))
            .setNewColumn(report.getNewColumn())
            .build();
  }

  /** A report in which the generation and all its inputs have the same obstacle. */
  public static FreshnessReport heldBy(FreshnessReport report, ResultCondition obstacle) {
    FreshnessReport.Builder held = hold(report.toBuilder().clearHeldBy(), obstacle);
    held.getInputsBuilderList().forEach(input -> hold(input.clearHeldBy(), obstacle));
    return held.build();
  }

  /**
   * Sets a report's obstacle and its code, unless the report has one that is at least as severe.
   */
  public static FreshnessReport.Builder hold(
      FreshnessReport.Builder report, ResultCondition obstacle) {
    ResultCondition worse = ResultConditions.worse(condition(report), obstacle);
    return report.setHeldBy(worse.getReason()).setHold(worse.getCode());
  }

  /** The same for an input. */
  public static InputFreshness.Builder hold(
      InputFreshness.Builder input, ResultCondition obstacle) {
    ResultCondition worse = ResultConditions.worse(condition(input), obstacle);
    return input.setHeldBy(worse.getReason()).setHold(worse.getCode());
  }

  /** A report's obstacle; {@link ResultConditions#NONE} if it has none. */
  public static ResultCondition condition(FreshnessReportOrBuilder report) {
    return condition(report.getHold(), report.getHeldBy());
  }

  /** The same for an input. */
  public static ResultCondition condition(InputFreshnessOrBuilder input) {
    return condition(input.getHold(), input.getHeldBy());
  }

  /** An obstacle without a code is {@code BEHIND}. */
  private static ResultCondition condition(Code code, String reason) {
    return reason.isEmpty()
        ? ResultConditions.NONE
        : ResultConditions.of(code == Code.CODE_UNSPECIFIED ? Code.BEHIND : code, reason);
  }

  /**
   * The obstacle of a definition, worded also for those that read it.
   *
   * @param cause completes "KIND NAME is behind, because"; empty if there is no obstacle
   */
  public static ResultCondition obstacle(Code code, String kind, String name, String cause) {
    if (cause.isEmpty()) {
      return ResultConditions.NONE;
    }
    String state =
        code == Code.INPUT_LOST
            ? "has lost input"
            : ResultConditions.needsOperator(code) ? "holds the result" : "is behind";
    return condition(
        code,
        "%s %s %s, because %s; see 'byssus describe %1$s %2$s'"
            .formatted(kind, name, state, cause));
  }

  /** The obstacle of a definition that is paused. */
  public static ResultCondition paused(String kind, String name) {
    return condition(
        Code.PAUSED, "%s %s is paused; run 'byssus resume %1$s %2$s'".formatted(kind, name));
  }

  /** The obstacle of a definition that is frozen. */
  public static ResultCondition frozen(String kind, String name) {
    return condition(
        Code.FROZEN,
        "%s %s is frozen after a log recovery or restore; run 'byssus admin rebuild-definitions'"
            .formatted(kind, name));
  }

  /** The text of an {@link #obstacle(Code, String, String, String)} that is {@code BEHIND}. */
  public static String obstacle(String kind, String name, String cause) {
    return obstacle(Code.BEHIND, kind, name, cause).getReason();
  }
}
