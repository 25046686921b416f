package io.byssus.views.index;

import com.google.protobuf.ByteString;
import io.byssus.definitions.family.ResultAge;
import io.byssus.definitions.family.StoreReads;
import io.byssus.keys.RowKey;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.ErrorValue;
import io.byssus.model.GrpcErrors;
import io.byssus.model.Limits;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.KeyError;
import io.byssus.proto.kv.v1.KeyResult;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.ReadOptions;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResult;
import io.byssus.proto.views.v1.FindResponse;
import io.byssus.proto.views.v1.FoundDocument;
import io.grpc.Context;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Reads a page of an index: scans its entries, and fetches their documents. Entries and documents
 * are written independently, so a document is returned at the entry that it produces now, if that
 * lies within the page. With a filter, both steps are repeated until the page is full or its budget
 * is used up.
 */
public final class IndexSearch {
  /** The number of documents of the maximum size that fit into a response. */
  private static final int ALWAYS_FIT = Limits.MAX_RESPONSE_BYTES / Limits.MAX_VALUE_BYTES - 1;

  /** The bytes of documents after which a page ends early. */
  private static final long MAX_SCANNED_BYTES = 32 << 20;

  /** Read for an empty page, because only reads of documents count towards the view's quota. */
  private static final RowKey ANY_KEY = new RowKey("-", "");

  private final StoreReads reads;
  private final Executor filters;

  /**
   * Creates a search of the store.
   *
   * @param filters runs queries that have a filter or read lists, which would delay a network
   *     thread
   */
  public IndexSearch(StoreReads reads, Executor filters) {
    this.reads = reads;
    this.filters = filters;
  }

  /**
   * Reads a page, within the current gRPC context.
   *
   * @throws ByssusException INVALID_REQUEST if the query does not fit the generation's indexes
   */
  public CompletableFuture<FindResponse> find(IndexQuery query, IndexedGeneration generation) {
    return new Page(query, generation).read();
  }

  private void filter(Runnable step) {
    try {
      filters.execute(step);
    } catch (RejectedExecutionException e) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          "too many queries with a filter or over a list are pending; try again",
          e);
    }
  }

  private static Key key(RowKey document) {
    return Key.newBuilder()
        .setPartitionKey(ByteString.copyFromUtf8(document.partitionKey()))
        .setSortKey(ByteString.copyFromUtf8(document.sortKey()))
        .build();
  }

  /** Whether the store may have left a result out of a response that was full. */
  static boolean didNotFit(KeyError error) {
    return error.getReason().equals(ErrorCode.OVERLOADED.name());
  }

  private final class Page {
    private final IndexQuery query;
    private final IndexedGeneration generation;
    private final DocumentIndex index;
    private final IndexRange range;
    private final EntryMerge merge;
    private final Executor inCall;
    private final ResultAge age = new ResultAge();
    private final FindResponse.Builder response = FindResponse.newBuilder();

    /** The documents by their places. */
    private final NavigableMap<ByteString, FoundDocument> found;

    private final Set<RowKey> examined = new HashSet<>();
    private Optional<DocumentFilter> filter = Optional.empty();
    private int scanned;
    private long scannedBytes;
    private long responseBytes;

    /** The last entry that was examined. */
    private ByteString last;

    Page(IndexQuery query, IndexedGeneration generation) {
      this.query = query;
      this.generation = generation;
      this.index = query.index(generation.plan());
      this.range = new IndexRange(query.request(), index);
      this.found = new TreeMap<>(range.order());
      if (!query.lastEntry().map(range::contains).orElse(true)) {
        throw IndexQuery.foreignToken();
      }
      boolean plain = query.request().getFilter().isEmpty() && index.spec().each().isEmpty();
      this.inCall =
          Context.current().fixedContextExecutor(plain ? Runnable::run : IndexSearch.this::filter);
      this.merge = new EntryMerge(range, query.lastEntry(), this::scan, inCall);
    }

    CompletableFuture<FindResponse> read() {
      return CompletableFuture.runAsync(this::compileFilter, inCall)
          .thenComposeAsync(compiled -> omitsDocuments(), inCall)
          .thenComposeAsync(
              omits -> {
                if (omits) {
                  incomplete(
                      ("index %s omits documents whose indexed fields are error values, mistyped or"
                              + " too large; 'byssus describe View %s' names them")
                          .formatted(index.spec().name(), generation.names().view()));
                }
                return round();
              },
              inCall);
    }

    private CompletableFuture<Boolean> omitsDocuments() {
      return scan(index.omittedScans())
          .thenApply(
              results -> {
                boolean omits = false;
                for (ScanResult result : results) {
                  if (!result.hasPage()) {
                    throw GrpcErrors.fromKeyError(result.getError());
                  }
                  omits |= result.getPage().getRecordsCount() > 0;
                }
                return omits;
              });
    }

    private void incomplete(String reason) {
      age.add(
          ResultCondition.newBuilder()
              .setCode(ResultCondition.Code.INCOMPLETE)
              .setReason(reason)
              .build());
    }

    private void compileFilter() {
      filter =
          Optional.of(query.request().getFilter())
              .filter(text -> !text.isEmpty())
              .map(
                  text ->
                      new DocumentFilter(
                          text, query.request().getParams(), generation.plan().documents()));
    }

    private CompletableFuture<FindResponse> round() {
      return merge
          .take(wanted())
          .thenComposeAsync(entries -> entries.isEmpty() ? empty() : fetch(entries), inCall);
    }

    /** The number of entries that should fill the page, at the share that has passed so far. */
    private int wanted() {
      long missing = (long) query.limit() - found.size();
      long estimate =
          scanned == 0 ? missing : 1 + missing * scanned * 5 / (4L * Math.max(1, found.size()));
      return (int)
          Math.min(estimate, Math.min(Limits.MAX_MULTI_GET_KEYS, query.scanLimit() - scanned));
    }

    /** The read defaults of the documents' namespace also apply to the entries. */
    private ReadOptions options() {
      var defaults = generation.documents().getReadDefaults();
      var options = ReadOptions.newBuilder().setMaxResultAgeMs(query.request().getMaxResultAgeMs());
      return query.request().getLinearizable()
          ? options.setConsistency(Consistency.LINEARIZABLE).build()
          : options
              .setConsistency(defaults.getConsistency())
              .setMaxStalenessMs(defaults.getMaxStalenessMs())
              .build();
    }

    private CompletableFuture<List<ScanResult>> scan(List<ScanRequest> scans) {
      return reads
          .multiScan(
              MultiScanRequest.newBuilder()
                  .setNamespace(generation.names().indexNamespace())
                  .setOptions(options())
                  .addAllScans(scans)
                  .build())
          .thenApply(
              answer -> {
                answer.getResultsList().stream()
                    .filter(ScanResult::hasPage)
                    .forEach(result -> age.add(result.getPage().getContext()));
                return answer.getResultsList();
              });
    }

    private CompletableFuture<FindResponse> empty() {
      boolean metered =
          generation.documents().hasQuota() || generation.documents().getCallerLimitsCount() > 0;
      return metered && scanned == 0
          ? get(List.of(ANY_KEY)).thenApply(charged -> end(false))
          : CompletableFuture.completedFuture(end(false));
    }

    private CompletableFuture<List<KeyResult>> get(List<RowKey> keys) {
      return reads
          .multiGet(
              MultiGetRequest.newBuilder()
                  .setNamespace(generation.names().documentNamespace())
                  .setOptions(options())
                  .addAllKeys(keys.stream().map(IndexSearch::key).toList())
                  .build())
          .thenApply(
              answer -> {
                answer.getContextsList().forEach(age::add);
                return answer.getResultsList();
              });
    }

    private CompletableFuture<FindResponse> fetch(List<ByteString> entries) {
      List<RowKey> keys =
          entries.stream().map(entry -> index.link().key(entry.toStringUtf8())).toList();
      return get(keys)
          .thenComposeAsync(
              results ->
                  didNotFit(results.get(0).getError()) && keys.size() > ALWAYS_FIT
                      ? get(keys.subList(0, ALWAYS_FIT))
                      : CompletableFuture.completedFuture(results),
              inCall)
          .thenComposeAsync(results -> examine(entries, keys, results), inCall);
    }

    /** The page ends before the first document that did not fit into a response. */
    private CompletableFuture<FindResponse> examine(
        List<ByteString> entries, List<RowKey> keys, List<KeyResult> results) {
      int done = 0;
      while (done < results.size()
          && !isFull()
          && !isOverBudget()
          && fits(results.get(done), done)) {
        examine(entries.get(done), keys.get(done), results.get(done));
        done++;
      }
      boolean more = done < entries.size() || merge.hasMore();
      boolean stopped = more && !isFull() && (isOverBudget() || merge.isOverBudget());
      if (more && done == entries.size() && filter.isPresent() && !isFull() && !stopped) {
        return round();
      }
      response.setScanLimitReached(stopped);
      return CompletableFuture.completedFuture(end(more));
    }

    private boolean fits(KeyResult result, int position) {
      return (position == 0 || !didNotFit(result.getError()))
          && responseBytes + result.getSerializedSize() <= Limits.MAX_RESPONSE_BYTES;
    }

    private void examine(ByteString entry, RowKey key, KeyResult result) {
      if (result.hasError()) {
        throw GrpcErrors.fromKeyError(result.getError());
      }
      ByteString json = result.getRecord().getValue();
      last = entry;
      scanned++;
      scannedBytes += json.size();
      byte[] document = json.toByteArray();
      Optional<ByteString> place =
          result.hasRecord() ? range.place(key, document) : Optional.empty();
      if (place.isEmpty()) {
        if (ErrorValue.occursIn(json)) {
          // The index may not list it as omitted yet.
          incomplete("the page omits a document that has an error value");
        }
      } else if (!isInEarlierPage(place.get())
          && examined.add(key)
          && filter.map(each -> each.holds(key, document)).orElse(true)) {
        found.put(
            place.get(),
            FoundDocument.newBuilder()
                .setPartitionKey(key.partitionKey())
                .setSortKey(key.sortKey())
                .setJsonBytes(json)
                .build());
        responseBytes += json.size() + key.bytes();
      }
    }

    private boolean isInEarlierPage(ByteString place) {
      return query.lastEntry().filter(end -> range.order().compare(place, end) <= 0).isPresent();
    }

    private boolean isFull() {
      return found.size() == query.limit();
    }

    private boolean isOverBudget() {
      return scanned >= query.scanLimit()
          || scannedBytes >= MAX_SCANNED_BYTES
          || filter.filter(DocumentFilter::isOverBudget).isPresent();
    }

    private FindResponse end(boolean more) {
      // A document that has moved beyond the last entry belongs to a later page.
      response.addAllDocuments((more ? found.headMap(last, true) : found).values());
      if (more) {
        response.setNextPageToken(query.token(generation.names().generation(), last));
      }
      if (filter.filter(DocumentFilter::hasUndecided).isPresent()) {
        incomplete("the page omits a document, because the filter needs one of its error values");
      }
      age.millis().ifPresent(response::setResultAgeMs);
      age.condition().ifPresent(response::setResultCondition);
      return response.build();
    }
  }
}
