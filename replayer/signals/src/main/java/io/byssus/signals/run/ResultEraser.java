package io.byssus.signals.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.expressions.JsonValues;
import io.byssus.runtime.ServiceLoop;
import io.byssus.runtime.kafka.TopicReader;
import io.byssus.runtime.kafka.Topics;
import io.byssus.signals.forget.ForgottenUsers;
import io.byssus.signals.forget.ForgottenUsers.Request;
import io.byssus.signals.plan.SignalDecisions;
import io.byssus.signals.plan.SignalNames;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SessionSpec;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.state.KeptEvent;
import io.byssus.signals.topology.Retraction;
import io.byssus.signals.topology.SignalPlan;
import io.byssus.signals.topology.SignalTopology;
import io.byssus.tables.ControlRecords;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.KafkaStreams;

/**
 * Deletes the results of forgotten users from one generation, and has its tasks delete their state.
 *
 * <p>It scans the result topics and writes tombstones, since plain signals have no state that lists
 * their results. Repeating that is harmless. The replayer with the application's first task does
 * it, and stores its position in the list as the offset of a consumer group.
 */
final class ResultEraser implements AutoCloseable {
  private static final int MAX_BATCH = 10_000;

  private final SignalNames names;
  private final SignalPlan plan;
  private final ReplayerContext context;
  private final ForgottenUsers forgotten;
  private final TopicPartition list;
  private final ServiceLoop loop;
  private boolean started;

  /** All input of this time is processed; the smallest number if another replayer erases. */
  private volatile long reachedMs = Long.MIN_VALUE;

  /** The requests before this offset are done. */
  private volatile long done;

  private volatile Retraction retraction = Retraction.NONE;
  private volatile boolean inherits;

  ResultEraser(
      SignalNames names, SignalPlan plan, ReplayerContext context, ForgottenUsers forgotten) {
    this.names = names;
    this.plan = plan;
    this.context = context;
    this.forgotten = forgotten;
    this.list = ForgottenUsers.partition(context.clusterName());
    this.loop =
        ServiceLoop.named(names.forgetGroup())
            .interval(Duration.ofSeconds(1))
            .backoff(Duration.ofSeconds(1), Duration.ofSeconds(30))
            .build(this::erase);
  }

  /** Sets the generation's decisions. Call it before {@link #reached}. */
  void use(SignalDecisions decided) {
    retraction = decided.retraction();
    inherits = decided.inheritance().inherits();
  }

  /** Reports the application's time. The thread starts only if a user was ever forgotten. */
  synchronized void reached(KafkaStreams streams, long timeMs) {
    if (forgotten.end() <= done || !plan.spec().hasUsers()) {
      return;
    }
    boolean erases =
        streams.state() == KafkaStreams.State.RUNNING
            && streams.metadataForLocalThreads().stream()
                .flatMap(thread -> thread.activeTasks().stream())
                .anyMatch(task -> task.taskId().subtopology() + task.taskId().partition() == 0);
    reachedMs = erases ? timeMs : Long.MIN_VALUE;
    if (!started) {
      started = true;
      loop.start();
    }
  }

  /** Why results of forgotten users remain, if deleting them fails. */
  Optional<String> warning() {
    return Optional.of(loop.lastError())
        .filter(error -> !error.isEmpty())
        .map(error -> "failed to delete the results of forgotten users; will retry: " + error);
  }

  private void erase() {
    long timeMs = reachedMs;
    if (timeMs == Long.MIN_VALUE || forgotten.end() <= done) {
      return;
    }
    try (Topics topics = context.kafka().topics(context.clusterName())) {
      done = Math.max(done, topics.committed(names.forgetGroup()).getOrDefault(list, 0L));
      // Before its time, a request may be unknown to a replayer that still writes results.
      List<Request> due =
          forgotten.from(done).stream().takeWhile(request -> request.untilMs() < timeMs).toList();
      if (due.isEmpty()) {
        return;
      }
      if (!topics.committed(names.application()).isEmpty() || inherits) {
        try (var producer = context.kafka().producer(names.forgetGroup(), Map.of())) {
          notifyTasks(due, producer);
          // With 'by', an Aggregate's keys are not users, and its tasks delete their items.
          if (!(plan.spec() instanceof AggregateSpec) || plan.spec().isKeyedByUser()) {
            deleteResults(due, topics, producer);
          }
        }
      }
      long next = due.get(due.size() - 1).offset() + 1;
      Map<TopicPartition, OffsetAndMetadata> offset = Map.of(list, new OffsetAndMetadata(next));
      Topics.get(
          topics.admin().alterConsumerGroupOffsets(names.forgetGroup(), offset).all(),
          "commit the offset of " + names.forgetGroup());
      done = next;
    }
  }

  private void notifyTasks(List<Request> due, Producer<byte[], byte[]> producer) {
    if (!SignalTopology.keepsEvents(plan.spec(), retraction)) {
      return;
    }
    byte[] forget = KeptEvent.FORGET.toBytes();
    Batch batch = new Batch(producer);
    boolean keyedByUser = plan.spec().isKeyedByUser();
    if (keyedByUser || SignalTopology.mergesResults(plan.spec(), retraction)) {
      String topic = keyedByUser ? names.byUser() : names.byResult();
      // The producer and Kafka Streams choose the same partition for a key.
      due.forEach(
          one -> batch.send(new ProducerRecord<>(topic, one.user().getBytes(UTF_8), forget)));
    }
    if (!keyedByUser) {
      for (int partition = 0; partition < plan.spec().partitions(); partition++) {
        batch.send(new ProducerRecord<>(names.byUser(), partition, new byte[0], forget));
      }
    }
    batch.await();
  }

  private void deleteResults(List<Request> due, Topics topics, Producer<byte[], byte[]> producer) {
    Map<String, Long> users =
        due.stream().collect(Collectors.toMap(Request::user, Request::untilMs));
    Set<TopicPartition> partitions = new HashSet<>();
    for (String user : users.keySet()) {
      int partition = new SignalKey(user, "").row().partition(plan.spec().partitions());
      plan.tables().forEach(table -> partitions.add(new TopicPartition(table, partition)));
    }
    Batch batch = new Batch(producer);
    try (var reader = new TopicReader(context.kafka(), names.forgetGroup())) {
      reader.read(
          Map.of(),
          topics.ends(partitions),
          result -> {
            if (isForgotten(result, users)) {
              batch.send(
                  new ProducerRecord<>(result.topic(), result.partition(), result.key(), null));
            }
          });
    }
    batch.await();
  }

  private boolean isForgotten(ConsumerRecord<byte[], byte[]> result, Map<String, Long> users) {
    if (result.value() == null || ControlRecords.isKey(result.key())) {
      return false;
    }
    Map<String, Object> key = JsonValues.readObject(result.key());
    Long untilMs = users.get((String) key.get("user"));
    return untilMs != null
        && result.timestamp() <= untilMs
        && !isWithdrawnByTask((String) key.get("at"), untilMs);
  }

  /** A later event can write these keys again: membership, and windows that are still open. */
  private boolean isWithdrawnByTask(String at, long untilMs) {
    return at.isEmpty()
        || (plan.spec() instanceof SessionSpec session
            && session.windows().isPresent()
            && SignalKey.timeMs(at) >= session.windows().get().current(untilMs).startMs());
  }

  @Override
  public synchronized void close() {
    // A later call of reached() must not start the thread.
    started = true;
    loop.close();
  }

  /** Sends records, and skips those whose partition and key it has just sent. */
  private static final class Batch {
    private final Producer<byte[], byte[]> producer;
    private final Set<List<Object>> keys = new HashSet<>();
    private final List<Future<?>> sent = new ArrayList<>();

    Batch(Producer<byte[], byte[]> producer) {
      this.producer = producer;
    }

    void send(ProducerRecord<byte[], byte[]> record) {
      if (keys.add(
          List.of(record.topic() + "-" + record.partition(), ByteBuffer.wrap(record.key())))) {
        sent.add(producer.send(record));
      }
      if (sent.size() == MAX_BATCH) {
        await();
      }
    }

    void await() {
      sent.forEach(
          one -> Topics.get(one, "write the deletions for the results of forgotten users"));
      sent.clear();
      keys.clear();
    }
  }
}
