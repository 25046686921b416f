package io.byssus.bench.cases;

import io.byssus.bench.engine.Cost;
import io.byssus.bench.engine.Running;
import io.byssus.bench.load.ClosedLoop;
import io.byssus.bench.load.Operation;
import io.byssus.runtime.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * A load of 256 operations in flight that also measures their latency and the servers' processor
 * time.
 */
final class CostedLoad implements Running {
  static final int IN_FLIGHT = 256;

  private static final Duration IDLE_SAMPLE = Duration.ofMillis(250);
  private static final int MAX_IDLE_SAMPLES = 12;

  private final Operation operation;
  private final List<ProcessHandle> servers;
  private final String guarantee;
  private Optional<Cost> cost = Optional.empty();

  CostedLoad(Operation operation, List<ProcessHandle> servers, String guarantee) {
    this.operation = operation;
    this.servers = servers;
    this.guarantee = guarantee;
  }

  @Override
  public double measure(Duration length) throws Exception {
    var nanos = new ConcurrentHistogram(2);
    Operation timed =
        done -> {
          long start = System.nanoTime();
          operation.begin(
              failure -> {
                nanos.recordValue(System.nanoTime() - start);
                done.accept(failure);
              });
        };
    long before = cpuNanos(servers);
    double rate = new ClosedLoop(timed, IN_FLIGHT).run(length);
    awaitIdle(servers);
    cost =
        Optional.of(
            new Cost(
                OptionalDouble.of(nanos.getValueAtPercentile(99) / 1e6),
                (cpuNanos(servers) - before) / 1e3 / nanos.getTotalCount(),
                guarantee));
    return rate;
  }

  /** Deferred work, such as replication, counts for this system and must not slow the next one. */
  static void awaitIdle(List<ProcessHandle> servers) throws InterruptedException {
    for (int i = 0; i < MAX_IDLE_SAMPLES; i++) {
      long before = cpuNanos(servers);
      Await.pause(IDLE_SAMPLE);
      if (cpuNanos(servers) - before < IDLE_SAMPLE.toNanos() / 2) {
        return;
      }
    }
  }

  static long cpuNanos(List<ProcessHandle> servers) {
    return servers.stream()
        .mapToLong(
            server ->
                server
                    .info()
                    .totalCpuDuration()
                    .orElseThrow(
                        () ->
                            new IllegalStateException(
                                "the server with process id " + server.pid() + " has exited"))
                    .toNanos())
        .sum();
  }

  @Override
  public Optional<Cost> cost() {
    return cost;
  }

  @Override
  public Optional<Histogram> latencies(double perSecond, Duration length) throws Exception {
    return Loads.of(operation).latencies(perSecond, length);
  }
}
