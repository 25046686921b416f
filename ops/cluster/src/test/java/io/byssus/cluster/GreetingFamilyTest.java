package io.byssus.cluster;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.StringValue;
import io.byssus.client.ByssusClient;
import io.byssus.client.InvalidRequestException;
import io.byssus.clustermap.PeerChannel;
import io.byssus.runtime.SecurityMode;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A family that exists only in these test sources runs on an unchanged cluster, with TLS. */
@Tag("slow")
class GreetingFamilyTest {
  private static final String YAML =
      "{apiVersion: byssus/v1, kind: Greeting, metadata: {name: hello}, spec: {%s: Good day}}";

  @Test
  void itsKindIsCheckedItsEngineRunsAndItsRpcIsServed(@TempDir Path data) throws Exception {
    var config = new LocalClusterConfig(data, OptionalInt.of(1), OptionalInt.of(1), 0);
    try (LocalCluster cluster = LocalCluster.start(config.withSecurity(SecurityMode.ENFORCE));
        ByssusClient client =
            ByssusClient.builder()
                .endpoints(List.of(cluster.endpoint()))
                .tls(cluster.adminDirectory())
                .build()) {
      InvalidRequestException refused =
          assertThrows(
              InvalidRequestException.class,
              () -> client.definitions().apply(YAML.formatted("txet")));
      assertTrue(
          refused.problems().toString().contains("unknown setting spec.txet"), refused::toString);

      client.definitions().apply(YAML.formatted("text"));
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> client.definitions().get("Greeting", "hello").serving().isPresent());

      ManagedChannel channel =
          PeerChannel.open(
              cluster.endpoint(), cluster.security().admin("dispatcher-1"), settings -> {});
      try {
        assertEquals(
            StringValue.of("Good day"),
            ClientCalls.blockingUnaryCall(
                channel,
                GreetingFamily.GET,
                CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES),
                StringValue.of("hello")));
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
