package io.byssus.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class AssignedTasksTest {
  private final List<String> events = new ArrayList<>();
  private boolean startable = true;
  private final AssignedTasks<Long, String> tasks =
      new AssignedTasks<>(id -> id, this::start, task -> events.add("cancel " + task));

  private Optional<String> start(long id) {
    events.add("start t" + id);
    return startable ? Optional.of("t" + id) : Optional.empty();
  }

  @Test
  void listedTasksStartOnceAndTheOthersAreCancelledOnce() {
    tasks.assign(List.of(2L, 1L, 2L));
    tasks.assign(List.of(3L, 2L));
    tasks.assign(List.of(3L, 2L));
    assertEquals(List.of("start t2", "start t1", "start t3", "cancel t1"), events);
    assertEquals(List.of("t2", "t3"), tasks.all());
    assertEquals(Optional.empty(), tasks.get(1));
  }

  @Test
  void aTaskThatCannotStartYetIsTriedAgain() {
    startable = false;
    tasks.assign(List.of(1L));
    assertEquals(List.of(), tasks.all());
    startable = true;
    tasks.assign(List.of(1L));
    assertEquals(Optional.of("t1"), tasks.get(1));
  }

  @Test
  void aCancelledTaskStartsAgainIfItIsStillListed() {
    tasks.assign(List.of(1L));
    tasks.cancel(1);
    tasks.cancel(1);
    tasks.assign(List.of(1L));
    assertEquals(List.of("start t1", "cancel t1", "start t1"), events);
  }
}
