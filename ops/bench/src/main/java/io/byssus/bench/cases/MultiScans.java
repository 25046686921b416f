package io.byssus.bench.cases;

import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Target;
import io.byssus.bench.load.Operation;
import io.byssus.bench.load.Records;
import io.byssus.bench.stage.OrderedKeys;
import io.byssus.bench.stage.Stage;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.Scan;
import io.byssus.client.ScanPage;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** A hundred short scans a call, against a call for each. */
final class MultiScans {
  private static final int SCANS = 100;
  private static final int RECORDS = 3;
  private static final byte[] TO_THE_END = {};

  private MultiScans() {}

  static List<BenchCase> on(Stage stage) {
    Contender many =
        new Contender(
            "MultiScan with 100 scans per call",
            () ->
                new Loads(
                    many(stage.ordered(), stage.records()), SCANS, Loads.IN_FLIGHT, () -> {}));
    Contender single =
        new Contender("Scan", () -> Loads.of(single(stage.ordered(), stage.records())));
    return List.of(
        new BenchCase(
            "multi-scan",
            "MultiScan through the dispatcher: 100 scans of 3 records per call, 64 calls in flight",
            "scans/s",
            many,
            List.of(new Ceiling(single, Target.atLeast(3)))));
  }

  private static Operation many(Namespace namespace, Records records) {
    return done ->
        namespace
            .multiScanAsync(
                Stream.generate(() -> anyScan(records)).limit(SCANS).toList(), Reads.EVENTUAL)
            .thenAccept(result -> result.pages().forEach(MultiScans::requireRecords))
            .whenComplete((read, failure) -> done.accept(failure));
  }

  private static Operation single(Namespace namespace, Records records) {
    return done ->
        namespace
            .scanPageAsync(anyScan(records), Reads.EVENTUAL)
            .thenAccept(MultiScans::requireRecords)
            .whenComplete((read, failure) -> done.accept(failure));
  }

  private static Scan anyScan(Records records) {
    Key from = OrderedKeys.key(ThreadLocalRandom.current().nextInt(records.count()));
    return Scan.of(from.partitionKey()).range(from.sortKey(), TO_THE_END).limit(RECORDS);
  }

  private static void requireRecords(ScanPage page) {
    if (page.records().isEmpty()) {
      throw new IllegalStateException(
          "a scan returned no records, although the benchmark had loaded records in its range");
    }
  }
}
