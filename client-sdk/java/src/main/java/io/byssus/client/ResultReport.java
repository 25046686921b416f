package io.byssus.client;

import io.byssus.model.ResultConditions;
import io.byssus.proto.kv.v1.ReadContext;
import java.time.Duration;
import java.util.Optional;

/**
 * Collects the age and the condition of reads of a definition's results, including reads that find
 * nothing. Pass a new one to {@link ReadOptions#withResultReport}, {@link IndexQuery#reportTo} or
 * {@link SignalsClient#reportTo}, and examine it after the reads. Thread-safe.
 *
 * <p>A read without a report passes a condition to {@link ByssusClientBuilder#onWarning}, at most
 * once a minute for each code.
 */
public final class ResultReport {
  private long greatestMs = -1;
  private boolean unknown;
  private io.byssus.proto.kv.v1.ResultCondition worst = ResultConditions.NONE;

  /** Creates an empty report. */
  public ResultReport() {}

  synchronized void add(ReadContext read) {
    unknown |= !read.hasResultAgeMs();
    greatestMs = Math.max(greatestMs, read.getResultAgeMs());
    worst = ResultConditions.worse(worst, read.getResultCondition());
  }

  /**
   * The reads reflect every database commit and every event that is older than this. Empty if there
   * was no read, or if the age of one is unknown.
   */
  public synchronized Optional<Duration> age() {
    return unknown || greatestMs < 0
        ? Optional.empty()
        : Optional.of(Duration.ofMillis(greatestMs));
  }

  /** The most severe condition of the reads; empty if all were current and complete. */
  public synchronized Optional<ResultCondition> condition() {
    return ResultCondition.of(worst);
  }
}
