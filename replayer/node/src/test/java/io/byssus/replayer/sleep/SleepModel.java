package io.byssus.replayer.sleep;

import io.byssus.definitions.family.NextWork;
import io.byssus.proto.internal.v1.SleepRecord;
import io.byssus.proto.internal.v1.WatchedTopic;
import io.byssus.replayer.sleep.Sleepers.Cause;
import io.byssus.replayer.sleep.Sleepers.Sleeper;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * One generation with two tasks on two replayers, which run the real {@link IdleCheck} and {@link
 * Sleepers}. A random scheduler interleaves records, timers, rebalances, crashes and suspensions,
 * also between the queries of a check. The control plane never promotes a replayer.
 */
final class SleepModel {
  private static final int TASKS = 2;
  private static final SleepTimes TIMES = new SleepTimes(Duration.ofSeconds(3));

  private final RandomGenerator random;
  private final Set<Rule> rules;
  private final List<Task> tasks = List.of(new Task(), new Task());
  private final List<Replayer> replayers = List.of(new Replayer(true), new Replayer(false));
  private final List<SleepRecord> storedRecords = new ArrayList<>();
  private long nowMs = 1_000_000;
  private long lastAwakeMs;
  private int sleeps;

  /** The rules that the runs and their host must follow. */
  enum Rule {
    /** A record has the ends that were read before the other queries. */
    ENDS_FIRST,
    /** The groups have committed everything before those ends. */
    ALL_COMMITTED,
    /** Only the owner of all tasks knows all timers. */
    ALL_TASKS,
    /** The coordinator confirms which tasks a replayer owns. */
    CONFIRMED_OWNERSHIP
  }

  /** The committed state of a task. */
  private static final class Task {
    final TreeSet<Long> timers = new TreeSet<>();
    long end;
    long committed;
    Replayer owner;

    long dueMs() {
      return timers.isEmpty() ? Long.MAX_VALUE : timers.first();
    }
  }

  SleepModel(RandomGenerator random, Set<Rule> rules) {
    this.random = random;
    this.rules = rules;
  }

  /** Runs the model, and returns the number of sleeps. Throws if an invariant is violated. */
  int run(int seconds) {
    replayers.forEach(Replayer::restart);
    for (int second = 0; second < seconds; second++) {
      interfere();
      for (Replayer replayer : replayers) {
        replayer.checkIdle();
      }
      nowMs += 1_000;
      replayers.forEach(Replayer::watch);
      checkInvariants();
    }
    return sleeps;
  }

  private void checkInvariants() {
    if (replayers.stream().anyMatch(Replayer::isAwake)
        || replayers.stream().noneMatch(Replayer::isUp)) {
      lastAwakeMs = nowMs;
      return;
    }
    if (tasks.stream().anyMatch(task -> task.committed < task.end)) {
      throw new AssertionError("a wake-up was lost");
    }
    boolean excused =
        !replayers.get(0).isUp() && nowMs - lastAwakeMs <= SleepTimes.MAX_PARTIAL_SLEEP.toMillis();
    if (!excused && tasks.stream().anyMatch(task -> task.dueMs() <= nowMs)) {
      throw new AssertionError("a timer is late");
    }
  }

  private void interfere() {
    while (random.nextInt(4) > 0) {
      Task task = tasks.get(random.nextInt(TASKS));
      Replayer replayer = replayers.get(random.nextInt(replayers.size()));
      int action = random.nextInt(1_000);
      if (action < 15) {
        task.end++;
      } else if (action < 18) {
        replayer.crash();
      } else if (action < 23 && replayer.isAwake()) {
        replayer.suspended = true;
      } else if (action < 50) {
        replayer.recover();
      } else if (action < 300) {
        rebalance();
      } else if (action < 500) {
        replayer.learnAssignment();
      } else {
        work(task);
      }
    }
  }

  private void rebalance() {
    List<Replayer> members = replayers.stream().filter(Replayer::isAwake).toList();
    IntStream.range(0, TASKS)
        .forEach(
            i -> tasks.get(i).owner = members.isEmpty() ? null : members.get(i % members.size()));
  }

  private void work(Task task) {
    int number = tasks.indexOf(task);
    if (task.owner == null || !task.owner.isAwake() || !task.owner.runs[number]) {
      return;
    }
    if (task.committed < task.end) {
      task.committed++;
      task.timers.add(nowMs + 1_000L * random.nextInt(90));
    }
    task.timers.headSet(nowMs, true).clear();
    task.owner.dueMs[number] = task.dueMs();
  }

  private SleepRecord currentEnds() {
    var topic = WatchedTopic.newBuilder().setName("events").setInput(true);
    tasks.forEach(task -> topic.addEnds(task.end));
    return SleepRecord.newBuilder().setGeneration(1).addTopics(topic).build();
  }

  private final class Replayer implements IdleCheck.Run {
    final boolean primary;

    /** What it believes of each task, which is outdated after a suspension. */
    final boolean[] runs = new boolean[TASKS];

    final long[] dueMs = new long[TASKS];
    boolean suspended;
    Sleepers sleepers;
    int recordsRead;
    IdleCheck check;
    Sleeper sleeper;
    SleepRecord ends;

    Replayer(boolean primary) {
      this.primary = primary;
    }

    boolean isUp() {
      return sleepers != null && !suspended;
    }

    boolean isAwake() {
      return isUp() && check != null;
    }

    void crash() {
      sleepers = null;
      closeRun();
    }

    void closeRun() {
      check = null;
      sleeper = null;
      Arrays.fill(runs, false);
      tasks.stream().filter(task -> equals(task.owner)).forEach(task -> task.owner = null);
    }

    void recover() {
      suspended = false;
      if (sleepers == null) {
        restart();
      }
    }

    void restart() {
      sleepers = new Sleepers(TIMES, () -> {});
      storedRecords.forEach(sleepers::store);
      recordsRead = storedRecords.size();
      sleepers
          .stored(1)
          .ifPresentOrElse(
              record -> sleeper = sleepers.add(record, true), () -> start(Optional.empty()));
    }

    void start(Optional<SleepRecord> previous) {
      sleeper = null;
      check = new IdleCheck(this, previous, TIMES, () -> Instant.ofEpochMilli(nowMs));
    }

    void learnAssignment() {
      for (int i = 0; isAwake() && i < TASKS; i++) {
        runs[i] = equals(tasks.get(i).owner);
        dueMs[i] = tasks.get(i).dueMs();
      }
    }

    void watch() {
      if (!isUp()) {
        return;
      }
      while (recordsRead < storedRecords.size() && random.nextBoolean()) {
        sleepers.store(storedRecords.get(recordsRead++));
      }
      IntStream.range(0, TASKS)
          .forEach(i -> sleepers.reached(new TopicPartition("events", i), tasks.get(i).end));
      sleepers.advanceTime(nowMs);
      if (sleeper != null && sleeper.cause() != Cause.NONE) {
        sleepers.remove(sleeper);
        start(Optional.of(sleeper.record()).filter(any -> sleeper.cause() != Cause.RECORD_INVALID));
      }
    }

    void checkIdle() {
      IdleCheck own = check;
      Optional<IdleCheck.Result> result = isAwake() ? own.check(primary, false) : Optional.empty();
      interfere();
      if (result.isEmpty() || !own.equals(check) || !isUp()) {
        return;
      }
      closeRun();
      SleepRecord record = result.get().record();
      if (!rules.contains(Rule.ENDS_FIRST)) {
        record = record.toBuilder().setTopics(0, currentEnds().getTopics(0)).build();
      }
      sleeper = sleepers.add(record, result.get().complete());
      if (result.get().complete() && random.nextInt(10) > 0) {
        storedRecords.add(record);
      }
      sleeps++;
    }

    @Override
    public Optional<SleepRecord> readEnds() {
      ends = currentEnds();
      return Optional.of(ends);
    }

    @Override
    public boolean hasPassedEnds() {
      interfere();
      return !rules.contains(Rule.ALL_COMMITTED)
          || IntStream.range(0, TASKS)
              .allMatch(i -> tasks.get(i).committed >= ends.getTopics(0).getEnds(i));
    }

    @Override
    public NextWork nextWork() {
      interfere();
      int[] own = IntStream.range(0, TASKS).filter(i -> runs[i]).toArray();
      boolean confirmed =
          IntStream.range(0, TASKS).allMatch(i -> runs[i] == equals(tasks.get(i).owner))
              && Arrays.stream(own).allMatch(i -> dueMs[i] == tasks.get(i).dueMs());
      if (rules.contains(Rule.CONFIRMED_OWNERSHIP) && !confirmed) {
        return NextWork.NOW;
      }
      return new NextWork(
          Arrays.stream(own).mapToLong(i -> dueMs[i]).min().orElse(Long.MAX_VALUE),
          own.length == TASKS || !rules.contains(Rule.ALL_TASKS));
    }
  }
}
