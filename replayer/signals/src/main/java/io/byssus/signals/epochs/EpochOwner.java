package io.byssus.signals.epochs;

import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.epochs.EpochBarrier.Drained;
import io.byssus.tables.cuts.CutQueue;
import io.byssus.tables.cuts.CutTarget;
import io.byssus.tables.cuts.Mark;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs the epochs of a gated generation, for as long as one replayer owns it. In each epoch it
 * commits a target, which opens the gates of all replayers up to a commit; waits until the topology
 * has drained; copies the last draft of each key to the result topics; and writes a mark. See
 * decision 0107.
 *
 * <p>It must not be used after a method has failed. Not thread-safe.
 */
final class EpochOwner {
  /** The metadata of the offsets in the topics of cuts, until their target has a mark. */
  private static final String UNMARKED = "unmarked";

  private final EpochPlan plan;
  private final CutQueue queue;
  private final EpochLog log;
  private final EpochGate gate;
  private final Settings settings;
  private final EpochBarrier barrier;
  private final Set<String> inputTopics;
  private final Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();

  /** The offsets that follow the results in the marked table; empty before the first are known. */
  private final Map<TopicPartition, Long> resultEnds = new HashMap<>();

  /** The target of the last mark; null unless it was needed before the queue had one. */
  private CutTarget recovered;

  private boolean unmarked;
  private boolean open;

  /** The rules that the model test switches off, to show that each is needed. */
  enum Rule {
    STAGE_ORDER,
    AWAIT_DEFERRED,
    RECHECK_SCANS,
    LAST_ONLY,
    QUIET_EPOCHS
  }

  /**
   * Limits on the heap.
   *
   * @param draftBytes for the last drafts of an epoch
   * @param chunkBytes for the results of one Kafka transaction
   */
  record Settings(int draftBytes, int chunkBytes, Set<Rule> off) {
    private static final int BYTES =
        (int) Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 128);
    static final Settings DEFAULT = new Settings(BYTES, BYTES / 2, Set.of());
  }

  /**
   * Continues where the previous owner has stopped.
   *
   * @param queue starts at the committed target, or at a later one
   * @param inputs the partitions of the input tables
   */
  EpochOwner(
      EpochPlan plan,
      CutQueue queue,
      List<TopicPartition> inputs,
      EpochLog log,
      EpochGate gate,
      Settings settings) {
    this.plan = plan;
    this.queue = queue;
    this.log = log;
    this.gate = gate;
    this.settings = settings;
    barrier = new EpochBarrier(plan, log, settings.off());
    inputTopics = Set.copyOf(plan.inputTopics());
    List<TopicPartition> cuts = queue.topics().stream().map(t -> new TopicPartition(t, 0)).toList();
    List<TopicPartition> all = new ArrayList<>(inputs);
    all.addAll(cuts);
    all.addAll(plan.draft());
    committed.putAll(log.committed(all));
    unmarked =
        cuts.stream()
            .map(committed::get)
            .anyMatch(offset -> offset == null || offset.metadata().equals(UNMARKED));
    gate.follow(committed, inputTopics);
  }

  /** Whether an epoch has begun, and {@link #step} must be called again soon. */
  boolean isInEpoch() {
    return open && (queue.hasTarget() || isMarked());
  }

  /** Whether the last mark covers all input that the gates have admitted. */
  boolean isMarked() {
    return !unmarked;
  }

  /** A source that is down sends no cut, but an erasure must still be published. */
  private void recoverTarget() {
    var marks = new TopicPartition(plan.topics().cuts(), 0);
    log.read(
        Map.of(),
        log.ends(List.of(marks)),
        record ->
            Mark.of(record)
                .ifPresent(
                    last ->
                        recovered =
                            new CutTarget(Map.of(), Map.of(), last.roots(), last.number())));
    unmarked = recovered == null;
  }

  /** The offsets before which the draft is published. */
  Map<TopicPartition, Long> publishedDraft() {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    plan.draft().forEach(partition -> offsets.put(partition, offset(partition)));
    return offsets;
  }

  private long offset(TopicPartition partition) {
    return committed.containsKey(partition) ? committed.get(partition).offset() : 0;
  }

  /** Repeats the target if the draft has records that no input has caused, as an erasure does. */
  void observe(Map<TopicPartition, Long> ends) {
    open |= plan.draft().stream().anyMatch(partition -> ends.get(partition) > offset(partition));
  }

  /** Commits the same offsets again, so that Kafka does not expire them. */
  void keepOffsets() {
    log.commit(committed);
  }

  /** Ends the epoch if its work is done, and begins the next one if there is a target. */
  void step() {
    if (isInEpoch() && !queue.hasTarget() && recovered == null) {
      recoverTarget();
    }
    if (isInEpoch()) {
      barrier.check(queue.current().limits()).ifPresent(this::publish);
    }
    if (!isInEpoch() || !queue.hasTarget()) {
      queue.next(true).ifPresent(this::begin);
    }
  }

  private void begin(CutTarget target) {
    // A new owner starts with a target that may have its mark already.
    unmarked |=
        settings.off().contains(Rule.QUIET_EPOCHS)
            || target.limits().entrySet().stream().anyMatch(l -> l.getValue() > offset(l.getKey()))
            || queue.marks().stream()
                .filter(target.resume()::containsKey)
                .anyMatch(marks -> target.resume().get(marks).offset() != offset(marks));
    Map<TopicPartition, OffsetAndMetadata> offsets = resume(target, unmarked ? UNMARKED : "");
    target.limits().forEach((at, limit) -> offsets.put(at, EpochGate.offset(offset(at), limit)));
    log.commit(offsets);
    committed.putAll(offsets);
    queue.take();
    gate.follow(offsets, inputTopics);
    open = true;
  }

  private static Map<TopicPartition, OffsetAndMetadata> resume(CutTarget target, String metadata) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    target
        .resume()
        .forEach((cuts, at) -> offsets.put(cuts, new OffsetAndMetadata(at.offset(), metadata)));
    return offsets;
  }

  private void publish(Drained drained) {
    Map<TopicPartition, Long> draftEnds = drained.draftEnds();
    if (resultEnds.isEmpty()) {
      resultEnds.putAll(log.ends(Topics.partitions(plan.marked(), plan.partitions())));
    }
    try (var last = new LastDrafts(log, publishedDraft(), draftEnds, settings.draftBytes())) {
      var chunk = new Chunk(last.read());
      if (settings.off().contains(Rule.LAST_ONLY)) {
        log.read(publishedDraft(), draftEnds, chunk::add);
      } else {
        last.forEach(chunk::add);
      }
      chunk.finish(drained);
    }
    unmarked = false;
    open = false;
  }

  /** The results of one Kafka transaction. The last one of an epoch has its mark. */
  private final class Chunk {
    private final CutTarget target = queue.hasTarget() ? queue.current() : recovered;
    private final long timeMs;
    private final List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    private final Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    private long bytes;

    Chunk(long timeMs) {
      this.timeMs = timeMs;
    }

    void add(ConsumerRecord<byte[], byte[]> draft) {
      // Before the next record, so that a successor always finds one, and writes the mark.
      if (bytes >= settings.chunkBytes()) {
        write(false);
      }
      records.add(
          new ProducerRecord<>(
              plan.tables().get(Draft.table(draft.headers())),
              draft.partition(),
              plan.sharesTime() ? timeMs : draft.timestamp(),
              draft.key(),
              draft.value()));
      offsets.put(
          new TopicPartition(draft.topic(), draft.partition()),
          new OffsetAndMetadata(draft.offset() + 1));
      bytes += LastDrafts.bytes(draft);
    }

    void finish(Drained drained) {
      offsets.putAll(resume(target, ""));
      // The topology's offset also passes the transaction marker, for which a wait would scan.
      target
          .limits()
          .forEach(
              (at, limit) ->
                  offsets.put(
                      at,
                      EpochGate.offset(
                          Math.max(limit, drained.processed().getOrDefault(at, 0L)), limit)));
      drained
          .draftEnds()
          .forEach((partition, end) -> offsets.put(partition, new OffsetAndMetadata(end)));
      if (unmarked || !records.isEmpty()) {
        write(true);
      } else {
        log.commit(offsets);
        committed.putAll(offsets);
      }
    }

    private void write(boolean last) {
      log.write(
          records,
          offsets,
          ends -> {
            resultEnds.replaceAll(ends::getOrDefault);
            // Readers need a record in each partition; the end of the first load adds one.
            return last && !resultEnds.containsValue(0L)
                ? Optional.of(target.mark(resultEnds).toRecord(plan.topics()))
                : Optional.empty();
          });
      committed.putAll(offsets);
      records.clear();
      offsets.clear();
      bytes = 0;
    }
  }
}
