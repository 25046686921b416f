package io.byssus.systemtests.answers;

import io.byssus.model.ErrorCode;
import io.byssus.proto.changes.v1.AwaitCommitResponse;
import io.byssus.runtime.Await;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;

/**
 * Performs one plan on a pipeline, and checks every read. One thread writes and reads, so the
 * database does not change during a read with {@code --after now}.
 */
final class SeededRun {
  /** Exceeds the longest pause before a failed capture is restarted. */
  private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("timeout", 180));

  private static final Duration POLL = Duration.ofMillis(400);

  private final Plan plan;
  private final Pipeline pipeline;
  private final Shop shop;
  private final RandomGenerator random;
  private final Migrations migrations;
  private final List<String> timeline = new ArrayList<>();
  private final Map<String, Finding> findings = new LinkedHashMap<>();
  private final Map<Reader, Read> lastReads = new EnumMap<>(Reader.class);

  /** The readers with a finding. The run waits for them only at its end. */
  private final Set<Reader> faulty = EnumSet.noneOf(Reader.class);

  /** The readers whose last read with {@code --after now} was current and had no mark. */
  private final Set<Reader> confirmed = EnumSet.noneOf(Reader.class);

  private String step = "the start";

  /** The ways in which a reader can be wrong. */
  enum Fault {
    /** A value, an absence or a deletion that equals SQL at no commit since the previous read. */
    WRONG_VALUE,
    /** A read with {@code --after now} is outdated, and has no mark. */
    OUTDATED_AFTER_WAIT,
    /** A result neither follows the database nor names the cause of its hold. */
    NEITHER_CURRENT_NOR_HELD,
    /** A result is outdated or marked although the database has been corrected. */
    NOT_CONVERGED,
    HIDDEN_VALUE,
    INTERNAL_FAULT
  }

  record Finding(Fault fault, Reader reader, String step, String text) {
    @Override
    public String toString() {
      return "%s in %s after %s: %s".formatted(fault, reader, step, text);
    }
  }

  SeededRun(Plan plan, Pipeline pipeline) {
    this.plan = plan;
    this.pipeline = pipeline;
    this.shop = pipeline.shop;
    this.random = plan.seed().part(plan.engine().ordinal()).random();
    this.migrations = new Migrations(shop, plan.setup().ownPublication(), random, this::note);
  }

  /** Returns the first finding of each kind for each reader. */
  List<Finding> run() throws SQLException, InterruptedException {
    write();
    for (Action action : plan.actions()) {
      migrations.perform(action);
      observe();
      if (random.nextInt(4) == 0) {
        migrations.correctOne();
        observe();
      }
    }
    while (migrations.hasFaults()) {
      migrations.correctOne();
      // After the last correction, the differences must also arrive without another write.
      if (random.nextBoolean()) {
        write();
      }
    }
    converge();
    return List.copyOf(findings.values());
  }

  List<String> timeline() {
    return timeline;
  }

  /** Sometimes continues at once, so that capture finds several migrations together. */
  private void observe() throws SQLException, InterruptedException {
    int pace = random.nextInt(4);
    if (pace == 1) {
      readAfterNow();
    }
    write();
    if (pace > 1) {
      readAfterNow();
    }
    if (pace > 0) {
      awaitCurrentOrHeld();
    }
    if (pace > 0 && lastReads.keySet().stream().anyMatch(migrations::mayHold)) {
      // The first changes have raced with the hold. These arrive during it.
      write();
    }
  }

  private void write() throws SQLException {
    for (int left = random.nextInt(1, 3); left > 0; left--) {
      shop.write(random);
    }
    note("  rows changed");
    readAll();
  }

  private void readAll() {
    for (Reader reader : Reader.values()) {
      for (Read read : pipeline.read(reader)) {
        check(reader, read);
        lastReads.put(reader, read);
      }
    }
  }

  private void check(Reader reader, Read read) {
    if (read.failure().startsWith(ErrorCode.INTERNAL_FAULT.name())) {
      report(Fault.INTERNAL_FAULT, reader, read.failure());
    }
    if (read.toString().contains(Table.HIDDEN_VALUE)) {
      report(Fault.HIDDEN_VALUE, reader, read.toString());
    }
    shop.history(reader).check(read).ifPresent(text -> report(Fault.WRONG_VALUE, reader, text));
  }

  /** Reads every result with {@code --after now}, and with the default options meanwhile. */
  private void readAfterNow() throws InterruptedException {
    Map<Reader, Future<AwaitCommitResponse>> waits = new EnumMap<>(Reader.class);
    for (Reader reader : Reader.values()) {
      if (!reader.isExternal()) {
        waits.put(reader, pipeline.results.awaitNow(reader));
      }
    }
    confirmed.clear();
    Map<String, List<Reader>> failures = new TreeMap<>();
    // Each wait has a deadline.
    Await.until(
        Await.FOREVER,
        POLL,
        () -> {
          for (Reader reader : List.copyOf(waits.keySet())) {
            if (waits.get(reader).isDone()) {
              Read read = finish(reader, waits.remove(reader));
              checkAfterNow(reader, read);
              if (read.failed()) {
                String code = read.failure().substring(0, read.failure().indexOf(':'));
                failures.computeIfAbsent(code, _ -> new ArrayList<>()).add(reader);
              }
            }
          }
          readAll();
          return waits.isEmpty();
        });
    note("  read after now; failed: " + failures);
  }

  private Read finish(Reader reader, Future<AwaitCommitResponse> wait) throws InterruptedException {
    try {
      return pipeline.results.read(reader, wait.get());
    } catch (ExecutionException e) {
      return Results.failed(e.getCause());
    }
  }

  private void checkAfterNow(Reader reader, Read read) {
    check(reader, read);
    if (!read.failed() && !read.isStale()) {
      Optional<String> difference = shop.history(reader).differenceFromPresent(read);
      if (difference.isEmpty()) {
        shop.history(reader).confirmPresent();
        confirmed.add(reader);
      } else {
        report(Fault.OUTDATED_AFTER_WAIT, reader, difference.get());
      }
    }
  }

  private void awaitCurrentOrHeld() throws InterruptedException {
    List<Reader> late =
        Await.value(
            TIMEOUT,
            POLL,
            () -> {
              readAll();
              return lastReads.keySet().stream()
                  .filter(it -> !faulty.contains(it) && !isCurrent(it) && !isHeld(it))
                  .toList();
            },
            List::isEmpty);
    late.forEach(reader -> report(Fault.NEITHER_CURRENT_NOR_HELD, reader, describe(reader)));
    note(
        "  held: " + lastReads.keySet().stream().filter(it -> lastReads.get(it).isHeld()).toList());
  }

  private boolean isCurrent(Reader reader) {
    Read read = lastReads.get(reader);
    return !read.failed() && shop.history(reader).differenceFromPresent(read).isEmpty();
  }

  private boolean isHeld(Reader reader) {
    Read read = lastReads.get(reader);
    // That action stops capture, which results report as BEHIND.
    boolean marked = migrations.has(Action.UNPUBLISH_UPDATES) ? read.isStale() : read.isHeld();
    return migrations.mayHold(reader) && (reader.isExternal() || marked || read.failed());
  }

  private void converge() throws InterruptedException {
    step = "the last correction";
    List<Reader> late =
        Await.value(
            TIMEOUT,
            POLL,
            () -> {
              readAll();
              List<Reader> behind = lastReads.keySet().stream().filter(it -> !isClean(it)).toList();
              if (!behind.isEmpty()) {
                return behind;
              }
              readAfterNow();
              return lastReads.keySet().stream()
                  .filter(it -> !isClean(it) || !(it.isExternal() || confirmed.contains(it)))
                  .toList();
            },
            List::isEmpty);
    late.forEach(reader -> report(Fault.NOT_CONVERGED, reader, describe(reader)));
    if (late.isEmpty()) {
      note("converged");
    }
  }

  private boolean isClean(Reader reader) {
    return isCurrent(reader) && !lastReads.get(reader).isMarked();
  }

  private String describe(Reader reader) {
    Read read = lastReads.get(reader);
    return shop.history(reader).differenceFromPresent(read).orElse("no value differs")
        + "; the default read "
        + read.describeMarks();
  }

  private void report(Fault fault, Reader reader, String text) {
    faulty.add(reader);
    var finding = new Finding(fault, reader, step, text);
    if (findings.putIfAbsent(fault + " " + reader, finding) == null) {
      note("  ! " + finding);
    }
  }

  private void note(String text) {
    if (!text.startsWith(" ")) {
      step = text;
    }
    LocalTime now = LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS);
    timeline.add("%s %s commit %d: %s".formatted(now, shop.schema, shop.lastCommit(), text));
    if (Boolean.getBoolean("timeline")) {
      System.out.println(timeline.getLast());
    }
  }
}
