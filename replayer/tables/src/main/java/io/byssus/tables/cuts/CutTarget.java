package io.byssus.tables.cuts;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets up to which an epoch reads the inputs that have cuts or marks.
 *
 * @param limits the first offset that must not be read, for each partition
 * @param resume the offsets in the topics of cuts, which the owner's group must commit before any
 *     record up to the limits is read. A successor then gets this target or a later one.
 * @param roots see {@link Mark#roots}
 * @param number see {@link Mark#number}
 */
public record CutTarget(
    Map<TopicPartition, Long> limits,
    Map<TopicPartition, OffsetAndMetadata> resume,
    Map<String, Mark.Root> roots,
    long number) {
  /** The target before the first epoch. */
  static final CutTarget NONE = new CutTarget(Map.of(), Map.of(), Map.of(), -1);

  /** Returns the mark for results that reflect exactly this target, given all their partitions. */
  public Mark mark(Map<TopicPartition, Long> resultEnds) {
    Map<String, List<Long>> offsets = new HashMap<>();
    for (TopicPartition partition : resultEnds.keySet()) {
      offsets.computeIfAbsent(partition.topic(), topic -> offsets(topic, resultEnds));
    }
    return new Mark(offsets, roots, number);
  }

  private static List<Long> offsets(String topic, Map<TopicPartition, Long> ends) {
    List<Long> offsets = new ArrayList<>();
    while (ends.containsKey(new TopicPartition(topic, offsets.size()))) {
      offsets.add(ends.get(new TopicPartition(topic, offsets.size())));
    }
    return offsets;
  }

  /** The target of one record in a topic of cuts. */
  static CutTarget of(
      TopicPartition cuts,
      long offset,
      Map<String, List<Long>> offsets,
      Map<String, Mark.Root> roots,
      long number) {
    Map<TopicPartition, Long> limits = new HashMap<>();
    offsets.forEach(
        (topic, ends) -> {
          for (int p = 0; p < ends.size(); p++) {
            limits.put(new TopicPartition(topic, p), ends.get(p));
          }
        });
    return new CutTarget(limits, Map.of(cuts, new OffsetAndMetadata(offset)), roots, number);
  }

  /** Adds the target of other inputs. A root of both gets the lower offsets. */
  CutTarget and(CutTarget other) {
    Map<TopicPartition, Long> allLimits = new HashMap<>(limits);
    allLimits.putAll(other.limits);
    Map<TopicPartition, OffsetAndMetadata> allOffsets = new HashMap<>(resume);
    allOffsets.putAll(other.resume);
    Map<String, Mark.Root> allRoots = new HashMap<>(roots);
    other.roots.forEach((topic, root) -> allRoots.merge(topic, root, CutTarget::lower));
    return new CutTarget(allLimits, allOffsets, allRoots, roots.isEmpty() ? other.number : number);
  }

  private static Mark.Root lower(Mark.Root one, Mark.Root other) {
    return new Mark.Root(
        IntStream.range(0, one.offsets().size())
            .mapToObj(p -> Math.min(one.offsets().get(p), other.offsets().get(p)))
            .toList(),
        one.use().and(other.use()));
  }

  /** Returns this target without limits below those of an earlier one. */
  CutTarget after(CutTarget earlier) {
    Map<TopicPartition, Long> raised = new HashMap<>(limits);
    earlier.limits.forEach((partition, limit) -> raised.merge(partition, limit, Math::max));
    return new CutTarget(raised, resume, roots, number);
  }

  /** Whether an epoch from one target to the other would neither read nor mark anything new. */
  boolean repeats(CutTarget other) {
    return limits.equals(other.limits) && roots.equals(other.roots);
  }

  long records() {
    return limits.values().stream().mapToLong(Long::longValue).sum();
  }
}
