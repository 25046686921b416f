package io.byssus.tables.cuts;

import io.byssus.tables.Cut;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/** The marks of one derived input, from that of the current target on. Not thread-safe. */
final class InputMarks {
  final CutInput input;

  /** By number. Of marks with equal roots, the last one is stored under the first number. */
  private final NavigableMap<Long, CutTarget> marks = new TreeMap<>();

  private long position;

  /** See {@link #startAtLastBefore}; negative if reading starts at a committed mark. */
  private long start = -1;

  InputMarks(CutInput input) {
    this.input = input;
  }

  /** Ignores all marks before an offset, except the last one. */
  void startAtLastBefore(long end) {
    start = end;
  }

  /** Returns whether the poll had anything for this input. */
  boolean add(ConsumerRecords<byte[], byte[]> records) {
    for (ConsumerRecord<byte[], byte[]> record : records.records(input.cuts())) {
      Mark.of(record).ifPresent(mark -> add(record.offset(), mark));
    }
    OffsetAndMetadata next = records.nextOffsets().get(input.cuts());
    position = next == null ? position : next.offset();
    return next != null;
  }

  private void add(long offset, Mark mark) {
    if (offset < start) {
      marks.clear();
    }
    long number = input.sources().size() == 1 ? mark.number() : offset;
    CutTarget last = marks.isEmpty() ? CutTarget.NONE : marks.lastEntry().getValue();
    boolean sameCommit = !marks.isEmpty() && last.roots().equals(mark.roots());
    number = sameCommit ? last.number() : Math.max(number, last.number());
    CutTarget added = CutTarget.of(input.cuts(), offset, mark.offsets(), mark.roots(), number);
    if (!added.repeats(last)) {
      marks.put(number, added);
      CutNumbers.thin(marks);
    }
  }

  /** The offset that follows the records that were added. */
  long position() {
    return position;
  }

  /** Whether it is certain that the input has not yet written a mark. */
  boolean hasNone() {
    return start >= 0 && position >= start && marks.isEmpty();
  }

  /** The marks by number. */
  NavigableMap<Long, CutTarget> all() {
    return position < start ? new TreeMap<>() : marks;
  }

  /** The roots of the last mark. All marks of a generation have the same topics and columns. */
  Optional<Map<String, Mark.Root>> roots() {
    return Optional.ofNullable(marks.lastEntry()).map(last -> last.getValue().roots());
  }

  /**
   * The mark at which the results equal the commit of a source's cut. An input writes no mark while
   * its roots are unchanged, so the mark can have another number.
   */
  Optional<CutTarget> at(long number, Cut cut) {
    return matching(
            all().higherEntry(number), cut, (root, offsets) -> root.offsets().equals(offsets))
        .or(() -> matching(all().floorEntry(number), cut, Mark.Root::includes));
  }

  private static Optional<CutTarget> matching(
      Map.Entry<Long, CutTarget> mark, Cut cut, BiPredicate<Mark.Root, List<Long>> matches) {
    return Optional.ofNullable(mark)
        .map(Map.Entry::getValue)
        .filter(
            found ->
                found.roots().entrySet().stream()
                    .allMatch(
                        root -> matches.test(root.getValue(), cut.offsets().get(root.getKey()))));
  }

  /** Whether a mark follows the one that a target has. */
  boolean isAheadOf(CutTarget target) {
    return !marks.isEmpty() && offset(marks.lastEntry().getValue()) > offset(target);
  }

  /** Drops the marks before the one that a target has. */
  void dropBefore(CutTarget target) {
    while (marks.size() > 1 && offset(marks.firstEntry().getValue()) < offset(target)) {
      marks.pollFirstEntry();
    }
  }

  private long offset(CutTarget target) {
    OffsetAndMetadata offset = target.resume().get(input.cuts());
    return offset == null ? -1 : offset.offset();
  }
}
