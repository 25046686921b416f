package io.byssus.bench.cases;

import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Target;
import io.byssus.bench.stage.Stage;
import io.byssus.client.Namespace;
import io.byssus.client.ScanAll;
import io.byssus.client.ScanAllCursor;
import java.util.List;

/** All records of a namespace, streamed. */
final class Scans {
  private Scans() {}

  static List<BenchCase> on(Stage stage) {
    return List.of(
        new BenchCase(
            "scan",
            "repeated scans of a whole namespace, streamed directly from the servers (no"
                + " dispatcher)",
            "records/s",
            direct(stage),
            List.of(new Ceiling(Databases.iterate(stage), Target.atLeast(0.40)))));
  }

  static Contender direct(Stage stage) {
    return new Contender(
        "scan of a namespace directly from the servers",
        () -> {
          Namespace namespace = stage.direct();
          return length -> OneThread.perSecond(() -> stage.records().all(scan(namespace)), length);
        });
  }

  private static int scan(Namespace namespace) {
    int records = 0;
    try (ScanAllCursor all = namespace.scanAll(ScanAll.defaults(), Reads.EVENTUAL)) {
      while (all.hasNext()) {
        all.next();
        records++;
      }
    }
    return records;
  }
}
