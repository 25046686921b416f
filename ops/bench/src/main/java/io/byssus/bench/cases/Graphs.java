package io.byssus.bench.cases;

import io.byssus.bench.ceilings.BarePoster;
import io.byssus.bench.engine.BenchCase;
import io.byssus.bench.engine.BenchCase.Ceiling;
import io.byssus.bench.engine.Conduct;
import io.byssus.bench.engine.Contender;
import io.byssus.bench.engine.Running;
import io.byssus.bench.engine.Target;
import io.byssus.bench.stage.DefinitionChain;
import io.byssus.bench.stage.EventTopic;
import io.byssus.bench.stage.Once;
import io.byssus.bench.stage.Stage;
import io.byssus.bench.stage.TimedReceiver;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** Definitions that read other definitions: the latency of a chain, and the rate of a webhook. */
final class Graphs {
  private static final double MAX_P99_MILLIS = 1_500;
  private static final int EVENTS_PER_SECOND = 500;

  /** The events of one interval are written together, and the last of them is timed. */
  private static final Duration INTERVAL = Duration.ofMillis(10);

  /**
   * At this rate, the JIT compilers of six JVMs take almost one of two cores for so long. The
   * latency is steady meanwhile, so the usual warm-up would end too early.
   */
  private static final Duration WARM_UP = Duration.ofMinutes(3);

  private static final Duration WARM_UP_ROUND = Duration.ofSeconds(5);
  private static final Duration ARRIVAL_TIMEOUT = Duration.ofMinutes(2);

  private static final int CONCURRENCY = 16;
  private static final Duration LATENCY = Duration.ofMillis(50);
  private static final double MAX_REQUESTS_PER_SECOND = CONCURRENCY * 1e3 / LATENCY.toMillis();

  private final Stage stage;

  /** The chain's latencies by round, so that the median and the p99 describe the same events. */
  private final Map<Integer, Once<Histogram>> rounds = new HashMap<>();

  private final Once<DefinitionChain> chain = new Once<>();

  private Graphs(Stage stage) {
    this.stage = stage;
  }

  static List<BenchCase> on(Stage stage) {
    Graphs graphs = new Graphs(stage);
    return List.of(
        new BenchCase(
            "chain",
            "p99 latency from writing an event until it has passed through a signal, a segment and"
                + " a view and is readable, at "
                + EVENTS_PER_SECOND
                + " events per second",
            "ms",
            new Contender("a chain of three definitions", () -> graphs.percentile(99)),
            List.of(
                new Ceiling(
                    new Contender("a limit of 1.5 s", () -> length -> MAX_P99_MILLIS),
                    Target.atMost(1)),
                new Ceiling(
                    new Contender("the median of the same events", () -> graphs.percentile(50)),
                    Target.none())),
            new Conduct(0, 1, 3, true)),
        new BenchCase(
            "webhook",
            "rate of requests to a receiver that responds after %d ms, %d in flight"
                .formatted(LATENCY.toMillis(), CONCURRENCY),
            "requests/s",
            new Contender("a webhook sink", graphs::sink),
            List.of(
                new Ceiling(
                    new Contender(
                        "concurrency divided by latency", () -> length -> MAX_REQUESTS_PER_SECOND),
                    Target.atLeast(0.8)),
                new Ceiling(
                    new Contender("a bare HTTP client", Graphs::bare)
                        .omitting(
                            "signs its requests in advance, reads no Kafka topic, and"
                                + " does not record what it has delivered"),
                    Target.atLeast(0.8))),
            new Conduct(2, 1, 2, true)));
  }

  private DefinitionChain warmChain() throws Exception {
    DefinitionChain served = stage.signals().newChain();
    stage.report("chain: warming up for " + WARM_UP.toMinutes() + " minutes");
    long end = System.nanoTime() + WARM_UP.toNanos();
    while (System.nanoTime() - end < 0) {
      latencies(served, WARM_UP_ROUND);
    }
    return served;
  }

  private Running percentile(int percent) throws Exception {
    DefinitionChain served = chain.get(this::warmChain);
    AtomicInteger round = new AtomicInteger();
    return length -> {
      Once<Histogram> shared = rounds.computeIfAbsent(round.getAndIncrement(), any -> new Once<>());
      return shared.get(() -> latencies(served, length)).getValueAtPercentile(percent) / 1e6;
    };
  }

  /** Nanoseconds from the scheduled send times. Checks the documents of all events afterwards. */
  private static Histogram latencies(DefinitionChain chain, Duration length) throws Exception {
    long first = chain.events().count();
    int batch = (int) (EVENTS_PER_SECOND * INTERVAL.toMillis() / 1_000);
    Map<Long, Long> pending = new ConcurrentHashMap<>();
    long begin = System.nanoTime();
    long end = begin + length.toNanos();
    FutureTask<Void> load =
        CaptureProbes.begin(
            "bench-load",
            () -> {
              for (long due = begin; due - end < 0; due += INTERVAL.toNanos()) {
                Await.pauseUntil(due);
                pending.put(chain.events().send(batch), due);
              }
              chain.events().flush();
            });
    Histogram latencies = new Histogram(3);
    try {
      if (!Await.until(
          length.plus(ARRIVAL_TIMEOUT),
          INTERVAL,
          () -> {
            for (long number : chain.complete(pending.keySet())) {
              latencies.recordValue(System.nanoTime() - pending.remove(number));
            }
            return load.isDone() && pending.isEmpty();
          })) {
        throw new TimeoutException(
            "timed out waiting for the documents of " + pending.size() + " events");
      }
      load.get();
    } finally {
      load.cancel(true);
    }
    chain.awaitComplete(first);
    return latencies;
  }

  private Running sink() throws Exception {
    var cluster = stage.signals();
    TimedReceiver receiver = cluster.newReceiver(LATENCY, CONCURRENCY);
    EventTopic events = cluster.newWebhook(receiver, CONCURRENCY);
    return rate(receiver, (first, count) -> events.write(count));
  }

  private static Running bare() throws Exception {
    var receiver = new TimedReceiver(LATENCY, CONCURRENCY);
    var poster = new BarePoster(CONCURRENCY);
    TimedReceiver.Sender sender =
        (first, count) ->
            poster.send(IntStream.range(first, first + count).mapToObj(receiver::request).toList());
    return Running.of(rate(receiver, sender), receiver);
  }

  private static Running rate(TimedReceiver receiver, TimedReceiver.Sender sender) {
    return length ->
        receiver.perSecond(CONCURRENCY * (int) Math.max(1, length.dividedBy(LATENCY)), sender);
  }
}
