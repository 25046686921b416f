package io.byssus.views.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.byssus.definitions.family.StoreReads;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.keys.RowKey;
import io.byssus.model.Limits;
import io.byssus.proto.internal.v1.NamespaceEntry;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.KeyResult;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.MultiGetResponse;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.MultiScanResponse;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanShardRequest;
import io.byssus.proto.kv.v1.ScanShardResponse;
import io.byssus.proto.views.v1.FindResponse;
import io.byssus.proto.views.v1.FoundDocument;
import io.byssus.proto.views.v1.QueryRequest;
import io.byssus.tables.types.TableType;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.pipeline.RowIndexer;
import io.byssus.views.pipeline.RowIndexer.Changes;
import io.byssus.views.pipeline.RowStore;
import io.byssus.views.spec.ViewNames;
import io.byssus.views.spec.ViewSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The two namespaces of an indexed view in memory, with the conflict rule VERSION. */
class MemoryIndex implements RowStore, StoreReads {
  final IndexPlan plan;
  final Map<RowKey, String> documents = new HashMap<>();
  private final Map<String, NavigableMap<byte[], RowWrite>> records = new HashMap<>();
  private long version;

  MemoryIndex(String indexes) {
    this(new IndexPlan(spec("indexes: " + indexes).indexes(), Optional.of(TableType.UNKNOWN)));
  }

  MemoryIndex(IndexPlan plan) {
    this.plan = plan;
  }

  static String yaml(String settings) {
    return "{apiVersion: byssus/v1, kind: View, metadata: {name: v}, spec: {from: s, table: s.t, "
        + settings
        + "}}";
  }

  static ViewSpec spec(String settings) {
    return (ViewSpec) Definitions.read(yaml(settings)).get(0).spec();
  }

  static QueryRequest.Builder query(String index) {
    return QueryRequest.newBuilder().setView("v").setIndex(index);
  }

  /** Serves and indexes a document; null deletes it. */
  void put(RowKey key, String document) {
    documents.put(key, document);
    var row = plan.row(key, ++version, Optional.ofNullable(document).map(ByteString::copyFromUtf8));
    new RowIndexer(plan, this).index(List.of(new Changes(List.of(row), List.of(), false)));
  }

  void put(int id, String document) {
    put(new RowKey("" + id, ""), document);
  }

  CompletableFuture<FindResponse> page(QueryRequest.Builder request) {
    return page(request, NamespaceEntry.getDefaultInstance());
  }

  CompletableFuture<FindResponse> page(QueryRequest.Builder request, NamespaceEntry namespace) {
    return new IndexSearch(this, Runnable::run)
        .find(
            IndexQuery.of(request.build()),
            new IndexedGeneration(new ViewNames("test", "v", 7), plan, namespace));
  }

  /** The partition keys of the documents on all pages. */
  List<String> find(QueryRequest.Builder request) {
    List<String> keys = new ArrayList<>();
    String token = "";
    do {
      FindResponse page = page(request.clone().setPageToken(token)).join();
      page.getDocumentsList().stream().map(FoundDocument::getPartitionKey).forEach(keys::add);
      token = page.getNextPageToken();
    } while (!token.isEmpty());
    return keys;
  }

  /** Where a record stands among those of its partition key. */
  byte[] place(String sortKey) {
    return sortKey.getBytes(UTF_8);
  }

  /** Whether a write takes effect. Of equal versions, a deletion wins. */
  boolean replaces(RowWrite next, RowWrite old) {
    return next.version() > old.version()
        || (next.version() == old.version() && old.value().isPresent() && !isLess(next, old));
  }

  private static boolean isLess(RowWrite next, RowWrite old) {
    return next.value().isPresent()
        && ByteString.unsignedLexicographicalComparator()
                .compare(next.value().get(), old.value().get())
            < 0;
  }

  private NavigableMap<byte[], RowWrite> partition(String key) {
    return records.computeIfAbsent(key, absent -> new TreeMap<>(Arrays::compareUnsigned));
  }

  /** The entries of all indexes. */
  Stream<RowWrite> entries() {
    return records.values().stream()
        .flatMap(partition -> partition.values().stream())
        .filter(record -> !record.sortKey().isEmpty() && record.value().isPresent());
  }

  @Override
  public void write(List<RowWrite> writes) {
    for (RowWrite write : writes) {
      if ((write.target().text() + write.sortKey()).getBytes(UTF_8).length > Limits.MAX_KEY_BYTES) {
        throw new AssertionError("the key is too long: " + write);
      }
      if (write.value().map(ByteString::size).orElse(0) > Limits.MAX_VALUE_BYTES) {
        throw new AssertionError("the value is too large: " + write.target());
      }
      partition(write.target().text())
          .merge(place(write.sortKey()), write, (old, next) -> replaces(next, old) ? next : old);
    }
  }

  @Override
  public Map<RowId, StoredRow> rows(Collection<RowId> ids) {
    Map<RowId, StoredRow> rows = new HashMap<>();
    for (RowId id : ids) {
      RowWrite last = partition(id.text()).get(new byte[0]);
      if (last != null && last.value().isPresent()) {
        rows.put(id, StoredRow.of(last.version(), last.value().get().toByteArray()));
      }
    }
    return rows;
  }

  @Override
  public List<List<String>> referring(List<Referring> scans) {
    return scans.stream()
        .map(s -> scan(s.target().text(), s.start(), s.end(), s.descending(), s.limit()))
        .toList();
  }

  private List<String> scan(String key, String start, String end, boolean reverse, long limit) {
    if (Arrays.compareUnsigned(place(start), place(end)) > 0) {
      return List.of();
    }
    var range = partition(key).subMap(place(start), true, place(end), false);
    return (reverse ? range.descendingMap() : range)
        .values().stream()
            .filter(record -> record.value().isPresent())
            .limit(limit)
            .map(RowWrite::sortKey)
            .toList();
  }

  @Override
  public CompletableFuture<MultiScanResponse> multiScan(MultiScanRequest request) {
    MultiScanResponse.Builder response = MultiScanResponse.newBuilder();
    for (ScanRequest scan : request.getScansList()) {
      var page = response.addResultsBuilder().getPageBuilder();
      scan(
              scan.getPartitionKey().toStringUtf8(),
              scan.getRange().getStart().toStringUtf8(),
              scan.getRange().getEnd().toStringUtf8(),
              scan.getReverse(),
              scan.getLimit())
          .forEach(key -> page.addRecordsBuilder().setSortKey(ByteString.copyFromUtf8(key)));
    }
    return CompletableFuture.completedFuture(response.build());
  }

  /** Fills the response from the last key, as the store may if the keys are in several shards. */
  @Override
  public CompletableFuture<GetResponse> get(GetRequest request) {
    throw new AssertionError("a page's documents are read together");
  }

  @Override
  public CompletableFuture<MultiGetResponse> multiGet(MultiGetRequest request) {
    List<KeyResult> results = new ArrayList<>();
    long bytes = 0;
    for (int i = request.getKeysCount() - 1; i >= 0; i--) {
      Key key = request.getKeys(i);
      String document =
          documents.get(
              new RowKey(key.getPartitionKey().toStringUtf8(), key.getSortKey().toStringUtf8()));
      KeyResult.Builder result = KeyResult.newBuilder();
      bytes += document == null ? 0 : document.length();
      if (bytes > Limits.MAX_RESPONSE_BYTES) {
        result.getErrorBuilder().setReason("OVERLOADED");
      } else if (document != null) {
        result.getRecordBuilder().setValue(ByteString.copyFromUtf8(document));
      }
      results.add(result.build());
    }
    Collections.reverse(results);
    return CompletableFuture.completedFuture(
        MultiGetResponse.newBuilder().addAllResults(results).build());
  }

  @Override
  public CompletableFuture<List<ScanShardResponse>> scanShard(ScanShardRequest request) {
    throw new AssertionError("a query must not scan a whole shard");
  }

  @Override
  public int shards() {
    return 1;
  }
}
