package io.byssus.signals.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class KeyCheckTest {
  private long nanos;
  private int lookups;

  /** Null while the control plane is unreachable. */
  private Set<String> unsafe;

  private final KeyCheck check = new KeyCheck(this::lookup, () -> nanos);

  private Set<String> lookup() {
    lookups++;
    if (unsafe == null) {
      throw new ByssusException(ErrorCode.CONTROL_PLANE_UNAVAILABLE, "no leader");
    }
    return unsafe;
  }

  private ErrorCode refusal(String topic, int format) {
    return assertThrows(ByssusException.class, () -> check.require(topic, format)).code();
  }

  @Test
  void aKeyIsRefusedUnlessEveryReaderCountsARetryOnce() {
    assertEquals(ErrorCode.FORMAT_NOT_RAISED, refusal("taps", 5));
    assertEquals(ErrorCode.CONTROL_PLANE_UNAVAILABLE, refusal("taps", Formats.HIGHEST));
    unsafe = Set.of();
    check.require("taps", Formats.HIGHEST);
    unsafe = Set.of("taps");
    nanos += KeyCheck.REFRESH_INTERVAL.toNanos();
    assertEquals(ErrorCode.NOT_SUPPORTED, refusal("taps", Formats.HIGHEST));
  }

  @Test
  void theLastLookupAppliesWhileTheControlPlaneIsUnreachable() {
    unsafe = Set.of("stamped");
    check.require("taps", Formats.HIGHEST);
    unsafe = null;
    for (int i = 0; i < 3; i++) {
      nanos += KeyCheck.REFRESH_INTERVAL.toNanos();
      check.require("taps", Formats.HIGHEST);
      assertEquals(ErrorCode.NOT_SUPPORTED, refusal("stamped", Formats.HIGHEST));
    }
    assertEquals(2, lookups);
  }
}
