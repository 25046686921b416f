package io.byssus.sinks.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.replayer.connect.SecretFiles;
import io.byssus.sinks.delivery.Cursor;
import io.byssus.sinks.delivery.DeliveryQueue;
import io.byssus.sinks.delivery.ReceiverState;
import io.byssus.sinks.delivery.ReceiverState.Condition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WebhookStatusTest {
  private static final String COMMAND = "with: echo whsec_$(openssl rand -base64 32)";

  @TempDir Path directory;

  @Test
  void anUnusableFileIsNamedWithoutARequest() throws IOException {
    assertProblem("secret file hook cannot be read", COMMAND);
    Files.writeString(directory.resolve("hook"), "not a signing secret");
    assertProblem("secret file hook must have one or two lines", COMMAND);
    Files.writeString(
        directory.resolve("hook"), "whsec_" + Base64.getEncoder().encodeToString(new byte[32]));
    assertEquals("", problem(Optional.empty()));
    assertProblem("secret file ca cannot be read", "in PEM, on every replayer");
    Files.writeString(directory.resolve("ca"), "text without PEM blocks");
    assertProblem("secret file ca has no certificate", "in PEM, on every replayer");
  }

  @Test
  void theOldestFailingRowIsNamedWithTheNextStep() {
    String keys = "; keys being retried: 2, the oldest is {\"id\":7}. ";
    String skip =
        " To skip a change, have the receiver respond to it with status 422 and the header"
            + " 'Byssus-Dead-Letter: true'";
    assertEquals(
        "status 500"
            + keys
            + "Other requests succeed, so these changes become dead letters if they keep failing."
            + " Fix the receiver."
            + skip,
        describe(Condition.AVAILABLE));
    assertEquals(
        "last failure"
            + keys
            + "No request has succeeded since, so the sink assumes an outage and keeps all changes."
            + " Check the receiver, its secret and its clock."
            + skip,
        describe(Condition.DOWN));
    assertTrue(describe(Condition.THROTTLED).contains("pause until 1970-01-01T00:10:00Z"));
    assertTrue(describe(Condition.GONE).endsWith("change 'url', or delete the sink"));
    var healthy = new DeliveryQueue.Status(3, 0, Optional.empty(), ReceiverState.AVAILABLE);
    assertEquals("", ReceiverProblem.of(healthy));
  }

  @Test
  void aHandoverIsPendingUntilEveryPartitionHasPlannedIt() {
    Map<Integer, Cursor> cursors = new HashMap<>();
    assertTrue(HandoverRun.hasTakenOver(1, 1, cursors), "the first generation has no predecessor");
    for (int partition = 0; partition < WebhookNames.PARTITIONS; partition++) {
      assertFalse(HandoverRun.hasTakenOver(2, 1, cursors));
      cursors.put(partition, Cursor.notifying(2, 0, false, 0));
    }
    assertTrue(HandoverRun.hasTakenOver(2, 1, cursors));
    cursors.put(0, Cursor.decode("1,0,0,0,0,0"));
    assertFalse(HandoverRun.hasTakenOver(2, 1, cursors));
    cursors.put(0, Cursor.decode("1,0,0,0,0,0,2,0,0,0,0,0,0"));
    assertTrue(HandoverRun.hasTakenOver(2, 1, cursors), "unsent changes are earlier ones");
    assertFalse(HandoverRun.hasTakenOver(1, 1, Map.of(0, cursors.get(0))), "a quick rollback");
  }

  private static String describe(Condition condition) {
    var failure = new DeliveryQueue.Failure(ByteString.copyFromUtf8("{\"id\":7}"), "status 500");
    var receiver = new ReceiverState(condition, "last failure", 600_000);
    return ReceiverProblem.of(new DeliveryQueue.Status(3, 2, Optional.of(failure), receiver));
  }

  private void assertProblem(String start, String end) {
    String problem = problem(Optional.of("ca"));
    assertTrue(problem.startsWith(start) && problem.endsWith(end), problem);
  }

  private String problem(Optional<String> certificate) {
    var spec = new WebhookSpec("http://127.0.0.1/", "hook", certificate, Map.of(), 1, false, false);
    return new WebhookSecrets(spec, file -> SecretFiles.read(Optional.of(directory), file))
        .problem();
  }
}
