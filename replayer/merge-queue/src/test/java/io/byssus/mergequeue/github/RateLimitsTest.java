package io.byssus.mergequeue.github;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpHeaders;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RateLimitsTest {
  private Instant now = Instant.ofEpochSecond(1_000_000);
  private final RateLimits limits = new RateLimits(() -> now, Duration.ofSeconds(1));

  private boolean respond(int status, String message, String... headers) {
    Map<String, List<String>> map = new HashMap<>();
    for (int i = 0; i < headers.length; i += 2) {
      map.put(headers[i], List.of(headers[i + 1]));
    }
    return limits.recordResponse(status, HttpHeaders.of(map, (name, value) -> true), message);
  }

  @Test
  void retryAfterPausesAllRequests() {
    assertTrue(respond(403, "", "retry-after", "600"));
    assertEquals(Duration.ofMinutes(10), limits.pause(false));
    now = now.plusSeconds(600);
    assertEquals(Duration.ZERO, limits.pause(true));
  }

  @Test
  void theLastAllowedRequestSucceedsAndPausesUntilTheReset() {
    assertFalse(respond(200, "", "x-ratelimit-remaining", "0", "x-ratelimit-reset", "1000090"));
    assertEquals(Duration.ofSeconds(90), limits.pause(false));
  }

  @Test
  void aLimitWithoutATimePausesForAMinuteAndThenLonger() {
    assertTrue(respond(403, "You have exceeded a secondary rate limit"));
    assertEquals(Duration.ofMinutes(1), limits.pause(false));
    now = now.plusSeconds(60);
    assertTrue(respond(429, ""));
    assertEquals(Duration.ofMinutes(2), limits.pause(false));
  }

  @Test
  void aMissingPermissionIsNoRateLimit() {
    assertFalse(respond(403, "Resource not accessible", "x-ratelimit-remaining", "4999"));
    assertEquals(Duration.ZERO, limits.pause(true));
  }

  @Test
  void writesAreASecondApartAndFiveHundredAnHour() {
    for (int i = 0; i < 500; i++) {
      assertEquals(Duration.ZERO, limits.pause(true));
      limits.recordWrite();
      assertEquals(Duration.ofSeconds(1), limits.untilNextWrite());
      now = now.plusSeconds(1);
    }
    assertEquals(Duration.ofSeconds(3_100), limits.pause(true));
    assertEquals(Duration.ZERO, limits.pause(false));
  }
}
