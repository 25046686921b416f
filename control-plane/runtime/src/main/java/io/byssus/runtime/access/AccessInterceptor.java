package io.byssus.runtime.access;

import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.GrpcErrors;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Enforces the access rule of every method on a port. Only the health service is open to all. */
final class AccessInterceptor implements ServerInterceptor {
  private final Map<String, MethodRule> rules;
  private final Optional<CallCheck.Port> port;
  private final Set<GuardedCall<?, ?>> openStreams;

  /**
   * @param port absent if security is off
   * @param openStreams receives the streams that must be checked again while they are open
   */
  AccessInterceptor(
      List<ServerServiceDefinition> services,
      Optional<CallCheck.Port> port,
      Set<GuardedCall<?, ?>> openStreams) {
    this.rules =
        services.stream()
            .filter(
                service ->
                    !service.getServiceDescriptor().getName().equals(HealthGrpc.SERVICE_NAME))
            .flatMap(service -> service.getMethods().stream())
            .map(method -> MethodRule.of(method.getMethodDescriptor()))
            .collect(Collectors.toUnmodifiableMap(MethodRule::method, rule -> rule));
    this.port = port;
    this.openStreams = openStreams;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (HealthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
      return next.startCall(call, headers);
    }
    MethodRule rule = rules.get(call.getMethodDescriptor().getFullMethodName());
    if (port.isEmpty()) {
      // Otherwise anyone could create a token that becomes valid when security is enabled.
      return rule.declared().getAlwaysEnforced()
          ? refuse(
              call,
              Authenticator.refused(
                  "this call requires TLS, and this process has no 'security' setting; see"
                      + " 'byssus certs create'"))
          : CallerName.startCall(call, headers, next);
    }
    CallCheck check = new CallCheck(port.get(), rule, Credentials.of(call, headers));
    Caller caller;
    try {
      caller = check.begin();
    } catch (ByssusException e) {
      return refuse(call, e);
    }
    headers.discardAll(CallHeaders.AUTHORIZATION);
    if (check.isEnforced() && !caller.identity().is(CertificateRole.DISPATCHER)) {
      headers.discardAll(CallHeaders.PAID);
      headers.discardAll(CallHeaders.CALLER);
    }
    caller.readForwardedFor(headers);
    GuardedCall<Q, R> guarded = new GuardedCall<>(call, rule, check, openStreams);
    Context context = Context.current().withValue(Caller.CONTEXT, caller);
    return guarded.guard(
        Contexts.interceptCall(
            context, guarded, headers, (same, sent) -> CallerName.startCall(same, sent, next)));
  }

  static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, ByssusException reason) {
    StatusRuntimeException error = GrpcErrors.toGrpc(reason);
    call.close(error.getStatus(), error.getTrailers());
    return new ServerCall.Listener<>() {};
  }
}
