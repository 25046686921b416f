package io.byssus.views.index;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.byssus.model.ByssusException;
import io.byssus.model.FieldChecks;
import io.byssus.model.Limits;
import io.byssus.proto.views.v1.FindRequest;
import io.byssus.proto.views.v1.QueryRequest;
import io.byssus.views.spec.ViewIndex;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * A request for a page of an index. A page token holds a checksum of the query, the number of the
 * generation, and the sort key of the last entry that was scanned. That sort key does not contain
 * the {@code by} values, so one token serves any number of them.
 */
public final class IndexQuery {
  static final int MAX_VALUES = 1_000;

  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_SCANNED = 10_000;
  private static final int MAX_FILTER_BYTES = 4 * 1_024;
  private static final int MAX_PARAMS_BYTES = 64 * 1_024;
  private static final int TOKEN_HEADER_BYTES = 2 * Integer.BYTES;

  private final QueryRequest request;
  private final int checksum;
  private final Optional<Position> position;

  private record Position(int generation, ByteString entry) {}

  private IndexQuery(QueryRequest request) {
    this.request = request;
    this.checksum = checksum(request);
    this.position = request.getPageToken().isEmpty() ? Optional.empty() : Optional.of(readToken());
  }

  /** As {@link #of(QueryRequest)}, whose fields include those of this request. */
  public static IndexQuery of(FindRequest request) {
    ByteString known =
        request.toBuilder()
            .setUnknownFields(UnknownFieldSet.getDefaultInstance())
            .build()
            .toByteString();
    try {
      return of(QueryRequest.parseFrom(known));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("QueryRequest does not include FindRequest", e);
    }
  }

  /**
   * Checks the fields that do not depend on the view's definition.
   *
   * @throws ByssusException INVALID_REQUEST
   */
  public static IndexQuery of(QueryRequest request) {
    FieldChecks fields = new FieldChecks();
    if (request.getView().isEmpty()) {
      fields.problem("view", "is missing; set it to the name of a view");
    }
    if (request.getIndex().isEmpty()) {
      fields.problem("index", "is missing; set it to the name of one of the view's indexes");
    }
    if (request.getFilter().isEmpty() && !request.getParams().isEmpty()) {
      fields.problem("params", "is only allowed with a filter");
    }
    fields.atMost(
        "limit",
        Integer.toUnsignedLong(request.getLimit()),
        Limits.MAX_MULTI_GET_KEYS,
        "documents");
    fields.atMost(
        "scan_limit", Integer.toUnsignedLong(request.getScanLimit()), MAX_SCANNED, "documents");
    fields.atMost("filter", request.getFilterBytes().size(), MAX_FILTER_BYTES, "bytes long");
    fields.atMost("params", request.getParamsBytes().size(), MAX_PARAMS_BYTES, "bytes long");
    fields.atMost("by", request.getByCount(), MAX_VALUES * ViewIndex.MAX_FIELDS, "entries long");
    int longest = request.getByList().stream().mapToInt(DocumentIndex::bytes).max().orElse(0);
    fields.atMost("by", longest, DocumentIndex.MAX_BYTES, "bytes long");
    for (var value :
        List.of(
            List.of("from", request.getFrom()),
            List.of("above", request.getAbove()),
            List.of("to", request.getTo()),
            List.of("through", request.getThrough()))) {
      fields.atMost(
          value.get(0), DocumentIndex.bytes(value.get(1)), DocumentIndex.MAX_BYTES, "bytes long");
    }
    fields.finish();
    return new IndexQuery(request);
  }

  private Position readToken() {
    ByteBuffer token;
    try {
      token = ByteBuffer.wrap(Base64.getUrlDecoder().decode(request.getPageToken()));
    } catch (IllegalArgumentException e) {
      throw foreignToken();
    }
    if (token.remaining() <= TOKEN_HEADER_BYTES || token.getInt() != checksum) {
      throw foreignToken();
    }
    return new Position(token.getInt(), ByteString.copyFrom(token));
  }

  static ByssusException foreignToken() {
    return ByssusException.invalid(
        "page_token",
        "does not belong to this query; repeat the view, index, values, bounds, direction and"
            + " filter of the previous page, or omit the token");
  }

  private static int checksum(QueryRequest request) {
    var checksum = new CRC32();
    checksum.update(
        request.toBuilder()
            .clearLimit()
            .clearScanLimit()
            .clearPageToken()
            .clearLinearizable()
            .clearNamespaceId()
            .clearMaxResultAgeMs()
            .build()
            .toByteArray());
    return (int) checksum.getValue();
  }

  /** The token for the page after an entry. */
  String token(int generation, ByteString entry) {
    ByteBuffer token = ByteBuffer.allocate(TOKEN_HEADER_BYTES + entry.size());
    entry.copyTo(token.putInt(checksum).putInt(generation));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(token.array());
  }

  public QueryRequest request() {
    return request;
  }

  /** The generation that returned the previous page, if there was one. */
  public Optional<Integer> generation() {
    return position.map(Position::generation);
  }

  /** The last entry of the previous page, if there was one. */
  Optional<ByteString> lastEntry() {
    return position.map(Position::entry);
  }

  int limit() {
    return request.getLimit() == 0 ? DEFAULT_LIMIT : request.getLimit();
  }

  int scanLimit() {
    return request.getScanLimit() == 0 ? MAX_SCANNED : request.getScanLimit();
  }

  DocumentIndex index(IndexPlan plan) {
    return plan.indexes().stream()
        .filter(each -> each.spec().name().equals(request.getIndex()))
        .findFirst()
        .orElseThrow(() -> unknownIndex(plan));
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
}
