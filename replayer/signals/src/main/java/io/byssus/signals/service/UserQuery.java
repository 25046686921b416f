package io.byssus.signals.service;

import com.google.protobuf.ByteString;
import io.byssus.expressions.CelExpression;
import io.byssus.expressions.CostBudget;
import io.byssus.expressions.CostLimitException;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.model.ByssusException;
import io.byssus.proto.kv.v1.ScanRecord;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResponse;
import io.byssus.proto.kv.v1.SortKeyRange;
import io.byssus.proto.signals.v1.QueryRequest;
import io.byssus.proto.signals.v1.Result;
import io.byssus.proto.signals.v1.UserResults;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.IdOrder;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.values.ItemVersion;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** The results of one user and definition, which are read page by page until there are enough. */
final class UserQuery {
  private static final Comparator<Result> OLDEST_FIRST =
      Comparator.comparingLong(Result::getTimeMs).thenComparing(Result::getId, IdOrder.ORDER);

  /**
   * The store orders ids as text, so a full response is final only at a result of another time. At
   * most this many further results of the same time are read.
   */
  private static final int MAX_TIES = 1_000;

  /** What a filter may cost on average, however many results a query reads. */
  private static final long FILTER_STEPS_PER_RESULT = 500;

  private final String user;
  private final Optional<CelExpression> filter;
  private final ScanRequest scan;
  private final int wanted;
  private final UserResults.Builder answer;
  private final TreeSet<Result> found;
  private int ties;
  private ByteString next = ByteString.EMPTY;
  private boolean complete;
  private boolean evaluated;
  private Optional<String> failure = Optional.empty();

  UserQuery(QueryRequest request, String name, String user, Optional<CelExpression> filter) {
    this.user = user;
    this.filter = filter;
    this.wanted = request.getLatest() > 0 ? request.getLatest() : SignalService.MAX_RESULTS;
    this.answer = UserResults.newBuilder().setName(name).setUser(user);
    this.found = new TreeSet<>(request.getLatest() > 0 ? OLDEST_FIRST.reversed() : OLDEST_FIRST);
    SortKeyRange.Builder range = SortKeyRange.newBuilder();
    if (request.hasFromMs()) {
      range.setStart(ByteString.copyFromUtf8(SignalKey.time(request.getFromMs())));
    }
    if (request.hasToMs()) {
      range.setEnd(ByteString.copyFromUtf8(SignalKey.time(request.getToMs())));
    } else if (name.endsWith(AggregateSpec.items(""))) {
      range.setEnd(ByteString.copyFromUtf8(ItemVersion.ENDED));
    }
    this.scan =
        ScanRequest.newBuilder()
            .setPartitionKey(ByteString.copyFromUtf8(RowKey.of(List.of(user, "")).partitionKey()))
            .setRange(range)
            .setReverse(request.getLatest() > 0)
            // One more shows whether there are more; with a filter nobody knows how many it takes.
            .setLimit(filter.isPresent() ? SignalService.MAX_RESULTS : wanted + 1L)
            .build();
  }

  /** Whether all is read that it asks for. */
  boolean isComplete() {
    return complete;
  }

  /** The page that it needs next. */
  ScanRequest nextPage() {
    return scan.toBuilder()
        .setPageToken(next)
        .setLimit(ties > 0 ? MAX_TIES : scan.getLimit())
        .build();
  }

  /**
   * Adds the page that it asked for.
   *
   * @param room for so many bytes of results
   * @param budget the cost that the filter may still have, for all users of the query
   * @return how much of the room it has taken; all, where a result had none
   */
  int add(ScanResponse page, int room, CostBudget budget) {
    int bytes = 0;
    for (ScanRecord record : page.getRecordsList()) {
      Result.Builder result = result(record);
      if (filter.isPresent() && !matches(filter.get(), result, record, budget)) {
        continue;
      }
      if (found.size() == wanted) {
        answer.setMore(true);
        if (result.getTimeMs() != found.last().getTimeMs() || ++ties > MAX_TIES) {
          complete = true;
          return bytes;
        }
      }
      if (bytes + record.getSerializedSize() > room) {
        return room;
      }
      found.add(result.build());
      bytes += record.getSerializedSize();
      if (found.size() > wanted) {
        bytes -= found.pollLast().getSerializedSize();
      }
    }
    next = page.getNextPageToken();
    complete = next.isEmpty();
    return bytes;
  }

  /** What was found; where it is not complete, there are more. */
  UserResults results() {
    answer.addAllResults(found);
    return complete ? answer.build() : answer.setMore(true).build();
  }

  /** A warning if the filter failed on every result that these queries of one definition read. */
  static Optional<String> warning(List<UserQuery> queries) {
    if (queries.stream().anyMatch(query -> query.evaluated)) {
      return Optional.empty();
    }
    return queries.stream()
        .flatMap(query -> query.failure.stream())
        .findFirst()
        .map(
            why ->
                "the filter failed on every result of '%s' that was read, so none matches: %s"
                    .formatted(queries.get(0).answer.getName(), why));
  }

  private static Result.Builder result(ScanRecord record) {
    String at = record.getSortKey().toStringUtf8();
    return Result.newBuilder()
        .setTimeMs(SignalKey.timeMs(at))
        .setId(SignalKey.id(at))
        .setValue(record.getValue().toStringUtf8());
  }

  /** Results that lack a field which the filter names do not match. */
  private boolean matches(
      CelExpression wanted, Result.Builder result, ScanRecord record, CostBudget budget) {
    Map<String, Object> event;
    try {
      event = JsonValues.readExact(record.getValue().toByteArray());
    } catch (IllegalArgumentException e) {
      throw ByssusException.invalid(
          "names",
          "contains '%s', which has a value that is not a signal's result and cannot be filtered: %s"
              .formatted(answer.getName(), e.getMessage()));
    }
    event.put("user", user);
    event.put("time", result.getTimeMs());
    event.put("id", result.getId());
    budget.refill(FILTER_STEPS_PER_RESULT);
    try {
      boolean holds = wanted.holds(Map.of(CelExpression.EVENT, event), budget);
      evaluated = true;
      return holds;
    } catch (CostLimitException e) {
      throw ByssusException.invalid("filter", e.getMessage());
    } catch (IllegalArgumentException e) {
      failure = Optional.of(e.getMessage());
      return false;
    }
  }
}
