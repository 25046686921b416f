package io.byssus.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

final class DiskReadsTest {
  @Test
  void aSlowReadRespondsAndSharesTheRestWithAnotherThread() {
    List<String> events = new ArrayList<>();
    Runnable slow =
        () -> {
          Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(1));
          events.add("slow");
        };
    Executor readers =
        task -> {
          events.add("another thread");
          task.run();
        };

    new DiskReads(List.of(slow, () -> events.add("last")), readers, () -> events.add("respond"))
        .run();

    assertEquals(
        List.of("slow", "respond", "another thread", "last", "respond", "respond"), events);
  }
}
