package io.byssus.dispatcher.calls;

import io.byssus.clustermap.reads.ReadEvents;
import io.byssus.model.ErrorCode;
import io.byssus.runtime.LatencyBuckets;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToDoubleFunction;

/** What a dispatcher counts beside the calls themselves, which its listener counts. */
public final class DispatcherMetrics implements ReadEvents {
  private final MeterRegistry registry;
  private final Counter retries;
  private final Counter hedges;
  private final Counter hedgesWon;
  private final Counter sharedAnswers;
  private final Counter remembered;
  private final Counter rulesAnnounced;
  private final Timer writeLatency;
  private final Map<Integer, Shard> shards = new ConcurrentHashMap<>();

  /** The counts of a dispatcher, in a registry. */
  public DispatcherMetrics(MeterRegistry registry) {
    this.registry = registry;
    this.retries =
        counter(
            "byssus.dispatcher.replica.retries",
            "Reads retried on another replica after a failure");
    this.hedges =
        counter(
            "byssus.dispatcher.hedges.sent", "Slow reads that were also sent to a second replica");
    this.hedgesWon =
        counter(
            "byssus.dispatcher.hedges.won",
            "Slow reads that were also sent to a second replica, which answered first");
    this.sharedAnswers =
        counter(
            "byssus.dispatcher.reads.shared",
            "Reads that shared the response of a concurrent read");
    this.remembered =
        counter("byssus.dispatcher.reads.remembered", "Reads served from the dispatcher's cache");
    this.writeLatency =
        Timer.builder("byssus.dispatcher.writes.latency")
            .description("Time from the arrival of a batch of writes to its last result")
            .serviceLevelObjectives(LatencyBuckets.all())
            .register(registry);
    this.rulesAnnounced =
        counter(
            "byssus.dispatcher.rules.announced",
            "Writes that also stored their namespace's settings in the log");
  }

  /**
   * Shows a number that a part of the dispatcher knows.
   *
   * @param part held weakly; the number is of as long as it lives
   */
  public <T> void gauge(String name, String description, T part, ToDoubleFunction<T> number) {
    Gauge.builder(name, part, number).description(description).register(registry);
  }

  private Counter counter(String name, String description) {
    return Counter.builder(name).description(description).register(registry);
  }

  /** The meters of one shard's writes. */
  public final class Shard {
    private final Tags tags;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Counter handedOver;
    private final Map<ErrorCode, Counter> failed = new EnumMap<>(ErrorCode.class);

    private Shard(int shard) {
      this.tags = Tags.of("shard", Integer.toString(shard));
      this.handedOver =
          Counter.builder("byssus.dispatcher.writes.handed.over")
              .description("Writes sent to the log")
              .tags(tags)
              .register(registry);
      Gauge.builder("byssus.dispatcher.writes.in.flight", inFlight, AtomicInteger::get)
          .description("Writes sent to the log and not yet acknowledged")
          .tags(tags)
          .register(registry);
    }

    /** Writes are being given to the log. */
    public void handedOver(int writes) {
      handedOver.increment(writes);
      inFlight.addAndGet(writes);
    }

    /** The log has answered for writes. */
    public void answered(int writes) {
      inFlight.addAndGet(-writes);
    }

    /** A write failed, before or after it was given to the log. */
    public void failed(ErrorCode code) {
      Counter counter;
      synchronized (failed) {
        counter =
            failed.computeIfAbsent(
                code,
                c ->
                    Counter.builder("byssus.dispatcher.writes.failed")
                        .description("Writes that were refused, or whose outcome is unknown")
                        .tags(tags.and("reason", c.name()))
                        .register(registry));
      }
      counter.increment();
    }
  }

  /** The meters of a shard's writes. */
  public Shard shard(int shard) {
    return shards.computeIfAbsent(shard, Shard::new);
  }

  @Override
  public void retried() {
    retries.increment();
  }

  @Override
  public void hedged() {
    hedges.increment();
  }

  @Override
  public void hedgeWon() {
    hedgesWon.increment();
  }

  /** A read took the answer to another. */
  public void sharedAnswer() {
    sharedAnswers.increment();
  }

  /** A read was answered from memory. */
  public void remembered() {
    remembered.increment();
  }

  /** All writes of an entry have ended, this long after its arrival. */
  public void entryEnded(long nanos) {
    writeLatency.record(nanos, TimeUnit.NANOSECONDS);
  }

  /** A write carries its namespace's rules. */
  public void rulesAnnounced() {
    rulesAnnounced.increment();
  }
}
