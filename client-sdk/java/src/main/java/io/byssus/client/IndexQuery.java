package io.byssus.client;

import io.byssus.proto.views.v1.FindRequest;

/**
 * Selects documents through an index of a view; see {@link ViewsClient#find}. Immutable.
 *
 * <p>A bound is the text of a value of the index's {@code orderBy} field, such as {@code "10.5"} or
 * {@code Instant.toString()}. Each bound replaces an earlier one at the same end of the range.
 */
public final class IndexQuery {
  private final FindRequest request;

  private IndexQuery(FindRequest.Builder request) {
    this.request = request.build();
  }

  /** All documents of an index that has no {@code by} field. */
  public static IndexQuery of(String index) {
    return new IndexQuery(FindRequest.newBuilder().setIndex(index));
  }

  /** The documents whose {@code by} field has this text. */
  public static IndexQuery of(String index, String by) {
    return new IndexQuery(FindRequest.newBuilder().setIndex(index).setBy(by));
  }

  /** Only values that are greater than or equal to this. */
  public IndexQuery from(String value) {
    return new IndexQuery(request.toBuilder().setFrom(value));
  }

  /** Only values that are greater than this. */
  public IndexQuery above(String value) {
    return new IndexQuery(request.toBuilder().setAbove(value));
  }

  /** Only values that are less than this. */
  public IndexQuery to(String value) {
    return new IndexQuery(request.toBuilder().setTo(value));
  }

  /** Only values that are less than or equal to this. */
  public IndexQuery through(String value) {
    return new IndexQuery(request.toBuilder().setThrough(value));
  }

  /** From the highest value to the lowest. */
  public IndexQuery reverse() {
    return new IndexQuery(request.toBuilder().setReverse(true));
  }

  /**
   * Sets the maximum number of documents in a page; the default is 100.
   *
   * @throws IllegalArgumentException unless it is from 1 to 1,000
   */
  public IndexQuery limit(int documents) {
    if (documents < 1 || documents > 1_000) {
      throw new IllegalArgumentException("limit must be from 1 to 1,000, got " + documents);
    }
    return new IndexQuery(request.toBuilder().setLimit(documents));
  }

  /** Continues with the token that the previous page of the same query has returned. */
  public IndexQuery page(String token) {
    return new IndexQuery(request.toBuilder().setPageToken(token));
  }

  /** Reads at {@link Consistency#LINEARIZABLE} instead of the default level of the namespace. */
  public IndexQuery linearizable() {
    return new IndexQuery(request.toBuilder().setLinearizable(true));
  }

  IndexQuery in(int namespaceId) {
    return new IndexQuery(request.toBuilder().setNamespaceId(namespaceId));
  }

  FindRequest toProto(String view) {
    return request.toBuilder().setView(view).build();
  }
}
