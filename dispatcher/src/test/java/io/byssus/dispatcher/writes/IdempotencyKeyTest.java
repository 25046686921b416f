package io.byssus.dispatcher.writes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.byssus.proto.log.v1.Condition;
import io.byssus.proto.log.v1.Write;
import io.byssus.proto.log.v1.WriterStamp;
import org.junit.jupiter.api.Test;

final class IdempotencyKeyTest {
  @Test
  void aRetryWithIfMatchIsTheSameWriteBeforeAndAfterAnUpgrade() {
    Condition.Builder tagged = Condition.newBuilder();
    tagged.getTagInBuilder().addTagsBuilder().setVersion(7).setValueHash(1);

    assertEquals(stamp(Condition.newBuilder().setVersionEquals(7)), stamp(tagged));
    assertNotEquals(stamp(Condition.newBuilder().setVersionEquals(8)), stamp(tagged));
  }

  private static WriterStamp stamp(Condition.Builder condition) {
    Write.Builder write = Write.newBuilder();
    write.addOperationsBuilder().setCondition(condition);
    return new IdempotencyKey("key").stamp(1, write.build(), 0);
  }
}
