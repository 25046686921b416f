package io.byssus.sinks.delivery;

import static io.byssus.sinks.delivery.ModelTable.KEYS;
import static io.byssus.sinks.delivery.ModelTable.PARTITIONS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.sinks.delivery.Delivery.Delivered;
import io.byssus.sinks.delivery.ModelTable.Generation;
import io.byssus.sinks.delivery.ModelTable.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** One run of a notifying sink through rebuilds, switches, rollbacks, kills and dead letters. */
final class NotifyingModel {
  private final Random random;
  private final DeliveryRule off;
  private final ModelTable table;
  private final boolean replay;

  /** Whether generations alternate between two URLs, each with its own receiver. */
  private final boolean moves;

  private final boolean rebuildsSources;
  private final List<Cursor> cursors = new ArrayList<>();
  private final List<List<ByteString>> replays = List.of(new ArrayList<>(), new ArrayList<>());
  private final List<ByteString> letters = new ArrayList<>();
  private final Map<Integer, Delivered> ledger = new HashMap<>();
  private final List<ModelSender> zombies = new ArrayList<>();
  private ModelSender sender;
  private Optional<Planning> planning = Optional.empty();
  private Generation serving;
  private int rejected = -1;
  private long nowMs = 1_000_000;

  private final Map<String, Map<Integer, Received>> receivers =
      Map.of("url-0", new HashMap<>(), "url-1", new HashMap<>());
  private final Map<String, Change> payloads = new HashMap<>();

  /** Keys that changed during a handover, and so may arrive in both shapes. */
  private final Set<Integer> unsettled = new HashSet<>();

  /** Keys with a dead letter, or a handover without the old tracker: states may repeat. */
  private final Set<Integer> repeatable = new HashSet<>();

  private final DocumentedGaps gaps;

  /** URLs that a sender of another URL has succeeded. */
  private final Set<String> formerUrls = new HashSet<>();

  /** When each change of the table was committed. */
  private final List<Long> commitsMs = new ArrayList<>();

  /** The key and the version of each request that the receiver has applied. */
  private final Set<List<Long>> applied = new HashSet<>();

  private final Set<Integer> deadLettered = new HashSet<>();

  private record Received(long sequence, ByteString body, long version) {}

  NotifyingModel(long seed, DeliveryRule off) {
    this.random = new Random(new Random(seed).nextLong());
    this.off = off;
    this.table = new ModelTable(random, off, seed % 3 == 1);
    this.gaps = new DocumentedGaps(table, commitsMs);
    this.replay = random.nextInt(5) == 0;
    this.moves = replay && seed % 2 == 0;
    this.rebuildsSources = random.nextInt(3) > 0;
    this.serving = table.build(0);
    serving.loadEnds.forEach(end -> cursors.add(Cursor.notifying(0, end, replay, nowMs)));
  }

  /** Returns the number of keys that the receiver lacks because of a documented gap. */
  int run() {
    restart();
    int pace = List.of(4, 20, 80).get(random.nextInt(3));
    double kills = List.of(0.0, 0.1, 0.3).get(random.nextInt(3));
    boolean rejects = random.nextInt(4) == 0;
    for (int i = 5 + random.nextInt(26); i > 0; i--) {
      act(rejects);
      steps(random.nextInt(pace), List.of(0.02, 0.2, 0.7).get(random.nextInt(3)));
      if (random.nextDouble() < kills) {
        restart();
      }
    }
    rejected = -1;
    serving.source.stopped = false;
    settle();
    if (off != DeliveryRule.REPLAY_DEAD_LETTERS) {
      replayLetters();
    }
    settle();
    return check();
  }

  private void act(boolean rejects) {
    double choice = random.nextDouble();
    if (choice < 0.64) {
      table.change();
      commitsMs.add(++nowMs);
    } else if (choice < 0.67) {
      table.any().alter();
    } else if (choice < 0.74) {
      table.build(random.nextInt(2));
    } else if (choice < 0.78 && rebuildsSources) {
      Generation built = table.buildSource(random.nextInt(3) == 0 ? 1 : serving.shape);
      serving = random.nextBoolean() ? built : serving;
    } else if (choice < 0.81 && rebuildsSources) {
      serving.source.stopped = !serving.source.stopped;
    } else if (choice < 0.92) {
      Generation next = table.any();
      serving = next.stopped ? serving : next;
    } else if (choice < 0.93) {
      Generation retired = table.any();
      retired.stopped |= retired != serving;
    } else if (rejects) {
      rejected = random.nextInt(KEYS + 1) - 1;
      replayLetters();
    }
  }

  private void replayLetters() {
    letters.forEach(key -> replays.get(ModelTable.key(key) % PARTITIONS).add(key));
    letters.clear();
  }

  private void settle() {
    for (int round = 0; round < 2_000; round++) {
      steps(20, 0.3);
      if (serving.read == table.changes.size() && ModelSender.isDone(cursors, serving, replays)) {
        steps(20, 0.3);
        if (ModelSender.isDone(cursors, serving, replays)) {
          return;
        }
      }
    }
    throw new AssertionError("the sender never finishes");
  }

  private void restart() {
    if (sender != null && !url(sender.settings.generation()).equals(url(serving.number))) {
      formerUrls.add(url(sender.settings.generation()));
    }
    if (sender != null && random.nextBoolean()) {
      sender.zombie = true;
      zombies.add(sender);
    }
    planning = Optional.empty();
    SenderSettings settings = ModelSender.settings(serving.number, replay, false, random);
    sender = new ModelSender(settings, cursors, replays, table, random);
  }

  private void steps(int count, double upstream) {
    for (int i = 0; i < count; i++) {
      nowMs += 200;
      if (random.nextDouble() < upstream) {
        table.advance();
      } else if (sender.settings.generation() != serving.number && random.nextInt(3) == 0) {
        restart();
      } else if (random.nextInt(5) == 0) {
        plan();
      } else {
        ModelSender next =
            zombies.isEmpty() || random.nextInt(10) > 0
                ? sender
                : zombies.get(random.nextInt(zombies.size()));
        next.step(nowMs, task -> perform(next, task), commits -> commit(next, commits));
      }
    }
  }

  private boolean commit(ModelSender from, List<Commit> commits) {
    if (from.zombie && off != DeliveryRule.FENCE_CURSOR) {
      return false;
    }
    for (Commit commit : commits) {
      Cursor cursor = commit.cursor();
      if (off == DeliveryRule.REPEAT_DIVERTED && cursor.handover().isEmpty()) {
        cursor =
            new Cursor(
                cursor.generation(),
                cursor.base(),
                cursor.offset(),
                cursor.replayed(),
                0,
                false,
                Optional.empty());
      }
      int generation = cursor.generation();
      boolean switches = cursor.handover().filter(it -> it.target() != generation).isPresent();
      if (!switches || off != DeliveryRule.PERSIST_HANDOVER) {
        cursors.set(commit.partition(), cursor);
      }
    }
    return true;
  }

  private void plan() {
    if (planning.isEmpty() && sender.settings.generation() == serving.number) {
      Map<Integer, Cursor> waiting = sender.queue.awaitingHandover();
      planning = waiting.isEmpty() ? Optional.empty() : Optional.of(new Planning(waiting));
    }
    planning = planning.filter(it -> !it.step());
  }

  /** The planning of one handover. */
  private final class Planning {
    private final Map<Integer, Cursor> waiting;
    private final HandoverPlanner planner;
    private final Generation from;
    private final Generation to = serving;
    private final int lagging;
    private final int shape;

    Planning(Map<Integer, Cursor> waiting) {
      this.waiting = waiting;
      from = table.generations.get(waiting.values().iterator().next().generation());
      waiting.values().removeIf(cursor -> cursor.generation() != from.number);
      planner =
          new HandoverPlanner(
              from.number, to.number, new ModelClocks(table, commitsMs, from, to, off));
      shape = from.shape;
      lagging = Math.min(from.read, to.read);
    }

    boolean step() {
      if (to.stopped || !planner.step(nowMs)) {
        return to.stopped;
      }
      planner.gap().filter(any -> off != DeliveryRule.WARN).ifPresent(gaps::warned);
      for (int key = 0; key < KEYS; key++) {
        if (waiting.containsKey(key % PARTITIONS)) {
          relax(key);
        }
      }
      waiting.forEach(
          (partition, cursor) -> {
            Cursor planned = planner.plan(partition, cursor, replay, nowMs);
            sender.queue.handOver(partition, cursor, weakened(cursor, planned));
          });
      return true;
    }

    private void relax(int key) {
      if (!table.changesOf(key, lagging).isEmpty()) {
        unsettled.add(key);
      }
      boolean comparable =
          !from.source.equals(to.source)
              && !(from.stopped && from.number % 2 == 0)
              && from.shape == shape
              && to.shape == shape;
      boolean abandoned = planner.gap().isPresent();
      if (abandoned && !comparable) {
        repeatable.add(key);
      }
      gaps.handedOver(key, from, to, lagging, comparable, abandoned);
    }

    private Cursor weakened(Cursor cursor, Cursor planned) {
      Cursor.Handover plan = planned.handover().orElseThrow();
      return cursor.handingOver(
          plan.target(),
          off == DeliveryRule.RECENT_OF_OLD ? plan.oldEnd() : plan.oldRecent(),
          off == DeliveryRule.RECENT_ONLY ? 0 : plan.newRecent(),
          plan.oldEnd(),
          plan.newStart(),
          plan.allRows(),
          new Alignment(
              plan.alignment().oldSince(),
              off == DeliveryRule.EVERY_STATE ? plan.newStart() : plan.alignment().newSince(),
              plan.alignment().order(),
              plan.alignment().comparison()),
          nowMs);
    }
  }

  private String url(int generation) {
    return "url-" + (moves ? generation % 2 : 0);
  }

  private Outcome perform(ModelSender from, Task task) {
    // A key's next change is sent without waiting until its dead letter is written.
    from.running.stream()
        .filter(other -> other.step() == Task.Step.DEAD_LETTER)
        .forEach(other -> repeatable.add(ModelTable.key(other.delivery().change().key())));
    String url = url(from.settings.generation());
    Delivery delivery = task.delivery();
    int key = ModelTable.key(delivery.change().key());
    switch (task.step()) {
      case LOOK_UP -> {
        Optional<Delivered> last = Optional.ofNullable(ledger.get(key));
        boolean byUrl = replay && off != DeliveryRule.LEDGER_URL;
        boolean covered = off != DeliveryRule.LEDGER && delivery.isCoveredBy(last, url, byUrl);
        return covered ? Outcome.DONE : new Outcome.Missing();
      }
      case SEND -> {
        if (key == rejected) {
          repeatable.add(key);
          deadLettered.add(key);
          return new Outcome.Rejected("422");
        }
        // A request can be lost, and so can its response.
        boolean arrives = random.nextInt(5) > 0;
        if (arrives) {
          receive(receivers.get(url), key, delivery);
        }
        return arrives && random.nextInt(5) > 0
            ? Outcome.DONE
            : new Outcome.Failed("503", 0, Outcome.Kind.ERROR);
      }
      case RECORD ->
          ledger.merge(
              key, delivery.delivered(url), (a, b) -> a.sequence() >= b.sequence() ? a : b);
      case DEAD_LETTER -> {
        repeatable.add(key);
        deadLettered.add(key);
        letters.add(delivery.change().key());
      }
    }
    return Outcome.DONE;
  }

  private void receive(Map<Integer, Received> received, int key, Delivery delivery) {
    Change change = delivery.change();
    String id =
        key + " " + delivery.generation() + " " + delivery.sequence() + " " + change.retyped();
    assertEquals(payloads.computeIfAbsent(id, it -> change), change, "one id has two payloads");
    Received last = received.getOrDefault(key, new Received(-1, null, 0));
    if (delivery.sequence() == last.sequence()
        || (delivery.sequence() < last.sequence() && off != DeliveryRule.SEQUENCE)) {
      return;
    }
    boolean reconciled = delivery.condition() != Delivery.Condition.ALWAYS;
    long version =
        reconciled ? table.generations.get(delivery.generation()).version(change) : change.timeMs();
    received.put(key, new Received(delivery.sequence(), change.body(), version));
    applied.add(List.of((long) key, change.timeMs()));
    if (replay || repeatable.contains(key)) {
      return;
    }
    assertTrue(version >= last.version(), "an older state arrives");
    assertTrue(version > 0 && !change.body().equals(last.body()), "a request without a change");
    assertTrue(
        version > last.version() || (reconciled && unsettled.contains(key)),
        "a change is notified again");
  }

  private int check() {
    String url = url(serving.number);
    int excused = 0;
    for (int key = 0; key < KEYS; key++) {
      String expected = serving.body(table.rows[key]).toStringUtf8();
      Optional<Received> last = Optional.ofNullable(receivers.get(url).get(key));
      String body = last.map(it -> it.body().toStringUtf8()).orElse(replay ? "" : "0:0");
      if (replay && !expected.equals(body)) {
        // A URL that is used again may keep a row whose deletion is in neither output.
        assertTrue(
            formerUrls.contains(url) && expected.isEmpty(), "the receiver differs from the table");
        excused++;
      } else if (!value(expected).equals(value(body))) {
        assertTrue(
            gaps.excuses(table.rows[key], last.map(Received::version).orElse(0L)),
            "a change is never sent");
        excused++;
      }
    }
    if (!table.skipsStates && !replay) {
      table.changes.forEach(this::checkApplied);
    }
    return excused;
  }

  /** A change that restores the receiver's value after a warned period needs no request. */
  private void checkApplied(Row row) {
    int value = 0;
    for (Row earlier : table.changesOf(row.key(), 0).subList(0, row.version())) {
      if (applied.contains(List.of((long) row.key(), (long) earlier.version()))) {
        value = earlier.value();
      }
    }
    assertTrue(
        value == row.value() || deadLettered.contains(row.key()) || gaps.isInWarnedPeriod(row),
        "a change of a captured table is skipped without a warning");
  }

  private static String value(String body) {
    return body.substring(body.indexOf(':') + 1);
  }
}
