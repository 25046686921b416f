package io.byssus.dispatcher.headers;

import com.google.common.base.Splitter;
import io.byssus.clustermap.ClusterImage;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.Family;
import io.byssus.dispatcher.writes.IdempotencyKey;
import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.ErrorCode;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.WriteResponse;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies and confirms the session tokens and idempotency keys of the key-value service's calls,
 * and the idempotency keys of the families' calls.
 */
public final class ClientHeaders implements ServerInterceptor {
  private static final Set<String> WRITES =
      Stream.of(
              KvServiceGrpc.getPutMethod(),
              KvServiceGrpc.getDeleteMethod(),
              KvServiceGrpc.getIncrementMethod(),
              KvServiceGrpc.getWriteBatchMethod())
          .map(MethodDescriptor::getFullMethodName)
          .collect(Collectors.toUnmodifiableSet());

  private static final Splitter TOKENS = Splitter.on(',').trimResults().omitEmptyStrings();

  private final Supplier<ClusterImage> map;

  private ClientHeaders(Supplier<ClusterImage> map) {
    this.map = map;
  }

  /** Returns the key-value service with support for both headers. */
  public static BindableService around(BindableService kv, Supplier<ClusterImage> map) {
    return () -> ServerInterceptors.intercept(kv, new ClientHeaders(map));
  }

  /** Returns a family's service with support for the idempotency keys of its keyed methods. */
  public static BindableService around(BindableService service, Family family) {
    Set<String> keyed =
        family.keyedMethods().stream()
            .map(MethodDescriptor::getFullMethodName)
            .collect(Collectors.toUnmodifiableSet());
    var keys =
        new ServerInterceptor() {
          @Override
          public <Q, R> ServerCall.Listener<Q> interceptCall(
              ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            return keyed.contains(call.getMethodDescriptor().getFullMethodName())
                ? passKey(call, headers, next)
                : next.startCall(call, headers);
          }
        };
    return () -> ServerInterceptors.intercept(service, keys);
  }

  private static <Q, R> ServerCall.Listener<Q> passKey(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String key = headers.get(CallHeaders.IDEMPOTENCY_KEY);
    if (key == null) {
      return next.startCall(call, headers);
    }
    IdempotencyKey.check(key);
    var confirming =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void sendHeaders(Metadata response) {
            response.put(CallHeaders.IDEMPOTENCY_KEY, key);
            super.sendHeaders(response);
          }
        };
    Context context = Context.current().withValue(DispatcherContext.IDEMPOTENCY_KEY, key);
    return Contexts.interceptCall(context, confirming, headers, next);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Iterable<String> values = headers.getAll(CallHeaders.SESSION);
    List<String> tokens = values == null ? List.of() : TOKENS.splitToList(String.join(",", values));
    String key = headers.get(CallHeaders.IDEMPOTENCY_KEY);
    boolean write = WRITES.contains(call.getMethodDescriptor().getFullMethodName());
    ClusterImage image = map.get();
    boolean requested = key != null || !tokens.isEmpty();
    if (requested) {
      requireSupport(call.getMethodDescriptor(), image);
    }
    if (!(write || requested) || image.cluster().isEmpty()) {
      return next.startCall(call, headers);
    }
    SessionToken session =
        tokens.stream()
            .map(SessionToken::parse)
            .reduce(SessionToken.empty(image.cluster().get().getClusterId()), SessionToken::merge);
    if (!write) {
      return read(
          next.startCall(new Confirming<>(call, session, null), headers),
          new SessionReads(session, image));
    }
    Context context =
        Context.current()
            .withValue(IdempotencyKey.CURRENT, key == null ? null : new IdempotencyKey(key));
    return Contexts.interceptCall(context, new Confirming<>(call, session, key), headers, next);
  }

  private static void requireSupport(MethodDescriptor<?, ?> method, ClusterImage image) {
    String both = "the headers x-byssus-session and idempotency-key";
    if (!method.getType().clientSendsOneMessage()) {
      throw new ByssusException(
          ErrorCode.NOT_SUPPORTED,
          "write streams do not support " + both + "; use WriteBatch, or writer stamps");
    }
    if (image.cluster().isEmpty()) {
      throw image.revision() == 0
          ? new ByssusException(
              ErrorCode.CONTROL_PLANE_UNAVAILABLE,
              "this dispatcher has not received the cluster map yet")
          : new ByssusException(
              ErrorCode.CLUSTER_NOT_READY,
              "the cluster is not initialised; run 'byssus admin init'");
    }
  }

  private static <Q> ServerCall.Listener<Q> read(
      ServerCall.Listener<Q> handler, SessionReads reads) {
    return new SimpleForwardingServerCallListener<>(handler) {
      @Override
      @SuppressWarnings("unchecked") // The type of the message is unchanged.
      public void onMessage(Q request) {
        super.onMessage((Q) reads.apply(request));
      }
    };
  }

  /** Holds the response headers until the first message, which has the position of a write. */
  private static final class Confirming<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final SessionToken session;
    private final String key;
    private Metadata held;

    Confirming(ServerCall<Q, R> call, SessionToken session, String key) {
      super(call);
      this.session = session;
      this.key = key;
    }

    @Override
    public void sendHeaders(Metadata headers) {
      held = headers;
    }

    @Override
    public void sendMessage(R message) {
      if (held != null) {
        SessionToken next =
            message instanceof WriteResponse written
                ? session.with(written.getShard(), written.getPosition())
                : session;
        held.put(CallHeaders.SESSION, next.text());
        if (key != null) {
          held.put(CallHeaders.IDEMPOTENCY_KEY, key);
        }
        super.sendHeaders(held);
        held = null;
      }
      super.sendMessage(message);
    }
  }
}
