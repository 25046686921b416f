package io.byssus.bench.cases;

import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.stage.Stage;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * All cases, in the order in which they run: first what only reads. What most depends on a path's
 * being warm comes last of those that use it: unary reads after other reads, the stream of writes
 * at its highest rate after the one at half of it.
 */
public final class Catalog {
  /** Each of these names selects all cases that have it as a prefix. */
  public static final List<String> GROUPS =
      List.of("tls", "metrics", "load", ManyDefinitions.GROUP);

  private Catalog() {}

  /** The cases on a stage; nothing is started yet. */
  public static List<BenchCase> on(Stage stage, Duration roundLength) {
    return Stream.of(
            Scans.on(stage),
            MultiGets.on(stage),
            MultiScans.on(stage),
            StrongReads.on(stage),
            PointReads.on(stage),
            ColdStart.on(stage),
            PointWrites.on(stage),
            EqualWrites.on(stage),
            Visibility.on(stage),
            Writes.on(stage),
            Replays.on(stage),
            Ycsb.on(stage),
            Captures.on(stage),
            CaptureSnapshots.on(stage),
            Signals.on(stage),
            Graphs.on(stage),
            Views.on(stage),
            Chains.on(stage),
            ManyDefinitions.on(stage, roundLength),
            Snapshots.on(stage),
            BulkLoads.on(stage),
            OptionCosts.on(stage, roundLength),
            ContendedReads.on(stage),
            OtherClients.on(stage, roundLength),
            ShardCounts.on(stage, roundLength),
            Production.on(stage, roundLength),
            ServerMemory.on(stage))
        .flatMap(List::stream)
        .toList();
  }
}
