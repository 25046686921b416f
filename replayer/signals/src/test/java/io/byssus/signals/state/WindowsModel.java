package io.byssus.signals.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.values.AggregateRow;
import io.byssus.signals.values.Fold;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Trailing windows over late, repeated and future events. A random scheduler runs the real rules,
 * kills their task, and reads from two namespaces that lag independently.
 */
final class WindowsModel {
  /** The rules that lie outside {@link AggregateRules}. */
  static final List<String> OUTER_RULES = List.of("READ_CHECKS_UNTIL", "TIMER_BY_TOPIC_CLOCK");

  private static final AggregateSpec SPEC =
      AggregateTask.spec(
          """
          topic: t, over: [3ms, 10ms], values: [{name: sum, compute: sum, of: event.n},
            {name: max, compute: max, of: event.n}, {name: top, compute: top, of: event.n, most: 2},
            {name: last, compute: last, of: event.n, most: 2}]
          """);

  private final Random random;
  private final String off;
  private final int budget;
  private final List<Event> log = new ArrayList<>();
  private final List<Commit> commits = new ArrayList<>();
  private long nowMs = 20;
  private int servedRow;
  private int servedItems;

  // What a kill loses.
  private AggregateTask task;
  private int offset;
  private Sent sent = new Sent(null, 0);
  private TreeMap<String, String> items = new TreeMap<>();

  /** {@code value} is null if the event has none. */
  private record Event(long timeMs, int id, Integer value, long arrivedMs) {}

  /** A row, and the number of events that it reflects. */
  private record Sent(AggregateRow row, int count) {}

  private record Commit(
      CountingStore store,
      CountingStore timers,
      int offset,
      Sent sent,
      Map<String, String> items) {}

  /** A run without the rule that {@code off} names, if any. */
  WindowsModel(Random random, String off) {
    this.random = random;
    this.off = off;
    this.budget = pick(1, 2, 99);
    commits.add(new Commit(new CountingStore(), new CountingStore(), 0, sent, Map.of()));
    restart();
  }

  void run() {
    for (int step = 0; step < 150; step++) {
      switch (random.nextInt(12)) {
        case 0, 1 -> act();
        case 2 -> read();
        case 3 -> servedRow = random.nextInt(servedRow, commits.size());
        case 4 -> servedItems = random.nextInt(servedItems, commits.size());
        case 5 -> {
          if (random.nextInt(3) == 0) {
            restart();
          }
        }
        default -> process();
      }
    }
    // No event arrives.
    nowMs += pick(2, 6, 13);
    read();
    do {
      process();
    } while (offset < log.size() || task.timeMs <= nowMs || task.state.isBehind());
    assertEquals(oracle(offset, nowMs + 1), values(sent.row()), "the table does not decay");

    task.timeMs =
        nowMs + SPEC.lifetime(SPEC.events().get(0)).orElseThrow().multipliedBy(2).toMillis();
    nowMs = task.timeMs;
    task.state.work(nowMs, () -> true);
    assertEquals(0, task.store.approximateNumEntries() + task.timers.approximateNumEntries());
  }

  private void act() {
    nowMs += pick(0, 0, 1, 1, 2, 7);
    for (int i = pick(0, 1, 1, 4); i > 0; i--) {
      Integer value = random.nextInt(6) == 0 ? null : random.nextInt(4);
      Event like =
          log.isEmpty() || random.nextInt(5) > 0
              ? new Event(nowMs + pick(0, 0, -1, -3, -8, -12, 2), log.size(), null, 0)
              : log.get(random.nextInt(log.size()));
      log.add(new Event(like.timeMs(), like.id(), value, nowMs));
    }
  }

  private void restart() {
    Commit last = commits.get(commits.size() - 1);
    offset = last.offset();
    sent = last.sent();
    items = new TreeMap<>(last.items());
    Set<AggregateRules.Rule> rules =
        Stream.of(AggregateRules.Rule.values())
            .filter(rule -> rule.name().equals(off))
            .collect(Collectors.toSet());
    task =
        new AggregateTask(
            SPEC, rules, budget, last.store().copy(), last.timers().copy(), this::output);
  }

  private void process() {
    boolean backlog = offset < log.size() && !off.equals("TIMER_BY_TOPIC_CLOCK");
    task.timeMs = backlog ? log.get(offset).arrivedMs() : nowMs + 1;
    if (offset < log.size() && random.nextInt(10) < 7) {
      Event event = log.get(offset++);
      String inputs = (event.value() + "\n").repeat(SPEC.values().size()).strip();
      task.add(
          new KeptEvent(event.timeMs(), "" + event.id(), AggregateRules.ITEM, inputs),
          event.arrivedMs());
    } else {
      task.state.work(nowMs, () -> false);
    }
    if (random.nextInt(10) < 6) {
      commits.add(
          new Commit(task.store.copy(), task.timers.copy(), offset, sent, new TreeMap<>(items)));
    }
  }

  private void output(Step step) {
    step.results()
        .forEach(
            (row, result) -> {
              if (row.table() == 1) {
                items.put(row.key().at(), result.json());
                return;
              }
              sent = new Sent(result == null ? null : AggregateRow.read(result.json()), offset);
              long atMs = task.reachedMs();
              assertEquals(
                  oracle(offset, atMs), values(sent.row()), "a row differs from its events");
              assertTrue(
                  offset == log.size() || log.get(offset).arrivedMs() >= atMs - 1,
                  "a false dip in a backlog");
            });
  }

  private void read() {
    Sent served = commits.get(servedRow).sent();
    long timeMs = nowMs + 1;
    if (served.row() != null
        && (served.row().isCurrentAt(timeMs) || off.equals("READ_CHECKS_UNTIL"))) {
      assertEquals(oracle(served.count(), timeMs), served.row().values(), "an outdated row");
    }
    // Two training labels, and the slow path of a read.
    List<Long> times =
        Stream.of(random.nextLong(15, timeMs), random.nextLong(15, timeMs), timeMs)
            .sorted()
            .toList();
    Commit known = commits.get(servedItems);
    Fold fold = new Fold(SPEC, times);
    known.items().forEach((key, value) -> fold.add(key, value.getBytes(UTF_8)));
    assertEquals(
        times.stream().map(time -> oracle(known.offset(), time)).toList(),
        fold.finish(),
        "wrong as of a time");
  }

  private String values(AggregateRow row) {
    return row == null ? oracle(0, 0) : row.values();
  }

  private String oracle(int count, long timeMs) {
    Map<Event, Event> events =
        new TreeMap<>(
            Comparator.comparingLong(Event::timeMs).thenComparingInt(Event::id).reversed());
    log.subList(0, count).forEach(event -> events.put(event, event));
    List<String> fields = new ArrayList<>();
    for (AggregateSpec.Window window : SPEC.over()) {
      List<Event> inside =
          events.values().stream()
              .filter(one -> timeMs - window.sizeMs() <= one.timeMs() && one.timeMs() < timeMs)
              .toList();
      List<Integer> values = inside.stream().map(Event::value).filter(Objects::nonNull).toList();
      List<String> top =
          values.stream()
              .collect(Collectors.groupingBy(value -> value, TreeMap::new, Collectors.counting()))
              .entrySet()
              .stream()
              .sorted(Map.Entry.<Integer, Long>comparingByValue().reversed())
              .limit(2)
              .map(one -> "{\"value\":" + one.getKey() + ",\"count\":" + one.getValue() + "}")
              .toList();
      fields.add(
          "\"count_W\":%d,\"sum_W\":%d,\"max_W\":%s,\"top_W\":%s,\"last_W\":%s"
              .formatted(
                  inside.size(),
                  values.stream().mapToInt(value -> value).sum(),
                  values.stream().max(Integer::compare).orElse(null),
                  top,
                  values.stream().limit(2).toList())
              .replace("W", window.name())
              .replace(" ", ""));
    }
    return "{" + String.join(",", fields) + "}";
  }

  private int pick(int... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
