package io.byssus.sinks.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The generations of a Redis sink through switches, rollbacks, kills, pauses and restarts of Redis.
 * Each step is one call to Redis, Kafka or the control plane. Each generation has its own topic.
 */
final class RedisTermModel {
  enum Rule {
    /** Redis refuses the calls of a term that has ended. */
    FENCE,
    /** A claim succeeds only if the term is the one that was read before the role. */
    CLAIM_COMPARES,
    /** Only Redis decides that a record is skipped, not the process's view of its state. */
    SKIP_ASKS_REDIS,
    /** A row of an earlier term loses, whatever its version. */
    TERM_BEATS_VERSION,
    /** A new term writes its topic again. */
    REWRITE,
    /** It writes the newest records first. */
    NEWEST_FIRST,
    /** A sweep records its version, so that no later write goes below it. */
    SWEEP_IS_RECORDED,
    /** The rows of earlier terms are removed. */
    REMOVE,
    /** They are removed after the rewrite. */
    REMOVE_LAST,
    /** A row is removed only if it still belongs to an earlier term. */
    REMOVE_RECHECKS,
    /** A term ends when Redis restarts. */
    RESTART_ENDS_TERM
  }

  private static final int GENERATIONS = 2;
  private static final int KEYS = 3;
  private static final int TRUNCATION = -1;
  private static final int DELETED = 0;

  private record Change(int key, int value) {}

  private record Row(int token, int version, int value) {}

  private record Term(int token, int generation, int server, int swept, boolean complete) {}

  private final Random random;
  private final Set<Rule> off;
  private final List<List<Change>> topics = new ArrayList<>();
  private final int[] committed = new int[GENERATIONS];
  private final List<Replayer> processes = new ArrayList<>();
  private Map<Integer, Row> rows = new TreeMap<>();
  private Term term = new Term(0, -1, 0, 0, false);
  private Map<Integer, Row> dumpedRows = new TreeMap<>();
  private Term dumpedTerm = term;
  private int serving;
  private int server;
  private int counter;

  /** The last term that the serving generation began since it has served; 0 if none. */
  private int rightful;

  RedisTermModel(Random random, Set<Rule> off) {
    this.random = random;
    this.off = off;
    for (int generation = 0; generation < GENERATIONS; generation++) {
      topics.add(new ArrayList<>());
      processes.add(new Replayer(generation, Replayer::carry));
      processes.add(new Replayer(generation, Replayer::check));
      processes.add(new Replayer(generation, Replayer::check));
    }
  }

  private boolean on(Rule rule) {
    return !off.contains(rule);
  }

  void run() {
    for (int round = 20 + random.nextInt(40); round > 0; round--) {
      act();
      // A process that is not chosen is paused.
      for (int burst = random.nextInt(4); burst > 0; burst--) {
        Replayer chosen = processes.get(random.nextInt(processes.size()));
        IntStream.rangeClosed(0, random.nextInt(6)).forEach(step -> chosen.step());
      }
    }
    for (int step = 0; step < 400; step++) {
      processes.forEach(Replayer::step);
    }
    Map<Integer, Integer> visible = new HashMap<>();
    rows.forEach((key, row) -> visible.put(key, row.value()));
    visible.values().removeIf(value -> value == DELETED);
    assertEquals(table(serving, topics.get(serving).size()), visible, "Redis is wrong at rest");
  }

  private void act() {
    int choice = random.nextInt(40);
    List<Change> topic = topics.get(random.nextInt(GENERATIONS));
    if (choice < 25) {
      topic.add(new Change(random.nextInt(KEYS), choice < 5 ? DELETED : ++counter));
    } else if (choice < 28) {
      topic.add(new Change(TRUNCATION, DELETED));
    } else if (choice < 33) {
      serving = (serving + 1) % GENERATIONS;
      rightful = 0;
    } else if (choice < 37) {
      // A kill, or a former owner that finishes its batch.
      Replayer old = processes.get(random.nextInt(processes.size()));
      if (!old.replaced) {
        processes.add(new Replayer(old.generation, old.loop));
        old.replaced = true;
        if (random.nextBoolean()) {
          processes.remove(old);
        }
      }
    } else if (choice < 39) {
      dumpedRows = new TreeMap<>(rows);
      dumpedTerm = term;
    } else {
      rows = new TreeMap<>(dumpedRows);
      term = dumpedTerm;
      server++;
      rightful = 0;
    }
  }

  private Map<Integer, Integer> table(int generation, int end) {
    Map<Integer, Integer> table = new HashMap<>();
    for (Change change : topics.get(generation).subList(0, end)) {
      if (change.key() == TRUNCATION) {
        table.clear();
      } else {
        table.put(change.key(), change.value());
      }
    }
    table.values().removeIf(value -> value == DELETED);
    return table;
  }

  private final class Replayer {
    private final int generation;
    private final Consumer<Replayer> loop;
    private final Deque<Runnable> steps = new ArrayDeque<>();
    private boolean replaced;
    private boolean believesServing;
    private Term seen;

    Replayer(int generation, Consumer<Replayer> loop) {
      this.generation = generation;
      this.loop = loop;
    }

    void step() {
      if (!steps.isEmpty()) {
        steps.remove().run();
      } else if (!replaced) {
        loop.accept(this);
      }
    }

    /** A call that Redis refuses abandons the remaining steps. */
    private void fenced(Runnable call) {
      steps.add(
          on(Rule.FENCE)
              ? () -> (seen.token() == term.token() ? call : (Runnable) steps::clear).run()
              : call);
    }

    void carry() {
      believesServing = random.nextBoolean() ? serving == generation : believesServing;
      int offset = committed[generation];
      if (offset < topics.get(generation).size()) {
        seen = term;
        if (on(Rule.SKIP_ASKS_REDIS)
            ? seen.generation() == generation
            : believesServing && seen.generation() == generation) {
          fenced(() -> apply(offset));
        }
        steps.add(() -> committed[generation] = replaced ? committed[generation] : offset + 1);
      }
    }

    /** Returns whether the record changed a row. */
    private boolean apply(int offset) {
      assertTrue(rightful == 0 || generation == serving, "a kept generation writes");
      Change change = topics.get(generation).get(offset);
      if (change.key() == TRUNCATION) {
        int swept = on(Rule.SWEEP_IS_RECORDED) ? Math.max(term.swept(), offset) : 0;
        term = new Term(term.token(), term.generation(), term.server(), swept, term.complete());
        rows.replaceAll(
            (key, row) ->
                row.token() == seen.token() && row.version() <= offset
                    ? new Row(seen.token(), offset, DELETED)
                    : row);
        return false;
      }
      Row held = rows.get(change.key());
      boolean wins =
          offset + 1 > term.swept()
              && (held == null
                  || held.version() <= offset
                  || (held.token() != seen.token() && on(Rule.TERM_BEATS_VERSION)));
      if (wins) {
        rows.put(change.key(), new Row(seen.token(), offset + 1, change.value()));
      }
      return wins;
    }

    void check() {
      seen = term;
      if (seen.generation() != generation
          || (seen.server() != server && on(Rule.RESTART_ENDS_TERM))) {
        steps.add(() -> steps.add(serving == generation ? this::claim : () -> {}));
      } else if (!seen.complete()) {
        steps.add(this::complete);
      }
    }

    private void claim() {
      if (seen.token() == term.token() || !on(Rule.CLAIM_COMPARES)) {
        assertTrue(rightful == 0 || generation == serving, "a kept generation ends a term");
        term = new Term(++counter, generation, server, 0, false);
        rightful = generation == serving ? term.token() : 0;
      }
    }

    private void complete() {
      int end = topics.get(generation).size();
      int begin = end;
      while (begin > 0 && topics.get(generation).get(begin - 1).key() != TRUNCATION) {
        begin--;
      }
      if (!on(Rule.REMOVE_LAST)) {
        remove(end);
      }
      if (begin > 0) {
        int truncation = begin - 1;
        fenced(() -> apply(truncation));
      }
      for (int i = begin; i < end && on(Rule.REWRITE); i++) {
        int offset = on(Rule.NEWEST_FIRST) ? end - 1 - (i - begin) : i;
        Change change = topics.get(generation).get(offset);
        int last = table(generation, end).getOrDefault(change.key(), DELETED);
        int startedOn = server;
        fenced(
            () ->
                assertTrue(
                    !apply(offset) || change.value() == last || startedOn != server,
                    "a rewrite shows an outdated state"));
      }
      remove(end);
      fenced(
          () ->
              term = new Term(term.token(), term.generation(), term.server(), term.swept(), true));
    }

    private void remove(int end) {
      int startedOn = server;
      for (int key = 0; key < KEYS && on(Rule.REMOVE); key++) {
        int listed = key;
        if (rows.containsKey(key) && rows.get(key).token() != seen.token()) {
          fenced(
              () -> {
                Row row = rows.get(listed);
                if (row != null && (row.token() != seen.token() || !on(Rule.REMOVE_RECHECKS))) {
                  rows.remove(listed);
                  assertTrue(
                      startedOn != server
                          || !on(Rule.REWRITE)
                          || IntStream.rangeClosed(end, topics.get(generation).size())
                              .anyMatch(at -> !table(generation, at).containsKey(listed)),
                      "a row that both generations have disappears");
                }
              });
        }
      }
    }
  }
}
