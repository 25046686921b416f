package io.byssus.systemtests.counting;

import static io.byssus.systemtests.counting.Consumer.ICEBERG;
import static io.byssus.systemtests.counting.Consumer.WEBHOOK;

import io.byssus.ports.FreePorts;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Performs one plan on a pipeline of its own, and counts what the consumers have received. */
final class CountingRun {
  /** Longer than the longest pause between two attempts of a webhook. */
  private static final Duration ARRIVAL = Duration.ofSeconds(90);

  private static final Duration POLL = Duration.ofMillis(500);

  private final Site site;
  private final Plan plan;
  private final String name;
  private final List<String> problems = new ArrayList<>();
  private final List<String> timeline = new ArrayList<>();
  private final Map<Consumer, Tally> tallies = new EnumMap<>(Consumer.class);

  /**
   * The result of a run.
   *
   * @param evidence the times of the actions, and after a problem the status of the definitions
   */
  record Result(
      Plan plan, Map<Consumer, Tally> tallies, List<String> problems, List<String> evidence) {}

  /** A part of a run. */
  private interface Part {
    void run() throws Exception;
  }

  CountingRun(Site site, Plan plan, int number) {
    this.site = site;
    this.plan = plan;
    this.name = plan.engine().setting() + number;
  }

  Result run() {
    attempt(
        () -> {
          boolean standby = plan.actions().contains(Action.SWITCH_PRIMARY);
          Database database = site.databases().borrow(plan.engine(), standby);
          attempt(() -> runOn(database));
          if (problems.isEmpty()) {
            site.databases().release(plan.engine(), database);
          } else {
            database.close();
          }
        });
    return new Result(plan, tallies, problems, timeline);
  }

  private void runOn(Database database) throws Exception {
    var definitions = new Definitions(site.client().definitions(), name, plan.engine(), database);
    try (var ports = new FreePorts();
        var application = new Application(database, definitions.table(), random(0));
        var consumers = new Consumers(site, name, ports);
        var operator =
            new Operator(site, name, database, definitions, application, consumers, random(1))) {
      attempt(() -> operate(operator));
      attempt(application::stop);
      note("counting");
      attempt(() -> count(application.journal(), consumers, definitions));
      if (!problems.isEmpty()) {
        timeline.addAll(definitions.status());
      }
      consumers.disconnectSubscribers();
      note("deleting");
      definitions.delete();
      if (problems.isEmpty()) {
        definitions.awaitRemoval();
      }
      note("done");
    }
  }

  private void operate(Operator operator) throws Exception {
    RandomGenerator loads = random(2);
    note(Action.SUBSCRIBE);
    operator.perform(Action.SUBSCRIBE);
    for (int step = 0; step < plan.actions().size(); step++) {
      // Without a load in between, the job's cursor is several generations old.
      if (step > 0 && loads.nextInt(4) == 0) {
        note("loading");
        site.lake().load(name);
      }
      note(plan.actions().get(step));
      operator.perform(plan.actions().get(step));
    }
  }

  private void count(List<Change> journal, Consumers consumers, Definitions definitions)
      throws Exception {
    // A busy row's backlog is sent one request at a time, so only a lack of progress ends the wait.
    long missing = Long.MAX_VALUE;
    long before;
    do {
      before = missing;
      long limit = before;
      missing =
          Await.value(
              ARRIVAL, POLL, () -> missing(journal, consumers, definitions), now -> now < limit);
    } while (missing > 0 && missing < before);
    note("loading");
    attempt(() -> site.lake().load(name));
    attempt(() -> site.lake().read(name, consumers.inbox(ICEBERG)));
    Set<MissedPeriod> warnings = definitions.missedPeriods();
    for (Consumer consumer : Consumer.values()) {
      tally(consumer, journal, consumers, warnings);
      tallies.get(consumer).problems().forEach(text -> problems.add(consumer + ": " + text));
    }
  }

  /** The number of changes that have not reached the live consumers. */
  private long missing(List<Change> journal, Consumers consumers, Definitions definitions) {
    Set<MissedPeriod> warnings = definitions.missedPeriods();
    Consumers.LIVE.forEach(each -> tally(each, journal, consumers, warnings));
    return tallies.values().stream().mapToLong(tally -> tally.total().lost()).sum();
  }

  private void tally(
      Consumer consumer, List<Change> journal, Consumers consumers, Set<MissedPeriod> warnings) {
    tallies.put(
        consumer,
        Tally.of(
            journal,
            consumers.inbox(consumer),
            warnings,
            mayRepeat(consumer),
            consumer == WEBHOOK));
  }

  /**
   * A webhook delivers at least once. Subscriptions deliver once, except that capture may repeat
   * the last captured transaction of a binlog after a failover. That transaction can be from an
   * earlier action.
   */
  private Predicate<Change> mayRepeat(Consumer consumer) {
    if (consumer == WEBHOOK) {
      return change -> true;
    }
    int failovers =
        plan.engine() == Engine.POSTGRESQL
            ? 0
            : Collections.frequency(plan.actions(), Action.SWITCH_PRIMARY);
    Set<Instant> transactions = new HashSet<>();
    return change -> {
      transactions.add(change.began());
      return transactions.size() <= failovers;
    };
  }

  /** Records a failure as a problem, so that the changes up to it are still counted. */
  private void attempt(Part part) {
    try {
      part.run();
    } catch (Exception | AssertionError e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      problems.add(e.toString());
      e.printStackTrace(System.out);
    }
  }

  private void note(Object step) {
    String line = Instant.now() + " " + name + " " + step;
    timeline.add(line);
    if (Boolean.getBoolean("timeline")) {
      System.out.println(line);
    }
  }

  private RandomGenerator random(int part) {
    return plan.seed().part(plan.engine().ordinal()).part(part).random();
  }
}
