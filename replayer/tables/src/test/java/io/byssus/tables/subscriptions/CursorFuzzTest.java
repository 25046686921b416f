package io.byssus.tables.subscriptions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.PartitionPosition;
import io.byssus.testkit.Mutations;
import io.byssus.testkit.RandomRuns;
import io.byssus.testkit.Seed;
import java.util.Base64;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("random")
class CursorFuzzTest {
  private static final TableName TABLE = new TableName("shop", "orders");
  private static final int PARTITIONS = 3;

  @Test
  void aDamagedCursorIsRefusedOrUsable() {
    RandomRuns.of("CursorFuzzTest", 1, 500).run(CursorFuzzTest::run);
  }

  private static void run(Seed seed) {
    RandomGenerator random = seed.random();
    String valid = filled(filled(new SubscriptionPlace(1), random).next(2, 0), random).cursor();
    for (int i = 0; i < 500; i++) {
      byte[] damaged = Mutations.of(Base64.getUrlDecoder().decode(valid), random);
      check(Base64.getUrlEncoder().encodeToString(damaged));
      check(Mutations.of(valid, random));
    }
  }

  private static SubscriptionPlace filled(SubscriptionPlace place, RandomGenerator random) {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      long offset = random.nextLong(Long.MAX_VALUE) >> random.nextInt(Long.SIZE);
      place.set(TABLE, partition, PartitionPosition.newBuilder().setNextOffset(offset).build());
    }
    return place;
  }

  private static void check(String cursor) {
    SubscriptionPlace place;
    try {
      place = SubscriptionPlace.read(cursor);
    } catch (ByssusException e) {
      assertEquals(ErrorCode.INVALID_REQUEST, e.code());
      return;
    }
    for (int partition = 0; partition < PARTITIONS; partition++) {
      place.of(TABLE, partition).ifPresent(at -> assertTrue(at.getNextOffset() >= 0, cursor));
      place.had(TABLE, RowKey.of(List.of("row " + partition)), new CommitPosition(1, 1, 1, 1), 1);
    }
    assertEquals(place.cursor(), SubscriptionPlace.read(place.cursor()).cursor());
  }
}
