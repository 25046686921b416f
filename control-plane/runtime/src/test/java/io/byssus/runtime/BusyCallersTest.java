package io.byssus.runtime;

import static io.byssus.proto.kv.v1.Criticality.DEFAULT;
import static io.byssus.proto.kv.v1.Criticality.SHEDDABLE;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BusyCallersTest {
  private final BusyCallers callers = new BusyCallers(80);

  @Test
  void aCallerThatHoldsTheWholeLimitLeavesRoomForOthers() {
    IntStream.range(0, 80).forEach(i -> callers.add("greedy", false));

    assertFalse(callers.spares("greedy", DEFAULT));
    assertTrue(callers.spares("modest", DEFAULT));
    assertFalse(callers.spares("modest", SHEDDABLE));
  }

  @Test
  void newNamesExceedTheLimitByAtMostAQuarter() {
    List<Runnable> ends = IntStream.range(0, 20).mapToObj(i -> callers.add(i, true)).toList();
    assertFalse(callers.spares("new", DEFAULT));

    ends.get(0).run();
    ends.get(0).run();
    assertTrue(callers.spares("new", DEFAULT));
    callers.add("new", true);
    assertFalse(callers.spares("newer", DEFAULT));
  }
}
