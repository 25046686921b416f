package io.byssus.sinks.webhook;

import com.google.common.collect.Maps;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.delivery.HandoverPlanner;
import io.byssus.tables.Cut;
import io.byssus.tables.TableKind.Trait;
import io.byssus.tables.cuts.CutInput;
import io.byssus.tables.cuts.Mark;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;

/**
 * Passes once two inputs of one source have marks of the same commit, which precedes none of the
 * results that they had published at the start. Idle inputs pass without their source. For one
 * thread.
 */
final class CommonCut implements HandoverPlanner.Progress, AutoCloseable {
  private static final String CLIENT_ID = "byssus-common-cut";

  private final Topics topics;
  private final KafkaClients kafka;
  private final Clock time;
  private final long startMs;
  private final TopicReader reader;
  private final Marks first;
  private final Marks second;
  private Producer<byte[], byte[]> producer;
  private long requestAtMs;

  /** Both inputs must have marks. Does not connect yet. */
  CommonCut(CutInput first, CutInput second, Topics topics, KafkaClients kafka, Clock time) {
    this.topics = topics;
    this.kafka = kafka;
    this.time = time;
    this.startMs = time.millis();
    this.reader = new TopicReader(kafka, CLIENT_ID);
    this.first = new Marks(first);
    this.second = new Marks(second);
  }

  @Override
  public boolean getAsBoolean() {
    first.read();
    second.read();
    if (first.roots.stream().anyMatch(second::has)) {
      return true;
    }
    if (time.millis() >= requestAtMs) {
      first.request();
      second.request();
      requestAtMs = time.millis() + Cut.REQUEST_INTERVAL.toMillis();
    }
    return false;
  }

  /** The wait begins after the old output has caught up. */
  @Override
  public long completeUntilMs() {
    return startMs;
  }

  /** The usable marks of one input. */
  private final class Marks {
    private final CutInput input;
    private final TopicPartition partition;

    /** For each mark, the offsets by captured topic. */
    private final List<Map<String, List<Long>>> roots = new ArrayList<>();

    private long position = -1;

    Marks(CutInput input) {
      this.input = input;
      this.partition = new TopicPartition(input.topics().cuts(), 0);
    }

    void read() {
      boolean earlier = position < 0;
      // An open transaction can hide marks that later results already follow.
      long end = earlier ? topics.ends(List.of(partition)).get(partition) : reader.end(partition);
      Deque<Mark> found = new ArrayDeque<>();
      reader.read(
          partition,
          earlier ? reader.start(partition) : position,
          end,
          record -> {
            Mark.of(record).ifPresent(found::add);
            if (earlier && found.size() > 1) {
              found.remove();
            }
          });
      found.removeIf(mark -> earlier && !isCurrent(mark));
      found.forEach(
          mark -> roots.add(Map.copyOf(Maps.transformValues(mark.roots(), Mark.Root::offsets))));
      position = end;
    }

    /** Whether no result follows a mark. Transaction markers can. */
    private boolean isCurrent(Mark mark) {
      return mark.offsets().keySet().stream()
          .flatMap(topic -> topics.partitions(topic).stream())
          .allMatch(
              one ->
                  reader.scan(
                      one,
                      mark.offsets().get(one.topic()).get(one.partition()),
                      reader.end(one),
                      record -> false));
    }

    /** A table that only one input reads does not matter. */
    boolean has(Map<String, List<Long>> other) {
      return roots.stream()
          .anyMatch(own -> Maps.difference(own, other).entriesDiffering().isEmpty());
    }

    /** A view writes marks only on request. */
    void request() {
      if (Trait.DOCUMENTS.holdsFor(input.from())) {
        producer = producer == null ? kafka.producer(CLIENT_ID, Map.of()) : producer;
        Set<String> results =
            input.tables().keySet().stream().map(input.topics()::topic).collect(Collectors.toSet());
        Topics.get(
            producer.send(Cut.request(partition.topic(), results)),
            "request a mark of " + input.from());
      }
    }
  }

  @Override
  public void close() {
    reader.close();
    if (producer != null) {
      producer.close(Duration.ZERO);
    }
  }
}
