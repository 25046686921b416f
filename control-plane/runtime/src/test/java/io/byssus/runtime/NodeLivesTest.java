package io.byssus.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class NodeLivesTest {
  private final ProcessLifecycle process = new ProcessLifecycle(new Readiness());
  private final List<String> events = new ArrayList<>();

  @Test
  void aNodeBeginsAnewWhenItsPartsAreClosedAndEndsWithItsProcess() throws IOException {
    NodeLives.run(
        process,
        (readiness, life) -> {
          events.add("start");
          life.closeAtStop("part", () -> events.add("close"));
          if (events.size() < 4) {
            life.beginAnew();
          } else {
            new Thread(process::stop).start();
          }
        });
    assertEquals(List.of("start", "close", "start", "close", "start", "close"), events);
  }

  @Test
  void aNodeThatDoesNotStartSaysWhyAndLeavesTheExitCodeToItsCaller() {
    assertThrows(
        IOException.class,
        () ->
            NodeLives.run(
                process,
                (readiness, life) -> {
                  throw new IOException("the port is taken");
                }));
    // A process that has not stopped by now would end with the code of an orderly stop, 0.
    process.awaitStopped();
  }
}
