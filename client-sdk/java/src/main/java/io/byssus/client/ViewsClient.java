package io.byssus.client;

import io.byssus.client.changes.ChangeOptions;
import io.byssus.client.changes.DatabaseChange;
import io.byssus.client.views.SourceFreshness;
import io.byssus.proto.changes.v1.SubscriptionStart;
import io.byssus.proto.views.v1.AwaitChangesRequest;
import io.byssus.proto.views.v1.FindResponse;
import io.byssus.proto.views.v1.GetFreshnessRequest;
import io.byssus.proto.views.v1.SourceChange;
import io.byssus.proto.views.v1.ViewServiceGrpc;
import io.byssus.proto.views.v1.WatchDocumentsRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Documents that definitions of the kind View keep equal to what databases say. From {@link
 * ByssusClient#views}.
 *
 * <p>A document's key is the primary key of its root row: the first column is the partition key,
 * the others are the sort key. Its value is a JSON object. Documents are records of the namespace
 * that is named like the view, so {@link ByssusClient#namespace} reads them, too, in all other
 * ways.
 *
 * <p>Every method throws {@link NamespaceNotFoundException} or {@link RefusedException} where there
 * is no such view, or it does not serve yet.
 */
public final class ViewsClient {
  private static final ReadOptions LINEARIZABLE =
      ReadOptions.defaults().withConsistency(Consistency.LINEARIZABLE);

  private final ByssusClient client;

  ViewsClient(ByssusClient client) {
    this.client = client;
  }

  /** Reads a document; empty where there is none. */
  public Optional<StoredRecord> get(String view, Key key) {
    return client.namespace(view).get(key);
  }

  /**
   * Reads a document that is at least as fresh as a change: waits until the view shows it.
   *
   * @param source the change source that captured the change
   */
  public Optional<StoredRecord> get(String view, Key key, String source, DatabaseChange change) {
    await(view, source, List.of(change));
    return client.namespace(view).get(key, LINEARIZABLE);
  }

  /** Reads a document once the view includes some commits; see {@link ByssusClient#readAfter}. */
  public Optional<StoredRecord> get(String view, Key key, After commits) {
    return client.readAfter(view, commits, options -> client.namespace(view).get(key, options));
  }

  /** Reads several documents; a key may stand more than once. */
  public MultiGetResult get(String view, Collection<Key> keys) {
    return client.namespace(view).multiGet(keys);
  }

  /** Reads the documents of a partition key, all or those whose sort keys begin alike. */
  public ScanCursor scan(String view, Scan scan) {
    return client.namespace(view).scan(scan);
  }

  /** Reads all documents, in no order. */
  public ScanAllCursor scanAll(String view) {
    return client.namespace(view).scanAll(ScanAll.defaults());
  }

  /**
   * Reads a page of the documents that an index selects, in the index's order. Every document that
   * is returned matches the query. A document that changes while the pages are read may be missed
   * or repeated.
   *
   * @throws InvalidRequestException if the view has no such index, a value does not fit the index,
   *     the filter fails, or the page token belongs to another query
   * @throws RefusedException if the page token belongs to a generation that was removed
   */
  public IndexPage find(String view, IndexQuery query) {
    return find(view, query, client.defaults().readDeadline());
  }

  private IndexPage find(String view, IndexQuery query, Duration deadline) {
    FindResponse page =
        client.call(deadline, ViewServiceGrpc.getQueryIndexMethod(), query.toProto(view));
    client.checkResult(query.results(), page);
    return new IndexPage(
        page.getDocumentsList().stream()
            .map(
                found ->
                    new IndexPage.Document(
                        Key.of(found.getPartitionKey(), found.getSortKey()), found.getJson()))
            .toList(),
        Optional.of(page.getNextPageToken()).filter(token -> !token.isEmpty()),
        page.getScanLimitReached());
  }

  /**
   * Queries an index once it includes some commits; see {@link ByssusClient#readAfter}. A page
   * token continues in its own generation, which after a rebuild is not the awaited one.
   */
  public IndexPage find(String view, IndexQuery query, After commits) {
    return client.readAfter(
        view,
        commits,
        options ->
            find(
                view,
                query.linearizable().in(options.namespaceId()),
                options.deadline().orElseThrow()));
  }

  /**
   * Follows documents as they change. Nothing is asked of the cluster before the first batch is
   * taken.
   *
   * @param options its tables do not matter
   */
  public ChangeSubscription watch(String view, ChangeOptions options) {
    return new ChangeSubscription(
        client,
        ViewServiceGrpc.getWatchDocumentsMethod(),
        cursor ->
            WatchDocumentsRequest.newBuilder()
                .setView(view)
                .setKeyPrefix(options.keyPrefix())
                .setCursor(cursor)
                .setStart(options.latest() ? SubscriptionStart.LATEST : SubscriptionStart.EARLIEST)
                .build(),
        options);
  }

  /**
   * Waits until the documents show some changes; who reads {@link Consistency#LINEARIZABLE} then
   * finds them so, or newer. The same holds for a {@link IndexQuery#linearizable} query.
   *
   * @param source the change source that captured the changes, or {@code KIND/NAME} if they are
   *     results of another definition
   * @param changes at most 1,000
   * @throws DeadlineExceededException where they do not show them within the client's deadline of
   *     reads
   */
  public void await(String view, String source, Collection<DatabaseChange> changes) {
    AwaitChangesRequest.Builder request = AwaitChangesRequest.newBuilder().setView(view);
    for (DatabaseChange change : changes) {
      request.addChanges(
          SourceChange.newBuilder()
              .setSource(source)
              .setTable(change.table())
              .setGeneration(change.generation())
              .setPartition(change.partition())
              .setOffset(change.offset()));
    }
    call(ViewServiceGrpc.getAwaitChangesMethod(), request.build());
  }

  /** How fresh a view is, for each change source that it reads. */
  public List<SourceFreshness> freshness(String view) {
    GetFreshnessRequest request = GetFreshnessRequest.newBuilder().setView(view).build();
    return call(ViewServiceGrpc.getGetFreshnessMethod(), request).getSourcesList().stream()
        .map(
            source ->
                new SourceFreshness(
                    source.getSource(),
                    time(source.getAsOfMs()),
                    source.getRecordsBehind(),
                    time(source.getCommitsAsOfMs()),
                    time(source.getCommitsAsOfMs())
                        .map(known -> Duration.ofMillis(source.getStalenessMs())),
                    source.getHeldBy(),
                    source.getAtomicity().equals("transaction")))
        .toList();
  }

  private static Optional<Instant> time(long millis) {
    return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return client.call(client.defaults().readDeadline(), method, request);
  }
}
