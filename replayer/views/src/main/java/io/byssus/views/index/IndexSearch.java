package io.byssus.views.index;

import com.google.protobuf.ByteString;
import io.byssus.definitions.family.ResultAge;
import io.byssus.definitions.family.StoreReads;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.model.Limits;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.KeyResult;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.ReadOptions;
import io.byssus.proto.kv.v1.ScanRecord;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResponse;
import io.byssus.proto.kv.v1.ScanResult;
import io.byssus.proto.views.v1.FindResponse;
import io.byssus.tables.RowKey;
import io.grpc.Context;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Reads a page of an index: scans its entries, and fetches their documents. Entries and documents
 * are written independently, so a document is returned only if it still produces its entry.
 */
public final class IndexSearch {
  /** The number of documents of the maximum size that fit into a response. */
  private static final int ALWAYS_FIT = Limits.MAX_RESPONSE_BYTES / Limits.MAX_VALUE_BYTES - 1;

  /** Read for an empty page, because only reads of documents count towards the view's quota. */
  private static final Key ANY_KEY = key(new RowKey("-", ""));

  private final StoreReads reads;

  /** Creates a search of the store. */
  public IndexSearch(StoreReads reads) {
    this.reads = reads;
  }

  /**
   * Reads a page, within the current gRPC context.
   *
   * @throws ByssusException INVALID_REQUEST if the query does not fit the generation's indexes
   */
  public CompletableFuture<FindResponse> find(IndexQuery query, IndexedGeneration generation) {
    Page page = new Page(query, generation);
    return query.scan(page.index).map(page::scan).orElseGet(page::empty).thenApply(page::withAge);
  }

  private static Key key(RowKey document) {
    return Key.newBuilder()
        .setPartitionKey(ByteString.copyFromUtf8(document.partitionKey()))
        .setSortKey(ByteString.copyFromUtf8(document.sortKey()))
        .build();
  }

  private static boolean didNotFit(KeyResult result) {
    return result.getError().getReason().equals(ErrorCode.OVERLOADED.name());
  }

  private final class Page {
    private final IndexQuery query;
    private final IndexedGeneration generation;
    private final DocumentIndex index;
    private final ResultAge age = new ResultAge();
    private final Executor inCall = Context.current().fixedContextExecutor(Runnable::run);

    Page(IndexQuery query, IndexedGeneration generation) {
      this.query = query;
      this.generation = generation;
      this.index = query.index(generation.plan());
    }

    /** The read defaults of the documents' namespace also apply to the entries. */
    private ReadOptions options() {
      var defaults = generation.documents().getReadDefaults();
      return query.isLinearizable()
          ? ReadOptions.newBuilder().setConsistency(Consistency.LINEARIZABLE).build()
          : ReadOptions.newBuilder()
              .setConsistency(defaults.getConsistency())
              .setMaxStalenessMs(defaults.getMaxStalenessMs())
              .build();
    }

    CompletableFuture<FindResponse> scan(ScanRequest scan) {
      MultiScanRequest request =
          MultiScanRequest.newBuilder()
              .setNamespace(generation.names().indexNamespace())
              .setOptions(options())
              .addScans(scan)
              .build();
      return reads
          .multiScan(request)
          .thenComposeAsync(response -> scanned(scan, response.getResults(0)), inCall);
    }

    private CompletableFuture<FindResponse> scanned(ScanRequest scan, ScanResult result) {
      if (result.hasError()) {
        throw GrpcErrors.fromKeyError(result.getError());
      }
      ScanResponse page = result.getPage();
      age.add(page.getContext());
      ByteString next = page.getNextPageToken();
      if (page.getRecordsCount() == 0) {
        return next.isEmpty() ? empty() : scan(scan.toBuilder().setPageToken(next).build());
      }
      List<ByteString> entries =
          page.getRecordsList().stream().limit(query.limit()).map(ScanRecord::getSortKey).toList();
      return fetch(entries, page.getRecordsCount() > entries.size() || !next.isEmpty());
    }

    CompletableFuture<FindResponse> empty() {
      return generation.documents().hasQuota() || generation.documents().getCallerLimitsCount() > 0
          ? get(List.of(ANY_KEY)).thenApply(charged -> FindResponse.getDefaultInstance())
          : CompletableFuture.completedFuture(FindResponse.getDefaultInstance());
    }

    private CompletableFuture<List<KeyResult>> get(List<Key> keys) {
      return reads
          .multiGet(
              MultiGetRequest.newBuilder()
                  .setNamespace(generation.names().documentNamespace())
                  .setOptions(options())
                  .addAllKeys(keys)
                  .build())
          .thenApply(
              response -> {
                response.getContextsList().forEach(age::add);
                return response.getResultsList();
              });
    }

    FindResponse withAge(FindResponse page) {
      FindResponse.Builder whole = page.toBuilder();
      age.millis().ifPresent(whole::setResultAgeMs);
      return whole.build();
    }

    private CompletableFuture<FindResponse> fetch(List<ByteString> entries, boolean more) {
      List<Key> keys =
          entries.stream().map(entry -> key(index.link().key(entry.toStringUtf8()))).toList();
      return get(keys)
          .thenComposeAsync(
              results ->
                  didNotFit(results.get(0)) && entries.size() > ALWAYS_FIT
                      ? fetch(entries.subList(0, ALWAYS_FIT), true)
                      : CompletableFuture.completedFuture(response(entries, keys, results, more)),
              inCall);
    }

    /** The page ends before the first document that did not fit into the store's response. */
    private FindResponse response(
        List<ByteString> entries, List<Key> keys, List<KeyResult> results, boolean more) {
      FindResponse.Builder response = FindResponse.newBuilder();
      int done = 0;
      for (; done < entries.size() && (done == 0 || !didNotFit(results.get(done))); done++) {
        KeyResult result = results.get(done);
        if (result.hasError()) {
          throw GrpcErrors.fromKeyError(result.getError());
        }
        ByteString json = result.getRecord().getValue();
        if (result.hasRecord()
            && query.matches(index, entries.get(done).toStringUtf8(), json.toByteArray())) {
          response
              .addDocumentsBuilder()
              .setPartitionKeyBytes(keys.get(done).getPartitionKey())
              .setSortKeyBytes(keys.get(done).getSortKey())
              .setJsonBytes(json);
        }
      }
      if (more || done < entries.size()) {
        response.setNextPageToken(
            query.token(generation.names().generation(), entries.get(done - 1)));
      }
      return response.build();
    }
  }
}
