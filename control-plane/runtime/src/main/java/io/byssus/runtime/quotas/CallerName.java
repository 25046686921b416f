package io.byssus.runtime.quotas;

import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.CallerNames;
import io.byssus.model.GrpcErrors;
import io.byssus.runtime.access.Caller;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Optional;

/**
 * Determines the caller that quotas charge for a call: the authenticated principal, otherwise the
 * name in the call's header, otherwise {@link CallerNames#ANONYMOUS}. Must run after
 * authentication.
 */
public final class CallerName implements ServerInterceptor {
  private static final Context.Key<String> NAME = Context.key("byssus-caller-name");

  /** The caller of the current call. */
  public static String current() {
    String name = NAME.get();
    return name != null ? name : Caller.current().identity().principal();
  }

  /** Adds the current caller to a context that does not descend from the call's. */
  public static Context in(Context other) {
    String name = current();
    return name.equals(CallerNames.ANONYMOUS) ? other : other.withValue(NAME, name);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String name = headers.get(CallHeaders.CALLER_NAME);
    if (name == null || !Caller.current().identity().isAnonymous()) {
      return next.startCall(call, headers);
    }
    Optional<String> problem = CallerNames.problem(name);
    if (problem.isPresent()) {
      var error =
          GrpcErrors.toGrpc(ByssusException.invalid(CallHeaders.CALLER_NAME.name(), problem.get()));
      call.close(error.getStatus(), error.getTrailers());
      return new ServerCall.Listener<>() {};
    }
    return Contexts.interceptCall(Context.current().withValue(NAME, name), call, headers, next);
  }
}
