package io.byssus.sinks.delivery;

import static io.byssus.sinks.delivery.ModelTable.PARTITIONS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.sinks.delivery.ModelTable.Generation;
import io.byssus.sinks.delivery.ModelTable.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** One run of a storing sink, whose generations share a cache, with kills and dead letters. */
final class StoringModel {
  private final Random random;
  private final DeliveryRule off;
  private final ModelTable table;
  private final List<Caller> callers = new ArrayList<>();
  private final Map<Integer, Map<ByteString, ByteString>> cache = new HashMap<>();
  private boolean hadZombies;
  private int rejected = -1;
  private int broken = -1;
  private boolean down;
  private int calls;
  private long nowMs;

  /** A generation's group, results and dead letters. */
  private final class Caller {
    final Generation generation;
    final List<Cursor> cursors = new ArrayList<>();
    final List<List<ByteString>> replays = List.of(new ArrayList<>(), new ArrayList<>());
    final List<ByteString> letters = new ArrayList<>();
    final Map<Integer, Commit.Result> results = new HashMap<>();
    final List<ModelSender> senders = new ArrayList<>();
    final boolean[] loaded = new boolean[PARTITIONS];

    Caller(Generation generation) {
      this.generation = generation;
      generation.loadEnds.forEach(end -> cursors.add(Cursor.storing(generation.number, end)));
      restart();
    }

    void restart() {
      if (!senders.isEmpty() && random.nextBoolean()) {
        senders.get(0).zombie = true;
        hadZombies = true;
      } else if (!senders.isEmpty()) {
        senders.remove(0);
      }
      SenderSettings settings = ModelSender.settings(generation.number, false, true, random);
      senders.add(0, new ModelSender(settings, cursors, replays, table, random));
    }

    void step() {
      ModelSender next = senders.get(random.nextInt(5) > 0 ? 0 : random.nextInt(senders.size()));
      next.step(nowMs, task -> perform(task, letters), commits -> commit(next, commits));
    }

    private boolean commit(ModelSender from, List<Commit> commits) {
      if (from.zombie && off != DeliveryRule.STORE_FENCE) {
        return false;
      }
      for (Commit commit : commits) {
        Cursor cursor = commit.cursor();
        boolean forgets = off == DeliveryRule.STORE_READ_TO && cursor.loaded();
        cursors.set(commit.partition(), forgets ? cursor.havingRead(cursor.offset()) : cursor);
        for (Commit.Result result : commit.results()) {
          Commit.Result old = results.put(ModelTable.key(result.key()), result);
          assertTrue(old == null || old.timeMs() <= result.timeMs(), "an older result returns");
        }
        if (commit.endsLoad()) {
          endLoad(commit.partition());
        }
      }
      return true;
    }

    private void endLoad(int partition) {
      loaded[partition] = true;
      for (Row row : generation.atBuild) {
        if (row.key() % PARTITIONS == partition && row.value() != ModelTable.ABSENT) {
          assertTrue(results.containsKey(row.key()), "the first load ends too early");
        }
      }
    }

    void replayLetters() {
      letters.forEach(key -> replays.get(ModelTable.key(key) % PARTITIONS).add(key));
      letters.clear();
    }

    boolean isDone() {
      return generation.read == table.changes.size()
          && loaded[0]
          && loaded[1]
          && ModelSender.isDone(cursors, generation, replays);
    }
  }

  StoringModel(long seed, DeliveryRule off) {
    this.random = new Random(new Random(seed).nextLong());
    this.off = off;
    this.table = new ModelTable(random, off, false);
  }

  void run() {
    callers.add(new Caller(table.build(0)));
    int pace = List.of(4, 20, 80).get(random.nextInt(3));
    double kills = List.of(0.0, 0.1, 0.3).get(random.nextInt(3));
    for (int i = 5 + random.nextInt(26); i > 0; i--) {
      double choice = random.nextDouble();
      if (choice < 0.85) {
        table.change();
      } else if (choice < 0.9) {
        callers.add(new Caller(table.build(random.nextInt(2))));
      } else {
        rejected = random.nextInt(2 * ModelTable.KEYS);
      }
      steps(random.nextInt(pace));
      if (random.nextDouble() < kills) {
        callers.get(random.nextInt(callers.size())).restart();
      }
    }
    rejected = -1;
    settle();
    callers.forEach(Caller::replayLetters);
    settle();
    callers.forEach(this::check);
    for (Row row : table.rows) {
      // A zombie's last write can follow the deletion.
      if (row.value() == ModelTable.ABSENT && !hadZombies) {
        assertFalse(cache.containsKey(row.key()), "the cache keeps a deleted row");
      }
    }
    checkRebuild();
    checkLoneFailure();
  }

  /** In a rebuild, one row always fails, and the cache has all others. An outage comes first. */
  private void checkLoneFailure() {
    List<Integer> keys = cache.keySet().stream().sorted().filter(this::exists).toList();
    if (keys.stream().map(key -> key % PARTITIONS).distinct().count() < PARTITIONS) {
      return;
    }
    broken = keys.get(random.nextInt(keys.size()));
    cache.remove(broken);
    var caller = new Caller(table.build(0));
    down = true;
    for (int i = 0; i < 200; i++) {
      nowMs += 60_000;
      caller.step();
    }
    assertEquals(List.of(), caller.letters, "an outage makes a dead letter");
    down = false;
    for (int i = 0; !caller.isDone(); i++) {
      assertTrue(i < 20_000, "a failing row stalls the first load");
      nowMs += 10_000;
      caller.step();
    }
    assertEquals(List.of(broken), caller.letters.stream().map(ModelTable::key).toList());
    broken = -1;
    callers.clear();
    callers.add(caller);
    caller.replayLetters();
    settle();
    check(caller);
  }

  private boolean exists(int key) {
    return table.rows[key].value() != ModelTable.ABSENT;
  }

  private void checkRebuild() {
    callers.clear();
    callers.add(new Caller(table.build(0)));
    settle();
    int before = calls;
    callers.add(new Caller(table.build(0)));
    settle();
    assertEquals(before, calls, "a rebuild calls for unchanged inputs");
    assertEquals(callers.get(0).results, callers.get(1).results);
  }

  private void check(Caller caller) {
    for (Row row : table.rows) {
      String response =
          Optional.ofNullable(caller.results.get(row.key()))
              .map(result -> result.response().toStringUtf8().replaceFirst("#.*", ""))
              .orElse("");
      assertEquals(caller.generation.body(row).toStringUtf8(), response, "a wrong result");
    }
  }

  private void settle() {
    for (int round = 0; !callers.stream().allMatch(Caller::isDone); round++) {
      assertTrue(round < 2_000, "the sender never finishes");
      steps(20);
    }
  }

  private void steps(int count) {
    for (int i = 0; i < count; i++) {
      nowMs += 200;
      if (random.nextInt(4) == 0) {
        table.advance();
      } else {
        callers.get(random.nextInt(callers.size())).step();
      }
    }
  }

  private Outcome perform(Task task, List<ByteString> letters) {
    Change change = task.delivery().change();
    int key = ModelTable.key(change.key());
    switch (task.step()) {
      case LOOK_UP -> {
        ByteString known = cache.getOrDefault(key, Map.of()).get(change.body());
        boolean misses = known == null || off == DeliveryRule.STORE_CACHE;
        return misses ? new Outcome.Missing() : new Outcome.Accepted(known);
      }
      case SEND -> {
        if (down || key == broken || (task.item.probe && off == DeliveryRule.STORE_PROBE)) {
          return new Outcome.Failed("500", 0, Outcome.Kind.ERROR);
        } else if (task.item.probe) {
          return new Outcome.Accepted(ByteString.copyFromUtf8("must not be stored"));
        }
        ByteString response = change.body().concat(ByteString.copyFromUtf8("#" + calls++));
        if (key == rejected) {
          return new Outcome.Rejected("422");
        }
        return random.nextInt(4) == 0
            ? new Outcome.Failed("503", 0, Outcome.Kind.ERROR)
            : new Outcome.Accepted(response);
      }
      case RECORD -> {
        if (!change.deleted()) {
          ByteString response = ((Outcome.Accepted) task.cause()).response();
          return new Outcome.Accepted(
              cache
                  .computeIfAbsent(key, it -> new HashMap<>())
                  .computeIfAbsent(change.body(), it -> response));
        } else if (off != DeliveryRule.STORE_CLEAR) {
          cache.remove(key);
        }
      }
      case DEAD_LETTER -> letters.add(change.key());
    }
    return Outcome.DONE;
  }
}
