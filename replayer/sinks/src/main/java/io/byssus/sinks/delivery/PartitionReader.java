package io.byssus.sinks.delivery;

import com.google.protobuf.ByteString;
import io.byssus.engine.KeyIndexes;
import io.byssus.sinks.delivery.Cursor.Handover;
import io.byssus.sinks.delivery.Delivery.Condition;
import io.byssus.sinks.delivery.LatestRows.Range;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Turns one partition of the generations' outputs into deliveries: it follows the output, performs
 * handovers, and finds the current rows of replayed dead letters. It reads nothing until its cursor
 * is committed, because the cursor determines the sequences.
 */
final class PartitionReader {
  private final SenderSettings settings;
  private final KeyIndexes indexes;
  private final BiConsumer<Delivery, Cursor> output;
  private Set<ByteString> replays = new LinkedHashSet<>();
  private long replaysEnd;
  private Cursor cursor;
  private boolean committed;
  private Pass pass = Pass.NONE;
  private long position;

  /**
   * Waits for {@link #committed}.
   *
   * @param output receives each delivery with the cursor from which it would be found again
   */
  PartitionReader(
      SenderSettings settings,
      KeyIndexes indexes,
      Cursor cursor,
      BiConsumer<Delivery, Cursor> output) {
    this.settings = settings;
    this.indexes = indexes;
    this.cursor = cursor;
    this.output = output;
  }

  /** The cursor from which all deliveries that have not been output yet are found. */
  Cursor cursor() {
    return cursor;
  }

  boolean awaitsCommit() {
    return !committed;
  }

  boolean awaitsHandover() {
    return committed && pass.equals(Pass.NONE);
  }

  boolean hasReplays() {
    return !replays.isEmpty();
  }

  /** Where to read next; empty while waiting. */
  Optional<ReadPosition> position() {
    return pass.equals(Pass.NONE)
        ? Optional.empty()
        : Optional.of(new ReadPosition(pass.generation(), position));
  }

  void handOver(Cursor planned) {
    cursor = planned;
    committed = false;
  }

  void committed(Cursor stored) {
    if (!committed && stored.equals(cursor)) {
      committed = true;
      enter(settings.store() ? catchUp() : follow());
    }
  }

  void replay(List<ByteString> keys, long nextRequest) {
    replays.addAll(keys);
    replaysEnd = nextRequest;
    if (pass.advances() && cursor.handover().isEmpty()) {
      enter(follow());
    }
  }

  /** Processes the changes from {@link #position} up to, but not including, {@code next}. */
  void accept(List<Change> changes, long next) {
    for (Change change : changes) {
      if (change.offset() < pass.to()) {
        pass.visitor().accept(change);
      }
    }
    position = Math.min(next, pass.to());
    if (pass.advances()) {
      cursor = cursor.at(position);
    }
    if (position == pass.to()) {
      enter(pass.next().get());
    }
  }

  private void enter(Pass first) {
    pass = first;
    while (pass.from() >= pass.to()) {
      pass = pass.next().get();
    }
    position = pass.from();
  }

  private Pass follow() {
    Optional<Handover> plan = cursor.handover();
    boolean diverted = cursor.loaded() && !settings.store();
    if (plan.isEmpty() && (cursor.generation() != settings.generation() || diverted)) {
      return Pass.NONE;
    }
    if (plan.isEmpty() && hasReplays()) {
      return findReplayed();
    }
    return new Pass(
        cursor.generation(),
        cursor.offset(),
        plan.map(Handover::oldEnd).orElse(Long.MAX_VALUE),
        true,
        change -> {
          if (!change.snapshot() || settings.replay() || settings.store()) {
            output.accept(delivery(cursor, change, Condition.ALWAYS), cursor.at(change.offset()));
          }
        },
        this::reconcile);
  }

  /** Sends the changes that the old output lacks, and then the last state of each selected row. */
  private Pass reconcile() {
    Cursor after = cursor.handedOver(settings.generation());
    var difference = new OutputDifference(cursor.generation(), cursor.handover().get(), indexes);
    return difference.find(
        change -> output.accept(delivery(after, change, Condition.UNLESS_DELIVERED), cursor),
        () -> sendLastStates(difference, after));
  }

  private Pass sendLastStates(OutputDifference difference, Cursor after) {
    Handover plan = cursor.handover().orElseThrow();
    return new LatestRows(
            recent(plan.target(), plan.newRecent(), plan.newStart(), difference),
            List.of(recent(cursor.generation(), plan.oldRecent(), plan.oldEnd(), difference)),
            Set.of(),
            indexes.open(),
            after.base() / 1_000,
            (change, recent) -> {
              Condition condition = recent ? Condition.UNLESS_DELIVERED : Condition.IF_DIFFERENT;
              if (!difference.wasFound(change)) {
                output.accept(delivery(after, difference.typed(change), condition), cursor);
              }
            },
            () -> {
              difference.close();
              return continueAt(after);
            })
        .begin();
  }

  private Range recent(int generation, long from, long to, OutputDifference difference) {
    boolean all = cursor.handover().orElseThrow().allRows();
    return new Range(
        generation,
        all || difference.compares() ? 0 : from,
        to,
        it -> (!it.snapshot() && it.offset() >= from) || difference.differs(it),
        all);
  }

  /** Earlier inputs of a row would cost calls, and could replace a newer committed result. */
  private Pass catchUp() {
    return latest(cursor.offset(), cursor.readTo(), Set.of(), cursor.caughtUp());
  }

  private Pass findReplayed() {
    Set<ByteString> keys = replays;
    replays = new LinkedHashSet<>();
    return latest(cursor.offset(), cursor.offset(), keys, cursor.replayedTo(replaysEnd));
  }

  private Pass latest(long from, long to, Set<ByteString> requested, Cursor after) {
    return new LatestRows(
            new Range(cursor.generation(), from, to, change -> true, true),
            List.of(),
            requested,
            indexes.open(),
            cursor.base() / 1_000,
            (change, recent) -> output.accept(delivery(cursor, change, Condition.ALWAYS), cursor),
            () -> continueAt(after))
        .begin();
  }

  private Pass continueAt(Cursor after) {
    cursor = after;
    return follow();
  }

  private static Delivery delivery(Cursor in, Change change, Condition condition) {
    return new Delivery(in.generation(), in.base() + change.offset() + 1, change, condition);
  }
}
