package io.byssus.systemtests.counting;

import io.byssus.systemtests.counting.CountingRun.Result;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Prints the counts of several runs by action and consumer. */
final class Report {
  private static final String ROW = "%-34s %5s %9s";
  private static final String CELL = " | %23s";

  private Report() {}

  static String of(String title, List<Result> results) {
    Map<Action, Map<Consumer, Counts>> sums = new EnumMap<>(Action.class);
    for (Result result : results) {
      for (var tally : result.tallies().entrySet()) {
        for (var counts : tally.getValue().counts().entrySet()) {
          sums.computeIfAbsent(counts.getKey(), absent -> new EnumMap<>(Consumer.class))
              .merge(tally.getKey(), counts.getValue(), Counts::plus);
        }
      }
    }
    var text = new StringBuilder(title + ": changes received/repeated/warned of/LOST\n");
    text.append(ROW.formatted("action", "runs", "committed"));
    for (Consumer consumer : Consumer.values()) {
      text.append(CELL.formatted(consumer));
    }
    sums.forEach(
        (action, all) -> {
          long runs =
              results.stream()
                  .filter(it -> action == Action.SUBSCRIBE || it.plan().actions().contains(action))
                  .count();
          text.append('\n')
              .append(ROW.formatted(action, runs, all.get(Consumer.WEBHOOK).committed()));
          for (Consumer consumer : Consumer.values()) {
            text.append(CELL.formatted(cell(all.getOrDefault(consumer, Counts.NONE))));
          }
        });
    return text.toString();
  }

  private static String cell(Counts counts) {
    return "%d/%d/%d/%d"
        .formatted(counts.received(), counts.repeated(), counts.warned(), counts.lost());
  }
}
