package io.byssus.bench.cases;

import io.byssus.bench.ceilings.BarePassage;
import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Running;
import io.byssus.bench.engine.Target;
import io.byssus.bench.load.OpenLoop;
import io.byssus.bench.load.Operation;
import io.byssus.bench.load.Records;
import io.byssus.bench.stage.Stage;
import io.byssus.client.Acknowledgement;
import io.byssus.client.Namespace;
import io.byssus.client.StreamedWriter;
import io.byssus.client.WriterOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;

/**
 * The time from a write until a replica has it, at fixed rates and at half of the highest load of
 * {@link Writes}. One write in a hundred waits until it is applied and is timed. The others are the
 * load, and are acknowledged when they are logged.
 */
final class Visibility {
  private static final Duration PROBE = Duration.ofSeconds(2);
  private static final Duration WRITE_LIMIT = Duration.ofMinutes(1);
  private static final int P99 = 99;
  private static final double TELLING = 0.01;

  /** A streamed writer's window. */
  private static final int MOST_IN_FLIGHT = 16_384;

  private static final double NANOS_OF_MICRO = 1_000;

  private final Stage stage;

  /** The load of both contenders in writes per second; 0 until the subject has probed for it. */
  private double perSecond;

  private Visibility(Stage stage, double perSecond) {
    this.stage = stage;
    this.perSecond = perSecond;
  }

  static List<BenchCase> on(Stage stage) {
    return List.of(
        new Visibility(stage, 50_000).named("write-to-visible-50k", "50,000 writes per second"),
        new Visibility(stage, 20_000).named("write-to-visible-20k", "20,000 writes per second"),
        new Visibility(stage, 0)
            .named("write-to-visible", "half of the peak throughput of streamed writes"));
  }

  private BenchCase named(String name, String load) {
    return new BenchCase(
        name,
        "p99 latency from a write's scheduled send time until a replica has applied it, at " + load,
        "µs",
        new Contender("streamed writes, of which 1 in 100 waits for APPLIED", this::writes),
        List.of(
            new Ceiling(
                new Contender("bare produce and consume", this::passage)
                    .omitting(Omissions.PASSAGE),
                Target.atMost(3))));
  }

  private Running writes() throws Exception {
    Namespace namespace = stage.emptyNamespace();
    Records records = stage.records();
    if (perSecond == 0) {
      try (Streamed probe = new Streamed(namespace, records)) {
        probe.run(PROBE);
        perSecond = probe.run(PROBE) / 2;
      }
    }
    StreamedWriter telling = writer(namespace, Acknowledgement.APPLIED);
    StreamedWriter others = writer(namespace, Acknowledgement.LOGGED);
    AtomicLong next = new AtomicLong();
    LongSupplier numbers = () -> next.getAndIncrement() % records.count();
    Operation tellingWrites = Streamed.puts(telling, records, numbers);
    Operation otherWrites = Streamed.puts(others, records, numbers);
    return Running.of(
        length -> p99OfTelling(tellingWrites, otherWrites, length),
        () -> {
          telling.close();
          others.close();
        });
  }

  private static StreamedWriter writer(Namespace namespace, Acknowledgement acknowledgement) {
    return namespace.writer(
        WriterOptions.defaults().withAcknowledgement(acknowledgement).withDeadline(WRITE_LIMIT));
  }

  private double p99OfTelling(Operation telling, Operation others, Duration length)
      throws Exception {
    FutureTask<Void> load =
        CaptureProbes.begin(
            "bench-load",
            () -> new OpenLoop(others, perSecond * (1 - TELLING), MOST_IN_FLIGHT).run(length));
    Histogram told = new OpenLoop(telling, perSecond * TELLING, MOST_IN_FLIGHT).run(length);
    load.get();
    return micros(told);
  }

  private Running passage() throws Exception {
    BarePassage passage = new BarePassage(stage.newLog("bench-passage"));
    AtomicLong next = new AtomicLong();
    return Running.of(
        length ->
            micros(
                new OpenLoop(
                        done -> passage.send(stage.records().value(next.getAndIncrement()), done),
                        perSecond,
                        MOST_IN_FLIGHT)
                    .run(length)),
        passage);
  }

  private static double micros(Histogram latencies) {
    return latencies.getValueAtPercentile(P99) / NANOS_OF_MICRO;
  }
}
