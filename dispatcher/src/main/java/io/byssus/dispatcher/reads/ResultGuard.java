package io.byssus.dispatcher.reads;

import io.byssus.clustermap.tls.CertificateRole;
import io.byssus.model.ByssusException;
import io.byssus.model.ResultConditions;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ReadOptions;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.runtime.SecurityMode;
import io.byssus.runtime.access.Caller;
import io.byssus.runtime.access.CallerName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Refuses the responses of one read that are too old for it, or may contain hidden values. */
final class ResultGuard {
  private static final String REPLAYER = "byssus-replayer";

  private final long maxAgeMs;
  private final Caller caller = Caller.current();
  private final String callerName = CallerName.current();

  /** Creates the guard of a read of the current call. */
  ResultGuard(ReadOptions options) {
    this.maxAgeMs = options.getMaxResultAgeMs();
  }

  /**
   * Checks the response to a read of the current call.
   *
   * @param contexts returns the contexts in a response
   */
  static <A> CompletableFuture<A> check(
      NamespaceEntry namespace,
      ReadOptions options,
      CompletableFuture<A> read,
      Function<A, List<ReadContext>> contexts) {
    // The own names of all namespaces of definitions start with an underscore.
    if (options.getMaxResultAgeMs() == 0 && !namespace.getRules().getName().startsWith("_")) {
      return read;
    }
    var guard = new ResultGuard(options);
    return read.thenApply(
        response -> {
          for (ReadContext context : contexts.apply(response)) {
            Optional<ByssusException> refusal = guard.refusal(context);
            if (refusal.isPresent()) {
              throw refusal.get();
            }
          }
          return response;
        });
  }

  /** The error that replaces a response; empty if the caller may have it. */
  Optional<ByssusException> refusal(ReadContext read) {
    return read.getResultCondition().getCode() == Code.HIDDEN_VALUES && !isReplayer()
        ? Optional.of(ResultConditions.refusedError(read.getResultCondition()))
        : ResultConditions.ageError(read, maxAgeMs);
  }

  /** A replayer must scan a mirror to remove its outdated rows. */
  private boolean isReplayer() {
    return caller.identity().is(CertificateRole.REPLAYER)
        || (caller.mode() != SecurityMode.ENFORCE && callerName.equals(REPLAYER));
  }
}
