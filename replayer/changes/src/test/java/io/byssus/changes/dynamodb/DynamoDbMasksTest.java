package io.byssus.changes.dynamodb;

import static io.byssus.changes.dynamodb.DynamoDbCapture.FAST;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.origin.Origin;
import io.byssus.testkit.dynamodb.FakeDynamoDb;
import java.util.List;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class DynamoDbMasksTest {
  private static final String ITEM = "{\"id\":{\"N\":\"%d\"},\"%s\":{\"S\":\"hidden\"}}";

  @Test
  void aMaskMustMatchAnAttributeOnlyWhenAGenerationStarts() throws Exception {
    try (FakeDynamoDb server = FakeDynamoDb.start()) {
      server.behave(FAST);
      server.createTable("items", "id:N");
      server.put("items", ITEM.formatted(1, "plain"));
      server.put("items", ITEM.formatted(2, "token"));
      for (String entry : List.of("dynamodb.itmes.token", "dynamodb.items.tokne")) {
        try (DynamoDbCapture source = masking(server, entry)) {
          String refusal = assertThrows(ConnectException.class, source::poll).getMessage();
          assertTrue(refusal.contains(entry + ", which matched no attribute"), refusal);
        }
      }
      try (DynamoDbCapture source = masking(server, "dynamodb.items.TOKEN")) {
        source.until(() -> source.snapshots("items") == 1);
        assertTrue(source.mirror("items").toString().contains("\"token\":\"***\""));
        source.capture.stopTask();
        server.put("items", ITEM.formatted(2, "other"));
        source.until(() -> source.mirror("items").toString().contains("other"));
      }
    }
  }

  private static DynamoDbCapture masking(FakeDynamoDb server, String entry) {
    Origin origin = DynamoDbCapture.spec(server).origin();
    return new DynamoDbCapture(
        new ChangeSourceSpec(origin, List.of("dynamodb.items"), List.of(), List.of(entry), 2));
  }
}
