package io.byssus.client.internal;

import io.byssus.model.ResultConditions;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Warns of the conditions of reads that have no report. Thread-safe. */
public final class ConditionWarnings implements Consumer<ReadContext> {
  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Consumer<String> warnings;
  private final LongSupplier nanos;
  private final Map<Code, Long> warnedNanos = new EnumMap<>(Code.class);

  /** Creates the warnings of one client. */
  public ConditionWarnings(Consumer<String> warnings, LongSupplier nanos) {
    this.warnings = warnings;
    this.nanos = nanos;
  }

  @Override
  public void accept(ReadContext read) {
    if (read.hasResultCondition() && isDue(read.getResultCondition().getCode())) {
      warnings.accept(ResultConditions.describe(read.getResultCondition()));
    }
  }

  private synchronized boolean isDue(Code code) {
    long now = nanos.getAsLong();
    Long last = warnedNanos.get(code);
    if (last != null && now - last < INTERVAL_NANOS) {
      return false;
    }
    warnedNanos.put(code, now);
    return true;
  }
}
