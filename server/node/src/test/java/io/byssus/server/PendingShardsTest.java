package io.byssus.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

final class PendingShardsTest {
  private final PendingShards pending = new PendingShards();

  @Test
  void aShardStaysIfItIsKeptOrChangesDuringItsVisit() {
    List.of(1, 2, 3).forEach(pending::add);
    pending.visit(
        shard -> {
          if (shard == 1) {
            pending.add(1);
          }
          return shard == 3;
        });
    assertEquals(List.of(1, 3), pending.peek());
  }

  @Test
  void aFailedVisitLosesNoShard() {
    List.of(1, 2).forEach(pending::add);
    assertThrows(
        IllegalStateException.class,
        () ->
            pending.visit(
                shard -> {
                  throw new IllegalStateException();
                }));
    assertEquals(List.of(1, 2), pending.peek());
  }
}
