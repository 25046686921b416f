package io.byssus.dispatcher;

import io.byssus.clustermap.ClusterImage;
import io.byssus.clustermap.health.DiskHealth;
import io.byssus.dispatcher.writes.FullDisks;
import io.byssus.proto.admin.v1.ShardProblem;
import io.byssus.proto.internal.v1.ShardAssignment;
import io.byssus.wal.LogHost;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Lists the lasting reasons for which this dispatcher's writes fail, for its heartbeats. */
record WriteProblems(
    Supplier<ClusterImage> map, LogHost logHost, IntPredicate lagging, FullDisks disks) {

  List<ShardProblem> list() {
    List<ShardProblem> problems =
        new ArrayList<>(logHost.open() ? logHost.wal().problems() : List.of());
    problems.add(
        failing(
            shard -> lagging.test(shard.getShard()),
            "every replica is further behind the log than 'lag-limit' allows",
            "check the servers' load and disks; 'byssus admin shards' shows the lag"));
    problems.add(
        failing(
            disks::isFull,
            "no replica has disk space for more data",
            "reads and deletes continue, and definitions wait; " + DiskHealth.SERVER_REMEDY));
    problems.removeIf(problem -> problem.getShardsCount() == 0);
    return problems;
  }

  WriteProblems register(MeterRegistry metrics) {
    Gauge.builder("byssus.dispatcher.shards.full", () -> shards(disks::isFull).size())
        .description("Shards that refuse new data because no replica has disk space")
        .register(metrics);
    return this;
  }

  private ShardProblem failing(Predicate<ShardAssignment> test, String cause, String remedy) {
    return ShardProblem.newBuilder()
        .setWritesFail(true)
        .setCause(cause)
        .setRemedy(remedy)
        .addAllShards(shards(test))
        .build();
  }

  private List<Integer> shards(Predicate<ShardAssignment> test) {
    return map.get().shards().stream().filter(test).map(ShardAssignment::getShard).toList();
  }
}
