package io.byssus.bench.cases;

import io.byssus.bench.ceilings.BareLog;
import io.byssus.bench.ceilings.BareProducer;
import io.byssus.bench.ceilings.BareReplay;
import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Conduct;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Running;
import io.byssus.bench.engine.Target;
import io.byssus.bench.load.Records;
import io.byssus.bench.stage.Stage;
import io.byssus.client.Namespace;
import io.byssus.client.OperationOptions;
import io.byssus.client.admin.ConflictRule;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** Writes by a stream, while the replica replays them. */
final class Writes {
  /**
   * A memtable takes what the bare loop applies in a turn of two seconds: it would be flushed and
   * compacted at the expense of the next contender. Three times as long, each does its own.
   */
  private static final Conduct LONG_TURNS = new Conduct(Integer.MAX_VALUE, 2, 3, false);

  /** Longer than a run, so that the turns without retention do not pay for trimming. */
  private static final Duration RETENTION = Duration.ofHours(1);

  private static final long SEED = 1;

  private Writes() {}

  static List<BenchCase> on(Stage stage) {
    return List.of(
        new BenchCase(
            "write-stream",
            "throughput of streamed writes, measured until a replica has applied all of them",
            "writes/s",
            new Contender("WriteStream", () -> streamed(stage)),
            List.of(
                new Ceiling(replay(stage), Target.atLeast(0.35)),
                new Ceiling(producer(stage), Target.atLeast(0.35)),
                new Ceiling(Echoes.stream(stage), Target.none())),
            LONG_TURNS),
        new BenchCase(
            "write-version",
            "throughput of streamed writes with increasing versions to a VERSION namespace,"
                + " measured until a replica has applied them; half of the writes create a record",
            "writes/s",
            upserts(stage, ConflictRule.VERSION),
            List.of(new Ceiling(upserts(stage, ConflictRule.LOG_ORDER), Target.atLeast(0.90))),
            new Conduct(Integer.MAX_VALUE, 2, 2, false)),
        new BenchCase(
            "write-retained",
            "throughput of streamed writes to a namespace with a change retention, measured until a"
                + " replica has applied them",
            "writes/s",
            new Contender(
                "with change retention",
                () -> streamed(stage, stage.retainingNamespace(RETENTION))),
            List.of(
                new Ceiling(
                    new Contender("without change retention", () -> streamed(stage)),
                    Target.atLeast(0.70))),
            new Conduct(3, 1, 3, true)));
  }

  /** Even writes create a record; odd writes overwrite a random earlier one. */
  private static Contender upserts(Stage stage, ConflictRule rule) {
    OperationOptions plain = OperationOptions.defaults();
    return new Contender(
        "streamed writes into " + rule,
        () -> {
          SplittableRandom random = new SplittableRandom(SEED);
          Streamed streamed =
              new Streamed(
                  stage.emptyNamespace(rule),
                  stage.records(),
                  write -> write % 2 == 0 ? write / 2 : random.nextLong(write / 2 + 1),
                  write -> rule == ConflictRule.VERSION ? plain.withVersion(write + 1) : plain);
          return Running.of(streamed::run, streamed);
        });
  }

  private static Running streamed(Stage stage) throws Exception {
    return streamed(stage, stage.emptyNamespace());
  }

  private static Running streamed(Stage stage, Namespace namespace) {
    Streamed streamed = new Streamed(namespace, stage.records());
    return Running.of(streamed::run, streamed);
  }

  private static Contender replay(Stage stage) {
    return new Contender(
            "bare poll and apply",
            () -> {
              Records records = stage.records();
              BareLog log = stage.newLog("bench-replay");
              try (BareProducer producer = new BareProducer(log)) {
                producer.send(records.count(), records::key, records::value);
              }
              BareReplay replay =
                  new BareReplay(
                      log,
                      records.count(),
                      stage.newFolder("replay"),
                      stage.cacheBytes(),
                      stage.memtableBytes());
              return Running.of(replay::run, replay);
            })
        .with(References.REPLAY)
        .omitting(Omissions.REPLAY);
  }

  private static Contender producer(Stage stage) {
    return new Contender(
            "bare producer",
            () -> {
              Records records = stage.records();
              BareProducer producer = new BareProducer(stage.newLog("bench-producer"));
              return Running.of(
                  length -> producer.run(length, records::key, records::value), producer);
            })
        .with(References.PRODUCER)
        .omitting(Omissions.PRODUCER);
  }
}
