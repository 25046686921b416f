package io.byssus.changes.commits;

import io.byssus.changes.commits.Probe.Response;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.TopicClock;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Follows the present state of some databases into a namespace. For one thread. */
final class WaitRounds implements AutoCloseable {
  /**
   * A new capture task reads only later probes, and a repetition makes capture report its state.
   */
  private static final long REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final Duration MIN_PAUSE = Duration.ofMillis(5);
  private static final Duration MAX_PAUSE = Duration.ofMillis(100);

  private final WaitPlan plan;
  private final KafkaClients kafka;
  private final Topics topics;
  private final Producer<byte[], byte[]> producer;
  private final KafkaConsumer<byte[], byte[]> responses;

  /** Shares {@code topics} and {@code producer} with other instances. */
  WaitRounds(WaitPlan plan, KafkaClients kafka, Topics topics, Producer<byte[], byte[]> producer) {
    this.plan = plan;
    this.kafka = kafka;
    this.topics = topics;
    this.producer = producer;
    List<TopicPartition> partitions = new ArrayList<>();
    for (ChangeTopics source : plan.probed().keySet()) {
      // A producer would let the broker create the topic, with the broker's settings.
      if (topics.describe(source.probes()).isEmpty()) {
        throw new ByssusException(ErrorCode.LOG_UNAVAILABLE, held(source, "it has not started"));
      }
      partitions.add(new TopicPartition(source.positions(), 0));
    }
    Map<TopicPartition, Long> ends = topics.ends(partitions);
    responses = kafka.consumer("byssus-commit-waits-" + UUID.randomUUID(), Map.of());
    responses.assign(partitions);
    ends.forEach(responses::seek);
  }

  /**
   * Waits until the namespace includes everything that was committed before this call.
   *
   * @param continues receives the current obstacle, and returns whether a caller is still waiting
   * @return the positions that are included, by source; empty if no caller is waiting
   */
  Optional<Map<String, List<String>>> run(Predicate<String> continues) throws InterruptedException {
    Optional<Map<String, List<String>>> captured = probe(continues);
    return captured.isPresent() && follow(continues) ? captured : Optional.empty();
  }

  private Optional<Map<String, List<String>>> probe(Predicate<String> continues) {
    Map<String, ChangeTopics> open = new LinkedHashMap<>();
    plan.probed().keySet().forEach(source -> open.put(UUID.randomUUID().toString(), source));
    Map<String, String> reasons = new HashMap<>();
    Map<String, List<String>> positions = new HashMap<>();
    for (long sendAt = System.nanoTime(); !open.isEmpty(); ) {
      String first = open.keySet().iterator().next();
      if (!continues.test(
          held(open.get(first), reasons.getOrDefault(first, "it has not responded")))) {
        return Optional.empty();
      }
      if (System.nanoTime() - sendAt >= 0) {
        open.forEach(this::send);
        sendAt = System.nanoTime() + REPEAT_NANOS;
      }
      for (Response response : Probe.decode(responses.poll(MAX_PAUSE), Response.class)) {
        if (!open.containsKey(response.id())) {
          continue;
        }
        if (!response.heldBy().isEmpty()) {
          reasons.put(response.id(), response.heldBy());
        } else if (response.positions().isEmpty()) {
          throw WaitPlan.hasNoCommits("ChangeSource " + open.get(response.id()).source());
        } else {
          positions.put(open.remove(response.id()).source(), response.positions());
        }
      }
    }
    return Optional.of(positions);
  }

  private void send(String id, ChangeTopics source) {
    byte[] probe = Probe.encode(new Probe(id, List.copyOf(plan.probed().get(source))));
    Topics.get(
        producer.send(new ProducerRecord<>(source.probes(), 0, null, probe)),
        "write to topic " + source.probes());
  }

  private static String held(ChangeTopics source, String reason) {
    return "ChangeSource %s is behind, because %s; see 'byssus describe ChangeSource %1$s'"
        .formatted(source.source(), reason);
  }

  private boolean follow(Predicate<String> continues) throws InterruptedException {
    var clock = new TopicClock(topics, kafka, Clock.systemUTC(), plan.stages());
    long start = System.nanoTime();
    while (!clock.step()) {
      if (!continues.test(
          "%s is %d records behind in consumer group %s; see 'byssus describe %1$s'"
              .formatted(plan.definition(), clock.lag(), clock.group()))) {
        return false;
      }
      // A pause adds at most a tenth to a wait, and a long wait sends few requests.
      long pause = Math.min(MAX_PAUSE.toNanos(), (System.nanoTime() - start) / 10);
      Await.pause(Duration.ofNanos(Math.max(MIN_PAUSE.toNanos(), pause)));
    }
    return true;
  }

  @Override
  public void close() {
    responses.close(CloseOptions.timeout(Duration.ZERO));
  }
}
