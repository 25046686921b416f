package io.byssus.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyExpressionTest {

  @Test
  void thePartitionKeyIsUnescapedAsInViewsAndSignals() {
    var expression = new KeyExpression("key._partition_key + '|' + key._sort_key");
    for (String user : List.of("", "~", "~~", "~a", "ada")) {
      var key = ByteString.copyFromUtf8("{\"user\":\"" + user + "\",\"at\":\"1\"}");
      assertEquals(user + "|1", expression.name(new TableName("signal", "clicks"), key));
    }
  }
}
