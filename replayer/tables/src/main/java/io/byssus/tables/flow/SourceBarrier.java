package io.byssus.tables.flow;

import io.byssus.definitions.DefinitionName;
import io.byssus.keys.TableName;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.ResultConditions;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.runtime.FreshnessReports;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.Probe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;

/**
 * Passes for a change source once that has captured all commits before {@link #start}. Its topics
 * cannot show that, because a stopped source has no lag, so this sends a {@link Probe} and reads
 * the response. Callers supply the time limit. Not thread-safe.
 */
public final class SourceBarrier implements AutoCloseable {
  /**
   * A new capture task reads only later probes, and a repetition makes capture report its state.
   */
  private static final long REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final String SILENT = "it has not responded";

  private final Producer<byte[], byte[]> producer;
  private final KafkaConsumer<byte[], byte[]> responses;
  private final Map<ChangeTopics, Open> open = new HashMap<>();

  private static final class Open {
    final Probe probe;
    long sendAt = System.nanoTime();
    String heldBy = SILENT;
    Code hold = Code.BEHIND;

    Open(Probe probe) {
      this.probe = probe;
    }
  }

  /**
   * Creates a barrier. The caller closes {@code topics} and {@code producer}.
   *
   * @throws ByssusException LOG_UNAVAILABLE if a source has never started
   */
  public SourceBarrier(
      Collection<ChangeTopics> sources,
      KafkaClients kafka,
      Topics topics,
      Producer<byte[], byte[]> producer) {
    this.producer = producer;
    List<TopicPartition> partitions = new ArrayList<>();
    for (ChangeTopics source : sources) {
      // A producer would let the broker create the topic, with the broker's settings.
      if (topics.describe(source.probes()).isEmpty()) {
        throw new ByssusException(ErrorCode.LOG_UNAVAILABLE, held(source, "it has not started"));
      }
      partitions.add(new TopicPartition(source.positions(), 0));
    }
    Map<TopicPartition, Long> ends = topics.ends(partitions);
    responses = kafka.consumer("byssus-probes-" + UUID.randomUUID(), Map.of());
    responses.assign(partitions);
    ends.forEach(responses::seek);
  }

  /** Replaces a source's probe. The next {@link #poll} sends it. */
  public void start(ChangeTopics source, Map<TableName, ColumnUse> tables, boolean passive) {
    List<Probe.Table> all =
        tables.entrySet().stream().map(t -> new Probe.Table(t.getKey(), t.getValue())).toList();
    open.put(source, new Open(new Probe(UUID.randomUUID().toString(), all, passive)));
  }

  /** Returns the responses to the probes that have become complete. */
  public Map<ChangeTopics, Probe.Response> poll(Duration timeout) {
    open.forEach(this::sendIfDue);
    Map<ChangeTopics, Probe.Response> complete = new HashMap<>();
    for (Probe.Response response : Probe.decode(responses.poll(timeout), Probe.Response.class)) {
      open.forEach(
          (source, one) -> {
            if (one.probe.id().equals(response.id())) {
              one.heldBy = response.heldBy();
              one.hold = response.hold();
              if (one.heldBy.isEmpty()) {
                complete.put(source, response);
              }
            }
          });
    }
    open.keySet().removeAll(complete.keySet());
    return complete;
  }

  private void sendIfDue(ChangeTopics source, Open one) {
    if (System.nanoTime() - one.sendAt >= 0) {
      Topics.get(producer.send(one.probe.record(source)), "write to topic " + source.probes());
      one.sendAt = System.nanoTime() + REPEAT_NANOS;
    }
  }

  /** Describes why a source's probe is incomplete; empty if it has none. */
  public Optional<String> heldBy(ChangeTopics source) {
    return Optional.ofNullable(open.get(source)).map(one -> held(source, one.heldBy));
  }

  /**
   * Fails if a source has responded with a hold that needs an operator.
   *
   * @throws HeldException with that hold
   */
  public void checkHolds() {
    open.forEach(
        (source, one) -> {
          if (ResultConditions.needsOperator(one.hold)) {
            throw new HeldException(
                new DefinitionName(ChangeTopics.SOURCE_KIND, source.source()),
                FreshnessReports.obstacle(
                    one.hold, ChangeTopics.SOURCE_KIND, source.source(), one.heldBy));
          }
        });
  }

  private static String held(ChangeTopics source, String reason) {
    return FreshnessReports.obstacle(ChangeTopics.SOURCE_KIND, source.source(), reason);
  }

  @Override
  public void close() {
    responses.close(CloseOptions.timeout(Duration.ZERO));
  }
}
