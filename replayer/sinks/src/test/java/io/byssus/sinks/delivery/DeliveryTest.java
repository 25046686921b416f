package io.byssus.sinks.delivery;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.sinks.delivery.Delivery.Condition;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DeliveryTest {
  @Test
  void onlyWithReplayDoesANewUrlGetWhatTheOldOneAccepted() {
    ByteString json = ByteString.copyFromUtf8("{}");
    var row = new Change(json, Change.Type.CREATED, true, json, 0, 0);
    for (Change change : List.of(row, Change.deletion(json, 0, 0))) {
      var last = Optional.of(new Delivery(1, 10, change, Condition.ALWAYS).delivered("old"));
      var next = new Delivery(2, 20, change, Condition.UNLESS_DELIVERED);
      assertFalse(next.isCoveredBy(last, "new", true));
      assertTrue(next.isCoveredBy(last, "old", true));
      assertTrue(next.isCoveredBy(last, "new", false));
    }
  }
}
