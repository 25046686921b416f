package io.byssus.views.index;

import com.google.protobuf.ByteString;
import io.byssus.model.ByssusException;
import io.byssus.model.FieldChecks;
import io.byssus.model.Limits;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.SortKeyRange;
import io.byssus.proto.views.v1.FindRequest;
import io.byssus.views.spec.ViewIndex;
import io.byssus.views.spec.ViewIndex.Order;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * A request for a page of an index. A page token holds a checksum of the query, the number of the
 * generation, and the sort key of the last entry that was scanned.
 */
public final class IndexQuery {
  private static final int DEFAULT_LIMIT = 100;
  private static final int TOKEN_HEADER_BYTES = 2 * Integer.BYTES;
  private static final Comparator<ByteString> BYTES =
      ByteString.unsignedLexicographicalComparator();

  /** Follows a value in a bound: above all entries of that value, and below those of others. */
  private static final String ABOVE = "\1";

  private final FindRequest request;
  private final Optional<Position> position;

  private record Position(int generation, ByteString entry) {}

  private IndexQuery(FindRequest request, Optional<Position> position) {
    this.request = request;
    this.position = position;
  }

  /**
   * Checks the fields that do not depend on the view's definition.
   *
   * @throws ByssusException INVALID_REQUEST
   */
  public static IndexQuery of(FindRequest request) {
    FieldChecks fields = new FieldChecks();
    if (request.getView().isEmpty()) {
      fields.problem("view", "is missing; set it to the name of a view");
    }
    if (request.getIndex().isEmpty()) {
      fields.problem("index", "is missing; set it to the name of one of the view's indexes");
    }
    fields.atMost(
        "limit",
        Integer.toUnsignedLong(request.getLimit()),
        Limits.MAX_MULTI_GET_KEYS,
        "documents");
    for (var value :
        List.of(
            List.of("by", request.getBy()),
            List.of("from", request.getFrom()),
            List.of("above", request.getAbove()),
            List.of("to", request.getTo()),
            List.of("through", request.getThrough()))) {
      fields.atMost(
          value.get(0), DocumentIndex.bytes(value.get(1)), DocumentIndex.MAX_BYTES, "bytes long");
    }
    fields.finish();
    return new IndexQuery(
        request, request.getPageToken().isEmpty() ? Optional.empty() : Optional.of(read(request)));
  }

  private static Position read(FindRequest request) {
    ByteBuffer token;
    try {
      token = ByteBuffer.wrap(Base64.getUrlDecoder().decode(request.getPageToken()));
    } catch (IllegalArgumentException e) {
      throw foreignToken();
    }
    if (token.remaining() <= TOKEN_HEADER_BYTES || token.getInt() != checksum(request)) {
      throw foreignToken();
    }
    return new Position(token.getInt(), ByteString.copyFrom(token));
  }

  private static ByssusException foreignToken() {
    return ByssusException.invalid(
        "page_token",
        "does not belong to this query; repeat the view, index, value, bounds and direction of the"
            + " previous page, or omit the token");
  }

  private static int checksum(FindRequest request) {
    var checksum = new CRC32();
    checksum.update(
        request.toBuilder()
            .clearLimit()
            .clearPageToken()
            .clearLinearizable()
            .clearNamespaceId()
            .build()
            .toByteArray());
    return (int) checksum.getValue();
  }

  /** The token for the page after an entry. */
  String token(int generation, ByteString entry) {
    ByteBuffer token = ByteBuffer.allocate(TOKEN_HEADER_BYTES + entry.size());
    entry.copyTo(token.putInt(checksum(request)).putInt(generation));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(token.array());
  }

  /** The generation that returned the previous page, if there was one. */
  public Optional<Integer> generation() {
    return position.map(Position::generation);
  }

  int limit() {
    return request.getLimit() == 0 ? DEFAULT_LIMIT : request.getLimit();
  }

  boolean isLinearizable() {
    return request.getLinearizable();
  }

  /** Finds the index, and checks that the request has a value if the index needs one. */
  DocumentIndex index(IndexPlan plan) {
    DocumentIndex index =
        plan.indexes().stream()
            .filter(each -> each.spec().name().equals(request.getIndex()))
            .findFirst()
            .orElseThrow(() -> unknownIndex(plan));
    ViewIndex spec = index.spec();
    if (spec.by().isPresent() != request.hasBy()) {
      throw ByssusException.invalid(
          "by",
          request.hasBy()
              ? "is not allowed, because index " + spec.name() + " has no 'by' field"
              : "is missing; index " + spec.name() + " needs a value of " + spec.by().get());
    }
    return index;
  }

  private ByssusException unknownIndex(IndexPlan plan) {
    List<String> names = plan.indexes().stream().map(each -> each.spec().name()).toList();
    return ByssusException.invalid(
        "index",
        "is not an index of View %s, whose serving generation has %s"
            .formatted(
                request.getView(),
                names.isEmpty() ? "none; add 'indexes' to its definition" : names.toString()));
  }

  /**
   * The scan of the remaining entries; empty if the bounds exclude all. It reads one entry more
   * than a page holds, to find out whether another page follows.
   */
  Optional<ScanRequest> scan(DocumentIndex index) {
    ByteString start =
        ByteString.copyFromUtf8(
            switch (request.getLowerCase()) {
              case FROM -> bound(index, "from", request.getFrom());
              case ABOVE -> bound(index, "above", request.getAbove()) + ABOVE;
              case LOWER_NOT_SET -> index.link().prefix();
            });
    ByteString end =
        ByteString.copyFromUtf8(
            switch (request.getUpperCase()) {
              case TO -> bound(index, "to", request.getTo());
              case THROUGH -> bound(index, "through", request.getThrough()) + ABOVE;
              case UPPER_NOT_SET -> index.link().end();
            });
    if (position.isPresent()) {
      ByteString last = position.get().entry();
      if (BYTES.compare(last, start) < 0 || BYTES.compare(last, end) >= 0) {
        throw foreignToken();
      }
      if (request.getReverse()) {
        end = last;
      } else {
        start = last.concat(ByteString.copyFrom(new byte[1]));
      }
    }
    if (BYTES.compare(start, end) >= 0) {
      return Optional.empty();
    }
    String partitionKey = index.row(index.target(request.getBy())).text();
    return Optional.of(
        ScanRequest.newBuilder()
            .setPartitionKey(ByteString.copyFromUtf8(partitionKey))
            .setRange(SortKeyRange.newBuilder().setStart(start).setEnd(end))
            .setReverse(request.getReverse())
            .setLimit(limit() + 1L)
            .build());
  }

  private static String bound(DocumentIndex index, String field, String value) {
    ViewIndex spec = index.spec();
    if (spec.orderBy().isEmpty()) {
      throw ByssusException.invalid(
          field, "is not allowed, because index " + spec.name() + " has no 'orderBy' field");
    }
    Order order = spec.orderBy().get();
    if (IndexOrder.isAmbiguous(order.type(), value)) {
      throw ByssusException.invalid(
          field,
          ("is '%s', which is too small for milliseconds since 1970; write %s. If %s holds years or"
                  + " seconds, change its type in index %s to number")
              .formatted(value, IndexOrder.describe(order.type()), order.field(), spec.name()));
    }
    Optional<String> encoded = IndexOrder.encode(order.type(), value);
    if (encoded.isEmpty()) {
      throw ByssusException.invalid(
          field,
          "is '%s', but index %s is ordered by %s, which is %s"
              .formatted(value, spec.name(), order.field(), IndexOrder.describe(order.type())));
    }
    return index.link().prefix() + encoded.get();
  }

  /** Whether a document still has an entry that the scan has found. */
  boolean matches(DocumentIndex index, String entry, byte[] document) {
    return index
        .entry(document)
        .filter(now -> now.target().equals(index.target(request.getBy())))
        .filter(now -> now.order().equals(index.link().parse(entry).order()))
        .isPresent();
  }
}
