package io.byssus.signals.topology;

import io.byssus.expressions.CelExpression;
import io.byssus.expressions.JsonValues;
import io.byssus.signals.spec.SessionValue;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.topology.UserRules.RowName;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Computes what the events of a session come to. An event keeps its values as JSON, a line for
 * each: they are compared and put together as they are.
 */
final class SessionValues {
  private static final String LINE = "\n";
  private static final int MOST_EVENT_BYTES = 16 << 10;

  private final List<SessionValue> values;
  private final List<CelExpression> expressions;

  SessionValues(List<SessionValue> values) {
    this.values = List.copyOf(values);
    this.expressions = values.stream().map(value -> new CelExpression(value.of())).toList();
  }

  /** The row of what began at a time. */
  static RowName row(String user, long startMs) {
    return new RowName(0, user, SignalKey.time(startMs));
  }

  /** What an event keeps. */
  String of(ReadEvent event) throws BadEventException {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      SessionValue value = values.get(i);
      Object of = expressions.get(i).evaluate(event.variables());
      if (value.function() == SessionValue.Aggregate.SUM && !(of instanceof Number)) {
        throw new BadEventException(value.name() + " sums up numbers, and " + of + " is none");
      }
      lines.add(new String(JsonValues.write(of), StandardCharsets.UTF_8));
    }
    String kept = String.join(LINE, lines);
    if (kept.length() > MOST_EVENT_BYTES) {
      throw new BadEventException(
          "its values have " + kept.length() + " characters; the limit is " + MOST_EVENT_BYTES);
    }
    return kept;
  }

  /**
   * What events come to.
   *
   * @param endMs the time of the last one, or the end of their window
   * @param open whether there may be more
   */
  String json(List<KeptEvent> events, long endMs, boolean open) {
    var json = new StringBuilder("{\"end\":\"").append(SignalKey.time(endMs)).append('"');
    json.append(",\"open\":").append(open).append(",\"count\":").append(events.size());
    List<String[]> lines = events.stream().map(event -> event.value().split(LINE, -1)).toList();
    for (int i = 0; i < values.size(); i++) {
      int column = i;
      List<String> of = lines.stream().map(line -> line[column]).toList();
      json.append(",\"").append(values.get(i).name()).append("\":");
      json.append(compute(values.get(i), of));
    }
    return json.append('}').toString();
  }

  private static String compute(SessionValue value, List<String> of) {
    return switch (value.function()) {
      case DISTINCT -> String.valueOf(of.stream().distinct().count());
      case SUM ->
          // Exact, so that no order of the events makes a difference.
          of.stream()
              .map(BigDecimal::new)
              .reduce(BigDecimal.ZERO, BigDecimal::add)
              .stripTrailingZeros()
              .toPlainString();
      case TOP -> top(of, value.most());
      case LAST -> {
        List<String> last = new ArrayList<>();
        for (int i = of.size() - 1; i >= Math.max(0, of.size() - value.most()); i--) {
          last.add(of.get(i));
        }
        yield "[" + String.join(",", last) + "]";
      }
    };
  }

  private static String top(List<String> of, int most) {
    Map<String, Integer> counts = new HashMap<>();
    of.forEach(one -> counts.merge(one, 1, Integer::sum));
    return counts.entrySet().stream()
        .sorted(
            Comparator.comparing((Map.Entry<String, Integer> entry) -> -entry.getValue())
                .thenComparing(Map.Entry::getKey))
        .limit(most)
        .map(entry -> "{\"value\":" + entry.getKey() + ",\"count\":" + entry.getValue() + "}")
        .collect(Collectors.joining(",", "[", "]"));
  }
}
