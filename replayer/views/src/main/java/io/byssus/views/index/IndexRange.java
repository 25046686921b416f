package io.byssus.views.index;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.byssus.keys.RowKey;
import io.byssus.model.ByssusException;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.SortKeyRange;
import io.byssus.proto.views.v1.QueryRequest;
import io.byssus.views.spec.ViewIndex;
import io.byssus.views.spec.ViewIndex.Order;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The entries that a query selects: one range of sort keys under each of its {@code by} values. */
final class IndexRange {
  private static final Comparator<ByteString> BYTES =
      ByteString.unsignedLexicographicalComparator();

  private final DocumentIndex index;
  private final Set<RowKey> targets = new LinkedHashSet<>();
  private final boolean reverse;
  private final ByteString start;
  private final ByteString end;

  /** Throws INVALID_REQUEST if the values or bounds do not fit the index. */
  IndexRange(QueryRequest request, DocumentIndex index) {
    this.index = index;
    this.reverse = request.getReverse();
    groups(request.getByList()).forEach(group -> targets.add(index.target(group)));
    Optional<String> low =
        switch (request.getLowerCase()) {
          case FROM -> Optional.of(bound("from", request.getFrom(), false));
          case ABOVE -> Optional.of(bound("above", request.getAbove(), true));
          case LOWER_NOT_SET -> Optional.empty();
        };
    Optional<String> high =
        switch (request.getUpperCase()) {
          case TO -> Optional.of(bound("to", request.getTo(), false));
          case THROUGH -> Optional.of(bound("through", request.getThrough(), true));
          case UPPER_NOT_SET -> Optional.empty();
        };
    String first = "";
    Optional<String> last = Optional.empty();
    if (low.isPresent() || high.isPresent()) {
      // As in SQL, a null satisfies no bound.
      Order field = index.spec().orderBy().get(0);
      first = (field.descending() ? high : low).orElse(IndexOrder.valuesStart(field));
      last = (field.descending() ? low : high).or(() -> Optional.of(IndexOrder.valuesEnd(field)));
    }
    String prefix = index.link().prefix();
    start = ByteString.copyFromUtf8(prefix + first);
    end = ByteString.copyFromUtf8(last.map(text -> prefix + text).orElse(index.link().end()));
  }

  private List<List<String>> groups(List<String> values) {
    ViewIndex spec = index.spec();
    int fields = spec.by().size();
    if (fields == 0) {
      require(
          values.isEmpty(), "is not allowed, because index " + spec.name() + " has no 'by' field");
      return List.of(List.of());
    }
    String needs =
        "index " + spec.name() + " needs a value of " + String.join(", then of ", spec.by());
    require(!values.isEmpty(), "is missing; " + needs);
    require(values.size() % fields == 0, "has an incomplete group of values; " + needs);
    require(
        values.size() / fields <= IndexQuery.MAX_VALUES,
        "selects %d values, but the limit is %d; split the query"
            .formatted(values.size() / fields, IndexQuery.MAX_VALUES));
    return Lists.partition(values, fields);
  }

  private static void require(boolean valid, String problem) {
    if (!valid) {
      throw ByssusException.invalid("by", problem);
    }
  }

  /**
   * The place of a bound among the entries.
   *
   * @param greater whether it lies between the value and the greater values
   */
  private String bound(String field, String value, boolean greater) {
    ViewIndex spec = index.spec();
    if (spec.orderBy().isEmpty()) {
      throw ByssusException.invalid(
          field, "is not allowed, because index " + spec.name() + " has no 'orderBy' field");
    }
    Order order = spec.orderBy().get(0);
    if (IndexOrder.isAmbiguous(order.type(), value)) {
      throw ByssusException.invalid(
          field,
          ("is '%s', which is too small for milliseconds since 1970; write %s. If %s holds years or"
                  + " seconds, change its type in index %s to number")
              .formatted(value, IndexOrder.describe(order.type()), order.field(), spec.name()));
    }
    Optional<String> encoded = IndexOrder.encode(order, value);
    if (encoded.isEmpty()) {
      throw ByssusException.invalid(
          field,
          "is '%s', but index %s is ordered by %s, which is %s"
              .formatted(value, spec.name(), order.field(), IndexOrder.describe(order.type())));
    }
    return greater == order.descending() ? encoded.get() : IndexOrder.after(order, encoded.get());
  }

  Set<RowKey> targets() {
    return targets;
  }

  /** The order in which the query returns entries. */
  Comparator<ByteString> order() {
    return reverse ? BYTES.reversed() : BYTES;
  }

  boolean contains(ByteString entry) {
    return BYTES.compare(entry, start) >= 0 && BYTES.compare(entry, end) < 0;
  }

  /** The scan of a target's entries that follow {@code last}; empty if there can be none. */
  Optional<ScanRequest> scan(RowKey target, Optional<ByteString> last) {
    ByteString from =
        last.filter(any -> !reverse)
            .map(at -> at.concat(ByteString.copyFrom(new byte[1])))
            .orElse(start);
    ByteString to = last.filter(any -> reverse).orElse(end);
    return BYTES.compare(from, to) >= 0
        ? Optional.empty()
        : Optional.of(
            ScanRequest.newBuilder()
                .setPartitionKey(ByteString.copyFromUtf8(index.row(target).text()))
                .setRange(SortKeyRange.newBuilder().setStart(from).setEnd(to))
                .setReverse(reverse)
                .build());
  }

  /**
   * The place of a document in the query's result; empty if it does not match. That is its first
   * entry in this range, so that it is returned once even if several of its elements match.
   */
  Optional<ByteString> place(RowKey key, byte[] document) {
    return index.entries(document).stream()
        .filter(each -> targets.contains(each.target()))
        .map(each -> ByteString.copyFromUtf8(index.link().text(each.order(), key)))
        .filter(this::contains)
        .min(order());
  }
}
