package io.byssus.definitions.family;

import io.byssus.model.ResultConditions;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ResultCondition;
import java.util.Optional;
import java.util.OptionalLong;

/** Combines the ages and the conditions of the reads of one call. Thread-safe. */
public final class ResultAge {
  private long greatestMs = -1;
  private boolean unknown;
  private ResultCondition worst = ResultConditions.NONE;

  /** Adds a read. */
  public synchronized void add(ReadContext read) {
    unknown |= !read.hasResultAgeMs();
    greatestMs = Math.max(greatestMs, read.getResultAgeMs());
    add(read.getResultCondition());
  }

  /** Adds a condition that the call itself has found. */
  public synchronized void add(ResultCondition condition) {
    worst = ResultConditions.worse(worst, condition);
  }

  /** The greatest age; empty if there was no read, or if one had no age. */
  public synchronized OptionalLong millis() {
    return unknown || greatestMs < 0 ? OptionalLong.empty() : OptionalLong.of(greatestMs);
  }

  /** The most severe condition; empty if no read had one. */
  public synchronized Optional<ResultCondition> condition() {
    return Optional.of(worst).filter(ResultConditions::isSet);
  }
}
