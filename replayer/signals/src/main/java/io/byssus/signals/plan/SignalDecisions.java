package io.byssus.signals.plan;

import io.byssus.signals.topology.Retraction;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.plan.GenerationPlan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * This family's part of a {@link GenerationPlan}.
 *
 * @param forced whether the mode is {@code row} only because an input prevents {@code transaction}
 * @param starts see {@link NeededOffsets#starts}
 */
public record SignalDecisions(
    Retraction retraction,
    Inheritance inheritance,
    boolean forced,
    Map<String, List<Long>> starts) {
  public static final SignalDecisions NONE =
      new SignalDecisions(Retraction.NONE, Inheritance.NONE, false, Map.of());

  public static SignalDecisions of(GenerationPlan plan) {
    Map<String, Object> fields = plan.decisions();
    return new SignalDecisions(
        fields.get("retraction") instanceof Map<?, ?> stored ? retraction(stored) : Retraction.NONE,
        fields.get("inheritance") instanceof Map<?, ?> stored
            ? inheritance(stored)
            : Inheritance.NONE,
        Boolean.TRUE.equals(fields.get("forced")),
        fields.get("starts") instanceof Map<?, ?> stored ? starts(stored) : Map.of());
  }

  /** Whether a generation has started with the results of another. Blocks. */
  static boolean inherits(TableGeneration generation, FlowContext context) {
    return context.findPlan(generation).filter(plan -> of(plan).inheritance.inherits()).isPresent();
  }

  private static Retraction retraction(Map<?, ?> fields) {
    return new Retraction(
        (Boolean) fields.get("enabled"),
        ((List<?>) fields.get("evicting"))
            .stream().map(String.class::cast).collect(Collectors.toSet()));
  }

  private static Inheritance inheritance(Map<?, ?> fields) {
    return new Inheritance(
        ((Number) fields.get("from")).intValue(),
        (String) fields.get("notice"),
        ((Number) fields.get("decided_ms")).longValue());
  }

  private static Map<String, List<Long>> starts(Map<?, ?> topics) {
    Map<String, List<Long>> starts = new HashMap<>();
    topics.forEach(
        (id, offsets) ->
            starts.put(
                (String) id,
                ((List<?>) offsets).stream().map(one -> ((Number) one).longValue()).toList()));
    return starts;
  }

  Map<String, Object> toJson() {
    return Map.of(
        "retraction",
        Map.of("enabled", retraction.enabled(), "evicting", List.copyOf(retraction.evicting())),
        "inheritance",
        Map.of(
            "from",
            (long) inheritance.from(),
            "notice",
            inheritance.notice(),
            "decided_ms",
            inheritance.decidedMs()),
        "forced",
        forced,
        "starts",
        starts);
  }
}
