package io.byssus.sinks.delivery;

import io.byssus.sinks.delivery.Alignment.Comparison;
import io.byssus.sinks.delivery.Alignment.Order;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The committed state of one partition of a sender.
 *
 * @param generation whose output is read
 * @param base the sequence of a change is this plus its offset plus 1
 * @param offset all earlier changes are finished
 * @param replayed the offset of the first unfinished request to replay a dead letter
 * @param readTo with {@code store}: results of the changes before this offset may be committed
 * @param loaded with {@code store}: whether every row of the first load has its result. Otherwise:
 *     whether another generation finished the handover of all rows, possibly at another URL
 */
public record Cursor(
    int generation,
    long base,
    long offset,
    long replayed,
    long readTo,
    boolean loaded,
    Optional<Handover> handover) {
  /** Leaves room for a former owner of the partition that has read past the handover. */
  private static final long BASE_MARGIN = 1_000_000;

  /**
   * The offsets at which one generation's output is left and another's is entered.
   *
   * @param base the {@link Cursor#base} afterwards
   * @param oldRecent the old output's end when the handover began
   * @param newRecent the new output's end, taken next
   * @param oldEnd the old output's end, taken next; it is sent up to here
   * @param newStart the new output's end, taken last; it is sent from here
   * @param allRows whether all rows are compared with the ledger, and not only the recent ones
   */
  public record Handover(
      int target,
      long base,
      long oldRecent,
      long newRecent,
      long oldEnd,
      long newStart,
      boolean allRows,
      Alignment alignment) {}

  /** The first cursor of a notifying sink, whose first load ends at an offset. */
  public static Cursor notifying(int generation, long loadEnd, boolean replay, long nowMs) {
    return new Cursor(generation, 0, 0, 0, 0, false, Optional.empty())
        .handingOver(generation, 0, loadEnd, 0, loadEnd, replay, Alignment.none(0, loadEnd), nowMs);
  }

  /** The first cursor of a generation that stores responses. */
  public static Cursor storing(int generation, long loadEnd) {
    return new Cursor(generation, 0, 0, 0, loadEnd, false, Optional.empty());
  }

  /** A base is a time in microseconds, so a sink that is created again continues above it. */
  Cursor handingOver(
      int target,
      long oldRecent,
      long newRecent,
      long oldEnd,
      long newStart,
      boolean allRows,
      Alignment alignment,
      long nowMs) {
    long next = Math.max(nowMs * 1_000, base + oldEnd + BASE_MARGIN);
    var plan =
        new Handover(target, next, oldRecent, newRecent, oldEnd, newStart, allRows, alignment);
    return new Cursor(generation, base, offset, replayed, readTo, loaded, Optional.of(plan));
  }

  /** The cursor after a generation's sender has finished the handover. */
  Cursor handedOver(int sender) {
    Handover plan = handover.orElseThrow();
    boolean diverted = plan.allRows() && plan.target() != sender;
    return new Cursor(
        plan.target(), plan.base(), plan.newStart(), replayed, 0, diverted, Optional.empty());
  }

  Cursor at(long next) {
    return new Cursor(generation, base, next, replayed, readTo, loaded, handover);
  }

  Cursor replayedTo(long next) {
    return new Cursor(generation, base, offset, next, readTo, loaded, handover);
  }

  Cursor havingRead(long end) {
    return new Cursor(generation, base, offset, replayed, end, loaded, handover);
  }

  Cursor caughtUp() {
    return new Cursor(generation, base, readTo, replayed, readTo, true, handover);
  }

  /** Whether the sender still has to read a generation's output. */
  public boolean needs(int number) {
    return generation == number || handover.filter(plan -> plan.target() == number).isPresent();
  }

  /** The generation whose output has the changes that are made from now on. */
  public int destination() {
    return handover.map(Handover::target).orElse(generation);
  }

  /** The stored form: numbers separated by commas. Release 4 lacks and ignores the last four. */
  @SuppressWarnings("EnumOrdinal") // The enums state that their order is stored.
  public String encode() {
    List<Number> all =
        new ArrayList<>(
            List.<Number>of(generation, base, offset, replayed, readTo, loaded ? 1 : 0));
    handover.ifPresent(
        h ->
            all.addAll(
                List.<Number>of(
                    h.target(),
                    h.base(),
                    h.oldRecent(),
                    h.newRecent(),
                    h.oldEnd(),
                    h.newStart(),
                    h.allRows() ? 1 : 0,
                    h.alignment().oldSince(),
                    h.alignment().newSince(),
                    h.alignment().order().ordinal(),
                    h.alignment().comparison().ordinal())));
    return all.stream().map(Number::toString).collect(Collectors.joining(","));
  }

  /** Reads {@link #encode}. */
  public static Cursor decode(String text) {
    long[] n = Arrays.stream(text.split(",", -1)).mapToLong(Long::parseLong).toArray();
    Optional<Handover> plan = n.length == 6 ? Optional.empty() : Optional.of(handover(n));
    return new Cursor((int) n[0], n[1], n[2], n[3], n[4], n[5] == 1, plan);
  }

  @SuppressWarnings("EnumOrdinal")
  private static Handover handover(long[] n) {
    Alignment alignment =
        n.length == 13
            ? Alignment.none(n[10], n[11])
            : new Alignment(
                n[13], n[14], Order.values()[(int) n[15]], Comparison.values()[(int) n[16]]);
    return new Handover((int) n[6], n[7], n[8], n[9], n[10], n[11], n[12] == 1, alignment);
  }
}
