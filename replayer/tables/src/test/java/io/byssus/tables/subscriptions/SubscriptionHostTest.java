package io.byssus.tables.subscriptions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.kafka.EmbeddedKafka;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.changes.v1.ChangeServiceGrpc;
import io.byssus.proto.changes.v1.SubscribeRequest;
import io.byssus.proto.changes.v1.SubscribeResponse;
import io.byssus.runtime.GrpcListener;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.config.HostPort;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.tables.ChangeTopics;
import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class SubscriptionHostTest {
  @Test
  void endedStreamsFailWithTheReasonAndNewOnesAreAccepted(@TempDir Path directory)
      throws Exception {
    try (var kafka = EmbeddedKafka.start(directory);
        var host = new SubscriptionHost(new KafkaClients(kafka.bootstrapServers()), 0);
        var listener =
            GrpcListener.on(
                    new HostPort("127.0.0.1", 0), new Readiness(), new SimpleMeterRegistry())
                .service(service(host))
                .start()) {
      ManagedChannel channel =
          Grpc.newChannelBuilder(listener.address().toString(), InsecureChannelCredentials.create())
              .build();
      try {
        for (int round = 0; round < 2; round++) {
          var stream =
              ChangeServiceGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(1, TimeUnit.MINUTES)
                  .subscribe(SubscribeRequest.newBuilder().setSource("shop").build());
          assertTrue(stream.hasNext());
          host.endStreams(new ByssusException(ErrorCode.SHUTTING_DOWN, "isolated"));
          var end =
              assertThrows(
                  StatusRuntimeException.class, () -> stream.forEachRemaining(response -> {}));
          assertEquals(
              ErrorCode.SHUTTING_DOWN, GrpcErrors.fromGrpc(end, ErrorCode.NO_REPLICA).code());
        }
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static BindableService service(SubscriptionHost host) {
    return new ChangeServiceGrpc.ChangeServiceImplBase() {
      @Override
      public void subscribe(SubscribeRequest request, StreamObserver<SubscribeResponse> caller) {
        host.subscribe(
            request, caller, name -> 1, number -> ChangeTopics.of("test", "shop", number));
      }
    };
  }
}
