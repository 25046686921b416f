package io.byssus.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.byssus.wal.LogIdentityCheck.Verdict;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LogProblemsTest {
  private static final int SHARDS = 20;
  private static final Node BROKER = new Node(1, "kafka-1", 9092);
  private static final Verdict<String> SILENCE = Verdict.unknown("timeout");

  private final ShardGate[] gates =
      IntStream.range(0, SHARDS)
          .mapToObj(shard -> new ShardGate(shard, 100))
          .toArray(ShardGate[]::new);
  private final LogProblems problems = new LogProblems(gates);
  private List<Node> replicas = List.of(BROKER);

  /** A probe to which the leaders of all shards from {@code first} on have responded. */
  private static Verdict<String> responsesFrom(int first) {
    Map<Integer, LogEnds.End<String>> ends = new HashMap<>();
    IntStream.range(first, SHARDS).forEach(shard -> ends.put(shard, new LogEnds.End<>(5, 1, "")));
    return Verdict.ours(ends);
  }

  private List<String> at(int seconds, Verdict<String> verdict) {
    long now = Duration.ofSeconds(seconds).toNanos();
    problems.update(
        verdict,
        IntStream.range(0, SHARDS)
            .mapToObj(shard -> new TopicPartitionInfo(shard, BROKER, replicas, List.of(BROKER)))
            .toList(),
        now);
    verdict.ends().forEach((shard, end) -> gates[shard].seenOurs(end.offset(), 1, -1, now));
    return problems.lasting().stream()
        .map(each -> each.getCause() + " x" + each.getShardsCount())
        .toList();
  }

  @BeforeEach
  void open() {
    assertEquals(List.of(), at(-60, responsesFrom(0)));
    assertEquals(List.of(), at(-1, responsesFrom(0)));
  }

  @Test
  void aBrokerIsNamedOnlyWhileItsSilenceLasts() {
    at(0, responsesFrom(2));
    at(5, responsesFrom(0));
    assertEquals(List.of(), at(10, SILENCE));
    assertEquals(List.of(), at(19, responsesFrom(2)));
    assertEquals(
        List.of("Kafka broker 1 at kafka-1:9092 does not respond x2"), at(20, responsesFrom(2)));
    assertEquals(List.of(0, 1), problems.lasting().get(0).getShardsList());
    assertEquals(List.of(), at(21, responsesFrom(0)));
  }

  @Test
  void anAcknowledgedWriteOutweighsAFailedProbe() {
    at(0, SILENCE);
    gates[0].acknowledged(gates[0].enter(1, 0), 5);
    assertEquals(List.of("requests to Kafka fail: timeout x19"), at(10, SILENCE));
  }

  @Test
  void anUnacknowledgedWriteOutweighsASuccessfulProbe() {
    gates[0].enter(1, 0);
    at(3, responsesFrom(0));
    assertEquals(List.of(gates[0].shutReason(0).orElseThrow() + " x1"), at(13, responsesFrom(0)));
  }

  @Test
  void aFencedFollowerFailsNoWrites() {
    replicas = List.of(BROKER, new Node(2, "", -1));
    assertEquals(List.of(), at(0, responsesFrom(0)));
    assertEquals(List.of("Kafka broker 2 is down x20"), at(10, responsesFrom(0)));
    assertFalse(problems.lasting().get(0).getWritesFail());
    replicas = List.of(BROKER);
    assertEquals(List.of(), at(11, responsesFrom(0)));
  }

  @Test
  void causesBeyondTheLimitAreCombined() {
    for (int shard = 0; shard < SHARDS; shard++) {
      gates[shard].acknowledged(gates[shard].enter(1, 0), 10 + shard);
      gates[shard].acknowledged(gates[shard].enter(1, 0), 0);
    }
    at(0, responsesFrom(0));
    List<String> found = at(10, responsesFrom(0));
    assertEquals(List.of("further causes x12"), found.subList(8, found.size()));
  }
}
