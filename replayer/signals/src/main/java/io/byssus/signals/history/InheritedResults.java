package io.byssus.signals.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.client.Consistency;
import io.byssus.client.ReadOptions;
import io.byssus.client.ScanAll;
import io.byssus.client.StoredRecord;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.keys.RowKey;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.forget.ForgottenUsers;
import io.byssus.signals.history.SharedCopy.Progress;
import io.byssus.signals.plan.SignalNames;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.KeptEvent;
import io.byssus.signals.topology.ResultFormat;
import io.byssus.signals.topology.SignalPlan;
import io.byssus.signals.topology.SignalTopology;
import java.time.Clock;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads the results of an earlier generation, one shard at a time, as the records that their events
 * would produce in a new one. They go to its result topic, or if it has state to the repartition
 * topic, so that the state counts them.
 *
 * <p>An interrupted shard is read again from its start, because results expire in between and a
 * count would skip others. A repeated result only replaces itself.
 */
public final class InheritedResults implements SharedCopy.Source {
  private static final Clock CLOCK = Clock.systemUTC();

  /** After a recovery, a replica may still be behind. */
  private static final ReadOptions LINEARIZABLE =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  private final SignalNames names;
  private final SignalPlan plan;
  private final ReplayerContext context;
  private final Topics topics;
  private final ForgottenUsers forgotten;
  private final ResultFormat format;
  private final String namespace;
  private final List<String> shards;
  private final boolean hasState;
  private final long maxAheadMs;

  /** The earlier generation has processed the requests to forget users before this offset. */
  private final long erased;

  public InheritedResults(
      SignalNames names,
      int from,
      SignalPlan plan,
      ReplayerContext context,
      Topics topics,
      ForgottenUsers forgotten) {
    SignalNames earlier = names.with(from);
    this.names = names;
    this.plan = plan;
    this.context = context;
    this.topics = topics;
    this.forgotten = forgotten;
    this.format = new ResultFormat(plan);
    this.namespace = earlier.namespaces().get(earlier.tables().get(0));
    this.shards =
        IntStream.range(0, context.client().admin().describeCluster().shardCount())
            .mapToObj(String::valueOf)
            .sorted()
            .toList();
    this.hasState = SignalTopology.keepsEvents(plan.spec(), plan.retraction());
    this.maxAheadMs =
        plan.spec().sources().stream()
            .mapToLong(source -> source.time().maxAhead().toMillis())
            .max()
            .orElseThrow();
    this.erased =
        topics
            .committed(earlier.forgetGroup())
            .getOrDefault(ForgottenUsers.partition(names.cluster()), 0L);
  }

  @Override
  public List<String> parts() {
    return shards;
  }

  @Override
  public boolean read(
      String part,
      long copied,
      TopicPartition partition,
      Predicate<ProducerRecord<byte[], byte[]>> visitor) {
    ScanAll shard = new ScanAll(1, List.of(Integer.parseInt(part)));
    try (var results = context.client().namespace(namespace).scanAll(shard, LINEARIZABLE)) {
      for (StoredRecord result : results) {
        // Taken first: a request that the list lacks has a later cutoff, so ResultEraser applies
        // it.
        long nowMs = CLOCK.millis();
        forgotten.refresh(ForgottenUsers.MAX_AGE, context.kafka(), topics, names.cluster());
        var key =
            new SignalKey(
                RowKey.firstColumn(result.key().partitionKeyUtf8()), result.key().sortKeyUtf8());
        long timeMs = SignalKey.timeMs(key.at());
        if (!isForgotten(key.user(), timeMs)
            && !visitor.test(record(key, timeMs, result.valueUtf8(), nowMs))) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * A result lacks its event's Kafka timestamp. Unless the earlier generation has processed the
   * request, an event from before the cutoff may therefore have any time that maxAhead allows.
   */
  private boolean isForgotten(String user, long timeMs) {
    return forgotten
        .request(user)
        .filter(one -> timeMs <= one.untilMs() + (one.offset() < erased ? 0 : maxAheadMs))
        .isPresent();
  }

  private ProducerRecord<byte[], byte[]> record(
      SignalKey key, long timeMs, String json, long nowMs) {
    if (hasState) {
      // The producer and Kafka Streams choose the same partition for a key.
      byte[] event = new KeptEvent(timeMs, SignalKey.id(key.at()), 0, json).toBytes();
      return new ProducerRecord<>(names.byUser(), null, nowMs, key.user().getBytes(UTF_8), event);
    }
    int partition = key.row().partition(plan.spec().partitions());
    return new ProducerRecord<>(
        names.results(), partition, nowMs, key.toJson(), format.value(json, timeMs));
  }

  @Override
  public Progress recover(TopicPartition partition) {
    return Progress.NONE;
  }
}
