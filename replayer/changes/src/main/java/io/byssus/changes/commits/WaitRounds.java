package io.byssus.changes.commits;

import io.byssus.runtime.Await;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ProbeSender;
import io.byssus.tables.TopicClock;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.Producer;

/** Follows the present state of some databases into a namespace. For one thread. */
final class WaitRounds implements AutoCloseable {

  private static final Duration MIN_PAUSE = Duration.ofMillis(5);
  private static final Duration MAX_PAUSE = Duration.ofMillis(100);

  private final WaitPlan plan;
  private final KafkaClients kafka;
  private final Topics topics;
  private final ProbeSender probes;

  /** Shares {@code topics} and {@code producer} with other instances. */
  WaitRounds(WaitPlan plan, KafkaClients kafka, Topics topics, Producer<byte[], byte[]> producer) {
    this.plan = plan;
    this.kafka = kafka;
    this.topics = topics;
    probes = new ProbeSender(plan.probed().keySet(), kafka, topics, producer);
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
    plan.probed().forEach((source, tables) -> probes.start(source, tables, false));
    Map<String, List<String>> positions = new HashMap<>();
    for (ChangeTopics awaited : plan.probed().keySet()) {
      while (!positions.containsKey(awaited.source())) {
        if (!continues.test(probes.heldBy(awaited).orElseThrow())) {
          return Optional.empty();
        }
        probes
            .poll(MAX_PAUSE)
            .forEach(
                (source, ends) -> {
                  if (ends.isEmpty()) {
                    throw WaitPlan.hasNoCommits("ChangeSource " + source.source());
                  }
                  positions.put(source.source(), ends);
                });
      }
    }
    return Optional.of(positions);
  }

  private boolean follow(Predicate<String> continues) throws InterruptedException {
    var clock = new TopicClock(topics, kafka, Clock.systemUTC(), plan.stages());
    long start = System.nanoTime();
    while (!clock.step()) {
      if (!continues.test(clock.obstacle(plan.definition()))) {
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
    probes.close();
  }
}
