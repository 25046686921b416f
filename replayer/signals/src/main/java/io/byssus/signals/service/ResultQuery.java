package io.byssus.signals.service;

import io.byssus.definitions.family.ResultAge;
import io.byssus.definitions.family.StoreReads;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.CostBudget;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.MultiScanResponse;
import io.byssus.proto.kv.v1.ScanResult;
import io.byssus.proto.signals.v1.QueryRequest;
import io.byssus.proto.signals.v1.QueryResponse;
import io.grpc.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads what a query asks for: a page of every user of a definition in one call, again for those
 * who need more, then the next definition. It ends early where the answer is as large as it may be;
 * then users who are not complete are marked as having more.
 */
final class ResultQuery {
  private static final int MOST_BYTES = 3 << 20;
  private static final long MAX_FILTER_STEPS = 500_000;

  private final StoreReads reads;
  private final QueryRequest request;
  private final Context context = Context.current();
  private final List<List<UserQuery>> users = new ArrayList<>();
  private final CostBudget budget = new CostBudget(MAX_FILTER_STEPS);
  private final ResultAge age = new ResultAge();
  private int bytes;

  ResultQuery(StoreReads reads, QueryRequest request, Optional<CelExpression> filter) {
    this.reads = reads;
    this.request = request;
    for (String name : request.getNamesList()) {
      users.add(
          request.getUsersList().stream()
              .map(user -> new UserQuery(request, name, user, filter))
              .toList());
    }
  }

  CompletableFuture<QueryResponse> run() {
    return definition(0);
  }

  /** As {@link #run()}, with a concurrent check that can add a condition. */
  CompletableFuture<QueryResponse> run(Function<ResultAge, CompletableFuture<Void>> check) {
    return run()
        .thenCombine(
            check.apply(age),
            (response, done) ->
                age.condition()
                    .map(worst -> response.toBuilder().setResultCondition(worst).build())
                    .orElse(response));
  }

  private CompletableFuture<QueryResponse> definition(int number) {
    if (number == users.size()) {
      QueryResponse.Builder answer = QueryResponse.newBuilder();
      users.forEach(all -> all.forEach(user -> answer.addResults(user.results())));
      users.forEach(all -> UserQuery.warning(all).ifPresent(answer::addWarnings));
      age.millis().ifPresent(answer::setResultAgeMs);
      age.condition().ifPresent(answer::setResultCondition);
      if (request.hasFromMs() && request.hasToMs() && request.getFromMs() >= request.getToMs()) {
        answer.addWarnings(
            "the time range is empty: 'from' must be before 'to', which is exclusive");
      }
      return CompletableFuture.completedFuture(answer.build());
    }
    List<UserQuery> open = users.get(number).stream().filter(user -> !user.isComplete()).toList();
    if (open.isEmpty() || bytes >= MOST_BYTES) {
      return definition(number + 1);
    }
    MultiScanRequest.Builder pages =
        MultiScanRequest.newBuilder()
            .setNamespace(request.getNames(number))
            .setOptions(request.getOptions());
    open.forEach(user -> pages.addScans(user.nextPage()));
    Context before = context.attach();
    try {
      return reads
          .multiScan(pages.build())
          .thenCompose(
              answer -> {
                add(open, answer);
                return definition(number);
              });
    } finally {
      context.detach(before);
    }
  }

  private void add(List<UserQuery> open, MultiScanResponse answer) {
    for (int i = 0; i < open.size() && bytes < MOST_BYTES; i++) {
      ScanResult result = answer.getResults(i);
      if (result.hasError()) {
        throw GrpcErrors.fromKeyError(result.getError());
      }
      age.add(result.getPage().getContext());
      bytes += open.get(i).add(result.getPage(), MOST_BYTES - bytes, budget);
    }
  }
}
