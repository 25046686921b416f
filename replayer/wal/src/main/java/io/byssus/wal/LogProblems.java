package io.byssus.wal;

import io.byssus.proto.admin.v1.ShardProblem;
import io.byssus.wal.LogIdentityCheck.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/** Finds the problems that persist over the probes of a {@link LogProbe}, for the health check. */
final class LogProblems {
  /** Longer than a change of a partition's leader, or a pause of a loaded broker. */
  private static final long MIN_DURATION_NANOS = Duration.ofSeconds(10).toNanos();

  /** Causes that contain offsets differ by shard, and every heartbeat carries all causes. */
  private static final int MAX_CAUSES = 8;

  private static final String CHECK_BROKERS =
      "check that the brokers run, and that the dispatchers can connect to them";
  private static final String CHECK_LOGS =
      "check the logs of the dispatchers and of Kafka, and see docs/operations/recover.md";

  private final ShardGate[] gates;
  private final long[] knownOffsets;
  private final Map<Integer, Long> shardFailsSince = new HashMap<>();
  private final Map<Integer, Long> brokerDownSince = new HashMap<>();
  private volatile List<ShardProblem> lasting = List.of();

  LogProblems(ShardGate[] gates) {
    this.gates = gates;
    this.knownOffsets = new long[gates.length];
    Arrays.fill(knownOffsets, -1);
  }

  /** The result of the last update. Thread-safe. */
  List<ShardProblem> lasting() {
    return lasting;
  }

  /**
   * Evaluates a probe before it reopens any gate, because a broker that responds to probes may
   * still acknowledge no record. For one thread.
   */
  void update(Verdict<?> verdict, List<TopicPartitionInfo> partitions, long nowNanos) {
    Map<ShardProblem, ShardProblem.Builder> found = new LinkedHashMap<>();
    for (int shard = 0; shard < gates.length; shard++) {
      Optional<ShardProblem> failure = failure(shard, verdict, partitions, nowNanos);
      if (failure.isEmpty()) {
        shardFailsSince.remove(shard);
      } else if (hasLasted(shardFailsSince, shard, nowNanos)) {
        boolean fits = found.size() < MAX_CAUSES || found.containsKey(failure.get());
        ShardProblem cause = fits ? failure.get() : failing("further causes", CHECK_LOGS);
        found.computeIfAbsent(cause, ShardProblem::toBuilder).addShards(shard);
      }
    }
    List<ShardProblem> problems = new ArrayList<>();
    found.values().forEach(problem -> problems.add(problem.build()));
    problems.addAll(downBrokers(partitions, nowNanos));
    lasting = List.copyOf(problems);
  }

  private Optional<ShardProblem> failure(
      int shard, Verdict<?> verdict, List<TopicPartitionInfo> partitions, long nowNanos) {
    long known = gates[shard].known();
    boolean acknowledged = known > knownOffsets[shard];
    LogEnds.End<?> end = verdict.ends().get(shard);
    knownOffsets[shard] = end == null ? known : Math.max(known, end.offset() - 1);
    if (end != null || acknowledged) {
      return gates[shard].shutReason(nowNanos).map(why -> failing(why, CHECK_LOGS));
    }
    return Optional.of(
        switch (verdict.kind()) {
          case OURS -> failing(silentLeader(partitions.get(shard).leader()), CHECK_BROKERS);
          case UNKNOWN -> failing("requests to Kafka fail: " + verdict.why(), CHECK_BROKERS);
          case NOT_OURS, FORBIDDEN -> failing(verdict.why(), CHECK_LOGS);
        });
  }

  private static String silentLeader(Node leader) {
    return leader == null || leader.isEmpty()
        ? "Kafka has no partition leader"
        : "Kafka broker %d at %s:%d does not respond"
            .formatted(leader.id(), leader.host(), leader.port());
  }

  private List<ShardProblem> downBrokers(List<TopicPartitionInfo> partitions, long nowNanos) {
    Map<Integer, List<Integer>> shardsByBroker = new TreeMap<>();
    for (TopicPartitionInfo partition : partitions) {
      for (Node broker : partition.replicas()) {
        // Kafka lists a fenced broker without an address.
        if (broker.isEmpty()) {
          shardsByBroker
              .computeIfAbsent(broker.id(), id -> new ArrayList<>())
              .add(partition.partition());
        }
      }
    }
    brokerDownSince.keySet().retainAll(shardsByBroker.keySet());
    List<ShardProblem> problems = new ArrayList<>();
    shardsByBroker.forEach(
        (broker, shards) -> {
          if (hasLasted(brokerDownSince, broker, nowNanos)) {
            problems.add(
                ShardProblem.newBuilder()
                    .setCause("Kafka broker " + broker + " is down")
                    .setRemedy("start the broker, or restore its connection to Kafka's controller")
                    .addAllShards(shards)
                    .build());
          }
        });
    return problems;
  }

  private static boolean hasLasted(Map<Integer, Long> since, int key, long nowNanos) {
    return nowNanos - since.computeIfAbsent(key, absent -> nowNanos) >= MIN_DURATION_NANOS;
  }

  private static ShardProblem failing(String cause, String remedy) {
    return ShardProblem.newBuilder().setWritesFail(true).setCause(cause).setRemedy(remedy).build();
  }
}
