package io.byssus.client;

import io.byssus.proto.views.v1.QueryRequest;
import java.time.Duration;
import java.util.List;

/**
 * Selects documents through an index of a view; see {@link ViewsClient#find}. Immutable.
 *
 * <p>A bound is the text of a value of the index's first {@code orderBy} field, such as {@code
 * "10.5"} or {@code Instant.toString()}. Each bound replaces an earlier one at the same end of the
 * range.
 */
public final class IndexQuery {
  private final QueryRequest request;

  /** Only the maximum age and the report are set. */
  private final ReadOptions results;

  private IndexQuery(QueryRequest.Builder request, ReadOptions results) {
    this.request = request.build();
    this.results = results;
  }

  private IndexQuery with(QueryRequest.Builder changed) {
    return new IndexQuery(changed, results);
  }

  /** All documents of an index that has no {@code by} field. */
  public static IndexQuery of(String index) {
    return new IndexQuery(QueryRequest.newBuilder().setIndex(index), ReadOptions.defaults());
  }

  /** The documents whose {@code by} field has this text. */
  public static IndexQuery of(String index, String by) {
    return new IndexQuery(
        QueryRequest.newBuilder().setIndex(index).addBy(by), ReadOptions.defaults());
  }

  /**
   * The documents that have any of these values, merged in the index's order.
   *
   * @param by 1 to 1,000 texts of the {@code by} field. If the index has several such fields, 1 to
   *     1,000 groups that follow each other, with one text for each field
   */
  public static IndexQuery anyOf(String index, List<String> by) {
    if (by.isEmpty()) {
      throw new IllegalArgumentException("by must have at least one value");
    }
    return new IndexQuery(
        QueryRequest.newBuilder().setIndex(index).addAllBy(by), ReadOptions.defaults());
  }

  /** Only documents for which a CEL condition over the variable {@code doc} holds. */
  public IndexQuery filter(String condition) {
    return filter(condition, "");
  }

  /**
   * Only documents for which a CEL condition holds, such as {@code doc.price < params.max}. Pass
   * users' input as parameters, never as part of the condition.
   *
   * @param params the value of the variable {@code params}, as a JSON object
   */
  public IndexQuery filter(String condition, String params) {
    return with(request.toBuilder().setFilter(condition).setParams(params));
  }

  /**
   * Sets the maximum number of documents that are read for a page; the default is 10,000.
   *
   * @throws IllegalArgumentException unless it is from 1 to 10,000
   * @see IndexPage#scanLimitReached
   */
  public IndexQuery scanLimit(int documents) {
    if (documents < 1 || documents > 10_000) {
      throw new IllegalArgumentException("scanLimit must be from 1 to 10,000, got " + documents);
    }
    return with(request.toBuilder().setScanLimit(documents));
  }

  /** Only values that are greater than or equal to this. */
  public IndexQuery from(String value) {
    return with(request.toBuilder().setFrom(value));
  }

  /** Only values that are greater than this. */
  public IndexQuery above(String value) {
    return with(request.toBuilder().setAbove(value));
  }

  /** Only values that are less than this. */
  public IndexQuery to(String value) {
    return with(request.toBuilder().setTo(value));
  }

  /** Only values that are less than or equal to this. */
  public IndexQuery through(String value) {
    return with(request.toBuilder().setThrough(value));
  }

  /** In the reverse of the index's order. */
  public IndexQuery reverse() {
    return with(request.toBuilder().setReverse(true));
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
    return with(request.toBuilder().setLimit(documents));
  }

  /** Continues with the token that the previous page of the same query has returned. */
  public IndexQuery page(String token) {
    return with(request.toBuilder().setPageToken(token));
  }

  /** Reads at {@link Consistency#LINEARIZABLE} instead of the default level of the namespace. */
  public IndexQuery linearizable() {
    return with(request.toBuilder().setLinearizable(true));
  }

  /** Limits the age of the result, as {@link ReadOptions#withMaxResultAge} does. */
  public IndexQuery maxResultAge(Duration age) {
    return new IndexQuery(request.toBuilder(), results.withMaxResultAge(age));
  }

  /** Adds the age and the condition of each page to a report. */
  public IndexQuery reportTo(ResultReport report) {
    return new IndexQuery(request.toBuilder(), results.withResultReport(report));
  }

  ReadOptions results() {
    return results;
  }

  IndexQuery in(int namespaceId) {
    return with(request.toBuilder().setNamespaceId(namespaceId));
  }

  QueryRequest toProto(String view) {
    return request.toBuilder().setView(view).build();
  }
}
