package io.byssus.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.signals.v1.SendEventsRequest;
import io.byssus.proto.signals.v1.SendEventsResponse;
import io.byssus.proto.signals.v1.SignalServiceGrpc.SignalServiceImplBase;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
@Tag("integration")
final class SendEventsTest {
  /** The results of the next attempts; later ones succeed. */
  private final Queue<ErrorCode> failures = new ConcurrentLinkedQueue<>();

  /** The idempotency key of each attempt; empty if it had none. */
  private final List<String> keys = new CopyOnWriteArrayList<>();

  private Server server;
  private ByssusClient client;

  private final class Dispatcher extends SignalServiceImplBase implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      keys.add(Objects.requireNonNullElse(headers.get(CallHeaders.IDEMPOTENCY_KEY), ""));
      return next.startCall(call, headers);
    }

    @Override
    public void sendEvents(SendEventsRequest request, StreamObserver<SendEventsResponse> caller) {
      ErrorCode failure = failures.poll();
      if (failure == null) {
        caller.onNext(SendEventsResponse.getDefaultInstance());
        caller.onCompleted();
      } else {
        caller.onError(GrpcErrors.toGrpc(new ByssusException(failure, "planned")));
      }
    }
  }

  @BeforeEach
  void start() throws IOException {
    var dispatcher = new Dispatcher();
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(ServerInterceptors.intercept(dispatcher, dispatcher))
            .build()
            .start();
    client = ByssusClient.connect("127.0.0.1:" + server.getPort());
  }

  @AfterEach
  void stop() {
    client.close();
    server.shutdownNow();
  }

  private void send(ErrorCode... planned) {
    failures.addAll(List.of(planned));
    client.signals().send("taps", List.of("{}"));
  }

  @Test
  void theAttemptsOfOneCallShareAKey() {
    send(ErrorCode.LOG_UNAVAILABLE);
    send();
    assertEquals(keys.get(0), keys.get(1));
    assertNotEquals(keys.get(1), keys.get(2));
  }

  @Test
  void withoutAKeyOnlyAnAttemptThatStoredNothingIsRepeated() {
    send(ErrorCode.FORMAT_NOT_RAISED, ErrorCode.OVERLOADED);
    assertEquals(List.of("", ""), keys.subList(1, keys.size()));
    assertUncertain(ErrorCode.NOT_SUPPORTED, ErrorCode.LOG_UNAVAILABLE);
  }

  @Test
  void eventsThatMayBeStoredAreNotSentAgainWithoutTheirKey() {
    assertUncertain(ErrorCode.LOG_UNAVAILABLE, ErrorCode.FORMAT_NOT_RAISED);
  }

  private void assertUncertain(ErrorCode... planned) {
    keys.clear();
    var failure = assertThrows(ByssusClientException.class, () -> send(planned));
    assertEquals(ErrorCode.LOG_UNAVAILABLE, failure.code());
    assertEquals(planned.length, keys.size());
  }
}
