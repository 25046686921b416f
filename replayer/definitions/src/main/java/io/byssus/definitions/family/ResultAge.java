package io.byssus.definitions.family;

import io.byssus.proto.kv.v1.ReadContext;
import java.util.OptionalLong;

/** Combines the {@link ReadContext#getResultAgeMs} of the reads of one call. Thread-safe. */
public final class ResultAge {
  private long greatestMs = -1;
  private boolean unknown;

  /** Adds a read. */
  public synchronized void add(ReadContext read) {
    unknown |= !read.hasResultAgeMs();
    greatestMs = Math.max(greatestMs, read.getResultAgeMs());
  }

  /** The greatest age; empty if there was no read, or if one had no age. */
  public synchronized OptionalLong millis() {
    return unknown || greatestMs < 0 ? OptionalLong.empty() : OptionalLong.of(greatestMs);
  }
}
