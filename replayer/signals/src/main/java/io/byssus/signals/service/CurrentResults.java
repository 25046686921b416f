package io.byssus.signals.service;

import io.byssus.clustermap.ClusterImage;
import io.byssus.definitions.family.StoreReads;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.ListStoredDefinitionsResponse;
import io.byssus.proto.signals.v1.GetCurrentRequest;
import io.byssus.proto.signals.v1.GetCurrentResponse;
import io.byssus.proto.signals.v1.QueryRequest;
import io.byssus.proto.signals.v1.QueryResponse;
import io.byssus.proto.signals.v1.UserResults;
import io.byssus.signals.spec.SessionSpec;
import io.byssus.signals.spec.Windows;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the current result of users. An event belongs to sliding windows that end far in the
 * future, so the latest result is not the current one; the definition determines which is.
 */
final class CurrentResults {
  /** The namespace of a generation of a Session, with the name and the number. */
  private static final Pattern SESSION = Pattern.compile("_session-(.+)-(\\d+)");

  private final StoreReads reads;
  private final Supplier<ClusterImage> map;
  private final GenerationSpecs<SessionSpec> specs;
  private final Clock clock;

  CurrentResults(
      StoreReads reads,
      Supplier<ClusterImage> map,
      Function<ListStoredDefinitionsRequest, ListStoredDefinitionsResponse> definitions,
      Clock clock) {
    this.reads = reads;
    this.map = map;
    this.specs = new GenerationSpecs<>(SessionSpec.KIND, definitions);
    this.clock = clock;
  }

  /** Blocks for a call to the control plane, once for each generation of a Session. */
  CompletableFuture<GetCurrentResponse> get(GetCurrentRequest request, Executor mayBlock) {
    String namespace = namespace(request.getName());
    QueryRequest.Builder query =
        QueryRequest.newBuilder()
            .addNames(request.getName())
            .addAllUsers(request.getUsersList())
            .setOptions(request.getOptions())
            .setLatest(1);
    windows(namespace)
        .map(windows -> windows.current(clock.millis()).startMs())
        .ifPresent(startMs -> query.setFromMs(startMs).setToMs(startMs + 1));
    return new ResultQuery(reads, query.build(), Optional.empty())
        .run()
        .thenCompose(
            found ->
                // After a switch, the results may be of a generation with other windows.
                namespace.equals(namespace(request.getName()))
                    ? CompletableFuture.completedFuture(response(found))
                    : CompletableFuture.completedFuture(request)
                        .thenComposeAsync(again -> get(again, mayBlock), mayBlock));
  }

  private String namespace(String name) {
    return map.get().namespace(name).map(entry -> entry.getRules().getName()).orElse("");
  }

  private Optional<Windows> windows(String namespace) {
    Matcher session = SESSION.matcher(namespace);
    if (!session.matches()) {
      return Optional.empty();
    }
    return specs.get(session.group(1), Integer.parseUnsignedInt(session.group(2))).windows();
  }

  private static GetCurrentResponse response(QueryResponse found) {
    GetCurrentResponse.Builder response = GetCurrentResponse.newBuilder();
    for (UserResults user : found.getResultsList()) {
      response.addResults(user.toBuilder().setMore(user.getMore() && user.getResultsCount() == 0));
    }
    if (found.hasResultAgeMs()) {
      response.setResultAgeMs(found.getResultAgeMs());
    }
    if (found.hasResultCondition()) {
      response.setResultCondition(found.getResultCondition());
    }
    return response.build();
  }
}
