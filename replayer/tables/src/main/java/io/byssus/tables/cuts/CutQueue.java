package io.byssus.tables.cuts;

import io.byssus.definitions.DefinitionName;
import io.byssus.tables.Cut;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Chooses the targets of a generation's epochs from the cuts and marks of its inputs. A target has
 * each source's tables, and all results that derive from that source alone, at one commit. It has
 * no limits for inputs without cuts. See decision 0079.
 *
 * <p>An owner creates one for each assignment. It does no I/O, and is not thread-safe.
 */
public final class CutQueue {
  /** Cuts are merged up to this many records, so that results advance during a backlog. */
  static final long EPOCH_RECORDS = 20_000;

  private static final long REQUEST_NANOS = Cut.REQUEST_INTERVAL.toNanos();

  /** Each request is answered with a cut, so a longer wait has a cause. */
  public static final long SILENCE_NANOS = 3 * REQUEST_NANOS;

  private final List<AlignedInputs> groups;
  private final LongSupplier nanos;

  /** By topic, when the last request was sent there. */
  private final Map<String, Long> requestedAt = new HashMap<>();

  /** Since when some inputs have needed a target without getting one. */
  private final Map<AlignedInputs, Long> waitingSince = new HashMap<>();

  private final Map<AlignedInputs, CutTarget> offered = new HashMap<>();

  public CutQueue(List<CutInput> inputs, LongSupplier nanos) {
    this.nanos = nanos;
    Map<Object, List<CutInput>> bySource = new LinkedHashMap<>();
    for (CutInput input : inputs) {
      if (input.hasCuts()) {
        // The combinations of cuts that two inputs with several sources take may never meet.
        Object key = input.sources().size() == 1 ? input.sources() : input;
        bySource.computeIfAbsent(key, any -> new ArrayList<>()).add(input);
      }
    }
    groups = bySource.values().stream().map(AlignedInputs::new).toList();
  }

  /** The topics of cuts and marks that the owner must read. Each has one partition. */
  public Set<String> topics() {
    return Stream.concat(
            groups.stream().flatMap(group -> group.sourceCuts().stream()), marks().stream())
        .map(TopicPartition::topic)
        .collect(Collectors.toSet());
  }

  /** The partitions of the inputs' marks. A sleeping generation must wake for their records. */
  public List<TopicPartition> marks() {
    return inputMarks().map(marks -> marks.input.cuts()).toList();
  }

  /** How far the {@link #marks} have been read. */
  public Map<TopicPartition, Long> markPositions() {
    return inputMarks()
        .collect(Collectors.toMap(marks -> marks.input.cuts(), InputMarks::position));
  }

  private Stream<InputMarks> inputMarks() {
    return groups.stream().flatMap(group -> group.derived().stream());
  }

  List<AlignedInputs> groups() {
    return groups;
  }

  /** Takes the cuts and marks of a poll, and ignores its other records. */
  public void add(ConsumerRecords<byte[], byte[]> records) {
    groups.forEach(group -> group.add(records));
  }

  /**
   * Offers the next target; empty if it would change neither the limits nor the roots. The owner
   * commits {@link CutTarget#resume}, and then calls {@link #take}.
   *
   * @param round whether readers may have to align this generation with others. Otherwise the
   *     newest cut is chosen unless there is a backlog, which saves an epoch now and then.
   */
  public Optional<CutTarget> next(boolean round) {
    offered.clear();
    groups.forEach(group -> group.next(round).ifPresent(target -> offered.put(group, target)));
    return offered.isEmpty() ? Optional.empty() : Optional.of(with(offered));
  }

  /** Makes the last result of {@link #next} the current target. */
  public void take() {
    offered.forEach(AlignedInputs::take);
    waitingSince.keySet().removeAll(offered.keySet());
    offered.clear();
  }

  /** The target that was last taken. It has no limits for inputs that had no cut yet. */
  public CutTarget current() {
    return with(Map.of());
  }

  private CutTarget with(Map<AlignedInputs, CutTarget> next) {
    return groups.stream()
        .map(group -> next.getOrDefault(group, group.current()))
        .reduce(CutTarget::and)
        .orElse(CutTarget.NONE);
  }

  /** Whether the current target has all inputs with cuts. No result may be published before. */
  public boolean hasTarget() {
    return groups.stream().allMatch(AlignedInputs::hasTarget);
  }

  /** Whether there is a target, and no later cut or mark is waiting. */
  public boolean isIdle() {
    return groups.stream().noneMatch(AlignedInputs::isBehind);
  }

  /**
   * Returns the requests for cuts and marks that are due; none while the inputs are idle. A lost
   * request is repeated. The caller must skip a request whose topic does not exist.
   *
   * @param unread whether an input topic has records that are not yet processed. Transaction
   *     markers and aborted records must not count, because no cut follows them.
   */
  public List<ProducerRecord<byte[], byte[]>> requests(Predicate<String> unread) {
    long now = nanos.getAsLong();
    List<ProducerRecord<byte[], byte[]>> due = new ArrayList<>();
    for (AlignedInputs group : groups) {
      boolean needed = group.needsTarget(unread);
      if (needed && group.next(false).isEmpty()) {
        waitingSince.putIfAbsent(group, now);
      } else {
        waitingSince.remove(group);
      }
      if (needed) {
        due.addAll(group.requests(unread, topic -> isDue(topic, now)));
      }
    }
    due.forEach(request -> requestedAt.put(request.topic(), now));
    return due;
  }

  private boolean isDue(String topic, long now) {
    return !requestedAt.containsKey(topic) || now - requestedAt.get(topic) >= REQUEST_NANOS;
  }

  /** Describes each input that has withheld a needed target for some seconds. */
  public List<String> obstacles() {
    long now = nanos.getAsLong();
    return groups.stream()
        .filter(group -> now - waitingSince.getOrDefault(group, now) >= SILENCE_NANOS)
        .map(AlignedInputs::obstacle)
        .toList();
  }

  /** The text of an obstacle. */
  public static String waitingFor(DefinitionName input, String reason) {
    return "waiting for %s, because %s; see 'byssus describe %1$s'".formatted(input, reason);
  }
}
