package io.byssus.runtime.access;

import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.CallerNames;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.Optional;

/**
 * Determines the caller that quotas charge for a call: the authenticated principal, otherwise the
 * name in the call's header, otherwise {@link CallerNames#ANONYMOUS}.
 */
public final class CallerName {
  private static final Context.Key<String> NAME = Context.key("byssus-caller-name");

  private CallerName() {}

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

  /** Starts a call, after its authentication, with the name that it has sent. */
  static <Q, R> ServerCall.Listener<Q> startCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String name = headers.get(CallHeaders.CALLER_NAME);
    if (name == null || !Caller.current().identity().isAnonymous()) {
      return next.startCall(call, headers);
    }
    Optional<String> problem = CallerNames.problem(name);
    if (problem.isPresent()) {
      return AccessInterceptor.refuse(
          call, ByssusException.invalid(CallHeaders.CALLER_NAME.name(), problem.get()));
    }
    return Contexts.interceptCall(Context.current().withValue(NAME, name), call, headers, next);
  }
}
