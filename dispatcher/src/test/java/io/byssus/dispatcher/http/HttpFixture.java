package io.byssus.dispatcher.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.byssus.dispatcher.http.HttpSocket.Response;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.internal.v1.ControlPlaneServiceGrpc.ControlPlaneServiceImplBase;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.KvServiceGrpc.KvServiceImplBase;
import io.byssus.proto.kv.v1.Record;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResponse;
import io.byssus.runtime.GrpcListener;
import io.byssus.runtime.Readiness;
import io.byssus.runtime.access.NodeSecurity;
import io.byssus.runtime.config.HostPort;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/**
 * An HTTP port in front of a real gRPC listener, whose key-value service does what the namespace of
 * a request names.
 */
final class HttpFixture implements AutoCloseable {
  static final String GET = "/byssus.kv.v1.KvService/Get";
  static final String SCAN = "/byssus.kv.v1.KvService/Scan";
  static final String ALLOWED_ORIGIN = "https://app.example.org";
  static final int FLOOD_MESSAGE_BYTES = 64 << 10;
  static final int LARGE_VALUE_BYTES = 6 << 20;

  private static final HostPort ANY = new HostPort("127.0.0.1", 0);

  final MeterRegistry metrics = new SimpleMeterRegistry();
  final AtomicInteger started = new AtomicInteger();
  final AtomicInteger cancelled = new AtomicInteger();
  final AtomicInteger flooded = new AtomicInteger();
  final GrpcListener listener;
  final HttpEndpoint http;
  volatile Metadata lastHeaders;
  volatile Attributes lastAttributes;

  private final BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
  private final List<HttpSocket> sockets = new CopyOnWriteArrayList<>();

  HttpFixture(BindableService... more) throws IOException {
    this(new PortLimits(64, 64 << 20, Duration.ofMinutes(1)), 100, NodeSecurity.OFF, more);
  }

  HttpFixture(PortLimits limits, int maxCalls) throws IOException {
    this(limits, maxCalls, NodeSecurity.OFF);
  }

  HttpFixture(PortLimits limits, int maxCalls, NodeSecurity security, BindableService... more)
      throws IOException {
    var services =
        GrpcListener.on(ANY, new Readiness(), metrics)
            .security(security)
            .mostCalls(maxCalls)
            .serviceOnEventLoop(() -> ServerInterceptors.intercept(new Kv(), new Recorder()))
            .service(new ControlPlaneServiceImplBase() {});
    List.of(more).forEach(services::service);
    listener = services.start();
    HttpConfig config = new HttpConfig(ANY, List.of("db.example.org"), List.of(ALLOWED_ORIGIN), 0);
    http = HttpEndpoint.start(config, listener, security, limits);
  }

  static byte[] request(String namespace) {
    return ("{\"namespace\": \"" + namespace + "\"}").getBytes(UTF_8);
  }

  static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(2))
        .until(condition);
  }

  /** Repeats a request that a short client timeout may cut off, until its response has begun. */
  static HttpSocket accepted(Callable<HttpSocket> request) {
    return Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () -> {
              HttpSocket socket = request.call();
              assertEquals(200, socket.readHead().status());
              return socket;
            },
            socket -> true);
  }

  /** Opens a connection that is closed with this fixture. */
  HttpSocket connect() throws IOException {
    return connect(new Socket());
  }

  HttpSocket connect(Socket unconnected) throws IOException {
    HttpSocket socket = new HttpSocket(unconnected, http.address());
    sockets.add(socket);
    return socket;
  }

  Response send(String verb, String path, byte[] body, String... headers) throws IOException {
    try (HttpSocket socket = connect()) {
      return socket.send(verb, path, body, headers).read();
    }
  }

  Response get(String namespace, String... headers) throws IOException {
    return send("POST", GET, request(namespace), headers);
  }

  /** Sends a scan on a new connection, and does not read its response. */
  HttpSocket scan(String namespace, String... headers) throws IOException {
    return connect().send("POST", SCAN, HttpSocket.envelope(0, request(namespace)), headers);
  }

  /** Waits for a get of the namespace {@code held}, and returns what completes it. */
  Runnable awaitHeld() throws InterruptedException {
    return held.poll(30, TimeUnit.SECONDS);
  }

  @Override
  public void close() throws IOException {
    for (HttpSocket socket : sockets) {
      socket.close();
    }
    listener.close();
    http.close();
  }

  private final class Recorder implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      lastHeaders = headers;
      lastAttributes = call.getAttributes();
      return next.startCall(call, headers);
    }
  }

  private final class Kv extends KvServiceImplBase {
    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> caller) {
      begin(caller);
      failIfAsked(request.getNamespace());
      ByteString value =
          request.getNamespace().equals("large")
              ? ByteString.copyFrom(new byte[LARGE_VALUE_BYTES])
              : request.getKey().getPartitionKey();
      Runnable respond =
          () -> {
            Record record = Record.newBuilder().setValue(value).setVersion(-1).build();
            caller.onNext(GetResponse.newBuilder().setRecord(record).build());
            caller.onCompleted();
          };
      if (request.getNamespace().equals("held")) {
        held.add(respond);
      } else {
        respond.run();
      }
    }

    @Override
    public void scan(ScanRequest request, StreamObserver<ScanResponse> caller) {
      ServerCallStreamObserver<ScanResponse> stream = begin(caller);
      switch (request.getNamespace()) {
        case "silent" -> {}
        case "flood" -> flood(stream);
        default -> {
          caller.onNext(page(3));
          caller.onNext(page(3_000));
          failIfAsked(request.getNamespace());
          caller.onCompleted();
        }
      }
    }

    private void flood(ServerCallStreamObserver<ScanResponse> stream) {
      Runnable fill =
          () -> {
            while (stream.isReady()) {
              flooded.incrementAndGet();
              stream.onNext(page(FLOOD_MESSAGE_BYTES));
            }
          };
      stream.setOnReadyHandler(fill);
      fill.run();
    }

    private <T> ServerCallStreamObserver<T> begin(StreamObserver<T> caller) {
      var stream = (ServerCallStreamObserver<T>) caller;
      stream.setOnCancelHandler(cancelled::incrementAndGet);
      started.incrementAndGet();
      return stream;
    }

    private static ScanResponse page(int bytes) {
      return ScanResponse.newBuilder()
          .setNextPageToken(ByteString.copyFrom(new byte[bytes]))
          .build();
    }

    private static void failIfAsked(String namespace) {
      if (namespace.equals("quota")) {
        throw new ByssusException(
            ErrorCode.OVERLOADED,
            "as requested",
            List.of(),
            Map.of(GrpcErrors.RETRY_AFTER_MS, "2001"),
            null);
      }
      if (ErrorCode.named(namespace).isPresent()) {
        throw new ByssusException(ErrorCode.valueOf(namespace), "as requested");
      }
    }
  }
}
