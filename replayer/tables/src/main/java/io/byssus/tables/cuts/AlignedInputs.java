package io.byssus.tables.cuts;

import com.google.common.collect.Maps;
import io.byssus.keys.TableName;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Cut;
import io.byssus.tables.TableInput;
import io.byssus.tables.TableKind.Trait;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Inputs that advance together: a source's tables and all results that derive from that source
 * alone, or else one derived input. Not thread-safe.
 */
final class AlignedInputs {
  /** Empty for a single derived input, whose marks suffice. */
  private final Optional<ChangeTopics> source;

  private final Map<String, ColumnUse> captured = new HashMap<>();
  private final List<InputMarks> derived = new ArrayList<>();

  /** By offset, the source's cuts that cover all roots, without other tables and repetitions. */
  private final NavigableMap<Long, Cut> cuts = new TreeMap<>();

  /** By number, the targets that can follow the current one. */
  private final NavigableMap<Long, CutTarget> candidates = new TreeMap<>();

  private CutTarget current = CutTarget.NONE;

  /** The topics that the source's last cut does not cover. */
  private List<String> stale = List.of();

  /** Those of them whose tables cannot be captured. */
  private List<String> uncapturable = List.of();

  /** Those of them whose tables lack a used column. */
  private List<String> lacking = List.of();

  AlignedInputs(List<CutInput> inputs) {
    for (CutInput input : inputs) {
      if (input.isDerived()) {
        derived.add(new InputMarks(input));
      } else {
        captured.putAll(input.uses());
      }
    }
    source =
        inputs.size() == 1 && captured.isEmpty()
            ? Optional.empty()
            : inputs.get(0).sources().stream().findFirst();
  }

  /** The source's partition of cuts, if it is read. */
  Optional<TopicPartition> sourceCuts() {
    return source.map(topics -> new TopicPartition(topics.cuts(), 0));
  }

  List<InputMarks> derived() {
    return derived;
  }

  /** The topics of the tables and results. */
  Stream<String> topics() {
    return Stream.concat(
        captured.keySet().stream(),
        derived.stream().flatMap(marks -> marks.input.uses().keySet().stream()));
  }

  void add(ConsumerRecords<byte[], byte[]> records) {
    boolean changed = false;
    for (InputMarks marks : derived) {
      changed |= marks.add(records);
    }
    // Until then the roots are unknown, and a later request replaces these cuts.
    if (hasRoots()) {
      for (var record : sourceCuts().map(records::records).orElse(List.of())) {
        changed |= add(record);
      }
    }
    if (changed) {
      findCandidates();
    }
  }

  private boolean add(ConsumerRecord<byte[], byte[]> record) {
    Cut cut = Cut.fromJson(record.value());
    Map<String, ColumnUse> roots = roots();
    stale = roots.keySet().stream().filter(topic -> !cut.covers(topic, roots.get(topic))).toList();
    uncapturable = stale.stream().filter(cut::isUncapturable).toList();
    lacking = stale.stream().filter(one -> !cut.missing(one, roots.get(one)).isEmpty()).toList();
    var own = new Cut(Maps.filterKeys(cut.offsets(), roots::containsKey));
    if (!stale.isEmpty() || (!cuts.isEmpty() && cuts.lastEntry().getValue().equals(own))) {
      return false;
    }
    cuts.put(record.offset(), own);
    CutNumbers.thin(cuts);
    return true;
  }

  private boolean hasRoots() {
    return derived.stream().allMatch(marks -> marks.roots().isPresent());
  }

  private Map<String, ColumnUse> roots() {
    Map<String, ColumnUse> roots = new HashMap<>(captured);
    for (InputMarks marks : derived) {
      marks
          .roots()
          .orElse(Map.of())
          .forEach((topic, root) -> roots.merge(topic, root.use(), ColumnUse::and));
    }
    return roots;
  }

  private void findCandidates() {
    candidates.clear();
    if (source.isEmpty()) {
      derived.get(0).all().values().forEach(this::offer);
    }
    cuts.forEach((number, cut) -> target(number, cut).ifPresent(this::offer));
    if (candidates.size() > 1) {
      // An input with events has ever new marks for the current cut, which must not always win.
      candidates.remove(current.number());
    }
  }

  private void offer(CutTarget target) {
    CutTarget previous = candidates.isEmpty() ? current : candidates.lastEntry().getValue();
    CutTarget raised = target.after(previous);
    if (!raised.repeats(previous)) {
      candidates.put(target.number(), raised);
    }
  }

  /** Empty if an input has no mark for the cut. */
  private Optional<CutTarget> target(long number, Cut cut) {
    Map<String, List<Long>> offsets = Maps.filterKeys(cut.offsets(), captured::containsKey);
    Map<String, Mark.Root> roots = new HashMap<>();
    roots().forEach((topic, use) -> roots.put(topic, new Mark.Root(cut.offsets().get(topic), use)));
    Optional<CutTarget> target =
        Optional.of(CutTarget.of(sourceCuts().orElseThrow(), number, offsets, roots, number));
    for (InputMarks marks : derived) {
      target = target.flatMap(others -> marks.at(number, cut).map(others::and));
    }
    return target;
  }

  CutTarget current() {
    return current;
  }

  boolean hasTarget() {
    return !current.resume().isEmpty();
  }

  /** See {@link CutQueue#next}. */
  Optional<CutTarget> next(boolean round) {
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    CutTarget newest = candidates.lastEntry().getValue();
    if (!round && newest.records() - current.records() <= CutQueue.EPOCH_RECORDS) {
      return Optional.of(newest);
    }
    long number = CutNumbers.roundest(candidates.firstKey(), candidates.lastKey());
    return Optional.of(candidates.floorEntry(number).getValue());
  }

  void take(CutTarget target) {
    current = target;
    cuts.headMap(target.number(), false).clear();
    derived.forEach(marks -> marks.dropBefore(target));
    findCandidates();
  }

  /** Whether a cut or a mark follows the current target, or there is no target. */
  boolean isBehind() {
    return !hasTarget()
        || cuts.higherKey(current.number()) != null
        || derived.stream().anyMatch(marks -> marks.isAheadOf(current));
  }

  /** Whether a later target is needed. {@code unread} is as in {@link CutQueue#requests}. */
  boolean needsTarget(Predicate<String> unread) {
    return isBehind() || topics().anyMatch(unread);
  }

  /**
   * The requests to the source, and to those views whose marks are awaited. A request to a view
   * wakes its readers, so a new owner must not send one merely because it has no target yet.
   */
  List<ProducerRecord<byte[], byte[]>> requests(Predicate<String> unread, Predicate<String> isDue) {
    List<ProducerRecord<byte[], byte[]>> requests = new ArrayList<>();
    if (source.isPresent() && isDue.test(source.get().probes()) && hasRoots()) {
      requests.add(Cut.request(source.get().probes(), roots().keySet()));
    }
    for (InputMarks marks : derived) {
      Set<String> results = marks.input.uses().keySet();
      if (Trait.DOCUMENTS.holdsFor(marks.input.from())
          && isDue.test(marks.input.topics().cuts())
          && isAwaited(marks, unread)) {
        requests.add(Cut.request(marks.input.topics().cuts(), results));
      }
    }
    return requests;
  }

  private boolean isAwaited(InputMarks marks, Predicate<String> unread) {
    if (!hasTarget()) {
      return marks.hasNone() || (!cuts.isEmpty() && lags(marks));
    }
    return lags(marks)
        || marks.isAheadOf(current)
        || marks.input.uses().keySet().stream().anyMatch(unread);
  }

  private boolean lags(InputMarks marks) {
    return marks.all().isEmpty()
        || (!cuts.isEmpty() && marks.at(cuts.lastKey(), cuts.lastEntry().getValue()).isEmpty());
  }

  /** Describes what the next target waits for. */
  String obstacle() {
    Optional<InputMarks> lagging =
        derived.stream().filter(marks -> source.isEmpty() || lags(marks)).findFirst();
    if (lagging.isPresent() && stale.isEmpty()) {
      return CutQueue.waitingFor(
          lagging.get().input.from(), "it is down, behind, or waiting for its own inputs");
    }
    ChangeTopics topics = source.orElseThrow();
    String reason = "it is down, behind, or within a large transaction";
    if (!uncapturable.isEmpty()) {
      reason = "it cannot capture the table " + tables(topics, uncapturable);
    } else if (!lacking.isEmpty()) {
      reason = "a used column of " + tables(topics, lacking) + " was dropped or renamed";
    } else if (!stale.isEmpty()) {
      reason =
          "it is reading rows of "
              + tables(topics, stale)
              + " for a first load, a migration, a cascade or updates with TOASTed values";
    }
    return CutQueue.waitingFor(TableInput.parse(topics.source()), reason);
  }

  private static String tables(ChangeTopics source, List<String> topics) {
    return topics.stream()
        .flatMap(topic -> source.table(topic).stream())
        .map(TableName::toString)
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
