package io.byssus.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KeyExpressionTest {
  @Test
  void itsColumnsAreFoundBesideTheTableAndTheDatabase() {
    var name = new KeyExpression("database + table + ':' + key.id + key['line']");
    assertEquals(Set.of("id", "line"), name.columns());
  }

  @Test
  void thePartitionKeyIsUnescapedAsInViewsAndSignals() {
    var expression = new KeyExpression("key._partition_key + '|' + key._sort_key");
    for (String user : List.of("", "~", "~~", "~a", "ada")) {
      var key = ByteString.copyFromUtf8("{\"user\":\"" + user + "\",\"at\":\"1\"}");
      assertEquals(user + "|1", expression.name(new TableName("signal", "clicks"), key));
    }
  }
}
