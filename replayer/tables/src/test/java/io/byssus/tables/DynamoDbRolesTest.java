package io.byssus.tables;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.byssus.tables.dynamodb.DynamoDbClients;
import io.byssus.tables.dynamodb.DynamoDbOrigin;
import io.byssus.testkit.FakeS3;
import io.byssus.testkit.FakeSts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.exception.SdkException;

@Tag("integration")
@Isolated
@Timeout(120)
final class DynamoDbRolesTest {
  @TempDir Path scratch;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bothClientsUseTheConfiguredRoleAndNoOtherIdentity(boolean web) throws IOException {
    List<String> accessKeys = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          accessKeys.add(FakeSts.accessKey(exchange));
          FakeS3.respond(exchange, 200, "{}");
        });
    server.start();
    var endpoint = Optional.of("http://127.0.0.1:" + server.getAddress().getPort());
    var origin =
        new DynamoDbOrigin(
            "eu-west-1", endpoint, endpoint, Optional.empty(), Duration.ofSeconds(1));
    try (var sts = new FakeSts(scratch)) {
      if (web) {
        sts.useWebIdentity("pod");
      } else {
        sts.useRoleProfile();
      }
      try (var clients = new DynamoDbClients(origin, file -> "", false)) {
        sts.deny(true);
        String error =
            DynamoDbClients.text(
                assertThrows(SdkException.class, () -> clients.describe("orders")));
        assertTrue(error.contains("cannot assume role " + FakeSts.ROLE), error);

        sts.deny(false);
        // The AWS SDK remembers a denial for up to five seconds.
        await()
            .ignoreExceptionsInstanceOf(SdkException.class)
            .atMost(Duration.ofSeconds(30))
            .untilAsserted(() -> clients.tables().listTables());
        clients.streams().listStreams();
      }
    } finally {
      server.stop(0);
    }

    String expected = web ? "role-of-pod" : "role-of-machine";
    assertEquals(List.of(expected, expected), accessKeys);
  }
}
