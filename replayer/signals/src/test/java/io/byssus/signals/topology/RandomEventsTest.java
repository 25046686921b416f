package io.byssus.signals.topology;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.signals.spec.SignalKey;
import io.byssus.testkit.RandomRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Results equal those of a plain computation, whatever the order in which events arrive, however
 * often, and when time is known. Where little is kept of each user, events that were refused do not
 * count.
 */
@Tag("random")
final class RandomEventsTest {
  private static final long MINUTE = 60_000;
  private static final int EVENTS = 200;
  private static final int SMALL_ROW_BYTES = 1 << 10;
  private static final long ALL_OVER = 48 * 60 * MINUTE;

  @TempDir private Path state;

  /** Adds events at random, lets time go on at random, and has the results checked at the end. */
  private void check(String kind, String spec, BiConsumer<List<PlainEvent>, Checked> plain) {
    int runs =
        RandomRuns.of("events of a " + kind, 3, Duration.ofSeconds(3), 500)
            .run(
                seed -> {
                  Random random = new Random(seed.value());
                  List<PlainEvent> events = PlainEvent.random(random, 1 + random.nextInt(EVENTS));
                  boolean small = random.nextBoolean();
                  Set<String> taken = new HashSet<>();
                  try (var run =
                      new TopologyRun(
                          kind,
                          "id: event.id\n" + spec,
                          state.resolve("" + seed.value()),
                          small ? SMALL_ROW_BYTES : SignalTopology.MOST_ROW_BYTES)) {
                    long now = random.nextBoolean() ? 0 : Long.MIN_VALUE;
                    for (String event : PlainEvent.disturbed(events, random)) {
                      run.add(event);
                      if (run.problems().isEmpty()) {
                        taken.add(event);
                      }
                      if (random.nextInt(40) == 0) {
                        now = Math.max(0, now) + random.nextInt(5 * 3_600_000);
                        run.reach(now);
                      }
                    }
                    now = Math.max(0, now) + random.nextInt(5 * 3_600_000);
                    // What is forgotten has ended, even if it lies in the future.
                    now = small ? Math.max(now, ALL_OVER) : now;
                    run.reach(now);
                    List<PlainEvent> counted =
                        events.stream().filter(event -> taken.contains(event.json())).toList();
                    assertTrue(small || counted.size() == events.size());
                    plain.accept(counted, new Checked(run, now));
                  }
                });
    assertEquals(true, runs > 0);
  }

  private record Checked(TopologyRun run, long now) {
    void equal(int table, Map<String, String> expected) {
      assertEquals(lines(expected), lines(run.rows(table)));
    }

    private static String lines(Map<String, String> rows) {
      return rows.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n"));
    }
  }

  @Test
  void sessionsEndAfterAGap() {
    check(
        "Session",
        """
        gap: 10m
        values:
          - {name: kinds, compute: distinct, of: event.kind}
          - {name: size, compute: sum, of: event.size}
          - {name: last, compute: last, of: event.id, most: 2}
        """,
        (events, checked) -> {
          Map<String, String> expected = new TreeMap<>();
          PlainEvent.byUser(events)
              .forEach(
                  (user, own) -> {
                    List<PlainEvent> session = new ArrayList<>();
                    for (int i = 0; i < own.size(); i++) {
                      session.add(own.get(i));
                      long end = own.get(i).time();
                      if (i + 1 == own.size() || own.get(i + 1).time() - end > 10 * MINUTE) {
                        expected.put(
                            user + " " + SignalKey.time(session.get(0).time()),
                            session(session, end, end + 10 * MINUTE >= checked.now()));
                        session.clear();
                      }
                    }
                  });
          checked.equal(0, expected);
        });
  }

  private static String session(List<PlainEvent> events, long end, boolean open) {
    String last = "\"" + events.get(events.size() - 1).id() + "\"";
    if (events.size() > 1) {
      last += ",\"" + events.get(events.size() - 2).id() + "\"";
    }
    return "{\"end\":\"%s\",\"open\":%s,\"count\":%d,\"kinds\":%d,\"size\":%d,\"last\":[%s]}"
        .formatted(
            SignalKey.time(end),
            open,
            events.size(),
            events.stream().map(PlainEvent::kind).distinct().count(),
            events.stream().mapToInt(PlainEvent::size).sum(),
            last);
  }

  @Test
  void windowsSlide() {
    check(
        "Session",
        """
        windows: {size: 30m, step: 10m}
        """,
        (events, checked) -> {
          Map<String, String> expected = new TreeMap<>();
          for (long start = -30 * MINUTE; start < 24 * 60 * MINUTE; start += 10 * MINUTE) {
            long from = start;
            long to = start + 30 * MINUTE;
            PlainEvent.byUser(events)
                .forEach(
                    (user, own) -> {
                      long count =
                          own.stream().filter(e -> e.time() >= from && e.time() < to).count();
                      if (count > 0) {
                        expected.put(
                            user + " " + SignalKey.time(from),
                            "{\"end\":\"%s\",\"open\":%s,\"count\":%d}"
                                .formatted(SignalKey.time(to), to > checked.now(), count));
                      }
                    });
          }
          checked.equal(0, expected);
        });
  }

  @Test
  void membersLeaveWhenTheirTimeIsOver() {
    check(
        "Segment",
        """
        enter: event.kind == 'film'
        exit: event.kind == 'leave'
        lasts: 20m
        """,
        (events, checked) -> {
          Map<String, String> intervals = new TreeMap<>();
          Map<String, String> members = new TreeMap<>();
          Map<String, String> moves = new TreeMap<>();
          PlainEvent.byUser(events)
              .forEach(
                  (user, own) -> {
                    long start = -1;
                    long end = -1;
                    for (int i = 0; i <= own.size(); i++) {
                      PlainEvent event = i < own.size() ? own.get(i) : null;
                      boolean over = event == null || event.time() >= end;
                      if (start >= 0 && !over && event.kind().equals("leave")) {
                        end = event.time();
                        over = true;
                      }
                      if (start >= 0 && over) {
                        if (end > start) {
                          String from = SignalKey.time(start);
                          String to = SignalKey.time(end);
                          intervals.put(user + " " + from, "{\"end\":\"" + to + "\"}");
                          moves.put(user + " " + from + "/entered", "{\"move\":\"entered\"}");
                          if (end > checked.now()) {
                            members.put(
                                user + " ",
                                "{\"since\":\"%s\",\"until\":\"%s\"}".formatted(from, to));
                          } else {
                            moves.put(user + " " + to + "/left", "{\"move\":\"left\"}");
                          }
                        }
                        start = -1;
                      }
                      if (event != null && event.kind().equals("film")) {
                        start = start < 0 ? event.time() : start;
                        end = event.time() + 20 * MINUTE;
                      }
                    }
                  });
          checked.equal(0, intervals);
          checked.equal(1, members);
          checked.equal(2, moves);
        });
  }

  @Test
  void theNewestAreKept() {
    check(
        "Signal",
        """
        value: event.kind
        keepLast: 7
        """,
        (events, checked) -> {
          Map<String, String> expected = new TreeMap<>();
          PlainEvent.byUser(events)
              .forEach(
                  (user, own) ->
                      own.stream()
                          .skip(Math.max(0, own.size() - 7))
                          .forEach(
                              event ->
                                  expected.put(
                                      user + " " + SignalKey.at(event.time(), event.id()),
                                      "{\"value\":\"" + event.kind() + "\"}")));
          checked.equal(0, expected);
        });
  }

  @Test
  void othersAreJoinedThatLieWithinATime() {
    for (boolean unmatched : new boolean[] {false, true}) {
      check(
          "Signal",
          """
          where: event.kind == 'film'
          join:
            topic: events
            id: event.id
            where: event.kind == 'view'
            within: 5m
            unmatched: %s
          value: joined.map(j, j.id)
          """
              .formatted(unmatched),
          (events, checked) -> {
            Map<String, String> expected = new TreeMap<>();
            PlainEvent.byUser(events)
                .forEach(
                    (user, own) ->
                        own.stream()
                            .filter(event -> event.kind().equals("film"))
                            .forEach(
                                film -> {
                                  String joined =
                                      own.stream()
                                          .filter(e -> e.kind().equals("view"))
                                          .filter(
                                              e -> Math.abs(e.time() - film.time()) <= 5 * MINUTE)
                                          .map(e -> "\"" + e.id() + "\"")
                                          .collect(Collectors.joining(","));
                                  if (unmatched || !joined.isEmpty()) {
                                    expected.put(
                                        user + " " + SignalKey.at(film.time(), film.id()),
                                        "{\"value\":[" + joined + "]}");
                                  }
                                }));
            checked.equal(0, expected);
          });
    }
  }
}
