package io.byssus.signals.topology;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users who go on while nothing is processed for an hour have not left. */
final class OutageTest {
  private static final int USERS = 50;
  private static final long MINUTE = 60_000;
  private static final long BEGIN = 1_768_464_000_000L;

  @TempDir private Path state;

  /** An event of each user a minute. */
  private static void process(TopologyRun run, long fromMs, long toMs) {
    for (long time = fromMs; time < toMs; time += MINUTE) {
      for (int user = 0; user < USERS; user++) {
        run.add("{\"user\":%d,\"time\":%d}".formatted(user, time + user));
      }
    }
  }

  private static Set<String> moves(TopologyRun run) {
    return run.rows(2).keySet().stream()
        .map(key -> key.replaceAll("^\\d+ ", "").replaceAll("\\.\\d+Z", ""))
        .collect(Collectors.toSet());
  }

  @Test
  void nobodyLeavesWhileNothingIsProcessed() {
    String spec = "enter: 'true'\nlasts: 5m";
    try (var run = new TopologyRun("Segment", spec, state)) {
      long hour = 60 * MINUTE;
      run.reach(BEGIN);
      process(run, BEGIN, BEGIN + hour);
      run.reach(BEGIN + hour);
      run.rest(Duration.ofHours(1));
      assertEquals(Set.of("2026-01-15T08:00:00/entered"), moves(run));
      process(run, BEGIN + hour, BEGIN + 2 * hour);
      run.reach(BEGIN + 2 * hour);
      assertEquals(Set.of("2026-01-15T08:00:00/entered"), moves(run));
      run.reach(BEGIN + 3 * hour);
      assertEquals(Set.of("2026-01-15T08:00:00/entered", "2026-01-15T10:04:00/left"), moves(run));
      assertEquals(2 * USERS, run.rows(2).size());
    }
  }
}
